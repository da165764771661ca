/** Handles a drain whose calls AWS refuses, throttles or does not answer (docs/internals/protocol/calls.md#refused-drains). */

import { NodesRefusedError } from '../../../core/base/errors.js';
import type { InstanceId, Instant } from '../../../core/base/ids.js';
import { FAR_FUTURE } from '../../../core/group/group-record.js';
import type { GroupStatus } from '../../../core/group/group-status.js';
import type { DrainOrder } from '../../../core/order.js';
import { findingByName } from '../../../core/problem/lasting-problems.js';
import { type Problem, sortProblemsWorstFirst } from '../../../core/problem/problem.js';
import { type ControlPlaneFailure, isDynamoDbAction } from '../../../core/state/failure.js';
import { truncateText } from '../../../core/text/issue-path.js';
import type { PassState } from '../pass-state.js';
import { renewDrainTimeout } from './drain-clock.js';
import {
  cancelDrainsAndReregister,
  membersWhoseTerminationCanWait,
  REFUSED_DRAIN_REPORT_DELAY_MS,
  REFUSED_DRAIN_RETRY_MS,
} from './refused-deregistration.js';

type DrainCallFailure = NonNullable<DrainOrder['callFailure']>;

const DRAIN_REFUSED_PROBLEM = 'drain refused';
/**
 * The maximum length of the error text that each drain request stores. The problem `call failing` in `holdfast status` has the full
 * text.
 */
const LONGEST_TEXT = 160;

/** The failed call behind a drain's error; `undefined` if the node or a plugin's function is at fault. */
export const failedDrainCallOf = (
  { runtime }: PassState,
  error: unknown,
): ControlPlaneFailure | undefined => {
  const call = runtime.failures.callOf(error);
  if (call === undefined || isDynamoDbAction(call.action)) return undefined;
  if (error instanceof NodesRefusedError) return error.denied ? call : undefined;
  return !call.action.startsWith('lambda:') || call.kind === 'denied' || call.kind === 'throttled'
    ? call
    : undefined;
};

const FIRST_RESEND_MS = 30_000;

/** Returns when a command that may have run is sent again. The delay doubles, and a short `DrainTimeout` still allows a retry. */
const resendAt = ({ runtime, revision }: PassState, { callFailure }: DrainOrder): Instant => {
  const now = runtime.clock.now();
  const first = Math.min(FIRST_RESEND_MS, (revision.spec.updating.drainTimeoutSeconds * 1000) / 4);
  return now + first + (callFailure?.mayHaveRun ? now - callFailure.since : 0);
};

/**
 * Returns the drain request with the failed AWS call recorded. An error text that is already stored is kept, so that a repeated
 * failure needs no write.
 */
export const recordDrainCallFailure = (
  state: PassState,
  order: DrainOrder,
  { action, kind, message }: ControlPlaneFailure,
): DrainOrder => {
  const mayHaveRun = kind === 'unanswered' && action === 'ssm:SendCommand';
  if (order.callFailure !== undefined && !mayHaveRun) return order;
  const why = truncateText(`${action} is ${kind}: ${message}`, LONGEST_TEXT);
  return {
    ...order,
    callFailure: {
      why,
      call: action,
      since: state.runtime.clock.now(),
      ...order.callFailure,
      ...(mayHaveRun && { mayHaveRun, retryAt: resendAt(state, order) }),
    },
  };
};

/**
 * Returns the drain request without its recorded call failure, for the next attempt. If the command was never sent and the
 * termination can wait, the drain gets a full `DrainTimeout` again.
 */
export const clearDrainCallFailure = (state: PassState, order: DrainOrder): DrainOrder => {
  const { callFailure, ...rest } = order;
  if (callFailure === undefined) return order;
  return order.commandId === undefined && canTerminationWait(state, order)
    ? renewDrainTimeout(state, rest)
    : rest;
};

/** Whether the member is in service, and its termination can wait. */
export const canTerminationWait = (state: PassState, { instance, forced }: DrainOrder): boolean => {
  const running = state.records.filter((it) => it.id === instance && it.state === 'running');
  return !forced && membersWhoseTerminationCanWait(state, running).size > 0;
};

export const drainCallFailureText = ({ why }: DrainCallFailure): string =>
  `AWS does not let the drain through: ${why}`;

const problemOf = ({ group }: PassState, failure: DrainCallFailure, retryAt?: Instant): Problem => ({
  name: DRAIN_REFUSED_PROBLEM,
  why: drainCallFailureText(failure),
  cause: {
    kind: 'drain-refused',
    ...(failure.call && { calls: failure.call }),
    since: findingByName(group.status, DRAIN_REFUSED_PROBLEM)?.cause?.since ?? failure.since,
    ...(retryAt !== undefined && { retryAt }),
  },
});

/**
 * Cancels the drains whose AWS calls still fail at their deadline, returns their members to service, and stores when to try again.
 * @throws {ConflictError} when a user's command came in between.
 */
export const cancelUndeliveredDrains = async (
  state: PassState,
  orders: readonly DrainOrder[],
): Promise<void> => {
  const failure = orders[0]?.callFailure;
  if (failure === undefined) return;
  const { status } = state.group;
  const problem = problemOf(state, failure, state.runtime.clock.now() + REFUSED_DRAIN_RETRY_MS);
  const staying = orders.map(({ id, instance, commandId, step, callFailure = failure }) => ({
    id,
    instance,
    why: drainCallFailureText(callFailure),
    mayBeDrained: (commandId ?? step ?? callFailure.mayHaveRun) !== undefined,
  }));
  await cancelDrainsAndReregister(state, staying, {
    ...status,
    problems: sortProblemsWorstFirst([problem, ...(status.problems ?? [])]),
  });
};

/** Returns when a drain that AWS has refused is tried again. */
export const drainRetryAt = (status: GroupStatus): Instant =>
  findingByName(status, DRAIN_REFUSED_PROBLEM)?.cause?.retryAt ?? FAR_FUTURE;

const refusedDrainPause = ({ group, runtime }: PassState): Problem | undefined => {
  const problem = findingByName(group.status, DRAIN_REFUSED_PROBLEM);
  return runtime.clock.now() < (problem?.cause?.retryAt ?? 0) ? problem : undefined;
};

/** Returns the members that are not drained until a drain that AWS refused is retried, with the reason. */
export const membersBlockedByRefusedDrain = (
  state: PassState,
): readonly (readonly [InstanceId, string])[] => {
  const why = refusedDrainPause(state)?.why;
  return why === undefined
    ? []
    : [...membersWhoseTerminationCanWait(state, state.records)].map((id) => [id, why]);
};

/** Returns the problem about a drain that AWS refuses, for the group's next status. It lasts until a retry succeeds. */
export const refusedDrainProblem = (
  state: PassState,
  { converged, reasons }: GroupStatus,
  now: Instant,
): Problem | undefined => {
  const paused = !converged || reasons.length > 0 ? refusedDrainPause(state) : undefined;
  if (paused !== undefined) return paused;
  const known = findingByName(state.group.status, DRAIN_REFUSED_PROBLEM);
  const drains = state.group.orders.filter((order) => order.kind === 'drain');
  const [failure] = drains.flatMap(({ callFailure }) => callFailure ?? []);
  if (failure !== undefined)
    return known || now >= failure.since + REFUSED_DRAIN_REPORT_DELAY_MS
      ? problemOf(state, failure)
      : undefined;
  if (known?.cause?.kind !== 'drain-refused' || drains.every(({ attempted }) => attempted)) return undefined;
  const { retryAt: _, ...cause } = known.cause;
  return { ...known, cause };
};
