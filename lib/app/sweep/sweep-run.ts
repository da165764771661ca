import { raceAgainstDeadline } from '../../core/base/before-deadline.js';
import type { GroupId, Instant } from '../../core/base/ids.js';
import { type GroupCheckState, healthReadFailureOf } from '../../core/group/check-log.js';
import type { HealthReadAttempt } from '../../core/group/health-age.js';
import { SWEEP_PERIOD_MS } from '../../ports/outbox.js';
import type { ThrottleBackoffOptions } from '../health/call-pacer.js';
import type { Runtime } from '../runtime.js';

/** The state that all concurrent reads of one periodic sweep share. */
export interface SweepRun {
  readonly runtime: Runtime;
  /** When the sweep began. */
  readonly now: Instant;
  /** No rate-limited call starts later than this many milliseconds after the sweep began. */
  readonly lastCallMs?: number;
  /** Each group's pending node check, and since when its health has been unread, as the previous sweep stored them. */
  readonly earlier: Promise<ReadonlyMap<GroupId, GroupCheckState>>;
  /** The errors that fail the sweep. The first is thrown when all other work is done, so that the Lambda function's alarm fires. */
  readonly errors: unknown[];
}

/** The result of one of the sweep's reads: its value, or why it could not be read. */
export interface SweepReadResult<Value> extends HealthReadAttempt {
  readonly value?: Value;
}

/** The deadline for the sweep's reads. The Lambda function has 50 s, and needs the rest for the last reconcile requests and writes. */
const DEADLINE_MS = 39_000;
const LAST_CALL_MS = 35_000;
const PAUSE_MS = 1_000;

export const sweepThrottleBackoffOptions = (
  { now, ...run }: Pick<SweepRun, 'now' | 'lastCallMs'>,
  lastCallMs = run.lastCallMs ?? LAST_CALL_MS,
): Required<ThrottleBackoffOptions> => ({
  pauseMs: PAUSE_MS,
  retryUntil: now + lastCallMs,
  until: now + lastCallMs,
});

/**
 * Awaits one step of the sweep.
 * @throws {UnansweredError} at the deadline of the sweep's sources.
 */
export const awaitWithinSweepDeadline = <Value>(
  { runtime, now }: Pick<SweepRun, 'runtime' | 'now'>,
  step: string,
  work: Promise<Value>,
): Promise<Value> => raceAgainstDeadline(runtime.clock, now + DEADLINE_MS, work, step);

/**
 * Runs one step of the sweep until the deadline, and returns its value or its error. It never rejects, so that one failing step
 * cannot stop the others.
 */
export const runIsolatedStep = async <Value>(
  run: Omit<SweepRun, 'earlier'>,
  step: string,
  work: () => Promise<Value>,
  group?: GroupId,
): Promise<SweepReadResult<Value>> => {
  try {
    return { value: await awaitWithinSweepDeadline(run, step, work()) };
  } catch (error) {
    reportSweepError(run, step, error, group);
    return { unread: healthReadFailureOf(error) };
  }
};

/** Logs the error of a step. Unless it concerns only one group, it also fails the sweep, at its end. */
export const reportSweepError = (
  { runtime, errors }: Omit<SweepRun, 'earlier'>,
  step: string,
  error: unknown,
  group?: GroupId,
): void => {
  runtime.log.warn('a step of the sweep failed', { step, error: String(error), ...(group && { group }) });
  runtime.failures.report(error, { step, group });
  if (group === undefined) errors.push(error);
};

/** Rounds an interval to a whole number of sweeps, and returns it in milliseconds. */
export const sweepIntervalMs = (seconds: number): number =>
  Math.max(1, Math.round(seconds / 60)) * SWEEP_PERIOD_MS;

/** Whether this sweep runs a task with this interval: the sweep in the interval's first minute does. */
export const isIntervalDue = (seconds: number, now: Instant): boolean =>
  now % sweepIntervalMs(seconds) < SWEEP_PERIOD_MS;

export const isHealthCheckSweep = ({ runtime, now }: SweepRun): boolean =>
  isIntervalDue(runtime.probeIntervalSeconds, now);
