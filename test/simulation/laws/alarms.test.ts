import { expect, it } from 'vitest';
import { METRIC_NAMESPACE } from '../../../lib/core/deployment.js';
import { synthesized } from '../../support/synthesized.js';
import { ENTRY_OF } from './alarms.js';

it("names an entry of status for every alarm on Holdfast's own metrics", () => {
  const metrics = Object.values(synthesized().template.Resources)
    .map(({ Properties }) => Object(Properties))
    .filter(({ Namespace }) => Namespace === METRIC_NAMESPACE)
    .map(({ MetricName }) => MetricName);
  expect(Object.keys(ENTRY_OF).sort()).toEqual(metrics.sort());
});
