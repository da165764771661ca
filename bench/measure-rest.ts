import { ScanCommand } from '@aws-sdk/lib-dynamodb';
import { ENVIRONMENT_VARIABLES, FUNCTION_SETTINGS } from '../lib/core/deployment.js';
import { parseEmbeddedMetrics } from '../lib/local/cloudwatch/embedded-metrics.js';
import { indexWriteUnits, itemSizeBytes } from '../lib/local/dynamodb/capacity.js';
import { freshBundles } from './bundles.js';
import { countCalls } from './count-calls.js';
import { cpuOf } from './cpu.js';
import { cattle } from './documents.js';
import type { Figure, Measurement } from './figure.js';
import { type Cost, monthAtRest, type Rest } from './month-at-rest.js';
import { type Plane, startPlane, WIDE_SUBNET } from './plane.js';
import { readPrices } from './prices.js';
import { type TemplateAtRest, templateAtRest } from './rest-of-template.js';
import { waitingFigures } from './rest-while-waiting.js';

const SIZE = 10;
/** Each group has one launch check in this time. */
const MINUTES = 60;
const INSTANCES_A_PAGE = 1_000;
/** Assumed: what a call of the sweep takes. */
export const EC2_CALL_MS = 150;
export const DYNAMO_CALL_MS = 10;
/** Assumed: the SDK's reading of EC2's XML, which the local cloud does without. Measured apart: 225 to 320 ms per 1,000. */
const PARSE_MS_PER_INSTANCE = 0.3;
/** A function gets a whole vCPU at 1,769 MB (Lambda Developer Guide, "Configure Lambda function memory"). */
const MEGABYTES_OF_A_CPU = 1_769;
/** Assumed: Lambda's own START, END and REPORT lines. */
const LAMBDA_LOG_BYTES = 400;
/** DynamoDB bills 100 bytes more than its content for each item and index entry. */
const ITEM_OVERHEAD_BYTES = 100;

/** What a read costs that finds nothing; the emulator counts none. */
const LEAST_READ_UNITS = 0.5;

/** Calls and dollars while every group is as declared. */
export const measureRest: Measurement = {
  name: 'rest',
  title: 'At rest, a minute',
  run: async () => {
    const prices = readPrices();
    const template = templateAtRest((await freshBundles()).folder);
    const figures: Figure[] = [];
    for (const groups of [1, 10, 100]) {
      const { ec2, checks, scheduled, rest, cpuMs } = await measure(groups, template);
      const costs = monthAtRest(rest, prices);
      figures.push(
        {
          what: `${groups} groups of ${SIZE}: EC2 calls`,
          value: ec2.total,
          unit: 'calls',
          limit: { atMost: Math.ceil((groups * SIZE) / INSTANCES_A_PAGE) + 2 },
          infrakit: 12 * groups,
          detail: ec2.named,
        },
        {
          what: `${groups} groups of ${SIZE}: EC2 calls for scheduled events, an hour`,
          value: scheduled,
          unit: 'calls',
          limit: { atMost: 1 },
        },
        {
          what: `${groups} groups of ${SIZE}: EC2 calls of launch checks`,
          value: checks.total,
          unit: 'calls',
          detail: checks.named,
        },
        {
          what: `${groups} groups of ${SIZE}: DynamoDB units`,
          value: rest.readUnits + rest.writeUnits,
          unit: 'units',
          detail: `${rest.readUnits.toFixed(1)} read, ${rest.writeUnits.toFixed(1)} write; SSM 0, SQS ${rest.sqsCalls.toFixed(1)} calls`,
        },
        {
          what: `${groups} groups of ${SIZE}: dollars a month`,
          value: costs.reduce((sum, { usd }) => sum + usd, 0),
          unit: '$',
          ...(groups === 100 ? { limit: { atMost: 6 } } : {}),
          detail: `${costs.map(costText).join(', ')}; sweep ${Math.round(cpuMs)} ms CPU, emulators included`,
        },
      );
    }
    figures.push(...(await waitingFigures()));
    return {
      figures,
      notes: [
        'InfraKit makes 12 EC2 calls a minute for each group at rest.',
        `Prices are the list prices of ${prices.region} on ${prices.date} from bench/prices.json, without the free tier. The control plane has no option set: ${template.alarmMetrics} alarms, ${template.polledQueues} polled queue.`,
        `The price assumes sequential calls of ${EC2_CALL_MS} ms to EC2 and ${DYNAMO_CALL_MS} ms to DynamoDB, ${PARSE_MS_PER_INSTANCE} ms of CPU to parse an instance from EC2's XML, the CPU share of ${FUNCTION_SETTINGS.sweep.memoryMegabytes} of ${MEGABYTES_OF_A_CPU} MB, and ${LAMBDA_LOG_BYTES} bytes of Lambda's own log per invocation. These entries of the price file are uncertain: ${prices.uncertain.join(', ')}.`,
      ],
    };
  },
};

export const costText = ({ what, usd }: Cost): string => `${what} ${usd.toFixed(2)}`;

