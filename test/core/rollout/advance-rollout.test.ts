import { describe, expect, it } from 'vitest';
import type { Observation } from '../../../lib/core/group/observation.js';
import { advanceRollout } from '../../../lib/core/rollout/advance-rollout.js';
import type { RolloutFacts } from '../../../lib/core/rollout/rollout-facts.js';
import type { Rollout } from '../../../lib/core/rollout.js';
import type { UpdatePolicy } from '../../../lib/core/spec/group-spec.js';
import {
  count,
  groupOf,
  MINUTE,
  NOON,
  percent,
  rolloutOf,
  specOf,
  V2,
} from '../../support/planner/planner-samples.js';

const advance = (
  updating: Partial<UpdatePolicy>,
  rollout: Partial<Rollout>,
  facts: Partial<RolloutFacts> = {},
  observed: Pick<Observation, 'alarms' | 'window' | 'steady'> = {},
) =>
  advanceRollout(rolloutOf(rollout), {
    group: groupOf({ configHash: V2 }),
    spec: specOf({ size: 7, updating }),
    members: [],
    facts: { outdated: 7, outdatedUnderWay: 0, fresh: 0, proved: 0, ...facts },
    observed,
    size: 7,
    now: NOON,
  });

describe('advanceRollout', () => {
  it("rounds a canary's percentage up, and still starts it with one instance", () => {
    const updating = { canary: { size: percent(20), bakeSeconds: 60 } };
    expect(advance(updating, { phase: 'canary' }).cap).toBe(1);
    const one = advance(updating, { phase: 'canary' }, { outdated: 6, fresh: 1, proved: 1 });
    expect(one).toMatchObject({ cap: 2, rollout: { phase: 'canary' } });
    const two = advance(updating, { phase: 'canary' }, { outdated: 5, fresh: 2, proved: 2 });
    expect(two.rollout).toMatchObject({ phase: 'canary-bake', waitUntil: NOON + MINUTE });
  });

  it("rounds a checkpoint's percentage up", () => {
    const updating = { checkpoints: [{ atPercent: 20, wait: { kind: 'seconds' as const, seconds: 60 } }] };
    const one = advance(updating, { phase: 'rolling' }, { outdated: 6, fresh: 1, proved: 1 });
    expect(one).toMatchObject({ cap: 2, rollout: { phase: 'rolling' } });
    const two = advance(updating, { phase: 'rolling' }, { outdated: 5, fresh: 2, proved: 2 });
    expect(two.rollout).toMatchObject({ phase: 'checkpoint', waitUntil: NOON + MINUTE });
  });

  it('lets an alarm hold a rollout with OnFailure: continue, and fails it at its deadline', () => {
    const updating = { alarms: ['errors'], onFailure: 'continue' as const, deadlineSeconds: 60 };
    const alarms = new Map([['errors', 'ALARM' as const]]);
    const held = advance(updating, { phase: 'rolling', resumedAt: NOON }, {}, { alarms });
    expect(held).toMatchObject({ hold: 'alarm "errors" is in ALARM', rollout: { status: 'running' } });
    const late = advance(updating, { phase: 'rolling', resumedAt: NOON - MINUTE }, {}, { alarms });
    expect(late.rollout.status).toBe('failed');
  });

  it("starts a user's rollback with one instance, and skips bakes and checkpoints", () => {
    const updating = {
      canary: { size: count(3), bakeSeconds: 60 },
      checkpoints: [{ atPercent: 20, wait: { kind: 'approval' as const } }],
      bakeSeconds: 60,
    };
    const back = { isRollback: true, phase: 'canary' as const };
    expect(advance(updating, back).cap).toBe(1);
    const most = advance(updating, back, { outdated: 4, fresh: 3, proved: 3 });
    expect(most).toMatchObject({ cap: Number.POSITIVE_INFINITY, rollout: { phase: 'rolling' } });
    const all = advance(updating, { ...back, phase: 'rolling' }, { outdated: 0, fresh: 7, proved: 7 });
    expect(all.rollout.status).toBe('succeeded');
  });
});
