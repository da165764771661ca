import type { SpecDocument } from '../lib/app/api-types.js';
import type { JsonObject } from '../lib/core/base/json.js';
import { DEFAULT_MEMORY_MEGABYTES, STATE_MACHINES } from '../lib/core/deployment.js';
import { models } from '../lib/local/models/index.js';
import { countCalls } from './count-calls.js';
import type { Figure, Measurement } from './figure.js';
import { CALL_MS, fleetOf, group } from './measure-fleet.js';
import { costText, DYNAMO_CALL_MS, distinctMetrics, EC2_CALL_MS } from './measure-rest.js';
import { type Cost, monthAtRest } from './month-at-rest.js';
import { type Plane, startPlane } from './plane.js';
import { type Prices, readPrices } from './prices.js';
import { readExecutions } from './read-executions.js';

const MINUTE_MS = 60_000;
const MINUTES = 60;
const ID = 'web';
const LOAD = { namespace: 'App', metric: 'Load', dimensions: {} };
/** CloudTrail records the calls to these services as management events. */
const TRAILED = ['EC2', 'SSM', 'Elastic Load Balancing v2'];
const TRAILED_MINUTES = 10;

const checked = (Size: number, more: JsonObject = {}, image?: string): SpecDocument =>
  group(
    ID,
    {
      Allocation: { Size },
      Flavor: { Plugin: 'vanilla', Properties: { HealthCheck: { HTTP: { Port: 80 } } } },
      ...more,
    },
    {},
    image,
  );

const oldest = ({ cloud }: Plane): string =>
  cloud.ec2
    .instances()
    .filter(({ state }) => state === 'running')
    .sort((a, b) => a.launchedAt - b.launchedAt)[0]?.id ?? '';

interface Work {
  readonly what: string;
  readonly spec: SpecDocument;
  readonly begin?: (plane: Plane) => Promise<void>;
  readonly eachMinute?: (plane: Plane, minute: number) => void;
}

const WORKS: readonly Work[] = [
  { what: '10 instances at rest', spec: checked(10) },
  {
    what: '10 to 30 instances that follow a metric',
    spec: checked(20, {
      Scaling: {
        Min: 2,
        Max: 60,
        Track: [{ Metric: { Namespace: LOAD.namespace, Name: LOAD.metric, Stat: 'Sum' }, PerInstance: 100 }],
      },
    }),
    eachMinute: ({ cloud }, minute) =>
      cloud.cloudwatch.setMetric(LOAD, 2_000 + 1_000 * Math.sin((2 * Math.PI * minute) / MINUTES)),
  },
  {
    what: 'a rollout that waits for a protected member',
    spec: checked(10),
    begin: async (plane) => {
      await plane.call('Group.SetAside', {
        ID,
        Instance: oldest(plane),
        As: 'protected',
        Reason: 'a job',
        For: '72h',
      });
      await plane.commit([checked(10, {}, 'ami-0def')]);
      await plane.clock.advance(70 * MINUTE_MS);
    },
  },
  {
    what: '20 runners with jobs of 20 minutes',
    spec: group(ID, { Allocation: { Size: 20 }, Ephemeral: true }),
    eachMinute: (plane) => {
      const runner = oldest(plane);
      plane.cloud.ec2.others.tag(runner, { 'holdfast.job': 'done' });
      plane.cloud.ec2.others.shutDown(runner);
    },
  },
  {
    what: '20 instances that track their CPU',
    spec: checked(20, { Scaling: { Min: 20, Max: 40, Track: [{ CPU: 50 }] } }),
  },
];

/** The price of groups that work, and the events that health checks leave in CloudTrail. */
export const measurePrice: Measurement = {
  name: 'price',
  title: 'Working groups, and CloudTrail',
  run: async () => {
    const prices = readPrices();
    const figures: Figure[] = [];
    for (const work of WORKS) {
      const costs = await withGroups(
        () => [work.spec],
        (plane) => monthOf(work, plane, prices),
      );
      figures.push({
        what: `${work.what}: usage a month`,
        value: costs.reduce((sum, { usd }) => sum + usd, 0),
        unit: '$',
        detail: costs
          .filter(({ usd }) => usd >= 0.005)
          .map(costText)
          .join(', '),
      });
    }
    figures.push(
      ...(await withGroups(
        () => [checked(3)],
        (plane) => trailFigures('1 checked group', plane, prices),
      )),
      // The pets take their addresses first.
      ...(await withGroups(
        (plane) => fleetOf(plane).toReversed(),
        (plane) => trailFigures('100 checked groups', plane, prices),
      )),
    );
    return {
      figures,
      notes: [
        "Usage is one hour of a control plane with that group, extended to a month. It is a lower bound: it leaves out CPU time, logs, and the stack's fixed alarms, metrics and queue.",
        `Events are the calls to EC2, Systems Manager and the load balancers in ${TRAILED_MINUTES} minutes at rest, extended to a month.`,
      ],
    };
  },
};

