import { expect, it } from 'vitest';
import { CLUSTER_COMMAND_KEYS } from '../../lib/core/spec/cluster-commands.js';
import { flavorRegistry } from '../../lib/flavors/index.js';
import { PROTOCOL_PAGES } from './protocol-pages.js';

const page = PROTOCOL_PAGES.find(({ path }) => path.endsWith('/calls.md'))?.text ?? '';

it('says what the failure of each command of each flavor leads to', () => {
  const flavors = flavorRegistry();
  const documents = flavors.known.flatMap((name) => flavors.find(name)?.documents ?? []);
  // The actions of `cluster-act` are its commands.
  const names = documents.flatMap(({ name }) =>
    name === 'cluster-act' ? [] : name.slice(name.indexOf('-') + 1),
  );
  const listed = page.split('\n').map((row) => row.split('|')[1]);
  const missing = [...names, ...CLUSTER_COMMAND_KEYS].filter(
    (name) => !listed.some((it) => it?.includes(`\`${name}\``)),
  );
  expect(names).toContain('tidy');
  expect(missing).toEqual([]);
});
