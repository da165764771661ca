import { expect, it } from 'vitest';
import { trackRecordOfRevision } from '../../../lib/core/revision/revision-standing.js';
import { rolloutOf } from '../../support/planner/planner-samples.js';
import { after } from './histories.js';

const failure = { revision: 2, why: 'it never became healthy' };
const failed = [rolloutOf({ status: 'paused', to: 3, failures: 1, failure })];
const scaledDuringRollout = (converges: boolean) =>
  after([
    { origin: 'api', config: 'v2', converges: false },
    { origin: 'scale', converges },
  ]);

it('applies the failure of a rollout to each revision that it covered', () => {
  const group = scaledDuringRollout(false);
  expect([1, 2, 3].map((number) => trackRecordOfRevision(group, number, failed).failure)).toEqual([
    undefined,
    failure,
    failure,
  ]);
});

it('counts the steady revision as converged in a record of release 0.1.0', () => {
  const group = { ...scaledDuringRollout(true), finished: undefined };
  expect(trackRecordOfRevision(group, 3, failed)).toEqual({ evidence: 'converged', rolledBackFrom: false });
});

it('keeps the evidence of a revision that a user has rolled back from', () => {
  const group = after([{ origin: 'rollback', config: 'v1', converges: false }], scaledDuringRollout(true));
  expect(trackRecordOfRevision(group, 3)).toEqual({ evidence: 'converged', rolledBackFrom: true });
});
