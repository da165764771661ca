import { describe, expect, it } from 'vitest';
import { instanceId } from '../../../lib/core/base/ids.js';
import { FAR_FUTURE, type GroupRecord } from '../../../lib/core/group/group-record.js';
import type { InstanceRecord } from '../../../lib/core/member/instance.js';
import {
  absent,
  booting,
  type Declared,
  destroyed,
  destroyOrder,
  HOUR,
  healthy,
  launched,
  launchOrder,
  MINUTE,
  NOON,
  plan,
  SECOND,
  shuttingDown,
  terminated,
  unhealthy,
  unknown,
  V2,
  whys,
} from '../../support/planner/planner-samples.js';

const abc = ['i-a', 'i-b', 'i-c'].map((id) => healthy(id));
const [A, B] = [healthy('i-a'), healthy('i-b')];
const pet = (id: string, slot: string, change = {}) => healthy(id, { logicalId: slot, ...change });

describe('a converged group', () => {
  const is = (
    members: readonly InstanceRecord[],
    group: Partial<GroupRecord> = {},
    declared: Declared = {},
  ) => plan(declared, members, group).converged;

  it('has the declared instances, running, up to date and healthy', () => {
    const result = plan({}, [
      ...abc,
      terminated('i-old', HOUR),
      shuttingDown('i-end', { destroyedByUs: true }),
    ]);
    expect(result).toMatchObject({ converged: true, divergence: 0, actions: [], undone: [], reasons: [] });
    expect(result.counts).toEqual({
      declared: 3,
      instances: 3,
      healthy: 3,
      upToDate: 3,
      missing: 0,
      unwell: 0,
      surplus: 0,
      outdated: 0,
    });
    expect(is([], {}, { size: 0 })).toBe(true);
  });

  it('has no missing, surplus or unhealthy instance', () => {
    for (const other of [booting('i-c'), unhealthy('i-c', 1), unknown('i-c', 1), absent('i-c', 1)])
      expect(is([A, B, other])).toBe(false);
    expect(is([A, B])).toBe(false);
    expect(is([...abc, healthy('i-d')])).toBe(false);
  });

  it('has no outdated instance', () => {
    const result = plan({}, [A, B, healthy('i-c', { configHash: V2 })]);
    expect(result).toMatchObject({ converged: false, divergence: 1, counts: { outdated: 1, upToDate: 2 } });
  });

  it('has no open order, and no member that a user named for removal', () => {
    expect(is(abc, { orders: [launchOrder('o-1')] })).toBe(false);
    expect(is([...abc, healthy('i-d')], { orders: [destroyOrder('i-d')] })).toBe(false);
    expect(is(abc, { destroying: [{ instance: A.id, reason: 'named' }] })).toBe(false);
    expect(is(abc, { destroying: [{ instance: instanceId('i-gone'), reason: 'named' }] })).toBe(true);
  });

  it('has no two instances in one pet’s slot, whether or not the other slots are filled', () => {
    const pets = { pets: ['a', 'b'] };
    expect(is([pet('i-1', 'a'), pet('i-2', 'b')], {}, pets)).toBe(true);
    expect(is([pet('i-1', 'a'), pet('i-2', 'a')], {}, pets)).toBe(false);
    const stray = pet('i-3', 'a', { untagged: true });
    const result = plan(pets, [pet('i-1', 'a'), pet('i-2', 'b'), stray]);
    // One too many, and one without our tags.
    expect(result).toMatchObject({ converged: false, divergence: 2, counts: { surplus: 1, unwell: 1 } });
  });

  it('is never an unwatched group', () => {
    for (const watch of ['free', 'freeing', 'destroying', 'destroyed'] as const)
      expect(is(abc, { watch })).toBe(false);
  });
});

describe('divergence', () => {
  it('counts a member without our tags, even if it is healthy', () => {
    const result = plan({ size: 1 }, [healthy('i-u', { untagged: true })]);
    expect(result).toMatchObject({ converged: false, divergence: 1, counts: { healthy: 1, unwell: 1 } });
  });

  it('counts members that are missing, unhealthy past grace, surplus or outdated', () => {
    const result = plan({ size: 6 }, [
      A,
      unhealthy('i-u', HOUR),
      unknown('i-k', HOUR),
      unhealthy('i-v', 1),
      healthy('i-o', { configHash: V2 }),
    ]);
    expect(result.counts).toMatchObject({ missing: 1, unwell: 2, outdated: 1, surplus: 0 });
    expect(result.divergence).toBe(4);
    expect(plan({ size: 2 }, abc)).toMatchObject({ divergence: 1, counts: { surplus: 1 } });
  });

  it('does not count members that are booting, just ordered or briefly absent', () => {
    const orders = [launchOrder('o-1')];
    expect(plan({}, [A, booting('i-n')], { orders }).divergence).toBe(0);
    expect(plan({}, [A, B, absent('i-x')]).divergence).toBe(0);
  });

  it('counts an order that stays open past the grace as missing', () => {
    const orders = [launchOrder('o-1', { at: NOON - 10 * MINUTE })];
    expect(plan({}, [A, B], { orders })).toMatchObject({ divergence: 1, actions: [] });
    const slot = { orders: [launchOrder('o-1', { at: NOON - HOUR, slot: 'a' as never })] };
    expect(plan({ pets: ['a'] }, [], slot)).toMatchObject({ divergence: 1, actions: [] });
  });

  it('is explained in words', () => {
    const result = plan({ size: 6 }, [A, unhealthy('i-u', 1), absent('i-x')], {
      orders: [launchOrder('o-1', { count: 2 })],
    });
    expect(result.reasons).toEqual([
      '1 of 6 missing',
      '2 being launched',
      '1 unhealthy (i-u: impaired)',
      '1 absent (i-x)',
    ]);
  });
});

