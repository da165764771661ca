import { expect, it } from 'vitest';
import { leafKeys } from '../../../lib/config/reference/leaf-keys.js';
import { LIMIT_MS } from '../../support/scenario/scenario.js';
import { EXAMPLES } from './examples.js';
import { FLAVORS, GROUP_SCHEMA } from './group-edits.js';
import { sweepExample } from './play-edits.js';
import { schemaEdits } from './schema-edits.js';

it('has a value for every key of the schema', () => {
  const missing = [{ key: '', schema: GROUP_SCHEMA }, ...FLAVORS].flatMap(({ key, schema }) => {
    const added = schemaEdits(schema, undefined, key).filter(({ does }) => does !== 'remove');
    return leafKeys(schema, key).filter((leaf) => !added.some((edit) => edit.key === leaf));
  });
  expect(missing, 'give these an example in the schema, or a value in values.ts').toEqual([]);
});

it.each([
  ['volumes.yaml journal', /^Allocation|Volumes$|Mount$|SnapshotId$/],
  ['etcd.json registry', /^Flavor|Cluster$|DataDir$/],
])(
  'loses no data by an accepted edit of %s in the keys %s',
  async (name, keys) => {
    const example = EXAMPLES.find((it) => it.name === name) ?? expect.fail('there is no such example');
    const { counts, violations } = await sweepExample(example, ({ key }) => keys.test(key));
    expect(violations).toEqual([]);
    expect(Math.min(counts.refused, counts.converged)).toBeGreaterThan(0);
  },
  LIMIT_MS,
);
