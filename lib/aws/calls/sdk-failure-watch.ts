import { AsyncLocalStorage } from 'node:async_hooks';
import { tagErrorWithIamAction } from '../../core/base/failed-call.js';
import { iamAction } from '../../core/base/iam-action.js';
import type { Instant } from '../../core/base/ids.js';
import type { ControlPlaneFailure } from '../../core/state/failure.js';
import type { TimerClock } from '../../ports/clock.js';
import type { AwsCallMonitor, AwsCallOutcomes } from '../../ports/failure-watch.js';
import { callErrorMessage, callFailureKindOf, isExpectedRefusal, wholeBatchError } from './call-errors.js';
import {
  CallAbandonedError,
  createHangingServiceGuard,
  HANGING_CALL_THRESHOLD_MS,
  type HangingServiceGuard,
  type WatchedSdkCall,
} from './timeout-limit.js';

/** The state of one invocation. The maps are keyed by action. */
interface Scope {
  readonly clock: TimerClock;
  readonly deadline: Instant;
  readonly limit: HangingServiceGuard;
  readonly answered: Set<string>;
  readonly failed: Map<string, ControlPlaneFailure>;
  readonly reported: Map<string, ControlPlaneFailure>;
  readonly pending: Set<{ readonly action: string; readonly since: Instant }>;
  group?: string;
  isOver?: true;
}

interface SdkClient {
  readonly config: object;
  readonly middlewareStack: { add(middleware: unknown, options: object): void };
}

/**
 * Tracks which Lambda invocation each SDK call belongs to. A call can outlive its invocation, and the local cloud runs many
 * invocations on the same clients.
 */
const scopes = new AsyncLocalStorage<Scope>();
const thrownBy = new WeakMap<Error, ControlPlaneFailure>();
const MAX_SDK_CAUSE_DEPTH = 5;

/**
 * Records the failures of these clients' calls. Middleware that was added earlier, such as the rate limit of EC2 calls, wraps this
 * one and is not watched.
 */
export const watchSdkClientsForFailures = (
  clients: readonly SdkClient[],
  clock: TimerClock,
): AwsCallMonitor => {
  for (const client of clients) {
    const { middlewareStack: stack } = client;
    stack.add(middleware(client, watchCall), {
      step: 'initialize',
      priority: 'high',
      name: 'holdfastWatch',
      override: true,
    });
    stack.add(middleware(client, guardAttempt), {
      step: 'finalizeRequest',
      priority: 'low',
      name: 'holdfastAttempt',
      override: true,
    });
  }
  const suspects = new Map<string, Instant>();
  return {
    during: async (deadline, work) => {
      const limit = createHangingServiceGuard(clock, deadline, suspects);
      const scope: Scope = {
        clock,
        deadline,
        limit,
        answered: new Set(),
        failed: new Map(),
        reported: new Map(),
        pending: new Set(),
      };
      try {
        return await scopes.run(scope, work, () => outcomesOf(scope));
      } finally {
        scope.isOver = true;
      }
    },
    concerns: (group) => {
      const scope = scopes.getStore();
      if (scope) scope.group = group;
    },
    report: (error, { step, group, isFatal = false }) => {
      const failure = callOf(error) ?? { action: step, kind: 'error', message: callErrorMessage(error) };
      const reported = scopes.getStore()?.reported;
      const known = reported?.get(failure.action);
      const groups = [...new Set([known?.groups ?? [], group ?? []].flat())];
      reported?.set(failure.action, { ...failure, groups, isFatal: isFatal || known?.isFatal === true });
    },
    callOf: (error) => callOf(error),
    soFar: () => [...(scopes.getStore()?.failed.values() ?? [])],
  };
};

/** When the running invocation times out; infinite outside of one. */
export const invocationDeadline = (): Instant => scopes.getStore()?.deadline ?? Number.POSITIVE_INFINITY;

/** Marks an adapter's own error as an unanswered call, so that callers handle and report it like one. */
export const attributeErrorToCall = (error: Error, action: string): Error => {
  thrownBy.set(error, { action, kind: 'unanswered', message: error.message });
  tagErrorWithIamAction(error, action);
  return error;
};

const callOf = (error: unknown, depth = 0): ControlPlaneFailure | undefined =>
  error instanceof Error && depth <= MAX_SDK_CAUSE_DEPTH
    ? (thrownBy.get(error) ?? callOf(error.cause, depth + 1))
    : undefined;

type Answered = Promise<{ readonly output?: object }>;
type Around = (scope: Scope, call: WatchedSdkCall, next: () => Answered) => Answered;

const middleware =
  (client: SdkClient, around: Around) =>
  (next: (called: unknown) => Answered, { commandName = '' }: { readonly commandName?: string }) =>
  (called: Pick<WatchedSdkCall, 'input'>): Answered => {
    const scope = scopes.getStore();
    if (scope === undefined) return next(called);
    const service = String(Object(client.config).serviceId);
    const action = iamAction(service, commandName.replace(/Command$/, ''), called.input);
    return around(scope, { service, action, input: called.input }, () => next(called));
  };

const watchCall: Around = async (scope, call, next) => {
  const skipped = scope.limit.skips(call);
  if (skipped) throw skipped;
  const pending = { action: call.action, since: scope.clock.now() };
  scope.pending.add(pending);
  try {
    const result = await scope.limit.send(call, next);
    note(scope, call, wholeBatchError(result.output ?? {}));
    return result;
  } catch (error) {
    if (error instanceof Error) note(scope, call, error);
    throw error;
  } finally {
    scope.pending.delete(pending);
  }
};

/** Stops the SDK's retries of an abandoned call. Lambda would resume them with the next invocation, minutes later. */
const guardAttempt: Around = (scope, call, next) =>
  scope.isOver || scope.limit.skips(call)
    ? Promise.reject(Object.assign(new Error('the call was given up'), { name: 'AbortError' }))
    : next();

const note = (
  { answered, failed }: Scope,
  { action, input }: WatchedSdkCall,
  error: Error | undefined,
): void => {
  if (error === undefined) return void answered.add(action);
  const failure = { action, kind: callFailureKindOf(error), message: callErrorMessage(error) };
  thrownBy.set(error, failure);
  tagErrorWithIamAction(error, action);
  // A denied dry run is a valid result, so it is not recorded as a failure.
  if (input.DryRun || input.InvocationType === 'DryRun') return;
  if (isExpectedRefusal(action, error)) answered.add(action);
  else if (failure.kind === 'denied' || !failed.has(action)) failed.set(action, failure);
};

/**
 * Returns which actions succeeded and which failed in an invocation. An action that also succeeded counts as failed only if it was
 * denied, or if its caller has reported the failure.
 */
const outcomesOf = ({ clock, group, answered, failed, reported, pending }: Scope): AwsCallOutcomes => {
  const now = clock.now();
  const abandoned = [...pending]
    .filter(({ since }) => now - since >= HANGING_CALL_THRESHOLD_MS)
    .map(
      ({ action, since }): ControlPlaneFailure => ({
        action,
        kind: 'unanswered',
        message: callErrorMessage(new CallAbandonedError(now - since)),
      }),
    );
  const failures = [
    ...[...abandoned, ...failed.values()].filter(
      ({ action, kind }) => kind === 'denied' || !answered.has(action),
    ),
    ...[...reported.values()].filter(
      ({ action, kind, isFatal }) => isFatal || kind !== 'throttled' || !answered.has(action),
    ),
  ];
  return { group, answered, failures: [...new Map(failures.map((it) => [it.action, it])).values()] };
};
