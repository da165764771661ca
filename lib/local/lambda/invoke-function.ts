import type { Instant } from '../../core/base/ids.js';
import { arnOf } from '../place.js';
import type { LocalClock } from '../time/clock.js';
import { type Invocation, kill, runAs } from './invocation.js';
import { answered, exited, type Outcome, threw, timedOut } from './outcome.js';

/** The supported part of Lambda's context object. */
export interface InvocationContext {
  readonly functionName: string;
  readonly invokedFunctionArn: string;
  readonly awsRequestId: string;
  readonly memoryLimitInMB: string;
  getRemainingTimeInMillis(): number;
}

export type Handler = (event: unknown, context: InvocationContext) => Promise<unknown>;

export interface FunctionOptions {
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
  readonly handler: Handler;
  readonly options: FunctionOptions;
}

/** An invocation's outcome and timing, for metrics. */
export interface Ran {
  readonly outcome: Outcome;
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
): Promise<Ran> {
  const { name, handler, options } = called;
  const startedAt = clock.now();
  const deadline = startedAt + options.timeoutSeconds * 1000;
  const busy = busyEnvironments.get(called) ?? new Set<number>();
  let environment = 0;
  while (busy.has(environment)) environment += 1;
  busyEnvironments.set(called, busy.add(environment));
  const outcome = await clock.wait(
    new Promise<Outcome>((resolve) => {
      const invocation: Invocation = {
        functionName: name,
        requestId,
        deadline,
        environment,
        onKill: (reason) => {
          timer.cancel();
          resolve(
            reason === TIMED_OUT
              ? timedOut(requestId, options.timeoutSeconds, new Date(clock.now()))
              : exited(requestId),
          );
        },
      };
      const timer = clock.at(deadline, () => kill(invocation, TIMED_OUT));
      const context: InvocationContext = {
        functionName: name,
        invokedFunctionArn: arnOf('lambda', `function:${name}${alias ? `:${alias}` : ''}`),
        awsRequestId: requestId,
        memoryLimitInMB: String(options.memoryMegabytes ?? 128),
        getRemainingTimeInMillis: () => Math.max(0, deadline - clock.now()),
      };
      const settle = (ended: () => Outcome) => {
        timer.cancel();
        if (invocation.killed === undefined) resolve(ended());
      };
      void clock
        .run(() => runAs(invocation, async () => handler(event, context)), name)
        .then(
          (result) => settle(() => answered(result)),
          (error: unknown) => settle(() => threw(error)),
        );
    }),
  );
  busy.delete(environment);
  return { outcome, startedAt, durationMs: clock.now() - startedAt };
}

const TIMED_OUT = 'timed out';
