import { describe, expect, it } from 'vitest';
import { type InstanceId, instanceId, logicalId, volumeId } from '../../../lib/core/base/ids.js';
import type { ClusterView, ListedClusterMember } from '../../../lib/core/cluster/cluster.js';
import type { InstanceRecord } from '../../../lib/core/member/instance.js';
import { planGroup } from '../../../lib/core/plan/plan-group.js';
import type { Revision } from '../../../lib/core/spec/group-spec.js';
import { petsReturningWithData } from '../../../lib/core/volumes/returning.js';
import type { DeclaredVolume, VolumeDescription, VolumeRecord } from '../../../lib/core/volumes/volume.js';
import {
  count,
  destroyed,
  groupOf,
  HOUR,
  healthy,
  MINUTE,
  NOON,
  revisionOf,
  slots,
  terminated,
  unhealthy,
  whys,
  ZONES,
} from '../../support/planner/planner-samples.js';

const FIVE = ['10.0.0.1', '10.0.0.2', '10.0.0.3', '10.0.0.4', '10.0.0.5'];
const DATA: DeclaredVolume = { name: 'data', mount: '/data', type: 'gp3', sizeGib: 10 };

const revision = revisionOf({
  pets: FIVE,
  pools: ZONES,
  quorum: 5,
  volumes: [DATA],
  updating: { maxUnavailable: count(3) },
  repair: { maxUnhealthy: count(2) },
});

const record = (slot: string, change: Partial<VolumeRecord> = {}): VolumeRecord => ({
  id: volumeId(`vol-${slot}`),
  slot: logicalId(slot),
  name: 'data',
  zone: 'a',
  letter: 'p',
  at: NOON - 5 * HOUR,
  current: true,
  ...change,
});

/** Its member has served without it. */
const behind = (slot: string, change: Partial<VolumeRecord> = {}): VolumeRecord => {
  const { current: _, ...rest } = record(slot, change);
  return rest;
};

const shown = (slot: string): VolumeDescription => ({
  id: volumeId(`vol-${slot}`),
  state: 'available',
  zone: 'a',
  sizeGib: 10,
  type: 'gp3',
  tags: { 'infrakit.logical_id': slot, 'holdfast.volume': 'data' },
  attachments: [],
});

const at = (slot: string) => ({ logicalId: slot, privateIp: slot, zone: 'a' });
const idAt = (slot: string) => `i-${slot.slice(-1)}`;

const listed = (slot: string, reachable = true): ListedClusterMember => ({
  name: `node-${slot}`,
  address: slot,
  role: 'voter',
  votes: true,
  reachable,
  leader: false,
});

interface Given {
  readonly records?: readonly InstanceRecord[];
  readonly volumes?: readonly VolumeRecord[];
  readonly seen?: readonly VolumeDescription[];
  readonly cluster?: ClusterView;
  readonly named?: readonly InstanceId[];
}

const planned = (
  {
    records = FIVE.map((slot) => healthy(idAt(slot), at(slot))),
    volumes = FIVE.map((slot) => record(slot)),
    seen = FIVE.map(shown),
    cluster = { kind: 'read', members: FIVE.map((slot) => listed(slot)) },
    named = [],
  }: Given,
  declared: Revision = revision,
) => {
  const destroying = named.map((instance) => ({ instance, at: NOON, reason: 'named' }));
  const group = groupOf({ volumes, destroying });
  return planGroup(group, declared, { members: records, foreign: [], volumes: seen, cluster }, NOON);
};

const [first = '', second = '', ...rest] = FIVE;
const away = [
  terminated('i-1', MINUTE, at(first)),
  ...FIVE.slice(1).map((slot) => healthy(idAt(slot), at(slot))),
];
const withoutFirst: ClusterView = {
  kind: 'read',
  members: FIVE.map((slot) => listed(slot, slot !== first)),
};

