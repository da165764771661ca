import { describe, expect, it } from 'vitest';
import { instanceId, rolloutId, specHash } from '../../../../lib/core/base/ids.js';
import type { GroupRecord } from '../../../../lib/core/group/group-record.js';
import { applyHealthReports } from '../../../../lib/core/member/apply-health.js';
import type { InstanceRecord } from '../../../../lib/core/member/instance.js';
import {
  booting,
  destroyed,
  destroyOrder,
  HOUR,
  healthy,
  launched,
  launchOrder,
  MINUTE,
  NOON,
  percent,
  plan,
  rolloutOf,
  SECOND,
  shuttingDown,
  slots,
  terminated,
  unhealthy,
  unknown,
  V1,
  V2,
  vanished,
  whys,
} from '../../../support/planner/planner-samples.js';

const many = (n: number, make: (id: string) => InstanceRecord, name = 'h'): readonly InstanceRecord[] =>
  Array.from({ length: n }, (_, index) => make(`i-${name}${index}`));
const ill = (n: number, forMs = MINUTE) => many(n, (id) => unhealthy(id, forMs), 'u');
const isOpen = (size: number, members: readonly InstanceRecord[]): boolean =>
  plan({ size }, members).breaker.openSince !== undefined;

describe('the breaker', () => {
  it('trips above 20 % of the group, rounded up, and not at exactly that number', () => {
    expect(isOpen(10, [...many(8, healthy), ...ill(2)])).toBe(false);
    expect(isOpen(10, [...many(7, healthy), ...ill(3)])).toBe(true);
    expect(isOpen(11, [...many(8, healthy), ...ill(3)])).toBe(false);
    expect(isOpen(11, [...many(7, healthy), ...ill(4)])).toBe(true);
  });

  it('counts a failed member that has fallen silent from the plan that trips it, but does not trip for it', () => {
    const silent = unknown('i-s', SECOND, { sickSince: NOON - MINUTE });
    expect(plan({ size: 3 }, [...ill(2), silent]).breaker.reason).toMatch(/^3 instances failed/);
    expect(isOpen(3, [healthy('i-h'), ...ill(1), silent])).toBe(false);
  });

  it("counts a pet's slot once, however often it fails", () => {
    const openSince = (logicalId: string) =>
      plan({ pets: ['a', 'b', 'c'] }, [
        terminated('i-1', MINUTE, { logicalId: 'a' }),
        unhealthy('i-2', SECOND, { logicalId }),
      ]).breaker.openSince;
    expect([openSince('a'), openSince('b')]).toEqual([undefined, NOON]);
  });

  it('does not count a member that its own drain made unhealthy, until it has been healthy again', () => {
    const checked = (record: InstanceRecord, health: InstanceRecord['health'], draining = false) =>
      applyHealthReports(
        [record],
        new Map([[record.id, { health, reason: '' }]]),
        NOON,
        new Set(draining ? [record.id] : []),
      ).records[0] ?? record;
    const counts = (record: InstanceRecord) => isOpen(3, [healthy('i-1'), ...ill(1), record]);
    const drained = checked(healthy('i-2'), 'unhealthy', true);
    expect(counts(drained)).toBe(false);
    expect(counts(checked(checked(drained, 'healthy'), 'unhealthy'))).toBe(true);
    expect(counts(checked(checked(unhealthy('i-2'), 'unknown', true), 'unhealthy', true))).toBe(true);
  });

  it('always tolerates one failure', () => {
    expect(isOpen(1, ill(1))).toBe(false);
    expect(isOpen(3, [...many(2, healthy), ...ill(1)])).toBe(false);
    expect(isOpen(3, [...many(1, healthy), ...ill(2)])).toBe(true);
  });

  it('gives its reason with numbers, and the time at which it opened', () => {
    const result = plan({ size: 10 }, [...many(7, healthy), ...ill(3)], {
      breaker: { openSince: NOON - MINUTE },
    });
    expect(result.breaker).toEqual({
      openSince: NOON - MINUTE,
      reason: '3 instances failed within 10 minutes; the limit is 2 in a group of 10',
      size: 10,
    });
    expect(result.reasons.join('\n')).toContain('breaker open: 3 instances failed');
  });

  it('counts instances that terminated unexpectedly in the last ten minutes, and no older ones', () => {
    expect(isOpen(3, [healthy('i-1'), terminated('i-2', 9 * MINUTE), vanished('i-3', MINUTE)])).toBe(true);
    expect(isOpen(3, [healthy('i-1'), shuttingDown('i-2'), terminated('i-3', MINUTE)])).toBe(true);
    expect(isOpen(3, [healthy('i-1'), terminated('i-2', 10 * MINUTE), vanished('i-3', MINUTE)])).toBe(false);
  });

  it('never counts Spot interruptions', () => {
    const taken = (id: string) =>
      terminated(id, MINUTE, { stateReason: { code: 'Server.SpotInstanceTermination', message: '' } });
    expect(isOpen(10, [...many(4, healthy), ...['a', 'b', 'c', 'd', 'e', 'f'].map(taken)])).toBe(false);
  });

  it('counts a long-unhealthy member when it finally terminates', () => {
    const ended = terminated('i-2', MINUTE, { health: 'unhealthy', healthSince: NOON - HOUR });
    expect(isOpen(3, [healthy('i-1'), ended, terminated('i-3', MINUTE)])).toBe(true);
  });

  it('counts an unhealthy member for as long as it stays unhealthy', () => {
    expect(isOpen(3, [healthy('i-1'), ...ill(2, 5 * HOUR)])).toBe(true);
  });

  it('counts a member that a repair is terminating while it is still unhealthy', () => {
    const result = plan({}, [healthy('i-1'), ...ill(2, HOUR)], { orders: [destroyOrder('i-u0')] });
    expect(result.breaker.openSince).toBe(NOON);
    expect(destroyed(result)).toEqual([]);
  });

  it('never counts members that are unknown, booting, never healthy or terminated by Holdfast', () => {
    const innocent = [
      ...many(2, unknown, 'k'),
      ...many(2, booting, 'b'),
      ...many(2, (id) => booting(id, HOUR), 'n'),
      ...many(2, (id) => terminated(id, MINUTE, { everHealthy: false }), 't'),
      ...many(2, (id) => terminated(id, MINUTE, { destroyedByUs: true }), 'd'),
    ];
    expect(isOpen(3, [...many(3, healthy), ...innocent])).toBe(false);
  });

  it('holds repair back while open', () => {
    const result = plan({}, [healthy('i-1'), ...ill(2, HOUR)]);
    expect(result.actions).toMatchObject([{ kind: 'launch', count: 1, standIn: 'probe' }]);
    expect(whys(result)).toMatch(/replace i-u0 .*breaker: 2 instances failed/);
  });

  it('closes when the terminations have left its time window', () => {
    const result = plan(
      {},
      [healthy('i-1'), terminated('i-2', 10 * MINUTE), terminated('i-3', 11 * MINUTE)],
      {
        breaker: { openSince: NOON - 10 * MINUTE, reason: 'before' },
      },
    );
    expect(result.breaker).toEqual({});
    expect(launched(result)).toBe(2);
  });

  it('replaces instances that EC2 confirms as terminated, a tenth at a time and at least one', () => {
    const ended = many(7, terminated, 't');
    expect(launched(plan({ size: 29 }, [...many(22, healthy), ...ended]))).toBe(2);
    expect(launched(plan({ size: 5 }, [...many(3, healthy), ...many(2, terminated, 't')]))).toBe(1);
    expect(launched(plan({ size: 5 }, [...many(3, healthy), ...many(2, shuttingDown, 't')]))).toBe(1);
  });

  it('starts no further replacement while one is ordered or booting', () => {
    const members = [...many(3, healthy), ...many(2, terminated, 't')];
    expect(plan({ size: 5 }, members, { orders: [launchOrder('o-1')] }).actions).toEqual([]);
    const result = plan({ size: 5 }, [...members, booting('i-n')]);
    expect(result.actions).toEqual([]);
    expect(whys(result)).toMatch(/^launch 1 instance: breaker: .*; 1 at a time$/);
  });

  it('does not replace a member that is gone only because EC2 no longer lists it', () => {
    const result = plan({}, [healthy('i-1'), vanished('i-2'), vanished('i-3')]);
    expect(result.actions).toEqual([]);
    expect(launched(plan({}, [healthy('i-1'), vanished('i-2'), terminated('i-3')]))).toBe(1);
  });

  it('does not replace an unlisted member after ten minutes either, while it stays open', () => {
    const members = [
      ...many(5, healthy),
      ...ill(3, HOUR),
      ...many(2, (id) => vanished(id, 20 * MINUTE), 'v'),
    ];
    const result = plan({ size: 10 }, members, { breaker: { openSince: NOON - 21 * MINUTE } });
    expect(result.breaker.openSince).toBe(NOON - 21 * MINUTE);
    expect(result.actions).toMatchObject([{ kind: 'launch', count: 1, standIn: 'probe' }]);
  });

  it('treats a member as terminated when EC2 showed it shutting down before it vanished', () => {
    const ended = vanished('i-3', MINUTE, { state: 'shutting-down' });
    expect(launched(plan({}, [healthy('i-1'), terminated('i-2'), ended]))).toBe(1);
  });

  it('still replaces a terminated member when an earlier loss was replaced before it tripped', () => {
    const members = [
      ...many(2, healthy),
      vanished('i-v', 8 * MINUTE),
      healthy('i-new', { launchedAt: NOON - 7 * MINUTE }),
      terminated('i-t', MINUTE),
    ];
    const result = plan({ size: 4 }, members);
    expect(result.breaker.openSince).toBe(NOON);
    expect(launched(result)).toBe(1);
  });

  it('fills only the pet slots that EC2 confirms as free', () => {
    const result = plan({ pets: ['a', 'b', 'c'] }, [
      vanished('i-a', MINUTE, { logicalId: 'a' }),
      terminated('i-b', MINUTE, { logicalId: 'b' }),
      healthy('i-c', { logicalId: 'c' }),
    ]);
    expect(slots(result)).toEqual(['b']);
    expect(whys(result)).toMatch(/^launch a: breaker/);
  });

  it("allows repair during a user's override, and not after it", () => {
    const members = [healthy('i-1'), ...ill(2, HOUR)];
    const overridden = plan({}, members, { breakerOverrideUntil: NOON + 1 });
    expect(destroyed(overridden)).toEqual(['i-u0', 'i-u1']);
    expect(overridden.breaker.openSince).toBe(NOON);
    expect(overridden.reasons.join('\n')).toContain('breaker open, but overridden: 2 instances failed');
    expect(plan({}, members, { breakerOverrideUntil: NOON }).actions).toMatchObject([
      { kind: 'launch', count: 1, standIn: 'probe' },
    ]);
  });

  it('is evaluated again when a failure leaves its window or an override ends', () => {
    const gone = [healthy('i-1'), vanished('i-2', MINUTE), vanished('i-3', 9 * MINUTE + 50 * SECOND)];
    expect(plan({}, gone).lookAgainAt).toBe(NOON + 10 * SECOND);
    expect(plan({}, gone, { breakerOverrideUntil: NOON + 5 * SECOND }).breaker.openSince).toBe(NOON);
    const ended = [healthy('i-1'), ...ill(2, HOUR)];
    expect(
      plan({ repair: { launchFirst: false } }, ended, { breakerOverrideUntil: NOON - 1 }).lookAgainAt,
    ).toBe(NOON + MINUTE);
  });

  it('follows MaxUnhealthy as declared', () => {
    const half = { size: 10, repair: { maxUnhealthy: percent(50) } };
    expect(plan(half, [...many(5, healthy), ...ill(5)]).breaker).toEqual({});
    expect(plan(half, [...many(4, healthy), ...ill(6)]).breaker.openSince).toBe(NOON);
  });

  it('does not keep a user from shrinking the group or replacing a named instance', () => {
    const members = [healthy('i-1'), ...ill(2, HOUR)];
    expect(destroyed(plan({ size: 2 }, members))).toHaveLength(1);
    const named = plan({}, members, {
      destroying: [{ instance: instanceId('i-u0'), reason: 'named' }],
    });
    expect(destroyed(named)).toEqual(['i-u0']);
  });
});

