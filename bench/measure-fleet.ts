import type { SpecDocument } from '../lib/app/api-types.js';
import { attentionItemsOf } from '../lib/app/views/attention.js';
import type { JsonObject } from '../lib/core/base/json.js';
import { models, type SimulatedMachines } from '../lib/local/models/index.js';
import { freshBundles } from './bundles.js';
import { countCalls } from './count-calls.js';
import type { Figure, Measurement } from './figure.js';
import { costText, restOf } from './measure-rest.js';
import { monthAtRest } from './month-at-rest.js';
import { type Plane, startPlane } from './plane.js';
import { readPrices } from './prices.js';
import { type TemplateAtRest, templateAtRest } from './rest-of-template.js';

const [CHECKED, BALANCED, CLUSTERS] = [60, 30, 10];
const GROUPS = CHECKED + BALANCED + CLUSTERS;
const SIZE = 3;
const ROLLED = 25;
/** Assumed: the duration of a call to Systems Manager or to a load balancer. */
export const CALL_MS = 80;
const RUN_COMMAND = [
  'SendCommand',
  'ListCommandInvocations',
  'GetCommandInvocation',
  'DescribeInstanceInformation',
];

/** The assumed rates of Run Command, with their targets. */
const RATES: readonly { readonly rate: number; readonly dollars?: number; readonly slowdown?: number }[] = [
  { rate: 20, dollars: 7 },
  { rate: 5, slowdown: 1.5 },
  { rate: 3, dollars: 13 },
];

/** A fleet with health checks, target groups and clusters, under rate limits of Run Command. */
export const measureFleet: Measurement = {
  name: 'fleet',
  title: `${GROUPS} groups with health checks`,
  run: async () => {
    const template = templateAtRest((await freshBundles()).folder);
    const free = await measure(undefined, template);
    const figures = Object.values(free);
    for (const { rate, dollars, slowdown } of RATES) {
      const { problems, passes, ec2, price, noticed, rolled } = await measure(rate, template);
      figures.push(
        problems,
        { ...passes, limit: { atMost: free.passes.value } },
        { ...ec2, limit: { atMost: free.ec2.value } },
        { ...price, ...(dollars && { limit: { below: dollars } }) },
        { ...noticed, limit: { atMost: free.noticed.value + 60 } },
        { ...rolled, ...(slowdown && { limit: { atMost: free.rolled.value * slowdown } }) },
      );
    }
    return {
      figures,
      notes: [
        `Each group has ${SIZE} members. ${CHECKED} have their own HealthCheck and a StopCommand, ${BALANCED} have a target group, and ${CLUSTERS} are etcd clusters.`,
        `AWS publishes no rates for Run Command, so these are assumptions: for each operation, with a burst of two seconds. The load balancers have their documented limit. A call to either takes ${CALL_MS} ms, and the price includes all waiting.`,
      ],
    };
  },
};

const range = (length: number): number[] => Array.from({ length }, (_, index) => index);

export const group = (
  ID: string,
  properties: JsonObject,
  instance: JsonObject = {},
  ImageId = 'ami-0abc',
): SpecDocument => ({
  ID,
  Properties: {
    Allocation: { Size: SIZE },
    Instance: {
      Plugin: 'aws/ec2-instance',
      Properties: {
        RunInstancesInput: { ImageId, InstanceType: 't3.small' },
        Subnets: ['subnet-1', 'subnet-2', 'subnet-3'],
        ...instance,
      },
    },
    Flavor: { Plugin: 'vanilla', Properties: {} },
    ...properties,
  },
});

export const serviceFlavor = (index: number): JsonObject => ({
  Plugin: 'vanilla',
  Properties: {
    HealthCheck: { HTTP: { Port: 8000 + index } },
    StopCommand: { Command: 'systemctl stop app' },
  },
});

const service = (index: number, image?: string): SpecDocument =>
  group(`service-${String(index).padStart(2, '0')}`, { Flavor: serviceFlavor(index) }, {}, image);

export const fleetOf = ({ cloud }: Plane): readonly SpecDocument[] => [
  ...range(CHECKED).map((index) => service(index)),
  ...range(BALANCED).map((index) =>
    group(`web-${index}`, {}, { TargetGroupARNs: [cloud.elb.createTargetGroup({ name: `web-${index}` })] }),
  ),
  ...range(CLUSTERS).map((index) =>
    group(`etcd-${index}`, {
      Allocation: { LogicalIDs: range(SIZE).map((member) => `10.0.${1 + member}.${240 + index}`) },
      Flavor: { Plugin: 'etcd', Properties: { Cluster: `etcd-${index}` } },
    }),
  ),
];

