import { EC2ServiceException, type RunInstancesCommandInput } from '@aws-sdk/client-ec2';
import { RECONCILE_CONCURRENCY } from '../lib/core/deployment.js';
import { GROUP_TAG } from '../lib/core/member/tags.js';
import { type TokenBucketSize, tokenBucket } from '../lib/local/faults/token-bucket.js';
import type { Figure, Measurement } from './figure.js';
import { GROUPS, type LargeFleet, SIZE, startLargeFleet } from './large-fleet.js';
import { tapClient } from './tap-client.js';

/** Assumed latencies of what `reconcile` calls, in milliseconds of virtual time. */
const DESCRIBE_MS = 150;
const RUN_INSTANCES_MS = 1_000;
const DYNAMO_MS = 10;
const SQS_MS = 10;

/** An account's limits unless raised: Amazon EC2 Developer Guide, "Request throttling for the Amazon EC2 API". */
const RUN_BUCKET: TokenBucketSize = { holds: 5, refillsPerSecond: 2 };
const DESCRIBE_BUCKET: TokenBucketSize = { holds: 100, refillsPerSecond: 20 };

/** The default share is half of the account's limits. */
const LEAST_SECONDS = (GROUPS - Math.floor(RUN_BUCKET.holds / 2)) / (RUN_BUCKET.refillsPerSecond / 2);
const RAISED = { RunInstances: 50, DescribeInstances: 200, DescribeInstanceStatus: 100 };

/** Every group loses an instance at the same moment. */
export const measureBacklog: Measurement = {
  name: 'backlog',
  title: `${GROUPS} groups of ${SIZE} lose one each, at once: until the last launch is accepted (virtual time)`,
  run: async () => {
    const fleet = await startLargeFleet();
    try {
      const limits = slowDown(fleet);
      const figures: Figure[] = [];
      const measure = async (what: string, atMost: number) => {
        const { first, last, passes } = await loseOneEach(fleet, limits);
        figures.push({
          what,
          value: last / 1000,
          unit: 's',
          limit: { atMost },
          detail: `the first after ${first / 1000} s; ${passes} passes; ${limits.refused} calls throttled`,
        });
        return passes;
      };
      limits.inForce = true;
      const passes = await measure(
        "with events, under a new account's EC2 limits",
        Math.floor(1.1 * LEAST_SECONDS),
      );
      figures.push({
        what: 'the same: passes for each repair',
        value: passes / GROUPS,
        unit: 'passes',
        limit: { atMost: 8 },
      });
      limits.inForce = false;
      fleet.setRates({ ec2CallsPerSecond: RAISED });
      await measure(`raised limits: with events, ${RECONCILE_CONCURRENCY} concurrent passes`, 120);
      fleet.faults.add({ kind: 'events', how: 'never' });
      await measure('raised limits: every event lost, from 55 s before the next sweep', 120);
      return {
        figures,
        notes: [
          `The first two rows use the default props, whose share of the limits allows ${LEAST_SECONDS} s at best. The others set ec2CallsPerSecond: ${Object.entries(
            RAISED,
          )
            .map((rate) => rate.join(' '))
            .join(', ')}.`,
          `Assumed latencies for reconcile: ${DESCRIBE_MS} ms for an EC2 describe, ${RUN_INSTANCES_MS} ms for RunInstances, ${DYNAMO_MS} ms for DynamoDB, ${SQS_MS} ms for SQS and EventBridge. Functions are warm, and events arrive at once.`,
          `A new account allows a burst of ${RUN_BUCKET.holds} RunInstances calls and ${RUN_BUCKET.refillsPerSecond} more a second, so any client needs at least ${(GROUPS - RUN_BUCKET.holds) / RUN_BUCKET.refillsPerSecond} s for ${GROUPS} groups. Each describe has a burst of ${DESCRIBE_BUCKET.holds} and ${DESCRIBE_BUCKET.refillsPerSecond} a second. The SDK's own retries are not modelled.`,
        ],
      };
    } finally {
      await fleet.stop();
    }
  },
};

interface Limits {
  inForce: boolean;
  /** Calls refused since it was set to 0. */
  refused: number;
  /** Groups whose launch was accepted, and when. */
  readonly launchedAt: Map<string, number>;
}

const loseOneEach = async (fleet: LargeFleet, limits: Limits) => {
  await fleet.converge();
  await fleet.toMinute(5_000);
  const passes = () => fleet.traces.runs.get('reconcile') ?? 0;
  const before = passes();
  const started = fleet.clock.now();
  limits.launchedAt.clear();
  limits.refused = 0;
  const lost = new Set<string>();
  for (const { id, tags, state } of fleet.cloud.ec2.instances()) {
    const group = tags[GROUP_TAG];
    if (group === undefined || state !== 'running' || lost.has(group)) continue;
    lost.add(group);
    fleet.cloud.ec2.others.terminate(id);
  }
  await fleet.clock.runUntil(() => limits.launchedAt.size === GROUPS, { limitMs: 60 * 60_000 });
  const times = [...limits.launchedAt.values()].map((at) => at - started);
  return { first: Math.min(...times), last: Math.max(...times), passes: passes() - before };
};

/** Gives reconcile's calls their latencies, and limits while they are in force. */
const slowDown = (fleet: LargeFleet): Limits => {
  const { clock, latency, sleep } = fleet;
  latency.storeMs = DYNAMO_MS;
  const limits: Limits = { inForce: false, refused: 0, launchedAt: new Map() };
  const { ec2, sqs, events } = fleet.cloud.clients(fleet.principal('reconcile'));
  for (const client of [sqs, events]) {
    tapClient(client, async (_call, next) => {
      await sleep(SQS_MS);
      return next();
    });
  }
  const buckets = new Map<string, () => boolean>();
  const allowed = (operation: string): boolean => {
    const bucket =
      buckets.get(operation) ??
      tokenBucket(clock, operation === 'RunInstances' ? RUN_BUCKET : DESCRIBE_BUCKET);
    buckets.set(operation, bucket);
    return !limits.inForce || bucket();
  };
  tapClient(ec2, async ({ operation, input }, next) => {
    const launches = operation === 'RunInstances';
    if (!allowed(operation)) {
      limits.refused += 1;
      await sleep(DESCRIBE_MS);
      throw tooMany();
    }
    await sleep(launches ? RUN_INSTANCES_MS : DESCRIBE_MS);
    const answer = await next();
    if (launches) noteLaunch(limits, input as RunInstancesCommandInput, clock.now());
    return answer;
  });
  return limits;
};

const tooMany = (): Error =>
  new EC2ServiceException({
    name: 'RequestLimitExceeded',
    message: 'Request limit exceeded.',
    $fault: 'client',
    $metadata: { httpStatusCode: 503 },
  });

const noteLaunch = (
  limits: Limits,
  { TagSpecifications = [] }: RunInstancesCommandInput,
  now: number,
): void => {
  const tags = TagSpecifications.flatMap(({ Tags = [] }) => Tags);
  const group = tags.find(({ Key }) => Key === GROUP_TAG)?.Value;
  if (group !== undefined && !limits.launchedAt.has(group)) limits.launchedAt.set(group, now);
};