describe('an open breaker with outdated members', () => {
  const OPENED = NOON - 20 * MINUTE;
  const old = ill(6, 21 * MINUTE);
  const fresh = { configHash: V2, launchedAt: NOON - 4 * MINUTE, healthSince: NOON - 3 * MINUTE };
  const committed = (at: number, more: Partial<GroupRecord> = {}): Partial<GroupRecord> => ({
    breaker: { openSince: OPENED },
    revision: 2,
    configHash: V2,
    rolls: true,
    rollsSince: 2,
    history: [{ number: 2, specHash: specHash('s2'), configHash: V2, at, origin: 'api' }],
    ...more,
  });
  const fix = (more: Partial<GroupRecord> = {}) => committed(NOON - 5 * MINUTE, more);
  const v2 = { size: 6, hash: V2 };
  const opportunistic = { ...v2, updating: { strategy: 'opportunistic' } } as const;

  it('repairs none that a commit outdated before it opened', () => {
    const result = plan(opportunistic, old, committed(OPENED - 1));
    expect([result.breaker.openSince, destroyed(result)]).toEqual([OPENED, []]);
  });

  it('lets a later commit replace one, then two for each healthy new member', () => {
    expect(destroyed(plan(opportunistic, old, fix()))).toHaveLength(1);
    expect(destroyed(plan(opportunistic, old.slice(1), fix()))).toEqual([]);
    expect(
      destroyed(plan(opportunistic, [...old.slice(1), booting('i-n', 1, { configHash: V2 })], fix())),
    ).toEqual([]);
    expect(destroyed(plan(opportunistic, [...old.slice(1), healthy('i-n', fresh)], fix()))).toHaveLength(2);
  });

  it('replaces no more while a new member fails, or while the rollout is held', () => {
    const members = [
      ...old.slice(3),
      healthy('i-m', fresh),
      healthy('i-n', fresh),
      unhealthy('i-o', MINUTE, { configHash: V2, launchedAt: fresh.launchedAt }),
    ];
    expect(destroyed(plan(v2, members, fix({ rollout: rolloutOf() })))).toEqual([]);
    expect(destroyed(plan(v2, old, fix({ rollout: rolloutOf({ status: 'paused' }) })))).toEqual([]);
  });

  it.each([
    ['before', OPENED - MINUTE],
    ['after', OPENED + MINUTE],
  ])('does not take earlier launches as proof for a rollout, if verified %s it opened', (_, healthSince) => {
    const early = { ...fresh, launchedAt: OPENED - 5 * MINUTE, healthSince };
    const members = [...old.slice(2), healthy('i-m', early), healthy('i-n', early)];
    const group = committed(OPENED - 10 * MINUTE, { rollout: rolloutOf() });
    expect(destroyed(plan(v2, members, group))).toHaveLength(1);
  });

  it('lets a rollback begin beside a failed member of its own config', () => {
    const members = [...old.slice(1), unhealthy('i-own', 21 * MINUTE, { configHash: V2 })];
    const steady = { number: 0, specHash: specHash('s0'), configHash: V2 };
    const rollout = rolloutOf({ phase: 'canary', isRollback: true });
    expect(destroyed(plan(v2, members, fix({ steady, rollout })))).toEqual(['i-u1']);
  });

  it('lets a fix fill the slot of a member that is gone only because EC2 no longer lists it', () => {
    const members = [...old.slice(1), vanished('i-v')];
    expect(plan(opportunistic, members, fix()).actions).toEqual([
      expect.not.objectContaining({ standIn: 'probe' }),
    ]);
    expect(launched(plan(opportunistic, members, fix()))).toBe(1);
    expect(plan(opportunistic, members, committed(OPENED - 1)).actions).toMatchObject([
      { kind: 'launch', count: 1, standIn: 'probe' },
    ]);
  });

  it("repairs a rollout's instance that was never healthy, also after the rollout has paused", () => {
    const canary = booting('i-c', HOUR, { configHash: V2, proving: rolloutId('roll') });
    const members = [...old.slice(2), canary, booting('i-other', HOUR, { configHash: V1 })];
    expect(destroyed(plan(v2, members, fix({ rollout: rolloutOf({ status: 'paused' }) })))).toEqual(['i-c']);
  });

  it('counts a member that a fix has terminated until its successor is healthy', () => {
    const ended = terminated('i-t', MINUTE, {
      destroyedByUs: true,
      health: 'unhealthy',
      healthSince: NOON - 6 * MINUTE,
    });
    const openSince = (successor: InstanceRecord) =>
      plan({ ...opportunistic, size: 2 }, [ended, ...ill(1), successor], fix()).breaker.openSince;
    expect([openSince(booting('i-n', MINUTE, { configHash: V2 })), openSince(healthy('i-n', fresh))]).toEqual(
      [OPENED, undefined],
    );
  });
});
