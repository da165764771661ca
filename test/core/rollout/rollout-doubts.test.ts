import { describe, expect, it } from 'vitest';
import { rolloutId, specHash } from '../../../lib/core/base/ids.js';
import { planGroup } from '../../../lib/core/plan/plan-group.js';
import {
  hasEnoughHealthyChecks,
  markVerifiedMembersHealthy,
  nextRolloutHealthChecks,
} from '../../../lib/core/rollout/prove.js';
import { recordFailedDrains, recordFailedInstances } from '../../../lib/core/rollout/rollout-failures.js';
import {
  booting,
  destroyed,
  groupOf,
  healthy,
  MINUTE,
  NOON,
  revisionOf,
  rolloutOf,
  SECOND,
  terminated,
  unhealthy,
  V1,
  V2,
} from '../../support/planner/planner-samples.js';

const steady = { number: 1, specHash: specHash('s1'), configHash: V1 };
const three = [healthy('i-1'), healthy('i-2'), healthy('i-3')];
const second = revisionOf({ hash: V2 });

describe('a restart stamped by a clock that runs ahead', () => {
  const restartBefore = NOON + 3 * SECOND;
  const group = groupOf({ configHash: V1, rolls: true, steady, restartBefore });
  const planWith = (young: ReturnType<typeof booting>) =>
    planGroup(
      group,
      { ...revisionOf(), number: 2 },
      { members: [...three.slice(1), young], foreign: [], freshId: rolloutId('r-1') },
      NOON,
    );

  it('replaces no instance that was ordered after it, whatever its launch time', () => {
    expect(destroyed(planWith(booting('i-4', 0, { afterRestart: restartBefore })))).toEqual([]);
  });

  it('replaces instances that were ordered after an earlier restart', () => {
    expect(destroyed(planWith(booting('i-4', 0, { afterRestart: NOON - MINUTE })))).toEqual(['i-4']);
  });
});

describe('failures of a rollout', () => {
  it('are counted once, however many there are', () => {
    const dead = Array.from({ length: 150 }, (_, index) =>
      terminated(`i-${index}`, 10_000, {
        configHash: V2,
        proving: rolloutOf().id,
        everHealthy: false,
        health: 'unknown',
        launchedAt: NOON - 30 * SECOND,
      }),
    );
    let group = groupOf({ configHash: V2, rolls: true, steady, rollout: rolloutOf() });
    const revision = revisionOf({ hash: V2, updating: { maxFailures: 10_000 } });
    let members = dead;
    for (let index = 0; index < 4; index += 1) {
      const plan = planGroup(group, revision, { members, foreign: [] }, NOON + index * SECOND);
      expect(plan.rollout?.failures).toBe(150);
      if (plan.rollout !== undefined) group = { ...group, rollout: plan.rollout, backoff: plan.backoff };
      members = dead.map((member) => ({ ...member, failureCounted: true }));
    }
  });

  it('do not include terminations by a user or by a Spot interruption', () => {
    const ended = (code: string) =>
      terminated('i-4', 10_000, {
        configHash: V2,
        proving: rolloutOf().id,
        everHealthy: false,
        launchedAt: NOON - 30 * SECOND,
        stateReason: { code, message: code },
      });
    const failures = (code: string) => {
      const group = groupOf({ configHash: V2, rolls: true, steady, rollout: rolloutOf() });
      const observed = { members: [...three, ended(code)], foreign: [] };
      return planGroup(group, second, observed, NOON).rollout?.failures;
    };
    expect(failures('Client.UserInitiatedShutdown')).toBe(0);
    expect(failures('Server.SpotInstanceTermination')).toBe(0);
    expect(failures('Client.InstanceInitiatedShutdown')).toBe(1);
  });

  it('count a drain that fails again after a resume, and an instance only once', () => {
    const failed = recordFailedInstances(rolloutOf(), [three[0]?.id ?? healthy('i-1').id]);
    expect(recordFailedInstances(failed, failed.failed).failures).toBe(1);
    const resumed = { ...failed, failures: 0 };
    expect(recordFailedDrains(resumed, failed.failed, { why: 'refused' })).toMatchObject({
      failures: 1,
      failed: failed.failed,
    });
  });

  it('leave out a launch that was refused while the rollout was held', () => {
    const refusedAt = NOON - 5 * MINUTE;
    const backoff = { failures: 1, notBefore: 0, lastAt: refusedAt, refusedAt, configHash: V2, reason: 'no' };
    const rollout = rolloutOf({ startedAt: NOON - 60 * MINUTE, resumedAt: NOON - SECOND });
    const group = groupOf({ configHash: V2, rolls: true, steady, backoff, rollout });
    const plan = planGroup(group, second, { members: three, foreign: [] }, NOON);
    expect(plan.rollout).toMatchObject({ status: 'running', failures: 0 });
  });
});

