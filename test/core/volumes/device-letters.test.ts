import { describe, expect, it } from 'vitest';
import { freeDeviceLetters } from '../../../lib/core/volumes/device-letters.js';

/** One volume for each letter, named by its position. */
const free = (letters: string, ...declared: readonly number[]) =>
  freeDeviceLetters(
    [...letters].map((letter, at) => ({ name: `v${at}`, letter })),
    declared.map((at) => ({ name: `v${at}` })),
  ).join('');

describe('freeDeviceLetters', () => {
  it('offers the unused letters first', () => {
    expect(free('')).toBe('ponmlkjihgf');
    expect(free('po', 1)).toBe('nmlkjihgfp');
  });

  it('then offers the letter that was assigned longest ago, and never that of a declared volume', () => {
    expect(free('ponmlkjihgfp', 1, 10)).toBe('nmlkjihgp');
  });
});
