import { describe, expect, it } from 'vitest';
import {
  absent,
  booting,
  destroyed,
  destroyOrder,
  healthy,
  launched,
  MINUTE,
  member,
  NOON,
  plan,
  reasonsFor,
  SECOND,
  shuttingDown,
  terminated,
  unhealthy,
  unknown,
  V2,
  vanished,
  whys,
} from '../../../support/planner/planner-samples.js';

const [A, B] = [healthy('i-a'), healthy('i-b')];

describe('repair', () => {
  it('replaces a member that vanished, and names it', () => {
    const result = plan({}, [A, B, vanished('i-x')]);
    expect(launched(result)).toBe(1);
    expect(destroyed(result)).toEqual([]);
    expect(reasonsFor(result)).toEqual(['2 of 3 present; last terminated: i-x (running)']);
  });

  it('replaces a member that EC2 terminates as soon as it is shutting down', () => {
    expect(launched(plan({}, [A, B, shuttingDown('i-x')]))).toBe(1);
    expect(launched(plan({}, [A, B, terminated('i-x')]))).toBe(1);
  });

  it('terminates a member that is unhealthy past its grace, gives the numbers, and replaces it once it shuts down', () => {
    const result = plan({}, [A, B, unhealthy('i-x', 11 * MINUTE)]);
    expect(destroyed(result)).toEqual(['i-x']);
    expect(launched(result)).toBe(0);
    expect(reasonsFor(result)).toEqual([
      'unhealthy since 2026-06-01T11:49:00.000Z, longer than 600 s (impaired); 2 of 3 healthy',
    ]);
    const after = plan({}, [A, B, unhealthy('i-x')], { orders: [destroyOrder('i-x')] });
    expect(after.actions).toEqual([]);
    expect(launched(plan({}, [A, B, shuttingDown('i-x', { destroyedByUs: true })]))).toBe(1);
  });

  it('keeps an unhealthy member within its grace period', () => {
    expect(plan({}, [A, B, unhealthy('i-x', 9 * MINUTE)]).actions).toMatchObject([
      { kind: 'launch', count: 1, standIn: 'early' },
    ]);
  });

  it('terminates a stopped member past its grace period', () => {
    const stopped = member('i-x', {
      state: 'stopped',
      health: 'unhealthy',
      healthReason: 'stopped',
      healthSince: NOON - 11 * MINUTE,
    });
    const result = plan({}, [A, B, stopped]);
    expect(destroyed(result)).toEqual(['i-x']);
    expect(reasonsFor(result)[0]).toContain('(stopped)');
  });

  it('terminates a member that was never healthy when its grace period is over, not before', () => {
    expect(plan({}, [A, B, booting('i-x', 9 * MINUTE)]).actions).toEqual([]);
    const result = plan({}, [A, B, booting('i-x', 10 * MINUTE)]);
    expect(destroyed(result)).toEqual(['i-x']);
    expect(reasonsFor(result)[0]).toMatch(/^never healthy since its launch at 2026-06-01T11:50:00/);
  });

  it('never terminates a member whose health is unknown, however long, and reports it', () => {
    const result = plan({}, [A, B, unknown('i-x', 24 * 60 * MINUTE)]);
    expect(result.actions).toEqual([]);
    expect(result).toMatchObject({ divergence: 1, converged: false });
    expect(result.reasons).toContain('1 unknown (i-x: could not ask)');
  });

  it('never terminates or replaces an absent member', () => {
    const result = plan({}, [A, B, absent('i-x', 50 * SECOND)]);
    expect(result.actions).toEqual([]);
    expect(result.converged).toBe(false);
    expect(plan({}, [A, B, absent('i-x', 50 * SECOND, { health: 'unhealthy' })]).actions).toEqual([]);
  });

  it('never terminates a member that lost its tags: an operator is needed', () => {
    const result = plan({}, [A, B, unhealthy('i-x', 11 * MINUTE, { untagged: true })]);
    expect(result.actions).toEqual([]);
    expect(result.undone).toMatchObject([{ kind: 'blocked', why: expect.stringContaining('tag') }]);
    expect(result.reasons.join('\n')).toContain("1 without Holdfast's tags (i-x)");
  });

  it('terminates nothing when Repair.Enabled is false, and says so', () => {
    const result = plan({ repair: { enabled: false } }, [A, B, unhealthy('i-x')]);
    expect(result.actions).toEqual([]);
    expect(whys(result)).toContain('Repair.Enabled is false');
  });

  it('also replaces an unhealthy outdated member', () => {
    expect(destroyed(plan({}, [A, B, unhealthy('i-x', 11 * MINUTE, { configHash: V2 })]))).toEqual(['i-x']);
  });

  it('terminates an unhealthy member even when too few are healthy, since it is not in service', () => {
    const result = plan({ repair: { maxUnhealthy: { kind: 'percent', percent: 100 } } }, [
      A,
      unhealthy('i-x'),
      unhealthy('i-y'),
    ]);
    expect(destroyed(result)).toEqual(['i-x', 'i-y']);
  });
});