describe('a series of healthy checks', () => {
  it('starts again after an hour without a check', () => {
    const first = nextRolloutHealthChecks(undefined, { health: 'healthy', reason: 'ok' }, NOON);
    const late = nextRolloutHealthChecks(first, { health: 'healthy', reason: 'ok' }, NOON + 60 * MINUTE);
    expect(late).toMatchObject({ healthy: 1, healthySince: NOON + 60 * MINUTE });
    expect(hasEnoughHealthyChecks(late, { count: 2, durationSeconds: 600 })).toBe(false);
  });
});

describe('a new instance that no check has verified', () => {
  const rollout = rolloutOf({ status: 'rolling-back', isRollback: true, phase: 'rolling', configHash: V1 });
  const group = groupOf({ configHash: V1, rolls: true, rollout });
  const old = [healthy('i-1'), healthy('i-2', { configHash: V2 })];
  const ends = (
    age: number,
    checks: { readonly healthy: number; readonly notHealthyAt?: number } | undefined,
    others = [unhealthy('i-3')],
  ) => {
    const at = NOON - SECOND;
    const known = checks && { checks: { at, health: 'unknown' as const, reason: '', ...checks } };
    const fresh = booting('i-new', age, { configHash: V2, proving: rollout.id, unanswered: true, ...known });
    const observed = { members: [...old, ...others, fresh], foreign: [], freshId: rolloutId('r') };
    return destroyed(planGroup(group, revisionOf({ size: 4 }), observed, NOON));
  };

  it('is not terminated below the minimum available while it may be in service: long unchecked, or once healthy', () => {
    expect(ends(5 * MINUTE, undefined)).not.toContain('i-new');
    expect(ends(5 * MINUTE, { healthy: 0, notHealthyAt: NOON - 4 * MINUTE })).not.toContain('i-new');
    expect(ends(MINUTE, { healthy: 1 })).not.toContain('i-new');
  });

  it('can be terminated when it is known to be out of service, or above the minimum available', () => {
    expect(ends(MINUTE, undefined)).toContain('i-new');
    expect(ends(5 * MINUTE, { healthy: 0, notHealthyAt: NOON - SECOND })).toContain('i-new');
    expect(ends(5 * MINUTE, undefined, [healthy('i-3')])).toContain('i-new');
  });

  it('is not given up because of a check from before a long freeze', () => {
    const going = rolloutOf();
    const over = (agoMs: number) => {
      const at = NOON - agoMs;
      const checks = { at, health: 'unhealthy' as const, reason: '', healthy: 0, notHealthyAt: at };
      const fresh = booting('i-new', 60 * MINUTE, { configHash: V2, proving: going.id, checks });
      const group = groupOf({ configHash: V2, rolls: true, steady, rollout: going });
      return destroyed(planGroup(group, second, { members: [...three, fresh], foreign: [] }, NOON));
    };
    expect(over(MINUTE)).toContain('i-new');
    expect(over(40 * MINUTE)).not.toContain('i-new');
  });

  it('is checked again after its rollout is superseded, whatever a pass found during a hold', () => {
    const going = rolloutOf();
    const ill = unhealthy('i-new', 50 * MINUTE, { everHealthy: false, launchedAt: NOON - 60 * MINUTE });
    const records = [{ ...ill, proving: going.id }];
    expect(
      markVerifiedMembersHealthy(records, going, second.spec.updating, NOON).records[0]?.unanswered,
    ).toBe(true);
  });
});
