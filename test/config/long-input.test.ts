import { describe, expect, it } from 'vitest';
import { parseJsonOrYaml } from '../../lib/config/read/read-text.js';
import type { Json } from '../../lib/core/base/json.js';
import { dropFollowOnMistakes } from '../../lib/core/text/schema-issues.js';
import { goodProperties, issuesOf, mistakesIn } from './group-text.js';

const withCommand = (key: string, Command: string): Json => ({
  ...goodProperties(),
  Flavor: { Plugin: 'vanilla', Properties: { [key]: { Command } } },
});

describe('long input', () => {
  it.each(['HealthCheck', 'StopCommand'])('is refused by its length alone in the command of %s', (key) => {
    expect(mistakesIn(withCommand(key, `${'x'.repeat(200_000)}\0\0`))).toEqual([
      expect.stringContaining(`${key}.Command: must have at most 2000 bytes`),
    ]);
    for (const wrong of ['', ' \n', 'x\0\0'])
      expect(mistakesIn(withCommand(key, wrong))).toEqual([expect.stringContaining('a command for bash')]);
    for (const right of [' true\n', 'x\0']) expect(mistakesIn(withCommand(key, right))).toEqual([]);
  });

  it.each([
    ['a value', `"${'x'.repeat(100_000)}"`],
    ['a key', `{? ${'x'.repeat(100_000)}: null}`],
  ])('is refused before any check reads it when aliases repeat %s', (_, long) => {
    const text = `ID: g\nProperties: {Allow: [&long ${long}${', *long'.repeat(199)}]}`;
    expect(parseJsonOrYaml(text).mistakes).toEqual([]);
    expect(issuesOf(text)).toEqual([
      'f:1:1 has 20,000,018 characters of text after its anchors are expanded, and a commit can have 5,000,000 bytes: split it into several files',
    ]);
  });

  it('needs a constant number of steps for each misspelled key', () => {
    const steps = (count: number): number => {
      let reads = 0;
      const counted = (path: (string | number)[]) =>
        new Proxy(path, {
          get: (target, key) => {
            reads += 1;
            return Reflect.get(target, key);
          },
        });
      const mistakes = Array.from({ length: count }, (_, index) => [
        { path: counted([index, 'Nme']), message: 'unknown key', meant: 'Name' },
        { path: counted([index, 'Name']), message: 'is missing' },
      ]).flat();
      expect(dropFollowOnMistakes(mistakes, [])).toHaveLength(count);
      return reads;
    };
    expect(steps(400)).toBe(4 * steps(100));
  });
});
