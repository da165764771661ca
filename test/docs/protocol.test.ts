import { existsSync } from 'node:fs';
import { expect, it } from 'vitest';
import { PROTOCOL } from './protocol-pages.js';

it('names only paths that exist in the protocol', () => {
  const named = [...PROTOCOL.matchAll(/`((?:lib|test|statemachines|lambdas)\/[\w./-]+)`/g)].map(
    ([, file = '']) => file,
  );
  expect(named.filter((file) => !existsSync(new URL(`../../${file}`, import.meta.url)))).toEqual([]);
});
