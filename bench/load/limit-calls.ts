import { EC2ServiceException } from '@aws-sdk/client-ec2';
import type { LocalSdkClients } from '../../lib/local/clients.js';
import { LAUNCH_TOKEN_BUCKET } from '../../lib/local/faults/faults.js';
import { type TokenBucketSize, tokenBucket } from '../../lib/local/faults/token-bucket.js';
import type { LocalClock } from '../../lib/local/time/clock.js';
import type { RandomSource } from '../../lib/ports/random.js';
import { type Tap, tapClient } from '../tap-client.js';

/** Assumed latencies in milliseconds of virtual time. */
export const LATENCY_MS = { describe: 150, change: 1_000, store: 10, other: 10 } as const;

/**
 * An account's limits unless raised, shared by all functions: Amazon EC2 Developer Guide, "Request throttling for the
 * Amazon EC2 API".
 */
export const BUCKETS = {
  RunInstances: { holds: 5, refillsPerSecond: 2 },
  TerminateInstances: { holds: 100, refillsPerSecond: 5 },
  describe: { holds: 100, refillsPerSecond: 20 },
} as const satisfies Record<string, TokenBucketSize>;

/** For those who read figures. */
export const LIMITS_NOTE = `The load's account has EC2's limits unless raised: ${BUCKETS.RunInstances.holds} RunInstances and ${BUCKETS.RunInstances.refillsPerSecond} a second, ${LAUNCH_TOKEN_BUCKET.holds} launched instances and ${LAUNCH_TOKEN_BUCKET.refillsPerSecond} a second, ${BUCKETS.TerminateInstances.holds} and ${BUCKETS.TerminateInstances.refillsPerSecond} TerminateInstances, ${BUCKETS.describe.holds} and ${BUCKETS.describe.refillsPerSecond} of each describe. A refused call is tried once more within half a second, as the SDK does.`;

/** Of our EC2 clients, with the SDK's wait between them after a refusal for load: up to so long, by luck. */
const ATTEMPTS = 2;
const RETRY_MS = 500;

/** Calls take their time, and more than the account may make are refused; only while `inForce`. */
export interface Limits {
  inForce: boolean;
  /** By operation. */
  readonly refused: Map<string, number>;
  /** A call of somebody else's in the account. @returns whether EC2 takes it. */
  takes(operation: string): boolean;
}

/** The clients of each function are to be given once; the buckets are the account's. */
export const accountLimits = (
  clock: LocalClock,
  sleep: (milliseconds: number) => Promise<void>,
  random: Pick<RandomSource, 'fraction'>,
) => {
  const buckets = new Map<string, () => boolean>();
  const bucketOf = (operation: string): (() => boolean) => {
    const size = operation in BUCKETS ? BUCKETS[operation as keyof typeof BUCKETS] : BUCKETS.describe;
    const bucket = buckets.get(operation) ?? tokenBucket(clock, size);
    buckets.set(operation, bucket);
    return bucket;
  };
  const limits: Limits = {
    inForce: false,
    refused: new Map(),
    takes: (operation) => bucketOf(operation)(),
  };
  const apply = ({ ec2, sqs, events }: LocalSdkClients): void => {
    for (const client of [sqs, events]) {
      tapClient(client, async (_call, next) => {
        if (limits.inForce) await sleep(LATENCY_MS.other);
        return next();
      });
    }
    const limited: Tap = async ({ operation }, next) => {
      if (!limits.inForce) return next();
      for (let attempt = 1; ; attempt += 1) {
        await sleep(operation.startsWith('Describe') ? LATENCY_MS.describe : LATENCY_MS.change);
        if (bucketOf(operation)()) return next();
        limits.refused.set(operation, (limits.refused.get(operation) ?? 0) + 1);
        if (attempt === ATTEMPTS) throw tooMany();
        await sleep(Math.floor(random.fraction() * RETRY_MS));
      }
    };
    tapClient(ec2, limited, 'normal');
  };
  return { limits, apply };
};

const tooMany = (): Error =>
  new EC2ServiceException({
    name: 'RequestLimitExceeded',
    message: 'Request limit exceeded.',
    $fault: 'client',
    $metadata: { httpStatusCode: 503 },
  });
