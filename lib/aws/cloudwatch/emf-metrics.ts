import { Metrics as Powertools } from '@aws-lambda-powertools/metrics';
import type { Instant } from '../../core/base/ids.js';
import { METRIC_NAMESPACE } from '../../core/deployment.js';
import type { MetricDatum, MetricPublisher } from '../../ports/outbox.js';
import { writeLine } from '../write-line.js';

/** An embedded metric document holds at most 100 metrics, and Powertools flushes by itself at 100. */
const METRICS_A_DOCUMENT = 99;
const silent = { debug: () => {}, info: () => {}, warn: () => {}, error: () => {} };

/**
 * Publishes metrics as log lines in CloudWatch's embedded metric format, which needs no call or permission. The fleet's
 * line has the dimension `Stack`, and each group's line also has `Group`.
 */
export function emfMetrics(options: {
  readonly stack: string;
  readonly write?: (line: string) => void;
}): MetricPublisher {
  const { stack, write = writeLine } = options;
  const document = new Powertools({ namespace: METRIC_NAMESPACE, logger: silent });
  document.clearDefaultDimensions();
  const line = (metrics: readonly MetricDatum[], group: string | undefined, at: Instant): string => {
    document.clearMetrics();
    document.clearDimensions();
    document.addDimensions(group === undefined ? { Stack: stack } : { Stack: stack, Group: group });
    document.setTimestamp(at);
    for (const { name, unit, value } of metrics) document.addMetric(name, unit, value);
    return JSON.stringify(document.serializeMetrics());
  };
  return {
    publish: (metrics, at) => {
      for (const [group, own] of byGroup(metrics)) {
        for (let from = 0; from < own.length; from += METRICS_A_DOCUMENT) {
          write(line(own.slice(from, from + METRICS_A_DOCUMENT), group, at));
        }
      }
    },
  };
}

const byGroup = (metrics: readonly MetricDatum[]): ReadonlyMap<string | undefined, MetricDatum[]> => {
  const groups = new Map<string | undefined, MetricDatum[]>();
  for (const metric of metrics) {
    const own = groups.get(metric.group);
    if (own) own.push(metric);
    else groups.set(metric.group, [metric]);
  }
  return groups;
};
