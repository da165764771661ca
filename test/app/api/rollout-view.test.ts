import { describe, expect, it } from 'vitest';
import { rolloutView } from '../../../lib/app/api/rollout-view.js';
import { percent, rolloutOf, specOf } from '../../support/planner/planner-samples.js';

const updating = { ...specOf().updating, canary: { size: percent(25), bakeSeconds: 300 }, bakeSeconds: 600 };
const stepsOf = (change: Parameters<typeof rolloutOf>[0]) => {
  const view = rolloutView(rolloutOf({ total: 10, ...change }), updating);
  return [view.CanarySize, view.CanaryBakeSeconds, view.BakeSeconds, view.Opportunistic];
};

describe('the view of a rollout', () => {
  it('shows the canary size in instances, and both bake times', () => {
    expect(stepsOf({})).toEqual([3, 300, 600, undefined]);
  });

  it('shows no bake time in a rollback, and no canary in an automatic rollback', () => {
    expect(stepsOf({ isRollback: true })).toEqual([3, 0, 0, undefined]);
    expect(stepsOf({ isRollback: true, status: 'rolled-back', failedRevision: 2 })).toEqual([
      0,
      0,
      0,
      undefined,
    ]);
  });

  it('shows only one canary when the strategy is opportunistic', () => {
    expect(stepsOf({ opportunistic: true })).toEqual([1, 0, 0, true]);
  });
});
