import { GetMetricDataCommand } from '@aws-sdk/client-cloudwatch';
import { DEFAULT_CLIENT_TIMEOUTS } from '../../lib/core/base/patience.js';
import type { Clients } from './clients.js';
import type { Belief } from './judge.js';
import { type Asked, ask } from './questions.js';

/** A page of GetMetricData: five series of two weeks (CloudWatch API Reference, `MaxDatapoints`). */
const PAGE_POINTS = 100_800;
const STATS = ['Sum', 'Average', 'Minimum', 'Maximum', 'SampleCount'];

/** A new account has no metric with two weeks of history, so FILL supplies the minutes in which it used no vCPU. */
async function timeFullPage(cloudwatch: Clients['cloudwatch']): Promise<number | string> {
  const dimensions = { Service: 'EC2', Type: 'Resource', Resource: 'vCPU', Class: 'Standard/OnDemand' };
  const Metric = {
    Namespace: 'AWS/Usage',
    MetricName: 'ResourceCount',
    Dimensions: Object.entries(dimensions).map(([Name, Value]) => ({ Name, Value })),
  };
  const began = Date.now();
  const end = began - (began % 60_000);
  const { MetricDataResults = [], NextToken } = await cloudwatch.send(
    new GetMetricDataCommand({
      StartTime: new Date(end - (PAGE_POINTS / STATS.length) * 60_000),
      EndTime: new Date(end),
      MetricDataQueries: STATS.flatMap((Stat, index) => [
        { Id: `m${index}`, MetricStat: { Metric, Period: 60, Stat }, ReturnData: false },
        { Id: `filled${index}`, Expression: `FILL(m${index}, 0)` },
      ]),
    }),
  );
  const seconds = (Date.now() - began) / 1000;
  const points = MetricDataResults.reduce((sum, { Values = [] }) => sum + Values.length, 0);
  return points >= PAGE_POINTS || NextToken ? seconds : `only ${points} points, in ${seconds}`;
}

/** Tries the paged reads whose limits AWS does not document. */
export async function askLargeReads(asked: Asked): Promise<void> {
  const { cloudwatch } = asked.clients;
  await ask(asked, 'fullPageSeconds', () => timeFullPage(cloudwatch));
}

export const LARGE_READ_BELIEFS: readonly Belief[] = [
  {
    name: 'a full page of metrics',
    says: 'a page of 100,800 points arrives within the time limit of the reads for `group replay --stack`',
    source: 'an estimate: the CloudWatch API Reference names no time',
    observed:
      "GetMetricData from this machine, for two weeks of the account's vCPU usage with gaps filled; stored points may be slower",
    expected: { atMost: DEFAULT_CLIENT_TIMEOUTS.answerMs / 1000, unit: 's' },
    seen: ({ answers }) => answers.fullPageSeconds,
  },
];