const measure = async (groups: number, template: TemplateAtRest) => {
  const plane = await startPlane();
  try {
    const specs = Array.from({ length: groups }, (_, index) => cattle(`group-${index}`, SIZE, WIDE_SUBNET));
    await plane.commit(specs);
    await plane.converge();
    await plane.clock.advance(5 * 60_000);
    await plane.toMinute(5_000);
    const measured = await restOf(plane, groups, SIZE, template);
    const { passes, logged, checks } = measured;
    if (passes !== 0 || logged > 0 || checks.named.includes('DescribeInstance'))
      throw new Error(`not at rest: ${passes} passes, ${logged} lines logged; ${checks.named}`);
    return measured;
  } finally {
    await plane.stop();
  }
};

/** Measures an hour by default, and returns the use of one minute. */
export const restOf = async (
  plane: Plane,
  groups: number,
  size: number,
  template: TemplateAtRest,
  minutes = MINUTES,
) => {
  const counted = countCalls(plane.cloud.callLog);
  const { traces } = plane;
  const runs = () => [...traces.runs.values()].reduce((sum, count) => sum + count, 0);
  const before = { ...traces, runs: runs(), metricLines: traces.metricLines.length };
  const statusReads: number[] = [];
  const cpuMs =
    (await cpuOf(async () => {
      const total = () => plane.cloud.callLog.total({ operation: 'DescribeInstanceStatus' });
      for (let minute = 0; minute < minutes; minute += 1) {
        const earlier = total();
        await plane.clock.advance(60_000);
        statusReads.push(total() - earlier);
      }
    })) / minutes;
  // Status checks and scheduled events share one operation. Only one sweep of the hour reads the events.
  const scheduled = Math.max(...statusReads) - Math.min(...statusReads);
  const calls = counted();
  const a = (total: number) => total / minutes;
  const byOthers = (principal: string) => principal !== plane.principal('sweep');
  const bySweep = (principal: string) => !byOthers(principal);
  const sweepSeconds = a(traces.sweepMs - before.sweepMs) / 1000;
  const lines = traces.metricLines.slice(before.metricLines);
  const invocations = a(runs() - before.runs);
  const memory = FUNCTION_SETTINGS.sweep.memoryMegabytes;
  const cpuSeconds = (cpuMs + groups * size * PARSE_MS_PER_INSTANCE) / 1000;
  const waitSeconds = (by: typeof bySweep) =>
    (a(calls.total('EC2', by)) * EC2_CALL_MS + a(calls.total('DynamoDB', by)) * DYNAMO_CALL_MS) / 1000;
  const ec2Of = (by: typeof bySweep) => ({
    total: a(calls.total('EC2', by)),
    named: `${calls.named('EC2', by)} in ${minutes} minutes`,
  });
  const units = calls.units();
  const rest: Rest = {
    invocations,
    gbSeconds:
      (sweepSeconds + waitSeconds(bySweep) + (cpuSeconds * MEGABYTES_OF_A_CPU) / memory) * (memory / 1024) +
      waitSeconds(byOthers) * (FUNCTION_SETTINGS.reconcile.memoryMegabytes / 1024),
    readUnits: Math.max(a(units.read), a(calls.total('DynamoDB')) * LEAST_READ_UNITS),
    writeUnits: a(units.write),
    sqsCalls: a(calls.total('SQS')),
    logBytes:
      a(lines.reduce((sum, line) => sum + Buffer.byteLength(line) + 1, 0)) + invocations * LAMBDA_LOG_BYTES,
    metrics: distinctMetrics(lines),
    tableBytes: await tableBytes(plane),
    ...template,
  };
  return {
    rest,
    cpuMs,
    sweepSeconds,
    /** Invocations beside sweeps and an hour's launch checks. */
    passes: runs() - before.runs - minutes - groups,
    logged: traces.logLines - before.logLines,
    ec2: {
      total: a(calls.total('EC2', bySweep) - scheduled),
      named: `${ec2Of(bySweep).named}, including the next row's`,
    },
    scheduled,
    checks: ec2Of(byOthers),
  };
};

/** A metric is billed by its name and dimensions. */
export const distinctMetrics = (lines: readonly string[]): number =>
  new Set(
    lines.flatMap(parseEmbeddedMetrics).map(({ metric, dimensions }) => JSON.stringify([metric, dimensions])),
  ).size;

/** All items, and once more for each index that holds them. */
const tableBytes = async (plane: Plane): Promise<number> => {
  const TableName = plane.deployed.environment[ENVIRONMENT_VARIABLES.table];
  const { dynamo } = plane.cloud.clients('scale');
  let bytes = 0;
  let from: Record<string, unknown> | undefined;
  do {
    const page = await dynamo.send(
      new ScanCommand({ TableName, ...(from ? { ExclusiveStartKey: from } : {}) }),
    );
    for (const item of page.Items ?? []) {
      const copies = 1 + indexWriteUnits(item) / Math.ceil(itemSizeBytes(item) / 1024);
      bytes += copies * (itemSizeBytes(item) + ITEM_OVERHEAD_BYTES);
    }
    from = page.LastEvaluatedKey;
  } while (from !== undefined);
  return bytes;
};