describe('an instance that is still to be adopted', () => {
  it('holds back every action, says so, and triggers no immediate pass', () => {
    const result = plan({}, [A, B], { adopting: [instanceId('i-c')] });
    expect(result.actions).toEqual([]);
    expect(whys(result)).toBe('launch 1 instance: it waits for EC2 to show 1 instance that it adopts');
    expect(result.lookAgainAt).toBeGreaterThan(NOON);
  });
});

describe('a freeze', () => {
  const since = NOON - MINUTE;
  const broken = [
    A,
    unhealthy('i-u', HOUR),
    healthy('i-s', { leavingBy: { kind: 'advice', at: NOON, reason: 'r' } }),
  ];

  it('launches and destroys nothing, and says what would be done', () => {
    for (const frozen of [
      { freeze: { reason: 'gala', since } },
      { fleetFreeze: { reason: 'gala', since } },
    ]) {
      const result = plan({ size: 5 }, broken, frozen);
      expect(result.actions).toEqual([]);
      expect(whys(result)).toContain('terminate i-u: frozen: gala');
      expect(whys(result)).toContain('launch 2 instances: frozen: gala');
      expect(result).toMatchObject({ divergence: 3, converged: false });
    }
    expect(plan({}, abc, { watch: 'destroying', freeze: { reason: 'gala', since } }).actions).toEqual([]);
  });

  it('expires by itself, and a pass is planned for that time', () => {
    const freeze = { reason: 'gala', since, until: NOON + 30 * SECOND };
    expect(plan({ size: 5 }, [A], { freeze }).lookAgainAt).toBe(NOON + 30 * SECOND);
    expect(launched(plan({ size: 5 }, [A], { freeze: { ...freeze, until: NOON } }))).toBe(4);
  });

  it("of the fleet still applies after the group's own freeze has expired", () => {
    const both = {
      fleetFreeze: { reason: 'fleet', since },
      freeze: { reason: 'own', since, until: NOON - 1 },
    };
    expect(whys(plan({ size: 2 }, [A], both))).toBe('launch 1 instance: frozen: fleet');
  });

  it('without an end time plans no pass', () => {
    const freeze = { reason: 'gala', since };
    expect(plan({ size: 5 }, [A], { freeze }).lookAgainAt).toBe(FAR_FUTURE);
    expect(plan({}, [A, B], { freeze, orders: [launchOrder('o-1')] }).lookAgainAt).toBe(NOON + MINUTE);
  });
});

describe('a group that is destroyed', () => {
  const destroying = (members: readonly InstanceRecord[], group: Partial<GroupRecord> = {}) =>
    plan({}, members, { watch: 'destroying', ...group });

  it('terminates every member at once, whatever its health', () => {
    const members = [A, booting('i-n'), unhealthy('i-u', 1), unknown('i-k', 1)];
    const result = destroying(members);
    expect([...destroyed(result)].sort()).toEqual(['i-a', 'i-k', 'i-n', 'i-u']);
    expect(launched(result)).toBe(0);
    expect(result.divergence).toBe(0);
  });

  it('terminates no member that is absent, untagged or already ending, and none twice', () => {
    const members = [
      absent('i-x'),
      healthy('i-y', { untagged: true }),
      shuttingDown('i-e'),
      terminated('i-g'),
      A,
    ];
    const result = destroying(members, { orders: [destroyOrder('i-a')] });
    expect(result.actions).toEqual([]);
    expect(result.undone.map((entry) => entry.kind)).toEqual(['deferred', 'blocked']);
  });

  it('is observed until it is empty', () => {
    expect(destroying([]).lookAgainAt).toBe(NOON + MINUTE);
    expect(destroying([A], { orders: [destroyOrder('i-a')] }).lookAgainAt).toBe(NOON + 5 * SECOND);
  });

  it('is left alone once it is free or destroyed, and while it is being unwatched', () => {
    for (const watch of ['free', 'destroyed', 'freeing'] as const)
      expect(plan({ size: 1 }, [A, unhealthy('i-u', HOUR)], { watch }).actions).toEqual([]);
    expect(plan({}, [A, booting('i-n')], { watch: 'free' }).lookAgainAt).toBe(FAR_FUTURE);
  });
});