describe('repair with LaunchFirst', () => {
  const first = { repair: { launchFirst: true } };
  const X = unhealthy('i-x', 20 * MINUTE);

  it('launches the stand-in, and terminates nothing yet', () => {
    const result = plan(first, [A, B, X]);
    expect(launched(result)).toBe(1);
    expect(destroyed(result)).toEqual([]);
    expect(whys(result)).toBe('replace i-x: its replacement is not healthy yet');
  });

  it('waits while the stand-in boots, and launches no other', () => {
    expect(plan(first, [A, B, X, booting('i-n')]).actions).toEqual([]);
    expect(plan(first, [A, B, X, booting('i-n', 0, { standIn: 'early' })]).actions).toEqual([]);
  });

  it('terminates the failed member when the stand-in is healthy', () => {
    const result = plan(first, [A, B, X, healthy('i-n', { launchedAt: NOON - 5 * MINUTE })]);
    expect(destroyed(result)).toEqual(['i-x']);
    expect(launched(result)).toBe(0);
  });

  it("terminates the failed member even while another member's health is unknown", () => {
    const result = plan(first, [A, unknown('i-b'), X, healthy('i-n', { launchedAt: NOON - 5 * MINUTE })]);
    expect(destroyed(result)).toEqual(['i-x']);
  });

  it('launches a stand-in for each of two that failed', () => {
    const two = [...Array(8).keys()].map((n) => healthy(`i-${n}`));
    const result = plan({ ...first, size: 10 }, [...two, X, unhealthy('i-y')]);
    expect(launched(result)).toBe(2);
    expect(destroyed(result)).toEqual([]);
  });

  it('removes the stand-in when the failed one recovers', () => {
    const result = plan(first, [A, B, healthy('i-x'), healthy('i-n', { launchedAt: NOON - 5 * MINUTE })]);
    expect(destroyed(result)).toEqual(['i-n']);
  });

  it('launches no stand-in for a member that it would not terminate', () => {
    const untagged = unhealthy('i-x', 20 * MINUTE, { untagged: true });
    expect(plan(first, [A, B, untagged]).actions).toEqual([]);
    expect(plan({ repair: { launchFirst: true, enabled: false } }, [A, B, X]).actions).toEqual([]);
  });

  it('launches only a probe while the breaker is open', () => {
    const result = plan(first, [A, unhealthy('i-y', 20 * MINUTE), X]);
    expect(result.breaker.openSince).toBe(NOON);
    expect(result.actions).toMatchObject([{ kind: 'launch', count: 1, standIn: 'probe' }]);
  });

  it('does not let a failed untagged member block the repair of one that can be terminated', () => {
    const result = plan({ size: 10, repair: { launchFirst: true } }, [
      ...[...Array(9).keys()].map((n) => healthy(`i-${n}`)),
      unhealthy('i-u', 30 * MINUTE, { untagged: true, launchedAt: NOON - 9 * 60 * MINUTE }),
      X,
    ]);
    expect(destroyed(result)).toEqual(['i-x']);
  });

  it('still terminates surplus members after a shrink when repair is off', () => {
    const result = plan({ size: 1, repair: { launchFirst: true, enabled: false } }, [A, X]);
    expect(destroyed(result)).toEqual(['i-x']);
  });
});