/** The load balancers get their documented limit, and each operation of Run Command this rate, if any. */
export const limitRates = ({ faults }: Plane, rate: number | undefined): void => {
  faults.add({
    kind: 'rate',
    service: 'Elastic Load Balancing v2',
    shared: 'service',
    perSecond: 10,
    burst: 40,
  });
  if (rate !== undefined)
    for (const operation of RUN_COMMAND)
      faults.add({ kind: 'rate', service: 'SSM', operation, perSecond: rate });
};

const measure = async (rate: number | undefined, template: TemplateAtRest) => {
  const plane = await startPlane({ callMs: CALL_MS });
  try {
    const { cloud, faults, clock } = plane;
    const software = models(cloud, { faults });
    cloud.ssm.useNodes(software);
    // The pets take their addresses first.
    await plane.commit(fleetOf(plane).toReversed());
    await clock.advance(10 * 60_000);
    await plane.converge();
    limitRates(plane, rate);
    await clock.advance(5 * 60_000);
    await plane.toMinute(50_000);
    const label = rate === undefined ? 'no limit' : `${rate} calls a second`;
    const figure = (what: string, value: number, unit: string, more: Partial<Figure> = {}): Figure => ({
      what: `${label}: ${what}`,
      value,
      unit,
      ...more,
    });
    const { rest, ec2, checks, passes, sweepSeconds } = await restOf(plane, GROUPS, SIZE, template);
    const costs = monthAtRest(rest, readPrices());
    const { Groups, Fleet } = await plane.call('Group.List', {});
    const entries = attentionItemsOf(Groups, [], Fleet);
    const rolled = await rollOut(plane);
    return {
      problems: figure('problems in status at rest', entries.length, 'problems', {
        limit: { atMost: 0 },
        detail: `a sweep waits ${sweepSeconds.toFixed(1)} s`,
      }),
      passes: figure('passes an hour at rest', passes, 'passes'),
      ec2: figure('EC2 calls a minute at rest', ec2.total + checks.total, 'calls'),
      price: figure(
        'dollars a month',
        costs.reduce((sum, { usd }) => sum + usd, 0),
        '$',
        {
          detail: costs.map(costText).join(', '),
        },
      ),
      noticed: figure('until dead software is unhealthy', await secondsToNotice(plane, software), 's'),
      rolled: figure(`a new image for ${ROLLED} groups`, rolled.seconds, 's', { detail: rolled.calls }),
    };
  } finally {
    await plane.stop();
  }
};

const rollOut = async (plane: Plane) => {
  const counted = countCalls(plane.cloud.callLog);
  await plane.commit(range(ROLLED).map((index) => service(index, 'ami-0def')));
  const start = plane.clock.now();
  const hasRolled = async (ID: string) => {
    const { Instances, Rollout } = await plane.call('Group.DescribeGroup', { ID });
    return (
      Rollout?.Status === 'succeeded' && Instances.filter(({ Health }) => Health === 'healthy').length >= SIZE
    );
  };
  for (const index of range(ROLLED))
    while (!(await hasRolled(service(index).ID))) {
      if (plane.clock.now() > start + 1_200_000) throw new Error('not rolled within 20 minutes');
      await plane.clock.advance(1_000);
    }
  return {
    seconds: Math.round((plane.clock.now() - start) / 1000),
    calls: `${counted().total('SSM')} calls to Systems Manager`,
  };
};

/** The software of one member dies in five groups, from the first to the last in the sweep's order. @returns the longest time. */
const secondsToNotice = async (plane: Plane, software: SimulatedMachines): Promise<number> => {
  await plane.clock.advance(5 * 60_000);
  await plane.toMinute(50_000);
  const waiting = new Set(['etcd-0', ...[0, 20, 40, CHECKED - 1].map((index) => service(index).ID)]);
  const members = async (ID: string) => (await plane.call('Group.DescribeGroup', { ID })).Instances;
  for (const id of waiting)
    software.kill((await members(id)).find(({ Health }) => Health === 'healthy')?.ID ?? '');
  for (let seconds = 1; seconds <= 1_200; seconds += 1) {
    await plane.clock.advance(1_000);
    for (const id of waiting)
      if ((await members(id)).some(({ Health }) => Health === 'unhealthy')) waiting.delete(id);
    if (waiting.size === 0) return seconds;
  }
  throw new Error(`not unhealthy within 20 minutes: ${[...waiting].join(', ')}`);
};
