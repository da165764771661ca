/** Handles a drain whose calls AWS refuses, throttles or does not answer (docs/internals/protocol/calls.md#refused-drains). */

import { NodesRefusedError } from '../../../core/base/errors.js';
import type { InstanceId, Instant } from '../../../core/base/ids.js';
import { FAR_AWAY } from '../../../core/group/group-record.js';
import type { GroupStatus } from '../../../core/group/group-status.js';
import type { DrainOrder } from '../../../core/order.js';
import { findingOf } from '../../../core/problem/lasting-problems.js';
import { type Problem, worstFirst } from '../../../core/problem/problem.js';
import { type Failure, isTableAction } from '../../../core/state/failure.js';
import { clipped } from '../../../core/text/issue-path.js';
import type { PassState } from '../pass-state.js';
import { withFullTime } from './drain-clock.js';
import { BRIEF_MS, keepableMembers, RETRY_MS, returnToService } from './refused-deregistration.js';

type CallFailure = NonNullable<DrainOrder['callFailure']>;

const NAME = 'drain refused';
/** Each order holds the text. The entry `call failing` has all of it. */
const LONGEST_TEXT = 160;

/** The failed call behind a drain's error; `undefined` if the node or a plugin's function is at fault. */
export const failedCallOf = ({ runtime }: PassState, error: unknown): Failure | undefined => {
  const call = runtime.failures.callOf(error);
  if (call === undefined || isTableAction(call.action)) return undefined;
  if (error instanceof NodesRefusedError) return error.denied ? call : undefined;
  return !call.action.startsWith('lambda:') || call.kind === 'denied' || call.kind === 'throttled'
    ? call
    : undefined;
};

const FIRST_RESEND_MS = 30_000;

/** A command that may have run is sent again after a delay that doubles. A short `DrainTimeout` still allows a retry. */
const resendAt = ({ runtime, revision }: PassState, { callFailure }: DrainOrder): Instant => {
  const now = runtime.clock.now();
  const first = Math.min(FIRST_RESEND_MS, (revision.spec.updating.drainTimeoutSeconds * 1000) / 4);
  return now + first + (callFailure?.mayHaveRun ? now - callFailure.since : 0);
};

/** The stored text stays as it is, so that a repeated refusal costs no write. */
export const withCallFailure = (
  state: PassState,
  order: DrainOrder,
  { action, kind, message }: Failure,
): DrainOrder => {
  const mayHaveRun = kind === 'unanswered' && action === 'ssm:SendCommand';
  if (order.callFailure !== undefined && !mayHaveRun) return order;
  const why = clipped(`${action} is ${kind}: ${message}`, LONGEST_TEXT);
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

/** The order for the next attempt. If a step that was never sent gets through, a member that could have stayed gets its whole time. */
export const withoutCallFailure = (state: PassState, order: DrainOrder): DrainOrder => {
  const { callFailure, ...rest } = order;
  if (callFailure === undefined) return order;
  return order.commandId === undefined && canWait(state, order) ? withFullTime(state, rest) : rest;
};

/** Whether the member is in service, and its termination can wait. */
export const canWait = (state: PassState, { instance, forced }: DrainOrder): boolean => {
  const running = state.records.filter((it) => it.id === instance && it.state === 'running');
  return !forced && keepableMembers(state, running).size > 0;
};

export const callFailureText = ({ why }: CallFailure): string => `AWS does not let the drain through: ${why}`;

const problemOf = ({ group }: PassState, failure: CallFailure, retryAt?: Instant): Problem => ({
  name: NAME,
  why: callFailureText(failure),
  cause: {
    kind: 'drain-refused',
    ...(failure.call && { calls: failure.call }),
    since: findingOf(group.status, NAME)?.cause?.since ?? failure.since,
    ...(retryAt !== undefined && { retryAt }),
  },
});

/**
 * Closes these orders, whose calls still fail at their deadline, and begins the pause.
 * @throws {ConflictError} when a user's command came in between.
 */
export const keepUndrained = async (state: PassState, orders: readonly DrainOrder[]): Promise<void> => {
  const failure = orders[0]?.callFailure;
  if (failure === undefined) return;
  const { status } = state.group;
  const problem = problemOf(state, failure, state.runtime.clock.now() + RETRY_MS);
  const kept = orders.map(({ id, instance, commandId, step, callFailure = failure }) => ({
    id,
    instance,
    why: callFailureText(callFailure),
    mayBeDrained: (commandId ?? step ?? callFailure.mayHaveRun) !== undefined,
  }));
  await returnToService(state, kept, {
    ...status,
    problems: worstFirst([problem, ...(status.problems ?? [])]),
  });
};

/** When the pause ends. */
export const drainRetryAt = (status: GroupStatus): Instant =>
  findingOf(status, NAME)?.cause?.retryAt ?? FAR_AWAY;

const pause = ({ group, runtime }: PassState): Problem | undefined => {
  const problem = findingOf(group.status, NAME);
  return runtime.clock.now() < (problem?.cause?.retryAt ?? 0) ? problem : undefined;
};

/** The members that are not drained until the pause ends, with the reason. */
export const keptForRefusedDrain = (state: PassState): readonly (readonly [InstanceId, string])[] => {
  const why = pause(state)?.why;
  return why === undefined ? [] : [...keepableMembers(state, state.records)].map((id) => [id, why]);
};

/** The problem for the next status. It lasts through the pause, and until the next attempt gets through. */
export const drainProblem = (
  state: PassState,
  { converged, reasons }: GroupStatus,
  now: Instant,
): Problem | undefined => {
  const paused = !converged || reasons.length > 0 ? pause(state) : undefined;
  if (paused !== undefined) return paused;
  const known = findingOf(state.group.status, NAME);
  const drains = state.group.orders.filter((order) => order.kind === 'drain');
  const [failure] = drains.flatMap(({ callFailure }) => callFailure ?? []);
  if (failure !== undefined)
    return known || now >= failure.since + BRIEF_MS ? problemOf(state, failure) : undefined;
  if (known?.cause?.kind !== 'drain-refused' || drains.every(({ attempted }) => attempted)) return undefined;
  const { retryAt: _, ...cause } = known.cause;
  return { ...known, cause };
};
