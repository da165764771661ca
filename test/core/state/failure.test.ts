import { expect, test } from 'vitest';
import { adviceForControlPlaneFailure } from '../../../lib/core/state/advice/failure-advice.js';
import {
  addFailureToSeries,
  affectedGroups,
  type ControlPlaneFailureSeries,
  failureSeriesAfterSuccess,
  isLastingFailure,
} from '../../../lib/core/state/failure.js';

const fail = (known: ControlPlaneFailureSeries | undefined, seconds: number, group = 'web') =>
  addFailureToSeries(known, {
    function: 'reconcile',
    action: 'ec2:RunInstances',
    kind: 'denied',
    message: 'not authorized to perform: iam:PassRole on resource',
    groups: [group],
    at: seconds * 1000,
    until: (seconds + 300) * 1000,
  });

test.each([
  [[60, 120], 120, true],
  [[60, 120], 420, false],
  [[30, 60, 90], 200, false],
  [[200], 200, false],
  [[60, 400], 400, false],
])('a failure at 0 s and at %j s is lasting at %i s: %s', (times, now, lasts) => {
  expect(
    isLastingFailure(
      times.reduce((known, at) => fail(known, at), fail(undefined, 0)),
      now * 1000,
    ),
  ).toBe(lasts);
});

test('a thousand failing groups cost few writes, and count as the whole fleet', () => {
  let known = fail(undefined, 0);
  const written = new Set<ControlPlaneFailureSeries>();
  for (let n = 0; n < 1_000; n += 1) {
    known = fail(known, n * 0.06, `group-${n}`);
    written.add(known);
  }
  expect(written.size).toBeLessThan(30);
  expect(affectedGroups(known, 60_000)).toBeUndefined();
});

test("one group's success does not end the denial of another", () => {
  const rest = failureSeriesAfterSuccess(fail(fail(undefined, 0), 1, 'db'), 'web');
  expect(rest && [affectedGroups(rest, 2_000), failureSeriesAfterSuccess(rest, 'db')]).toEqual([
    ['db'],
    undefined,
  ]);
});

test('the step names the permission that AWS has denied', () => {
  expect(adviceForControlPlaneFailure(fail(undefined, 0))).toMatchObject([{ target: 'iam:PassRole' }]);
});
