import { describe, expect, it } from 'vitest';
import { petZoneIssues } from '../../../../lib/app/commit/check/check-pet-zones.js';
import { logicalId, volumeId } from '../../../../lib/core/base/ids.js';
import type { GroupRecord } from '../../../../lib/core/group/group-record.js';
import type { Observation } from '../../../../lib/core/group/observation.js';
import { planGroup } from '../../../../lib/core/plan/plan-group.js';
import {
  type Declared,
  destroyed,
  groupOf,
  HOUR,
  healthy,
  launchOrder,
  NOON,
  revisionOf,
  rolloutOf,
  slots,
  V2,
  ZONES,
} from '../../../support/planner/planner-samples.js';

const volumes = [{ name: 'data', mount: '/data', type: 'gp3', sizeGib: 10 }];
const RECORD = {
  id: volumeId('vol-1'),
  slot: logicalId('one'),
  name: 'data',
  zone: 'a',
  letter: 'p',
  at: NOON - HOUR,
};
const SEEN = {
  id: RECORD.id,
  state: 'available',
  zone: 'a',
  sizeGib: 10,
  type: 'gp3',
  tags: { 'infrakit.logical_id': 'one', 'holdfast.volume': 'data' },
  attachments: [],
} as const;
const ELSEWHERE = ZONES.slice(1);

const planned = (declared: Declared, group: Partial<GroupRecord>, observed: Partial<Observation> = {}) =>
  planGroup(
    groupOf({ volumes: [RECORD], ...group }),
    revisionOf({ pets: ['one'], pools: ZONES, volumes, ...declared }),
    { members: [], foreign: [], volumes: [SEEN], ...observed },
    NOON,
  );

describe('a rollout', () => {
  const rolled = (declared: Declared, observed: Partial<Observation> = {}) =>
    planned(
      { hash: V2, ...declared },
      { configHash: V2, rollout: rolloutOf({ total: 1 }) },
      { members: [healthy('i-1', { logicalId: 'one', zone: 'a' })], ...observed },
    );

  it('keeps a pet whose volume is outside the subnets of a stored revision', () => {
    expect(destroyed(rolled({}))).toEqual(['i-1']);
    const plan = rolled({ pools: ELSEWHERE });
    expect(destroyed(plan)).toEqual([]);
    expect(plan.rollout?.waitsFor).toContain('(vol-1) is in a, and its subnets are only in b, c');
  });

  it('keeps a pet whose volume needs an operator', () => {
    const plan = rolled({}, { volumes: [{ ...SEEN, id: volumeId('vol-2') }] });
    expect(destroyed(plan)).toEqual([]);
    expect(plan.rollout?.waitsFor).toContain('vol-2 claims its place');
  });
});

it('refuses only the commit that strands a pet', () => {
  const [good, bad] = [ZONES, ELSEWHERE].map((pools) => revisionOf({ pets: ['one'], pools, volumes }));
  if (bad === undefined) throw new Error('no revision');
  expect(petZoneIssues(good, bad, [SEEN])).toHaveLength(1);
  expect(petZoneIssues(bad, bad, [SEEN])).toEqual([]);
});

describe('the volume of one pet is created', () => {
  it('while the limit of open orders defers the launch of another', () => {
    const busy = Array.from({ length: 10 }, (_, index) => `busy-${index}`);
    const orders = busy.map((slot) => launchOrder(slot, { slot: logicalId(slot) }));
    const plan = planned({ pets: ['one', 'two', ...busy] }, { orders });
    expect(slots(plan)).toEqual([]);
    expect(plan.volumes).toMatchObject([{ kind: 'create', slot: 'two' }]);
  });

  it('while the cluster defers the launch of another', () => {
    const plan = planned(
      { pets: ['one', 'two'], quorum: 2 },
      { volumes: [{ ...RECORD, blank: true }] },
      { terminatedMembers: ['old'] },
    );
    expect(slots(plan)).toEqual([]);
    expect(plan.volumes).toMatchObject([{ kind: 'create', slot: 'two' }]);
  });
});
