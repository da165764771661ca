import { describe, expect, it } from 'vitest';
import { clusterCreationSettingIssues } from '../../../../lib/app/commit/check/check-founding.js';
import type { RevisionOriginName } from '../../../../lib/core/revision/origin.js';
import type { Revision } from '../../../../lib/core/spec/group-spec.js';
import { flavorRegistry } from '../../../../lib/flavors/index.js';
import { scenario } from '../../../support/scenario/scenario.js';
import { cattle } from '../../../support/scenario/scenario-specs.js';

const runtime = { flavors: flavorRegistry(), stack: 'us' };
const GOOD = 'kube.example.com:6443';
const BAD = 'kube.example.com:443';

const manager = (Endpoint?: string, Cluster = 'shop') => ({
  plugin: 'kubernetes/manager',
  properties: { Cluster, ...(Endpoint === undefined ? {} : { Endpoint }) },
});
const inCombo = ({ plugin, properties }: ReturnType<typeof manager>) => ({
  plugin: 'combo',
  properties: { Flavors: [{ Plugin: plugin, Properties: properties }] },
});
const revisionOf = (flavor: object) =>
  ({ spec: { id: 'managers', allocation: { kind: 'size', size: 1 }, flavor } }) as Revision;
const refusal = (
  before: object | undefined,
  after: object,
  { name = 'api' as RevisionOriginName, hasMembers = true } = {},
) =>
  clusterCreationSettingIssues(runtime, before && revisionOf(before), revisionOf(after), {
    origin: { name },
    hasMembers,
  })
    .map(({ message }) => message)
    .join();

describe('clusterCreationSettingIssues', () => {
  it.each([
    ['a new group with another port', undefined, manager(BAD), `"${BAD}" must have the port 6443`],
    ['a change to another port', manager(GOOD), manager(BAD), 'must have the port 6443'],
    [
      'an added Endpoint',
      manager(),
      manager(GOOD),
      'Endpoint cannot change: the cluster was founded without',
    ],
    ['another Endpoint', manager(GOOD), manager('k.example.com:6443'), `founded with "${GOOD}"`],
    ['a removed Endpoint', manager(GOOD), manager(), 'Endpoint cannot change'],
    ['the same inside a combo', manager(), inCombo(manager(GOOD)), 'Endpoint cannot change'],
  ])('refuses %s', (_, before, after, words) => {
    expect(refusal(before, after)).toContain(words);
  });

  it.each([
    ['a new group', undefined, manager(GOOD), {}],
    ['a stored group with another port', manager(BAD), manager(BAD), {}],
    ['the correction of the port, with which no cluster was founded', manager(BAD), manager(GOOD), {}],
    ['a rollback', manager(GOOD), manager(), { name: 'rollback' as const }],
    ['a group without members', manager(), manager(GOOD), { hasMembers: false }],
    ['a move to another cluster', manager(), manager(GOOD, 'other'), {}],
  ])('accepts %s', (_, before, after, facts) => {
    expect(refusal(before, after, facts)).toBe('');
  });

  scenario(
    'refuses to add an Endpoint to a running control plane',
    async (world) => {
      const group = (size: number, { plugin, properties }: ReturnType<typeof manager>) =>
        cattle('managers', size, { plugin, flavor: properties });
      await world.commit(group(1, manager()));
      await world.settle('managers');
      await expect(world.commit(group(3, manager(GOOD)))).rejects.toThrow('Endpoint cannot change');
    },
    { models: true, alone: true },
  );
});
