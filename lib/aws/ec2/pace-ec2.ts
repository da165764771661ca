import { type EC2Client, EC2ServiceException } from '@aws-sdk/client-ec2';
import type { Instant } from '../../core/base/ids.js';
import type { RateLimit } from '../../core/base/rate-limit.js';
import { DEFAULT_EC2_RATE_SHARE, RUN_INSTANCES_PER_SECOND } from '../../core/deployment.js';
import type { Clock } from '../../ports/clock.js';
import type { GroupStore } from '../../ports/group-store.js';
import type { LaunchPacer } from '../../ports/instance-provider.js';

interface Bucket {
  readonly perSecond: number;
  readonly burst: number;
}

/** An account's token buckets unless AWS has raised them: EC2 Developer Guide, "Request throttling for the Amazon EC2 API". */
const BUCKETS = {
  RunInstances: { perSecond: RUN_INSTANCES_PER_SECOND, burst: 5 },
  TerminateInstances: { perSecond: 5, burst: 100 },
  reading: { perSecond: 20, burst: 100 },
  changing: { perSecond: 5, burst: 50 },
  /** The resource bucket of RunInstances: one token for each instance. */
  instances: { perSecond: 2, burst: 1_000 },
} as const satisfies Readonly<Record<string, Bucket>>;

const bucketOf = (operation: string): Bucket => {
  if (operation === 'RunInstances' || operation === 'TerminateInstances') return BUCKETS[operation];
  return /^(?:Describe|Get)/.test(operation) ? BUCKETS.reading : BUCKETS.changing;
};

/**
 * The longest that an EC2 call waits for its turn under the shared rate limit. A group's reconciliation reserves time for that
 * wait.
 */
const PATIENCE_MS = 5_000;
/**
 * The longest that a group waits for its share of the instance launch rate. It can be long, because the group waits between
 * reconciliations and not inside a function.
 */
const INSTANCE_PATIENCE_MS = 7 * 86_400_000;

interface Paced {
  readonly store: Pick<GroupStore, 'joinLine'>;
  readonly clock: Clock;
  /**
   * Overrides of the calls per second, by action. The special keys are `instances` per second, and the `share` of each
   * bucket.
   */
  readonly perSecond: Readonly<Record<string, number>>;
}

const callLine = (
  operation: string,
  { share = DEFAULT_EC2_RATE_SHARE, ...perSecond }: Paced['perSecond'],
): RateLimit => {
  const bucket = bucketOf(operation);
  return {
    name: operation,
    everyMs: Math.max(1, Math.round(1_000 / (perSecond[operation] ?? bucket.perSecond * share))),
    together: Math.max(1, Math.floor(bucket.burst * share), Math.floor(perSecond[operation] ?? 0)),
    patienceMs: PATIENCE_MS,
  };
};

/**
 * Returns the rate limit on launched instances. Each call launches at least one instance, so a raised rate of calls raises this
 * default too.
 */
const instanceLine = ({
  share = DEFAULT_EC2_RATE_SHARE,
  instances,
  RunInstances = 0,
}: Paced['perSecond']): RateLimit => ({
  name: 'instances',
  everyMs: Math.ceil(1_000 / (instances ?? Math.max(BUCKETS.instances.perSecond * share, RunInstances))),
  together: Math.max(1, Math.floor(BUCKETS.instances.burst * share)),
  patienceMs: INSTANCE_PATIENCE_MS,
});

export const launchPacer = ({ store, clock, perSecond }: Paced): LaunchPacer => ({
  reserve: (instances) => store.joinLine(instanceLine(perSecond), clock.now(), instances),
  turn: () => store.joinLine(callLine('RunInstances', perSecond), clock.now()),
  // This queue only spaces out the times at which waiting groups try again. Each must still reserve its RunInstances call, so
  // groups that return late and together cannot exceed the rate.
  queue: () =>
    store.joinLine(
      {
        ...callLine('RunInstances', perSecond),
        name: 'waiting-groups',
        together: 1,
        patienceMs: INSTANCE_PATIENCE_MS,
      },
      clock.now() + PATIENCE_MS,
    ),
});

const turns = new WeakMap<object, Instant>();

/**
 * Marks an SDK command's input so that the rate limiter lets it through, because the `LaunchPacer` has already reserved a time for
 * this call.
 */
export const markCallAsAlreadyRateLimited = <Input extends object>(
  input: Input,
  turn: Instant | undefined,
): Input => {
  if (turn !== undefined) turns.set(input, turn);
  return input;
};

/**
 * Makes the client's calls share one rate limit with those of every other rate-limited process. A call that would wait too long
 * fails as if EC2 had throttled it, so that its group is retried later.
 */
export const rateLimitEc2Client = (client: EC2Client, { store, clock, perSecond }: Paced): EC2Client => {
  client.middlewareStack.add(
    (next, context) => async (called) => {
      const operation = (context.commandName ?? '').replace(/Command$/, '');
      const line = callLine(operation, perSecond);
      const now = clock.now();
      const turn = turns.get(called.input) ?? (await store.joinLine(line, now));
      if (turn === undefined) throw tooMany(operation, line.everyMs);
      if (turn > now) await clock.sleep(turn - now);
      return next(called);
    },
    { step: 'initialize', priority: 'high', name: 'holdfastPace', override: true },
  );
  return client;
};

const tooMany = (operation: string, everyMs: number): Error =>
  new EC2ServiceException({
    name: 'RequestLimitExceeded',
    message: `other groups wait for ${operation} already, which is called every ${everyMs} ms to leave others their share`,
    $fault: 'client',
    $metadata: {},
  });
