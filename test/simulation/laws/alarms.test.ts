import { expect, it } from 'vitest';
import { groupId } from '../../../lib/core/base/ids.js';
import { METRIC_NAMESPACE } from '../../../lib/core/deployment.js';
import { synthesized } from '../../support/synthesized.js';
import { ENTRY_OF, watchAlarms } from './alarms.js';

it("names an entry of status for every alarm on Holdfast's own metrics", () => {
  const metrics = Object.values(synthesized().template.Resources)
    .map(({ Properties }) => Object(Properties))
    .filter(({ Namespace }) => Namespace === METRIC_NAMESPACE)
    .map(({ MetricName }) => MetricName);
  expect(Object.keys(ENTRY_OF).sort()).toEqual(metrics.sort());
});

it.each([
  { minutes: [0, 5, 10, 11], isBroken: true },
  { minutes: [0, 1440, 1441], isBroken: false },
])('counts a divergence only across sweeps within its window: $minutes', async ({ minutes, isBroken }) => {
  let now = 0;
  const verdicts: boolean[] = [];
  const check = (_: string, holds: boolean) => void verdicts.push(holds);
  const law = watchAlarms(
    async () => [],
    () => now,
    Object({ check }),
  );
  for (const minute of minutes) {
    now = minute * 60_000;
    law.onMetrics([
      { name: 'GroupsDivergent', value: 1, unit: 'Count' },
      { name: 'Divergence', value: 1, unit: 'Count', group: groupId('web') },
    ]);
    await new Promise(setImmediate);
  }
  expect(verdicts.includes(false)).toBe(isBroken);
});
