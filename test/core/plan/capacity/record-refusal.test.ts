import { describe, expect, it } from 'vitest';
import type { GroupRecord } from '../../../../lib/core/group/group-record.js';
import { trimToItemLimits } from '../../../../lib/core/group/item-size.js';
import { poolsWithFewestFailures } from '../../../../lib/core/plan/capacity/holds.js';
import { exceedsSameQuota } from '../../../../lib/core/plan/capacity/quota-class.js';
import {
  type RefusedLaunch,
  recordLaunchRefusal,
} from '../../../../lib/core/plan/capacity/record-refusal.js';
import type { LaunchPool } from '../../../../lib/core/spec/group-spec.js';
import {
  count,
  destroyed,
  groupOf,
  healthy,
  launchOrder,
  MINUTE,
  NOON,
  plan,
  revisionOf,
  rolloutOf,
  SECOND,
  ZONES,
} from '../../../support/planner/planner-samples.js';

/** Refuses the pool that the planner would choose, and stores the result as the table would. */
const refuse = (
  group: GroupRecord,
  pools: readonly LaunchPool[],
  now: number,
  more: Partial<RefusedLaunch> = {},
): GroupRecord => {
  const revision = revisionOf({ pools });
  const [pool] = poolsWithFewestFailures(pools, group.noRoom, now, revision);
  const order = launchOrder('order', { ...pool, rollout: group.rollout?.id });
  const refused: RefusedLaunch = {
    why: 'refused',
    reason: 'UnauthorizedOperation '.repeat(30),
    order,
    revision,
    ...more,
  };
  return { ...group, ...trimToItemLimits(recordLaunchRefusal(group, refused, [], now)) };
};

/** The number of refusals until the rollout is charged with one. */
const untilFailure = (before: GroupRecord, pools: readonly LaunchPool[], from: number) => {
  let group = before;
  let calls = 0;
  for (; calls < 500 && group.backoff.refusedAt === before.backoff.refusedAt; calls += 1)
    group = refuse(group, pools, from + calls * 10 * SECOND);
  return { group, calls };
};

describe('recordLaunchRefusal', () => {
  it('fails a rollout only when each pool was refused since it was last resumed', () => {
    const { group, calls } = untilFailure(groupOf({ rollout: rolloutOf() }), ZONES, NOON);
    expect(calls).toBe(3);
    const resumedAt = NOON + 5 * MINUTE;
    expect(untilFailure({ ...group, rollout: rolloutOf({ resumedAt }) }, ZONES, resumedAt).calls).toBe(3);
  });

  it('ends its search through more pools than the item can remember', () => {
    const pools = Array.from({ length: 240 }, (_, n) => ({
      subnet: `subnet-0123456789abcdef${n % 6}`,
      instanceType: `m${Math.floor(n / 6)}i-flex.12xlarge`,
      market: 'on-demand' as const,
    }));
    expect(untilFailure(groupOf({ rollout: rolloutOf() }), pools, NOON).calls).toBe(100);
  });

  it('keeps healthy members while a transient refusal is retried', () => {
    const members = [
      healthy('i-1', { leavingBy: { kind: 'advice', at: NOON, reason: 'rebalance' } }),
      healthy('i-2'),
    ];
    const declared = { size: 3, updating: { maxUnavailable: count(2) } };
    const { noRoom } = refuse(groupOf(), [{}], NOON, { subject: 'profile', transient: true });
    expect(destroyed(plan(declared, members))).toEqual(['i-1']);
    expect(destroyed(plan(declared, members, { noRoom }, NOON + MINUTE))).toEqual([]);
  });
});

it.each([
  ['m5.xlarge', 'c7g.xlarge', true],
  ['m5.2xlarge', 'r5.12xlarge', true],
  ['m5.large', 't3.nano', true],
  ['g5.xlarge', 'vt1.3xlarge', true],
  ['m5.xlarge', 'm5.large', false],
  ['t3.small', 't2.small', false],
  ['i3.large', 'inf2.xlarge', false],
  ['g5.xlarge', 'm5.4xlarge', false],
  ['m5.metal', 'm5.large', false],
])('a quota that refuses %s holds back %s: %s', (refused, type, isHeld) => {
  expect(exceedsSameQuota(type, refused)).toBe(isHeld);
});
