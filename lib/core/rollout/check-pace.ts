import type { Instant } from '../base/ids.js';
import type { InstanceRecord, RolloutHealthChecks } from '../member/instance.js';
import type { DurationBounds } from '../rollout.js';
import type { UpdatePolicy } from '../spec/group-spec.js';
import { CHECK_INTERVAL_MS, hasEnoughHealthyChecks } from './prove.js';

/** A rollout's new instance that has not passed its health checks yet. */
export interface UnverifiedInstance {
  readonly launchedAt: Instant;
  readonly checks?: RolloutHealthChecks;
}

const MIN_CHECK_WAIT_MS = 1_000;
const MAX_CHECK_WAIT_MS = 60_000;
/** If the lower and upper bounds of the boot time differ by at most this fraction, the health check is scheduled at the upper bound. */
const CLOSE = 0.05;

/**
 * Whole seconds until the next health check of a batch. Without a known boot time, each check comes at 1.5 times the instance's age at
 * the last one. With it, the first check bisects the bounds measured on earlier instances, so that ever fewer checks are needed and a
 * slow boot costs no more of them than a fast one.
 */
export const secondsUntilNextCheck = (
  batch: readonly UnverifiedInstance[],
  updating: UpdatePolicy,
  boot: ExpectedBootTime | undefined,
  now: Instant,
): number => {
  const waits = batch.map((entry) =>
    (entry.checks?.healthy ?? 0) > 0 ? proofWait(entry, updating, now) : bootWait(entry, updating, boot, now),
  );
  const shortest = waits.reduce((a, b) => Math.min(a, b), MAX_CHECK_WAIT_MS);
  return Math.ceil(Math.min(MAX_CHECK_WAIT_MS, Math.max(MIN_CHECK_WAIT_MS, shortest)) / 1000);
};

/** The boot time that a rollout has measured on its new instances, or estimates from older members. */
export interface ExpectedBootTime extends DurationBounds {
  readonly isGuess?: true;
}

/** A pass checks a booting member again at 1.5 times its age, so the previous check came at this fraction of it. */
const PREVIOUS_CHECK = 2 / 3;

/**
 * Estimates the boot time from how long current members took to be found healthy. After an outage has left none, the lost members count.
 * `undefined` when no member gives a usable figure.
 */
export const expectedBootTime = (
  members: readonly Pick<
    InstanceRecord,
    'health' | 'healthSince' | 'launchedAt' | 'goneAt' | 'destroyedByUs'
  >[],
  { healthTimeoutSeconds }: Pick<UpdatePolicy, 'healthTimeoutSeconds'>,
): ExpectedBootTime | undefined => {
  let atMost = Number.POSITIVE_INFINITY;
  const healthy = members.filter(({ health }) => health === 'healthy');
  const current = healthy.filter(({ goneAt }) => goneAt === undefined);
  for (const { healthSince, launchedAt } of current.length > 0
    ? current
    : healthy.filter(({ destroyedByUs }) => !destroyedByUs))
    atMost = Math.min(atMost, Math.max(0, healthSince - launchedAt));
  // Discard an estimate above `HealthTimeout`. It comes from a member that was adopted or was unhealthy for a time, not from a
  // boot.
  if (atMost > healthTimeoutSeconds * 1000) return undefined;
  return { atLeast: atMost * PREVIOUS_CHECK, atMost, isGuess: true };
};

/**
 * Returns the wait until the next check of a booting instance. The wait counts from the last check, so an overdue instance is
 * checked at once. Another check comes at `HealthTimeout`.
 */
const bootWait = (
  { launchedAt, checks }: UnverifiedInstance,
  { healthTimeoutSeconds }: UpdatePolicy,
  boot: ExpectedBootTime | undefined,
  now: Instant,
): number => {
  const checkedAge = checks === undefined ? 0 : checks.at - launchedAt;
  const due = Math.min(launchedAt + nextAge(checkedAge, boot), targetCheckAt(checks)) - now;
  const left = launchedAt + healthTimeoutSeconds * 1000 - now;
  return left > 0 ? Math.min(due, left) : due;
};

/**
 * Returns when to check an instance that waits for its target group's first health check. The intervals grow from when it passed
 * EC2's status checks, which is also when it was registered. Otherwise every instance would be found healthy only at the upper
 * bound of the boot time, which would then never fall.
 */
const targetCheckAt = (checks: RolloutHealthChecks | undefined): Instant =>
  checks?.initializing?.endedAt === undefined || checks.failedCall !== undefined
    ? Number.POSITIVE_INFINITY
    : checks.at + Math.max(CHECK_INTERVAL_MS, (checks.at - checks.initializing.endedAt) / 2);

/** The instance's age at its next check, given that it was not healthy at the age `checkedAge`. */
const nextAge = (checkedAge: number, boot: ExpectedBootTime | undefined): number => {
  if (boot === undefined) return checkedAge * 1.5;
  const isClose = boot.atMost - boot.atLeast <= Math.max(MIN_CHECK_WAIT_MS, boot.atMost * CLOSE);
  const first = isClose ? boot.atMost : (boot.atLeast + boot.atMost) / 2;
  if (checkedAge < first - MIN_CHECK_WAIT_MS / 2) return first;
  if (checkedAge < boot.atMost - MIN_CHECK_WAIT_MS / 2) return boot.atMost;
  return checkedAge * (boot.isGuess ? 1.5 : 1.1);
};

/** The wait for an instance that is healthy, but not yet for long enough or for enough checks. A long wait for its target backs off. */
const proofWait = ({ checks }: UnverifiedInstance, updating: UpdatePolicy, now: Instant): number => {
  if (checks === undefined || hasEnoughHealthyChecks(checks, updating)) return 0;
  const counted = checks.at + CHECK_INTERVAL_MS - now;
  const healthyMs = now - (checks.healthySince ?? now);
  const lasting = (updating.durationSeconds ?? 0) * 1000 - healthyMs;
  const sixth = ((updating.durationSeconds ?? 0) * 1000) / 6;
  const backedOff = checks.health === 'healthy' ? counted : checks.at + healthyMs / 20 - now;
  return Math.max(counted, backedOff, Math.min(lasting, sixth));
};
