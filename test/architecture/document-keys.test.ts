import { expect, it } from 'vitest';
import { groupLeafKeys } from '../../lib/config/document-schema.js';
import {
  DOCUMENT_KEYS,
  flattenProperties,
  withoutNodeCommands,
} from '../../lib/core/access/document-keys.js';
import { flavorSchemas } from '../../lib/flavors/index.js';

const classified = Object.values(DOCUMENT_KEYS).flat();

it('classifies every key of a document in lib/core/access/document-keys.ts', () => {
  expect(groupLeafKeys(flavorSchemas).filter((key) => !classified.includes(key))).toEqual([]);
});

it('classifies no key twice, and none that documents do not have', () => {
  const keys = groupLeafKeys(flavorSchemas);
  expect(classified.filter((key, at) => !keys.includes(key) || classified.indexOf(key) !== at)).toEqual([]);
});

const vanilla = { Init: ['a'], HealthCheck: { Command: 'b', Timeout: '2s' }, StopCommand: { Command: 'c' } };

it.each([
  ['a flavor', (Properties: object) => Properties],
  ['a combo', (Properties: object) => [{ Plugin: 'vanilla', Properties }]],
  ["InfraKit's older combo", (Properties: object) => ({ Flavors: [{ Plugin: 'vanilla', Properties }] })],
])('finds and removes the node commands of %s', (_, within) => {
  const values = flattenProperties({ Flavor: { Properties: within(vanilla) as never } });
  expect(values.filter(({ kind }) => kind === 'node command').map(({ value }) => value)).toEqual(['b', 'c']);
  expect(withoutNodeCommands(within(vanilla) as never)).toEqual(within({ Init: ['a'] }));
});

it.each([
  ['cluster', ['b', 'c'], { Init: 'a' }],
  ['acme/store', [], { Init: 'a', Members: 'b', Leave: 'c' }],
])('treats Members and Leave as node commands only in the flavor cluster: %s', (Plugin, commands, kept) => {
  const flavor = { Plugin, Properties: { Init: 'a', Members: 'b', Leave: 'c' } };
  for (const Flavor of [flavor, { Plugin: 'combo', Properties: [flavor] }]) {
    const found = flattenProperties({ Flavor }).filter(({ kind }) => kind === 'node command');
    expect(found.map(({ value }) => value)).toEqual(commands);
  }
  expect(withoutNodeCommands(flavor.Properties, Plugin)).toEqual(kept);
  expect(withoutNodeCommands([flavor], 'combo')).toEqual([{ Plugin, Properties: kept }]);
});

it('treats an unknown key as code', () => {
  expect(flattenProperties({ Updating: { Later: 1 } })).toEqual([
    { key: 'Updating.Later', kind: 'boot code', value: 1 },
  ]);
});
