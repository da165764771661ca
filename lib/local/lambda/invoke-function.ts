import type { Instant } from '../../core/base/ids.js';
import { localArnOf } from '../place.js';
import type { LocalClock } from '../time/clock.js';
import { killInvocation, type LocalInvocation, runInInvocation } from './invocation.js';
import {
  type InvocationOutcome,
  processExitOutcome,
  returnedOutcome,
  thrownErrorOutcome,
  timeoutOutcome,
} from './outcome.js';

/** The supported part of Lambda's context object. */
export interface InvocationContext {
  readonly functionName: string;
  readonly invokedFunctionArn: string;
  readonly awsRequestId: string;
  readonly memoryLimitInMB: string;
  getRemainingTimeInMillis(): number;
}

export type LambdaHandler = (event: unknown, context: InvocationContext) => Promise<unknown>;

export interface LocalFunctionOptions {
  readonly timeoutSeconds: number;
  readonly memoryMegabytes?: number;
  /** Aliases by which it may be invoked too, such as `read`. */
  readonly aliases?: readonly string[];
  /** The retries of a failed asynchronous invocation. Lambda's default is 2. */
  readonly retryAttempts?: number;
  /** The destination of an event whose attempts have all failed. */
  readonly onFailure?: { readonly queue: string };
}

export interface LocalFunction {
  readonly name: string;
  readonly handler: LambdaHandler;
  readonly options: LocalFunctionOptions;
}

/** An invocation's outcome and timing, for metrics. */
export interface TimedInvocationOutcome {
  readonly outcome: InvocationOutcome;
  readonly startedAt: Instant;
  readonly durationMs: number;
}

const busyEnvironments = new WeakMap<LocalFunction, Set<number>>();

/**
 * Runs a function as its own process on the clock, until it returns, throws, crashes or times out. A killed invocation
 * may keep computing, but its calls reject.
 */
export async function invokeFunction(
  called: LocalFunction,
  event: unknown,
  requestId: string,
  clock: LocalClock,
  alias?: string,
): Promise<TimedInvocationOutcome> {
  const { name, handler, options } = called;
  const startedAt = clock.now();
  const deadline = startedAt + options.timeoutSeconds * 1000;
  const busy = busyEnvironments.get(called) ?? new Set<number>();
  let environment = 0;
  while (busy.has(environment)) environment += 1;
  busyEnvironments.set(called, busy.add(environment));
  const outcome = await clock.wait(
    new Promise<InvocationOutcome>((resolve) => {
      const invocation: LocalInvocation = {
        functionName: name,
        requestId,
        deadline,
        environment,
        onKill: (reason) => {
          timer.cancel();
          resolve(
            reason === TIMED_OUT
              ? timeoutOutcome(requestId, options.timeoutSeconds, new Date(clock.now()))
              : processExitOutcome(requestId),
          );
        },
      };
      const timer = clock.at(deadline, () => killInvocation(invocation, TIMED_OUT));
      const context: InvocationContext = {
        functionName: name,
        invokedFunctionArn: localArnOf('lambda', `function:${name}${alias ? `:${alias}` : ''}`),
        awsRequestId: requestId,
        memoryLimitInMB: String(options.memoryMegabytes ?? 128),
        getRemainingTimeInMillis: () => Math.max(0, deadline - clock.now()),
      };
      const settle = (ended: () => InvocationOutcome) => {
        timer.cancel();
        if (invocation.killed === undefined) resolve(ended());
      };
      void clock
        .run(() => runInInvocation(invocation, async () => handler(event, context)), name)
        .then(
          (result) => settle(() => returnedOutcome(result)),
          (error: unknown) => settle(() => thrownErrorOutcome(error)),
        );
    }),
  );
  busy.delete(environment);
  return { outcome, startedAt, durationMs: clock.now() - startedAt };
}

const TIMED_OUT = 'timed out';
