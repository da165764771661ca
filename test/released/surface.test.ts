import { readFileSync } from 'node:fs';
import { expect, it } from 'vitest';
import { currentSurface } from './current-surface.js';
import { RELEASES } from './releases.js';

/** An absent `LaunchFirst` has been a third value since 0.7.0, as CHANGELOG.md explains. */
const WITHDRAWN = 'GroupProperties.Repair.LaunchFirst is false by default';

it.each(RELEASES)('keeps every command, option, code, event and key of release %s', (release) => {
  const promises = new Set(currentSurface());
  const released = readFileSync(new URL(`${release}/surface.txt`, import.meta.url), 'utf8')
    .trim()
    .split('\n');
  expect(released.length).toBeGreaterThan(500);
  expect(released.filter((promise) => !promises.has(promise))).toEqual(
    released.filter((promise) => promise === WITHDRAWN),
  );
});
