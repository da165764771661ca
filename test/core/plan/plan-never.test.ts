import fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import type { LogicalId } from '../../../lib/core/base/ids.js';
import { FAR_FUTURE, type GroupRecord } from '../../../lib/core/group/group-record.js';
import type { InstanceRecord } from '../../../lib/core/member/instance.js';
import type { LedgerOrder } from '../../../lib/core/order.js';
import type { Plan } from '../../../lib/core/plan.js';
import { herd, type Scene, scene, sceneOf } from '../../support/planner/arbitrary-group.js';
import { marked } from '../../support/planner/planner-orders.js';
import {
  destroyed,
  destroyOrder,
  groupOf,
  HOUR,
  isAnnounced,
  isOver,
  launched,
  launchOrder,
  MINUTE,
  NOON,
  plan,
  SECOND,
  slots,
  standInsForFailed,
  standInsForFailing,
  standInsForRefused,
} from '../../support/planner/planner-samples.js';
import { thoroughly } from '../../support/thorough.js';

/** `PLAN_RUNS=20000` looks longer. */
const RUNS = Number(process.env.PLAN_RUNS ?? thoroughly(400, 100));

const planOf = ({ declared, members, group }: Scene): Plan => plan(declared, members, group);
/** A pass stores the failing zone, whose evidence a later plan may lack. */
const statusAfter = ({ zoneFailure }: Plan) => ({ ...groupOf().status, zoneFailure });
const sizeOf = ({ declared }: Scene): number => declared.pets?.length ?? declared.size ?? 0;
const surgeOf = ({ declared }: Scene): number => {
  const surge = declared.updating?.maxSurge?.kind === 'count' ? declared.updating.maxSurge.count : 0;
  return declared.pets ? 0 : surge;
};
/** Rule 24 in the words of this test. */
const ceilingOf = (s: Scene): number =>
  sizeOf(s) +
  (s.declared.repair?.launchFirst && surgeOf(s) === 0 ? 1 : surgeOf(s)) +
  standInsForRefused(s.declared, s.group) +
  standInsForFailing(sizeOf(s), s.members, s.group) +
  standInsForFailed(sizeOf(s), s.members, s.declared);
const floorOf = (s: Scene): number => {
  const allowed =
    s.declared.updating?.maxUnavailable?.kind === 'count' ? s.declared.updating.maxUnavailable.count : 0;
  return sizeOf(s) - (allowed === 0 && surgeOf(s) === 0 ? 1 : allowed);
};
const mayRun = (s: Scene): number =>
  s.members.filter((member) => !isOver(member) && !isAnnounced(member)).length +
  (s.group.orders ?? []).reduce((sum, order) => sum + (order.kind === 'launch' ? order.count : 0), 0);
const leaving = (s: Scene): ReadonlySet<string> =>
  new Set((s.group.orders ?? []).flatMap((order) => (order.kind === 'launch' ? [] : [order.instance])));
const serves = (s: Scene) => (member: InstanceRecord) =>
  !isOver(member) &&
  !leaving(s).has(member.id) &&
  member.absentSince === undefined &&
  member.health === 'healthy' &&
  member.everHealthy &&
  (member.state === 'running' || member.state === 'pending');
const namedIn = (s: Scene): ReadonlySet<string> =>
  new Set((s.group.destroying ?? []).map(({ instance }) => instance));
const recordOf = (s: Scene, id: string): InstanceRecord => {
  const record = s.members.find((member) => member.id === id);
  if (record === undefined) throw new Error(`${id} is no member`);
  return record;
};
/** The scene after a pass has stored this plan. */
const written = (s: Scene, result: Plan): Scene => {
  const { orders = [], destroying = [] } = s.group;
  const ended = new Set(destroyed(result));
  const added = result.actions.map(
    (action, index): LedgerOrder =>
      action.kind !== 'launch'
        ? destroyOrder(action.instance, { at: NOON })
        : launchOrder(`n-${orders.length + index}`, {
            count: action.count,
            at: NOON,
            standIn: action.standIn,
            ...(action.slot === undefined ? {} : { slot: action.slot }),
            ...(action.zone === undefined ? {} : { zone: action.zone }),
          }),
  );
  const group: Partial<GroupRecord> = {
    ...s.group,
    breaker: result.breaker,
    status: statusAfter(result),
    backoff: result.backoff,
    orders: [...orders, ...added],
    destroying: destroying.filter(({ instance }) => !ended.has(instance)),
  };
  return { declared: s.declared, members: marked(s.members, result), group };
};
/**
 * Whether terminating a failed member gives another one a claim to a stand-in: the remaining failures share a zone, or there were more
 * of them than the size, which limits the stand-ins. A plan assigns stand-ins before its removals, so only the next one sees the claim.
 */