async function withGroups<Result>(
  specsOf: (plane: Plane) => readonly SpecDocument[],
  measure: (plane: Plane) => Promise<Result>,
): Promise<Result> {
  const plane = await startPlane({ callMs: CALL_MS, timing: { bootMs: 15_000, checksMs: 150_000 } });
  try {
    plane.cloud.ssm.useNodes(models(plane.cloud, { faults: plane.faults }));
    plane.cloud.cloudwatch.setMetric(LOAD, 2_000);
    await plane.commit(specsOf(plane));
    await plane.clock.advance(10 * MINUTE_MS);
    await plane.converge();
    await plane.toMinute(50_000);
    return await measure(plane);
  } finally {
    await plane.stop();
  }
}

async function totalsOf(plane: Plane) {
  const { runs, gbSeconds, metricsRead, metricLines } = plane.traces;
  let transitions = 0;
  for (const name of STATE_MACHINES) transitions += (await readExecutions(plane, name)).transitions;
  const invocations = [...runs.values()].reduce((sum, count) => sum + count, 0);
  return { invocations, gbSeconds, metricsRead, transitions, lines: metricLines.length };
}

async function monthOf({ begin, eachMinute }: Work, plane: Plane, prices: Prices): Promise<readonly Cost[]> {
  const { metricLines } = plane.traces;
  const beforeRest = metricLines.length;
  await plane.clock.advance(MINUTE_MS);
  const fixedMetrics = distinctMetrics(metricLines.slice(beforeRest));
  await begin?.(plane);
  const before = await totalsOf(plane);
  const counted = countCalls(plane.cloud.callLog);
  for (let minute = 0; minute < MINUTES; minute += 1) {
    eachMinute?.(plane, minute);
    await plane.clock.advance(MINUTE_MS);
  }
  const calls = counted();
  const after = await totalsOf(plane);
  const aMinute = (key: keyof typeof after) => (after[key] - before[key]) / MINUTES;
  const aMonth = (key: keyof typeof after) => aMinute(key) * 60 * prices.monthHours;
  // These calls take no virtual time.
  const waitSeconds = (calls.total('EC2') * EC2_CALL_MS + calls.total('DynamoDB') * DYNAMO_CALL_MS) / 1000;
  const usage = {
    invocations: aMinute('invocations'),
    gbSeconds: aMinute('gbSeconds') + (waitSeconds / MINUTES) * (DEFAULT_MEMORY_MEGABYTES / 1024),
    readUnits: calls.units().read / MINUTES,
    writeUnits: calls.units().write / MINUTES,
    sqsCalls: calls.total('SQS') / MINUTES,
    metrics: distinctMetrics(metricLines.slice(before.lines)) - fixedMetrics,
  };
  return [
    ...monthAtRest(
      { ...usage, logBytes: 0, tableBytes: 0, alarmMetrics: 0, keys: 0, polledQueues: 0 },
      prices,
    ),
    { what: 'Step Functions', usd: aMonth('transitions') * prices.usd('stepFunctions.standardTransition') },
    { what: 'reads of loads', usd: aMonth('metricsRead') * prices.usd('cloudwatch.metricRead') },
  ];
}

async function trailFigures(label: string, plane: Plane, prices: Prices): Promise<readonly Figure[]> {
  const counted = countCalls(plane.cloud.callLog);
  await plane.clock.advance(TRAILED_MINUTES * MINUTE_MS);
  const calls = counted();
  const events =
    (TRAILED.reduce((sum, service) => sum + calls.total(service), 0) / TRAILED_MINUTES) *
    60 *
    prices.monthHours;
  return [
    {
      what: `${label}: CloudTrail events a month`,
      value: events / 1e6,
      unit: 'million',
      detail: `${TRAILED.flatMap((service) => calls.named(service) || []).join(', ')} in ${TRAILED_MINUTES} minutes`,
    },
    { what: `${label}: GuardDuty`, value: events * prices.usd('guardduty.managementEvent'), unit: '$' },
    { what: `${label}: a second trail`, value: events * prices.usd('cloudtrail.extraCopyEvent'), unit: '$' },
  ];
}
