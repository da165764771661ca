import { expect, it } from 'vitest';
import { parseGroup } from '../../lib/config/parse-group.js';
import { flavorRegistry } from '../../lib/flavors/index.js';
import { vanillaFlavor } from '../../lib/flavors/vanilla/index.js';
import { pets } from '../support/scenario/scenario-specs.js';

const preparesFor = (count: number): number => {
  let calls = 0;
  const prepare: typeof vanillaFlavor.prepare = (...given) => {
    calls += 1;
    return vanillaFlavor.prepare(...given);
  };
  const ids = Array.from({ length: count }, (_, n) => `pet-${n}`);
  const { ID, Properties } = pets('db', ids, { flavor: { Init: ['#!/bin/sh', 'true'] } });
  expect(parseGroup(ID, Properties, flavorRegistry([{ ...vanillaFlavor, prepare }])).ok).toBe(true);
  return calls;
};

it('builds the boot script no more often for 1,000 pets than for one', () => {
  expect(preparesFor(1_000)).toBe(preparesFor(1));
});
