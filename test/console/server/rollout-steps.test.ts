import { describe, expect, it } from 'vitest';
import type { RolloutView } from '../../../lib/app/api-types.js';
import { rolloutStepLabel } from '../../../lib/console/page/format/rollout.js';
import { rolloutSteps } from '../../../lib/console/rollout-steps.js';
import { rolloutView } from '../../cli/views.js';

const MARKS = { done: '+', current: '>', pending: '.' };

const stepsOf = (more: Partial<RolloutView>, group = {}) =>
  rolloutSteps(rolloutView({ Total: 10, CanarySize: 1, ...more }), { Declared: 12, ...group }).map((step) => {
    const { name, detail } = rolloutStepLabel(step, 10);
    return `${MARKS[step.state]} ${name} ${detail}`;
  });

const full = (Passed: boolean): Partial<RolloutView> => ({
  CanaryBakeSeconds: 300,
  BakeSeconds: 600,
  Checkpoints: [{ AtPercent: 25, Wait: 'approval', Passed }],
});

describe('rolloutSteps', () => {
  it('lists every step in order', () => {
    expect(stepsOf({ ...full(false), Phase: 'checkpoint' }, { GrowsLater: { Count: 2 } })).toEqual([
      '+ Canary 1 instance',
      '+ Canary bake 5 m',
      '+ Replace up to 3 of 10',
      '> Checkpoint 25% approval',
      '. Replace all 10',
      '. Scale out to 12',
      '. Bake 10 m',
    ]);
  });

  it.each([
    ['canary', false, '>.....'],
    ['canary-bake', false, '+>....'],
    ['rolling', false, '++>...'],
    ['rolling', true, '++++>.'],
    ['bake', true, '+++++>'],
  ])('marks the phase %s as current (checkpoint passed: %s)', (Phase, passed, marks) => {
    expect(
      stepsOf({ ...full(passed), Phase })
        .map((step) => step[0])
        .join(''),
    ).toBe(marks);
  });

  it('omits the steps that a rollback or an opportunistic rollout skips', () => {
    const { Checkpoints = [] } = full(false);
    expect(stepsOf({ IsRollback: true, CanarySize: 0, Checkpoints })).toEqual(['> Replace all 10']);
    expect(stepsOf({ Opportunistic: true, Checkpoints })).toEqual(['> Canary 1 instance']);
  });

  it('has no current step once the rollout has succeeded', () => {
    expect(stepsOf({ Status: 'succeeded' })).toEqual(['+ Canary 1 instance', '+ Replace all 10']);
  });
});
