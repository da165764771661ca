import { expect, it } from 'vitest';
import { linesOf, reasonsView } from '../../../../lib/app/views/state-views.js';
import { storedLines } from '../../../../lib/core/plan/report/status-lines.js';

it('takes the kind of a line from its tag, whatever its text, in the status and in the API', () => {
  const lines = storedLines({ reasons: ['breaker open: reworded'], reasonTags: [{ kind: 'rollout' }] });
  expect(linesOf(reasonsView(lines))).toEqual([{ kind: 'rollout', text: 'breaker open: reworded' }]);
});

it('finds the kinds of the lines that an earlier release stored', () => {
  const reasons = ['2 booting (i-1)', 'not done: launch a: vol-1f is in error', '1 of 3 missing'];
  expect(storedLines({ reasons })).toMatchObject([
    { kind: 'booting', count: 2 },
    { kind: 'skipped', volumes: ['vol-1f'] },
    { kind: 'other' },
  ]);
});

it('ignores the tags of the last plan while the group cannot be observed', () => {
  const unobserved = { since: 0, reason: 'no list' };
  expect(storedLines({ reasons: ['no list'], reasonTags: [{ kind: 'rollout' }], unobserved })).toEqual([
    { kind: 'other', text: 'no list' },
  ]);
});
