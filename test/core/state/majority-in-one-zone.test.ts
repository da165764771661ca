import { expect, it } from 'vitest';
import { majorityInOneZoneProblem } from '../../../lib/core/state/cluster-problems.js';
import { groupOf, healthy, NOON, revisionOf, ZONES } from '../../support/planner/planner-samples.js';

it.each([
  ['i-1', 'i-2'],
  ['i-2', 'i-1'],
])('with the leader %s, names %s as the member to move', (leader, resource) => {
  const records = ['i-0', 'i-1', 'i-2'].map((id, at) =>
    healthy(id, { ...ZONES[Math.min(at, 1)], ...(id === leader && { leader: true }) }),
  );
  const revision = { ...revisionOf({ size: 3, pools: ZONES }), quorum: Object({}) };
  expect(
    majorityInOneZoneProblem(Object({ group: groupOf(), revision, records }), NOON)?.cause,
  ).toMatchObject({
    resource,
  });
});