const opensClaim = (s: Scene, first: Plan, next: Plan): boolean => {
  const failed = s.members.filter((it) => !isOver(it) && !leaving(s).has(it.id) && !serves(s)(it));
  if (!failed.some(({ id }) => destroyed(first).includes(id))) return false;
  if (!first.zoneFailure && next.zoneFailure) return true;
  return failed.length > sizeOf(s) && next.actions.every((it) => it.kind === 'launch' && it.standIn);
};
const check = (arbitrary: fc.Arbitrary<Scene>, law: (s: Scene) => void): void =>
  fc.assert(fc.property(arbitrary, law), { numRuns: RUNS });

describe('planGroup never', () => {
  it('depends on the order of members, orders or pools without capacity', () => {
    fc.assert(
      fc.property(scene, fc.integer(), (s, seed) => {
        const mix = <T>(items: readonly T[] = []): readonly T[] => {
          const turn = items.length === 0 ? 0 : Math.abs(seed) % items.length;
          return [...items.slice(turn), ...items.slice(0, turn)].reverse();
        };
        const { orders, noRoom } = s.group;
        const mixed = { ...s.group, orders: mix(orders), noRoom: mix(noRoom) };
        expect(plan(s.declared, mix(s.members), mixed)).toEqual(planOf(s));
        expect(planOf(s)).toEqual(planOf(s));
      }),
      { numRuns: RUNS },
    );
  });

  it('launches beyond the maximum size, counting instances that EC2 may have started', () => {
    check(herd, (s) => {
      const number = launched(planOf(s));
      if (number > 0) expect(mayRun(s) + number).toBeLessThanOrEqual(ceilingOf(s));
    });
  });

  it('terminates a healthy member below the minimum available, for any cause', () => {
    check(scene, (s) => {
      const ended = new Set(destroyed(planOf(s)));
      const spot = (member: InstanceRecord) => member.leavingBy?.kind === 'interruption';
      const places = (members: readonly InstanceRecord[]) =>
        s.declared.pets ? new Set(members.map((member) => member.logicalId)).size : members.length;
      const before = s.members.filter(serves(s)).filter((member) => !(spot(member) && ended.has(member.id)));
      const after = before.filter((member) => !ended.has(member.id));
      if (places(after) < places(before)) expect(places(after)).toBeGreaterThanOrEqual(floorOf(s));
    });
  });

  it('terminates an instance that is absent, untagged, gone, ending, leaving or unmanaged, or any twice', () => {
    const watch = fc.constantFrom('watched' as const, 'destroying' as const);
    fc.assert(
      fc.property(scene, watch, (s, state) => {
        const ended = destroyed(plan(s.declared, s.members, { ...s.group, watch: state }));
        expect(new Set(ended).size).toBe(ended.length);
        for (const id of ended) {
          const record = recordOf(s, id);
          expect(
            isOver(record) || record.untagged || record.absentSince !== undefined || leaving(s).has(id),
          ).toBe(false);
        }
      }),
      { numRuns: RUNS },
    );
  });

  it('terminates an unknown or booting member unless it is named, interrupted or surplus', () => {
    check(herd, (s) => {
      if (s.members.filter((member) => !isOver(member)).length > sizeOf(s)) return;
      for (const id of destroyed(planOf(s))) {
        const record = recordOf(s, id);
        if (namedIn(s).has(id) || record.leavingBy !== undefined) continue;
        expect(record.health === 'unhealthy' || record.launchedAt <= NOON - MINUTE).toBe(true);
        expect(record.everHealthy && record.health === 'unknown').toBe(false);
        expect(serves(s)(record)).toBe(false);
      }
    });
  });

  it('puts two instances into one pet’s slot, or one into an undeclared slot', () => {
    check(sceneOf(true), (s) => {
      const filled = slots(planOf(s)) as LogicalId[];
      expect(new Set(filled).size).toBe(filled.length);
      for (const slot of filled) {
        expect(s.declared.pets).toContain(slot);
        const holders = s.members.filter(
          (member) =>
            member.logicalId === slot && member.goneAt === undefined && member.state !== 'terminated',
        );
        expect(holders).toEqual([]);
        expect(
          (s.group.orders ?? []).filter((order) => order.kind === 'launch' && order.slot === slot),
        ).toEqual([]);
      }
    });
  });

  it('acts on a group that is frozen, free, being unwatched or destroyed', () => {
    check(scene, (s) => {
      const freeze = { reason: 'gala', since: NOON - HOUR };
      for (const change of [{ freeze }, { fleetFreeze: freeze }, { watch: 'destroying', freeze } as const])
        expect(plan(s.declared, s.members, { ...s.group, ...change }).actions).toEqual([]);
      for (const watch of ['free', 'freeing', 'destroyed'] as const)
        expect(plan(s.declared, s.members, { ...s.group, watch }).actions).toEqual([]);
    });
  });

  it('orders anything more once its orders are written', () => {
    check(scene, (s) => {
      const first = planOf(s);
      const after = written(s, first);
      const next = planOf(after);
      if (!opensClaim(s, first, next)) return void expect(next.actions).toEqual([]);
      // The exception ends with the next pass, which follows at once and only launches.
      expect(first.lookAgainAt).toBe(NOON);
      expect(next.actions.filter(({ kind }) => kind !== 'launch')).toEqual([]);
      expect(launched(next)).toBeLessThanOrEqual(Math.max(0, ceilingOf(after) - mayRun(after)));
      expect(planOf(written(after, next)).actions).toEqual([]);
    });
  });

  it('repairs while the breaker is open, or replaces faster than its pace', () => {
    check(herd, (s) => {
      const result = planOf(s);
      if (result.breaker.openSince === undefined || s.group.breakerOverrideUntil !== undefined) return;
      // While a zone fails, the pace is one launch for each of its failing members.
      const failing = result.zoneFailure ? standInsForFailing(sizeOf(s), s.members) : 0;
      const since = result.breaker.openSince - 10 * SECOND;
      const newOneWorks = s.members.some((it) => serves(s)(it) && it.launchedAt >= since);
      expect(launched(result)).toBeLessThanOrEqual(
        Math.max(1, failing) + (newOneWorks ? standInsForFailed(sizeOf(s), s.members, s.declared) : 0),
      );
      if (s.members.filter((member) => !isOver(member)).length > sizeOf(s)) return;
      for (const id of destroyed(result))
        expect(namedIn(s).has(id) || recordOf(s, id).leavingBy?.kind === 'interruption').toBe(true);
    });
  });

  it('terminates more members because some are absent', () => {
    fc.assert(
      fc.property(scene, fc.array(fc.integer({ min: 0, max: 11 }), { minLength: 1 }), (s, hidden) => {
        const members = s.members.map((member, index) =>
          hidden.includes(index) && !isOver(member)
            ? { ...member, absentSince: member.absentSince ?? NOON - SECOND }
            : member,
        );
        const seen = planOf(s);
        const later = plan(s.declared, members, { ...s.group, status: statusAfter(seen) });
        expect(destroyed(later).length).toBeLessThanOrEqual(destroyed(seen).length);
      }),
      { numRuns: 2 * RUNS },
    );
  });

  it('plans an immediate pass with nothing to do, or no pass for a group that is not as declared', () => {
    check(scene, (s) => {
      const result = planOf(s);
      if (result.actions.length > 0) expect(result.lookAgainAt).toBe(NOON);
      else expect(result.lookAgainAt).toBeGreaterThan(NOON);
      const timed =
        result.undone.some((entry) => entry.kind === 'deferred') ||
        (s.group.orders ?? []).length > 0 ||
        s.members.some(
          (member) => !isOver(member) && (member.health !== 'healthy' || member.absentSince !== undefined),
        );
      if (timed) expect(result.lookAgainAt).toBeLessThan(FAR_FUTURE);
    });
  });

  it('reports a group as converged that is not exactly as declared', () => {
    check(scene, (s) => {
      const result = planOf(s);
      if (!result.converged) return;
      const present = s.members.filter((member) => !isOver(member));
      expect(present).toHaveLength(sizeOf(s));
      expect(present.every(serves(s))).toBe(true);
      expect(present.every((member) => member.configHash === s.declared.hash)).toBe(true);
      expect(s.group.orders).toEqual([]);
      if (s.declared.pets)
        expect(present.map((member) => member.logicalId).sort()).toEqual([...s.declared.pets].sort());
    });
  });
});
