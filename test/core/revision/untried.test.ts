import { expect, it } from 'vitest';
import { isRevisionUntried } from '../../../lib/core/revision/untried.js';
import { revisionOf, V2 } from '../../support/planner/planner-samples.js';
import { after } from './histories.js';

it.each([
  [1, false],
  [2, true],
])('gives a rollback to revision %i the evidence of that revision', (restores, expected) => {
  const group = after([
    { origin: 'refresh', converges: false },
    { origin: 'api', config: 'v2', converges: true },
    { origin: 'rollback', config: 'v1', converges: false },
  ]);
  const history = group.history.map((entry) => (entry.number === 4 ? { ...entry, restores } : entry));
  expect(
    isRevisionUntried({ ...group, history, untried: [2] }, revisionOf(), revisionOf({ hash: V2 }), []),
  ).toBe(expected);
});