describe('a Spot instance with an interruption notice', () => {
  const leavingBy = { kind: 'interruption', at: NOON + 90 * SECOND, reason: 'spot interruption' } as const;

  const taken = healthy('i-x', { leavingBy });

  it('stays in service until its stand-in is, which is launched at once above the maximum size', () => {
    const first = plan({}, [A, B, taken]);
    expect(destroyed(first)).toEqual([]);
    expect(launched(first)).toBe(1);
    expect(reasonsFor(first)).toEqual(['2 of 3 present; EC2 takes i-x (spot interruption)']);
    const waiting = plan({}, [A, B, taken, booting('i-n')]);
    expect(waiting.actions).toEqual([]);
    expect(waiting.counts).toMatchObject({ missing: 0, surplus: 0 });
    expect(waiting.lookAgainAt).toBeLessThanOrEqual(leavingBy.at - 45 * SECOND);
    const second = plan({}, [A, B, taken, healthy('i-n')]);
    expect(destroyed(second)).toEqual(['i-x']);
    expect(reasonsFor(second)).toEqual(['spot interruption']);
  });

  it('is terminated without a stand-in, beyond the budget, when only its drain time is left', () => {
    const soon = { leavingBy: { ...leavingBy, at: NOON + 45 * SECOND } };
    expect(destroyed(plan({}, [A, unknown('i-b'), healthy('i-x', soon), booting('i-n')]))).toEqual(['i-x']);
  });

  it('is terminated at once when it is not in service, is a pet, or is a member of a quorum', () => {
    expect(destroyed(plan({}, [A, B, booting('i-x', 10 * SECOND, { leavingBy })]))).toEqual(['i-x']);
    expect(destroyed(plan({}, [A, B, unhealthy('i-x', MINUTE, { leavingBy })]))).toEqual(['i-x']);
    const pet = plan({ pets: ['p'] }, [healthy('i-x', { leavingBy, logicalId: 'p' })]);
    expect(destroyed(pet)).toEqual(['i-x']);
    expect(launched(pet)).toBe(0);
    const voter = plan({ quorum: 3 }, [A, B, taken]);
    expect(destroyed(voter)).toEqual(['i-x']);
    expect(launched(voter)).toBe(0);
  });

  it('does not reduce capacity when 60 of 100 instances get a notice at once', () => {
    const members = Array.from({ length: 100 }, (_, index) =>
      healthy(`i-${index}`, index < 60 ? { leavingBy } : {}),
    );
    const first = plan({ size: 100 }, members);
    expect(launched(first)).toBe(60);
    expect(destroyed(first)).toEqual([]);
    const ready = Array.from({ length: 20 }, (_, index) => healthy(`i-n${index}`));
    const rest = Array.from({ length: 40 }, (_, index) => booting(`i-m${index}`));
    expect(destroyed(plan({ size: 100 }, [...members, ...ready, ...rest]))).toHaveLength(20);
  });

  it('still counts as leaving some seconds after its interruption time, and as a regular member later', () => {
    const late = (seconds: number) =>
      healthy('i-x', { leavingBy: { ...leavingBy, at: NOON - seconds * SECOND } });
    expect(plan({}, [A, B, late(20), healthy('i-n')]).actions).toEqual([]);
    expect(destroyed(plan({}, [A, B, late(70), healthy('i-n')]))).toHaveLength(1);
  });

  it('is not destroyed while it is absent, or untagged, or when its time has passed', () => {
    for (const change of [
      { absentSince: NOON - 5 * SECOND },
      { untagged: true },
      { leavingBy: { ...leavingBy, at: NOON - 1 } },
    ])
      expect(destroyed(plan({}, [A, B, healthy('i-x', { leavingBy, ...change })]))).toEqual([]);
  });

  it('does not count as healthy for another removal in the same plan', () => {
    const named = { destroying: [{ instance: A.id, reason: 'named' }] };
    const result = plan({}, [A, B, taken], named);
    expect(destroyed(result)).toEqual([]);
    expect(whys(result)).toBe('terminate i-a: 1 would be healthy, fewer than 2');
  });
});
