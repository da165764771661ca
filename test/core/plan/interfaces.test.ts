import { describe, expect, it } from 'vitest';
import type { GroupRecord } from '../../../lib/core/group/group-record.js';
import { planGroup } from '../../../lib/core/plan/plan-group.js';
import type { InterfacesByLogicalId } from '../../../lib/core/spec/network-interface.js';
import {
  type Change,
  destroyed,
  groupOf,
  member,
  NOON,
  revisionOf,
  rolloutOf,
  ZONES,
} from '../../support/planner/planner-samples.js';

const interfaces: InterfacesByLogicalId = {
  one: { id: 'eni-1', subnet: 'subnet-b', zone: 'b', address: '10.0.0.1' },
  two: { id: 'eni-2', subnet: 'subnet-c', zone: 'c', address: '10.0.1.1' },
};

const plan = (changes: readonly Change[], group: Partial<GroupRecord> = {}, updating = {}) =>
  planGroup(
    groupOf(group),
    revisionOf({ pets: ['one', 'two'], pools: ZONES, interfaces, updating }),
    { members: changes.map((change, index) => member(`i-${index + 1}`, change)), foreign: [] },
    NOON,
  );

const ONE = { logicalId: 'one', networkInterface: 'eni-1' };
const TWO = { logicalId: 'two', networkInterface: 'eni-2' };

describe('planGroup with network interfaces', () => {
  it('launches each pet only in the subnet of its interface, and waits when that has no capacity', () => {
    expect(plan([]).actions).toMatchObject([
      { slot: 'one', subnet: 'subnet-b', zone: 'b' },
      { slot: 'two', subnet: 'subnet-c', zone: 'c' },
    ]);
    const full = { subnet: 'subnet-b', until: NOON + 60_000, reason: 'no capacity' };
    expect(plan([TWO], { noRoom: [full] }).actions).toEqual([]);
  });

  it('replaces members with another interface one at a time, and none whose interface is unknown', () => {
    expect(plan([ONE, TWO]).actions).toEqual([]);
    const { actions } = plan([
      { ...ONE, networkInterface: 'eni-7' },
      { ...TWO, networkInterface: 'eni-8' },
    ]);
    expect(actions).toMatchObject([{ kind: 'destroy', instance: 'i-1' }]);
    expect(actions[0]?.reason).toContain('one has the network interface eni-1 now, not eni-7');
    expect(plan([{ logicalId: 'one' }, TWO]).actions).toEqual([]);
  });

  it('keeps a member with another interface if it was adopted, the strategy is opportunistic or a rollout is paused', () => {
    const other = { ...ONE, networkInterface: 'eni-7' };
    expect(destroyed(plan([{ ...other, adoptedUnder: 1 }, TWO]))).toEqual([]);
    expect(destroyed(plan([other, TWO], {}, { strategy: 'opportunistic' }))).toEqual([]);
    const held = rolloutOf({ status: 'paused', configHash: groupOf().configHash });
    expect(destroyed(plan([other, TWO], { rollout: held }))).toEqual([]);
  });
});
