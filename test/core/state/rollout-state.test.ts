import { expect, it } from 'vitest';
import { nextRolloutProgress } from '../../../lib/core/state/rollout-progress.js';
import { rolloutStatusFields } from '../../../lib/core/state/rollout-state.js';
import { groupOf, HOUR, NOON, revisionOf, rolloutOf } from '../../support/planner/planner-samples.js';

it.each([
  ['a member lags', /; waiting for its turn; last attempt: a member lags$/],
  [undefined, /; waiting for its turn$/],
])('names the last attempt of a stuck rollout, if it has one: %s', (why, text) => {
  const [group, rollout, now] = [groupOf(), rolloutOf({ waitsFor: 'waiting for its turn' }), NOON + 5 * HOUR];
  const progress = {
    ...nextRolloutProgress(group, rollout, revisionOf().spec, [], now),
    obstacle: { stuckOn: 'quorum' as const, why },
  };
  expect(rolloutStatusFields(group, rollout, progress, now).rollout?.problem?.why).toMatch(text);
});
