import fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import { matchesIdPattern } from '../../../lib/core/base/id-pattern.js';

const textOf = (...signs: string[]) => fc.string({ unit: fc.constantFrom(...signs), maxLength: 7 });

describe('matchesIdPattern', () => {
  it('never differs from the regular expression of the pattern', () => {
    fc.assert(
      fc.property(textOf('a', '.', '*', '?'), textOf('a', 'b', '.'), (pattern, id) => {
        const source = pattern.replaceAll('.', '\\.').replaceAll('?', '.').replaceAll('*', '.*');
        expect(matchesIdPattern(pattern, id)).toBe(new RegExp(`^${source}$`).test(id));
      }),
      { numRuns: 5_000, seed: 1 },
    );
  });

  it('answers for a pattern with many stars', () => {
    expect(matchesIdPattern(`${'*a'.repeat(40)}*b`, 'a'.repeat(128))).toBe(false);
    expect(matchesIdPattern(`${'*a'.repeat(40)}*b`, `${'a'.repeat(127)}b`)).toBe(true);
  });
});