describe('planGroup with members that return with their data', () => {
  it('removes no healthy member while one is away, whatever the budget', () => {
    const named = [instanceId('i-2')];
    const result = planned({ records: away, cluster: withoutFirst, named });
    expect(destroyed(result)).toEqual([]);
    expect(whys(result)).toContain(
      '10.0.0.1 is to come back with its data: one member of a quorum at a time',
    );
    const volumes = FIVE.map((slot) => (slot === first ? behind : record)(slot));
    expect(destroyed(planned({ records: away, cluster: withoutFirst, named, volumes }))).toEqual(['i-2']);
  });

  it('replaces an unhealthy member while another is away', () => {
    const records = [...away.slice(0, 1), unhealthy('i-2', HOUR, at(second)), ...away.slice(2)];
    const members = FIVE.map((slot) => listed(slot, rest.includes(slot)));
    expect(destroyed(planned({ records, cluster: { kind: 'read', members } }))).toEqual(['i-2']);
  });

  it('launches only returning members while the quorum is lost', () => {
    const records = FIVE.map((slot) => terminated(idAt(slot), MINUTE, at(slot)));
    const cluster = { kind: 'lost', reason: 'no leader' } as const;
    const empty = { blank: true, neverAttached: true } as const;
    const volumes = FIVE.map((slot) => (slot === first ? behind(slot, empty) : record(slot)));
    const result = planned({ records, cluster, volumes });
    expect(slots(result)).toEqual(FIVE.slice(1));
    const { quorum: _, ...independent } = revision;
    expect(slots(planned({ records, volumes }, independent))).toEqual([first]);
    expect(slots(planned({ records, cluster, volumes: volumes.slice(0, 1) }))).toEqual([]);
  });

  it('also launches a member that may have voted, but only in a group that has never converged', () => {
    const volumes = FIVE.map((slot) => (slot === first ? behind(slot, { blank: true }) : record(slot)));
    const members = FIVE.map((slot) => terminated(idAt(slot), MINUTE, at(slot)));
    const cluster = { kind: 'lost', reason: 'no leader' } as const;
    const observed = { members, foreign: [], volumes: FIVE.map(shown), cluster };
    const young = groupOf({ volumes });
    const steady = { number: revision.number, specHash: revision.specHash, configHash: young.configHash };
    expect(slots(planGroup(young, revision, observed, NOON))).toEqual([...FIVE.slice(1), first]);
    expect(slots(planGroup({ ...young, steady }, revision, observed, NOON))).toEqual(FIVE.slice(1));
    const inDoubt = { ...observed, identityDoubt: 'the parameter cannot be read' };
    expect(slots(planGroup(young, revision, inDoubt, NOON))).toEqual(FIVE.slice(1));
  });

  it('launches no member onto its data while the parameter names another cluster', () => {
    const group = groupOf({ volumes: FIVE.map((slot) => record(slot)) });
    const observed = { members: away, foreign: [], volumes: FIVE.map(shown), identityDoubt: 'another ID' };
    const launched = (conflict?: 'different') => {
      const identity = { path: '/holdfast/us/db', id: 'a', members: [], conflict };
      return slots(planGroup(group, revision, { ...observed, identity }, NOON));
    };
    expect([launched(), launched('different')]).toEqual([[first], []]);
  });

  it('launches members whose volumes hold data before those that would found a cluster', () => {
    const volumes = FIVE.map((slot) => behind(slot, slot === first ? { blank: true } : {}));
    const result = planGroup(
      groupOf({ volumes }),
      revision,
      { members: [], foreign: [], volumes: FIVE.map(shown) },
      NOON,
    );
    expect(slots(result)).toEqual(FIVE.slice(1));
    expect(whys(result)).toContain('members whose volumes hold data come first');
  });
});

describe('petsReturningWithData', () => {
  const group = groupOf({ volumes: [record(first)] });
  it('includes a slot whose volume is current and listed', () => {
    expect([...petsReturningWithData(group, revision, [shown(first)])]).toEqual([first]);
  });

  it.each<[string, Parameters<typeof petsReturningWithData>]>([
    ['a volume is missing', [group, revision, []]],
    ['volumes were not read', [group, revision, undefined]],
    ['its volume fell behind', [groupOf({ volumes: [behind(first)] }), revision, [shown(first)]]],
    ['the group is being destroyed', [{ ...group, watch: 'destroying' }, revision, [shown(first)]]],
    [
      'it is not declared',
      [group, revisionOf({ pets: [second], quorum: 1, volumes: [DATA] }), [shown(first)]],
    ],
    ['members are independent', [group, revisionOf({ pets: FIVE, volumes: [DATA] }), [shown(first)]]],
  ])('is empty when %s', (_, args) => {
    expect([...petsReturningWithData(...args)]).toEqual([]);
  });

  it('ignores a copy that has the tags of the recorded volume', () => {
    expect([
      ...petsReturningWithData(group, revision, [shown(first), { ...shown(first), id: volumeId('vol-x') }]),
    ]).toEqual(['10.0.0.1']);
  });
});
