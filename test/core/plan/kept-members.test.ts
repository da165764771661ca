import { describe, expect, it } from 'vitest';
import {
  booting,
  count,
  destroyed,
  halted,
  healthy,
  launched,
  MINUTE,
  NOON,
  plan,
  terminated,
  unknown,
  unreached,
  V2,
  whys,
  ZONES,
} from '../../support/planner/planner-samples.js';

const [A, B, C] = ZONES;
const standIn = (id: string) => healthy(id, { ...A, launchedAt: NOON, healthSince: NOON, standIn: 'usual' });

describe('a member that has halted itself', () => {
  const members = [healthy('i-1'), halted('i-2'), halted('i-3')];
  const hasStandIn = { cause: 'halted', size: 3 } as const;

  it('gets a stand-in at the pace of the breaker, which names the stop', () => {
    const result = plan({}, members);
    expect([launched(result), destroyed(result)]).toEqual([1, []]);
    expect(result.breaker.reason).toContain('i-2 and 1 more shut themselves down');
    expect(whys(plan({}, [...members, booting('i-4', 0, { standIn: 'usual' })]))).toMatch(
      /launch 1 instance: breaker: .* 1 at a time/,
    );
    expect(launched(plan({}, [...members, standIn('i-4')]))).toBe(1);
  });

  it.each([true, false])('is not surplus beside its stand-in, with Repair.Enabled %s', (enabled) => {
    const kept = ['i-2', 'i-3'].map((id) => halted(id, 11 * MINUTE, { hasStandIn }));
    const result = plan({ repair: { enabled } }, [healthy('i-1'), ...kept, standIn('i-4'), standIn('i-5')]);
    expect([result.actions, result.counts.surplus]).toEqual([[], 0]);
  });

  it('is repaired after its grace without a second launch', () => {
    const others = [healthy('i-1'), healthy('i-2'), standIn('i-4')];
    expect(plan({}, [...others, halted('i-3', MINUTE)]).actions).toEqual([]);
    expect(plan({}, [...others, halted('i-3')]).actions).toMatchObject([{ instance: 'i-3' }]);
  });

  it('gets none once the group has doubled, and is removed at size zero', () => {
    const all = ['i-1', 'i-2', 'i-3', 'i-4'].map((id, at) =>
      halted(id, 11 * MINUTE, at < 2 ? {} : { standIn: 'usual' }),
    );
    expect(plan({ size: 2, repair: { launchFirst: false } }, all).actions).toEqual([]);
    expect(destroyed(plan({ size: 0 }, all))).toHaveLength(4);
  });

  it('gets none in a quorum, without repair, or during its boot', () => {
    expect(plan({ quorum: 3 }, members).actions).toEqual([]);
    expect(plan({ repair: { enabled: false } }, members).actions).toEqual([]);
    expect(
      plan({ size: 1 }, [halted('i-1', 0, { everHealthy: false, launchedAt: NOON - MINUTE })]).actions,
    ).toEqual([]);
  });
});

describe('a member that has never answered', () => {
  const declared = { size: 2, pools: ZONES };
  const silent = unreached('i-2', 11 * MINUTE, C);
  const unasked = { ...silent, unreached: undefined, unasked: 'failed' } as const;

  it('gets a stand-in only in a subnet where its config answers, and the status names its own', () => {
    const result = plan(declared, [healthy('i-1', A), silent]);
    expect(result.actions).toMatchObject([{ kind: 'launch', count: 1, subnet: 'subnet-a' }]);
    expect(result.problems[0]?.why).toContain('never answered in subnet-c');
    const noRoom = [{ subnet: 'subnet-a', until: NOON + MINUTE, reason: 'full' }];
    const waiting = plan(declared, [healthy('i-1', A), silent], { noRoom });
    expect([waiting.actions, whys(waiting)]).toEqual([[], expect.stringContaining('full')]);
  });

  it.each([
    ['its check could not run', [healthy('i-1', A), unasked]],
    ['it is still booting', [healthy('i-1', A), unreached('i-2', 9 * MINUTE, C)]],
    ['it has been healthy', [healthy('i-1', A), unknown('i-2', 11 * MINUTE, { ...C, unreached: true })]],
    ['no member answers', [unreached('i-1', 11 * MINUTE, A), silent]],
    ['only its own subnet answers', [healthy('i-1', C), silent]],
    ['only another config answers', [healthy('i-1', { ...A, configHash: V2 }), silent]],
  ])('gets none if %s', (_, members) => {
    expect(plan({ ...declared, updating: { strategy: 'opportunistic' } }, members).actions).toEqual([]);
  });

  it('is not surplus beside its stand-in, even when its checks are denied later', () => {
    for (const it of [silent, unasked])
      expect(
        plan(declared, [
          healthy('i-1', A),
          { ...it, hasStandIn: { cause: 'unreached', size: 2 } },
          standIn('i-3'),
        ]).actions,
      ).toEqual([]);
  });

  it('counts in a scale-in if it got no stand-in, although later instances exist', () => {
    const members = [30, 30, 30, 11, 11, 11].map((age, at) => unreached(`i-${at}`, age * MINUTE));
    expect(destroyed(plan({ updating: { maxUnavailable: count(3) } }, members))).toHaveLength(3);
  });

  it('makes its subnet the last resort, also after its termination', () => {
    const ended = terminated('i-2', 0, { ...silent, state: 'terminated', destroyedByUs: true });
    const members = [healthy('i-1', A), healthy('i-3', B), ended];
    expect(plan({ pools: ZONES }, members).actions).toMatchObject([{ subnet: 'subnet-a' }]);
    const noRoom = ['subnet-a', 'subnet-b'].map((subnet) => ({
      subnet,
      until: NOON + MINUTE,
      reason: 'full',
    }));
    expect(plan({ pools: ZONES }, members, { noRoom }).actions).toMatchObject([{ subnet: 'subnet-c' }]);
  });
});
