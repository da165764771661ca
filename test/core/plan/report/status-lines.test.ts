import { expect, it } from 'vitest';
import { statusLinesOfView, statusReasonsView } from '../../../../lib/app/views/state-views.js';
import { storedStatusLines } from '../../../../lib/core/plan/report/status-lines.js';

it('takes the kind of a line from its tag, whatever its text, in the status and in the API', () => {
  const lines = storedStatusLines({ reasons: ['breaker open: reworded'], reasonTags: [{ kind: 'rollout' }] });
  expect(statusLinesOfView(statusReasonsView(lines))).toEqual([
    { kind: 'rollout', text: 'breaker open: reworded' },
  ]);
});

it('ignores the tags of the last plan while the group cannot be observed', () => {
  const unobserved = { since: 0, reason: 'no list' };
  expect(storedStatusLines({ reasons: ['no list'], reasonTags: [{ kind: 'rollout' }], unobserved })).toEqual([
    { kind: 'other', text: 'no list' },
  ]);
});
