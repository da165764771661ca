import { describe, expect, it } from 'vitest';
import { rolloutId } from '../../../../lib/core/base/ids.js';
import type { InstanceRecord } from '../../../../lib/core/member/instance.js';
import { planGroup } from '../../../../lib/core/plan/plan-group.js';
import type { Plan } from '../../../../lib/core/plan.js';
import type { Revision } from '../../../../lib/core/spec/group-spec.js';
import { marked } from '../../../support/planner/planner-orders.js';
import {
  destroyed,
  destroyOrder,
  groupOf,
  healthy,
  MINUTE,
  NOON,
  revisionOf,
  terminated,
  unhealthy,
  unknown,
  V2,
  ZONES,
} from '../../../support/planner/planner-samples.js';

const inZone = (zone: string) => ({ zone, subnet: `subnet-${zone}` });
const plan = (revision: Revision, members: readonly InstanceRecord[]) =>
  planGroup(groupOf({}), revision, { members, foreign: [], freshId: rolloutId('fresh') }, NOON);
const four = revisionOf({ size: 4, pools: ZONES });
const others = [healthy('i-b', inZone('b')), healthy('i-c', inZone('c'))];
const standIns = ['b', 'c'].map((zone) =>
  healthy(`i-new-${zone}`, { ...inZone(zone), launchedAt: NOON, standIn: 'usual' }),
);
const silentFor = (ms: number) => ['i-1', 'i-2'].map((id) => unknown(id, ms, inZone('a')));

describe('planGroup, when two members of one zone fail', () => {
  it('launches stand-ins elsewhere after two minutes of silence, and terminates nothing', () => {
    expect(plan(four, [...silentFor(MINUTE), ...others]).actions).toEqual([]);
    expect(plan(four, [...silentFor(2 * MINUTE), ...others]).actions).toMatchObject([
      { kind: 'launch', count: 1, zone: 'b' },
      { kind: 'launch', count: 1, zone: 'c' },
    ]);
    expect(plan(four, [...silentFor(60 * MINUTE), ...others, ...standIns]).actions).toEqual([]);
  });

  it('only names the zone and probes if the members cannot leave it', () => {
    const bound = revisionOf({ size: 4, pools: ZONES.slice(0, 1) });
    const failed = ['i-1', 'i-2'].map((id) => unhealthy(id, MINUTE, inZone('a')));
    const { actions, problems } = plan(bound, [...failed, ...others]);
    expect(actions).toMatchObject([{ kind: 'launch', count: 1, standIn: 'probe' }]);
    expect(problems).toMatchObject([{ name: 'zone failing', cause: { resource: 'a', count: 0 } }]);
  });
});

describe('planGroup, when one of two silent members of a failing zone is terminated', () => {
  const planAfter = (ended: readonly string[], revision: Revision, members: readonly InstanceRecord[]) =>
    planGroup(
      groupOf({
        status: { ...groupOf().status, zoneFailure: { zone: 'a' } },
        orders: ended.map((id) => destroyOrder(id, { at: NOON })),
      }),
      revision,
      { members, foreign: [], freshId: rolloutId('fresh') },
      NOON,
    );
  const members = [...silentFor(11 * MINUTE), ...others];

  it('orders nothing more for the scale-in that terminated it', () => {
    const one = revisionOf({ size: 1, pools: ZONES });
    const ended = destroyed(plan(one, members));
    expect(ended).toContain('i-2');
    expect(planAfter(ended, one, members).actions).toEqual([]);
  });

  it('still launches elsewhere', () => {
    const { actions } = planAfter(['i-2'], revisionOf({ size: 6, pools: ZONES }), members);
    expect(new Set(actions.map((it) => it.kind === 'launch' && it.zone))).toEqual(new Set(['b', 'c']));
  });
});

describe('planGroup blames no zone', () => {
  const failed = ['i-1', 'i-2'].map((id) => unhealthy(id, 5 * MINUTE, inZone('a')));
  const repaired = terminated('i-0', 6 * MINUTE, {
    ...inZone('a'),
    destroyedByUs: true,
    health: 'unhealthy',
    healthSince: NOON - 7 * MINUTE,
  });

  it.each([
    ['for the last members of a bad config', [...failed.map((it) => ({ ...it, configHash: V2 })), ...others]],
    [
      'for the last members that repair reaches',
      [...failed, ...others.map((it) => ({ ...it, launchedAt: NOON - MINUTE }))],
    ],
    [
      'when a successor there has been healthy',
      [repaired, unhealthy('i-1', MINUTE, { ...inZone('a'), launchedAt: NOON - 6 * MINUTE }), ...others],
    ],
    [
      'for a member that was terminated after its Spot interruption',
      [
        { ...repaired, leavingBy: { kind: 'interruption' as const, at: NOON - 6 * MINUTE, reason: 'Spot' } },
        ...failed.slice(1),
        ...others,
      ],
    ],
    [
      'for checks that were throttled',
      [...silentFor(5 * MINUTE).map((it) => ({ ...it, unasked: 'throttled' as const })), ...others],
    ],
  ])('%s', (_, members) => {
    expect(plan(four, members).zoneFailure).toBeUndefined();
  });
});

describe('the stand-ins of a zone that has recovered', () => {
  /** The last of several plans, each at a minute, with so many failing members, and at a size. */
  const planAfter = (...steps: readonly (readonly [number, number, number?])[]): Plan => {
    let members: readonly InstanceRecord[] = [...silentFor(5 * MINUTE), ...others, ...standIns];
    return steps.reduce(
      (last, [minute, failing, size = 4]) => {
        const now = NOON + minute * MINUTE;
        members = marked(members, last).map((it, at) => {
          const health = at < failing ? 'unknown' : 'healthy';
          return health === it.health ? it : { ...it, health, healthSince: now };
        });
        const group = groupOf({ status: { ...groupOf().status, zoneFailure: last.zoneFailure } });
        return planGroup(group, revisionOf({ size, pools: ZONES }), { members, foreign: [] }, now);
      },
      plan(four, members),
    );
  };

  it('stay for 15 minutes, and are no divergence', () => {
    expect(planAfter([1, 0], [15, 0])).toMatchObject({
      actions: [],
      problems: [],
      divergence: 0,
      converged: true,
      undone: [{ reason: 'zone-unstable', work: { count: 2 } }],
      lookAgainAt: NOON + 16 * MINUTE,
    });
    expect(destroyed(planAfter([1, 0], [16, 0]))).toEqual(expect.arrayContaining(['i-new-b', 'i-new-c']));
  });

  it.each([1, 2])('get that time again for the %i members that fail again', (failing) => {
    expect(planAfter([1, 0], [10, failing]).actions).toEqual([]);
    expect(planAfter([1, 0], [10, failing], [12, 0], [26, 0]).actions).toHaveLength(2 - failing);
  });

  it('do not all stay for one member that never recovers', () => {
    expect(destroyed(planAfter([1, 1], [16, 1], [17, 1]))).toHaveLength(1);
  });

  it('do not delay a smaller size', () => {
    expect(destroyed(planAfter([1, 0], [2, 0, 3]))).toHaveLength(3);
  });
});