describe('lookAgainAt', () => {
  const at = (
    members: readonly InstanceRecord[],
    group: Partial<GroupRecord> = {},
    declared: Declared = {},
  ) => plan(declared, members, group).lookAgainAt - NOON;

  it('is far away for a group at rest', () => {
    expect(plan({}, [...abc, terminated('i-old', HOUR)]).lookAgainAt).toBe(FAR_FUTURE);
    const noRoom = [{ subnet: 's', until: NOON + MINUTE, reason: 'full' }];
    const backoff = {
      failures: 1,
      notBefore: NOON + MINUTE,
      lastAt: NOON,
      reason: 'r',
      configHash: A.configHash,
    };
    expect(plan({}, abc, { noRoom, backoff } as Partial<GroupRecord>).lookAgainAt).toBe(FAR_FUTURE);
  });

  it('is now when there is something to do', () => {
    expect(at([A, B])).toBe(0);
  });

  it('checks a new instance often at first, then less often, and when its grace period ends', () => {
    const look = (age: number) => at([A, B, booting('i-n', age)]);
    expect(look(0)).toBe(2 * SECOND);
    expect(look(20 * SECOND)).toBe(10 * SECOND);
    expect(look(5 * MINUTE)).toBe(30 * SECOND);
    expect(look(10 * MINUTE - 3 * SECOND)).toBe(3 * SECOND);
  });

  it('is the end of an unhealthy member’s grace, and a minute when it cannot be replaced', () => {
    const standIn = healthy('i-s', { standIn: 'early' });
    expect(at([A, B, standIn, unhealthy('i-u', 9 * MINUTE)])).toBe(MINUTE);
    expect(at([A, B, standIn, unhealthy('i-u', MINUTE)])).toBe(9 * MINUTE);
    expect(at([A, B, unhealthy('i-u', HOUR, { untagged: true })])).toBe(MINUTE);
  });

  it('is when an absent member may count as gone, with a backing-off poll while it is too young for that', () => {
    expect(at([A, B, absent('i-x', 20 * SECOND)])).toBe(40 * SECOND);
    const young = (absentMs: number, ageMs: number) =>
      at([A, B, absent('i-x', absentMs, { launchedAt: NOON - ageMs })]);
    expect(young(SECOND, SECOND)).toBe(5 * SECOND);
    expect(young(40 * SECOND, 40 * SECOND)).toBe(20 * SECOND);
    expect(young(2 * MINUTE, 3 * MINUTE)).toBe(MINUTE);
    expect(young(2 * MINUTE, 4.5 * MINUTE)).toBe(30 * SECOND);
    expect(at([A, B, absent('i-x', 5 * MINUTE)])).toBe(5 * SECOND);
  });

  it('is a minute for a member whose health cannot be checked', () => {
    expect(at([A, B, unknown('i-k', 1)])).toBe(MINUTE);
  });

  it('is soon while an order is open, and a minute while EC2 refuses it', () => {
    expect(at(abc, { orders: [launchOrder('o-1')] })).toBe(5 * SECOND);
    const orders = [destroyOrder('i-c', { blocked: 'termination protection' })];
    const result = plan({ size: 2 }, abc, { orders });
    expect(result.lookAgainAt - NOON).toBe(MINUTE);
    expect(result.reasons).toContain('waiting to terminate i-c: termination protection');
  });

  it('is soon while a pet is shutting down, since its successor waits for the slot', () => {
    const pets = { pets: ['a', 'b'] };
    const ending = pet('i-2', 'b', { state: 'shutting-down' });
    expect(at([pet('i-1', 'a'), ending], {}, pets)).toBe(5 * SECOND);
    expect(at([...abc, shuttingDown('i-d', { destroyedByUs: true })])).toBe(MINUTE);
  });

  it('is the end of the grace period, without a poll, while an unhealthy member blocks a requested removal', () => {
    const named = { destroying: [{ instance: A.id, reason: 'named' }] };
    expect(
      plan({ repair: { launchFirst: false } }, [A, B, unhealthy('i-u', MINUTE)], named).lookAgainAt - NOON,
    ).toBe(9 * MINUTE);
    expect(plan({}, abc, { destroying: [{ instance: instanceId('i-gone'), reason: 'x' }] }).lookAgainAt).toBe(
      FAR_FUTURE,
    );
  });

  it('is the end of the back-off, also for a missing pet beside surplus instances', () => {
    const backoff = {
      failures: 2,
      notBefore: NOON + 20 * SECOND,
      lastAt: NOON,
      reason: 'r',
      configHash: A.configHash,
    };
    const group = { backoff } as Partial<GroupRecord>;
    expect(at([A, B], group)).toBe(20 * SECOND);
    const nameless = [pet('i-1', 'a'), healthy('i-n')];
    expect(at(nameless, group, { pets: ['a', 'b'] })).toBe(20 * SECOND);
  });
});
