import { describe, expect, it } from 'vitest';
import { postponedWorkView } from '../../../lib/app/views/wait-views.js';
import { instanceId } from '../../../lib/core/base/ids.js';
import type { GroupRecord } from '../../../lib/core/group/group-record.js';
import type { Observation } from '../../../lib/core/group/observation.js';
import type { InstanceRecord } from '../../../lib/core/member/instance.js';
import { planGroup } from '../../../lib/core/plan/plan-group.js';
import { summarizeWaits } from '../../../lib/core/state/stored-waits.js';
import {
  launchWait,
  markWaitAsQuiet,
  temporaryBlocker,
  WAIT_REASONS,
  type WaitReason,
} from '../../../lib/core/wait.js';
import {
  type Change,
  count,
  type Declared,
  destroyed,
  groupOf,
  HOUR,
  launched,
  MINUTE,
  member,
  NOON,
  revisionOf,
  rolloutOf,
  terminated,
  V1,
  V2,
  ZONES,
} from '../../support/planner/planner-samples.js';

const SLOTS = ['a', 'b', 'c'];
const three = (all: (zone: string) => Change, first: Change) =>
  SLOTS.map((zone, at) => member(`i-${at}`, { zone, ...all(zone), ...(at === 0 && first) }));
const spot = () => ({ spot: true }) as const;
const ADVISED = { leavingBy: { kind: 'advice', at: NOON - MINUTE, reason: 'rebalance' } } as const;
const interfaces = Object.fromEntries(
  SLOTS.map((zone, at) => [
    zone,
    { id: `eni-${zone}`, subnet: `subnet-${zone}`, zone, address: `10.0.${at}.1` },
  ]),
);

const DUE: Readonly<Record<string, readonly [string, Declared, readonly InstanceRecord[]]>> = {
  'a Lifetime': [
    'lifetime',
    { lifetimeSeconds: 30 * 86_400 },
    three(() => ({}), { launchedAt: NOON - 2_000 * HOUR }),
  ],
  'a rebalance': ['advice', {}, three(spot, ADVISED)],
  'a rebalance with Spot': ['spot-exchange', { spot: { onRebalance: 'replace' } }, three(spot, ADVISED)],
  'a Spot split': ['spot-exchange', { spot: {} }, three(spot, { spot: undefined })],
  'a changed interface': [
    'interface',
    { pets: SLOTS, interfaces },
    three((zone) => ({ logicalId: zone, networkInterface: `eni-${zone}` }), { networkInterface: 'eni-old' }),
  ],
};

const until = NOON + 10 * HOUR;
const CLOSED = { window: { open: false, changesAt: until } };
const BLOCKERS: Readonly<
  Record<
    string,
    { group?: Partial<GroupRecord>; observed?: Partial<Observation>; more?: InstanceRecord[]; ends?: number }
  >
> = {
  freeze: { group: { freeze: { reason: 'audit', since: NOON - HOUR, until } }, ends: until },
  window: { observed: CLOSED, ends: until },
  protection: {
    group: { aside: [{ instance: instanceId('i-0'), as: 'protected', reason: 'job', at: NOON, until }] },
    ends: until,
  },
  breaker: { more: [terminated('i-x', MINUTE), terminated('i-y', MINUTE)], ends: NOON + 9 * MINUTE },
  rollout: { group: { rollout: rolloutOf({ status: 'paused', configHash: V1, from: 1, to: 1 }) } },
};

const plan = (
  declared: Declared,
  members: readonly InstanceRecord[],
  group: Partial<GroupRecord> = {},
  observed: Partial<Observation> = {},
) =>
  planGroup(
    groupOf(group),
    revisionOf({ pools: ZONES, ...declared }),
    { members, foreign: [], ...observed },
    NOON,
  );

const CELLS = Object.keys(DUE)
  .flatMap((due) => Object.keys(BLOCKERS).map((reason) => ({ due, reason })))
  .filter(({ due, reason }) => due !== 'a rebalance' || reason !== 'rollout');

describe('a replacement that waits', () => {
  it.each(CELLS)(
    'is shown with its end, launches nothing and is not polled: $due behind $reason',
    ({ due, reason }) => {
      const [Cause, declared, members] = DUE[due] ?? ['', {}, []];
      const { group, observed, more = [], ends } = BLOCKERS[reason] ?? {};
      const result = plan(
        { ...declared, updating: { maxSurge: count(1) } },
        [...members, ...more],
        group,
        observed,
      );
      const shown = summarizeWaits(result.waits)
        .map(postponedWorkView)
        .find((wait) => wait.Cause === Cause);
      expect(shown).toMatchObject({ Work: 'replace', Reason: reason, Instances: ['i-0'] });
      expect(shown?.Until).toBe(ends && new Date(ends).toISOString());
      expect(result.actions).toEqual([]);
      // The other members reach their Lifetime in a month.
      expect(Math.min(result.lookAgainAt, NOON + 24 * HOUR)).toBe(ends ?? NOON + 24 * HOUR);
    },
  );

  it('does not keep its member from a scale-in, which prefers that member', () => {
    const result = plan({ size: 2 }, three(spot, ADVISED), {}, CLOSED);
    expect([destroyed(result), result.waits]).toEqual([['i-0'], []]);
  });

  it('does not keep its member from a rollout that the same gate does not hold', () => {
    const lost = ['i-x', 'i-y'].map((id) => terminated(id, MINUTE, { configHash: V2 }));
    const [advised] = three(spot, ADVISED);
    const fresh = ['i-1', 'i-2'].map((id) => member(id, { configHash: V2 }));
    const group = { configHash: V2, rollout: rolloutOf() };
    const result = plan({ hash: V2 }, [...(advised ? [advised] : []), ...fresh, ...lost], group);
    expect(result.breaker.openSince).toBe(NOON);
    expect(result.actions[0]).toMatchObject({ instance: 'i-0', context: 'rolling_update' });
  });

  it('keeps its booting stand-in, which is no surplus', () => {
    const updating = { maxUnavailable: count(0), maxSurge: count(1) };
    const members = three(spot, ADVISED);
    expect(launched(plan({ updating }, members))).toBe(1);
    const standIn = member('i-3', { everHealthy: false, health: 'unknown', launchedAt: NOON - MINUTE });
    expect(plan({ updating }, [...members, standIn]).actions).toEqual([]);
  });
});

describe('the stored waits', () => {
  it('are at most ten, one for each cause and reason, with the quiet ones last', () => {
    const reasons = Object.keys(WAIT_REASONS).slice(0, 12) as WaitReason[];
    const stored = summarizeWaits([
      ...reasons.map((reason) => markWaitAsQuiet(launchWait(1, temporaryBlocker(reason, 'why')))),
      launchWait(2, temporaryBlocker('budget', 'first', { until: until + 1 })),
      launchWait(3, temporaryBlocker('budget', 'second', { until })),
    ]);
    expect(stored.map(({ reason }) => reason)).toEqual(['budget', ...reasons.slice(0, 9)]);
    expect(stored[0]).toMatchObject({ count: 5, why: 'first', until });
  });
});
