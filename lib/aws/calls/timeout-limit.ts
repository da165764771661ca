import type { Instant } from '../../core/base/ids.js';
import type { TimerClock } from '../../ports/clock.js';
import { callFailureKindOf } from './call-errors.js';

export interface WatchedSdkCall {
  /** The SDK's name of the service. */
  readonly service: string;
  readonly action: string;
  readonly input: { readonly DryRun?: boolean; readonly InvocationType?: string };
}

/**
 * A call that stays unanswered for this long counts as hanging. One that fails sooner, as after a reset connection, is cheap to
 * retry.
 */
export const HANGING_CALL_THRESHOLD_MS = 2_000;
/** How long after a timeout a service's reads keep the shortened timeout `HANGING_CALL_THRESHOLD_MS`. */
const SUSPECT_MS = 120_000;
/** The services whose timeouts are never shortened. A group cannot be reconciled without them, and a launch normally takes seconds. */
const ALWAYS_AWAITED: ReadonlySet<string> = new Set(['EC2', 'DynamoDB']);
/** The timeout of an asynchronous Lambda invocation. The client's own timeout is longer than a function runs. */
const QUEUED_INVOKE_MS = 10_000;
/** The time that a function reserves before its deadline, to report that a function it invoked has not answered. */
const REPORT_MS = 2_000;

export interface HangingServiceGuard {
  /** Returns the earlier timeout error if this call must be skipped because of it. */
  skips(call: WatchedSdkCall): Error | undefined;
  send<T>(call: WatchedSdkCall, next: () => Promise<T>): Promise<T>;
}

/**
 * Keeps one Lambda invocation from waiting twice for an AWS service that hangs. `suspects` maps each service to the time until
 * which its timeouts are shortened, and is shared between invocations.
 */
export const createHangingServiceGuard = (
  clock: TimerClock,
  deadline: Instant,
  suspects: Map<string, Instant>,
): HangingServiceGuard => {
  const timeouts = new Map<string, Map<string, Error>>();
  const skips = (call: WatchedSdkCall) => {
    const known = timeouts.get(call.service);
    if (known === undefined || awaitsFunction(call)) return undefined;
    return known.size > 1 ? [...known.values()][0] : known.get(call.action);
  };
  const patienceFor = (call: WatchedSdkCall, now: Instant): number | undefined => {
    if (awaitsFunction(call)) return Math.max(REPORT_MS, deadline - REPORT_MS - now);
    if (
      now < (suspects.get(call.service) ?? 0) &&
      isReadOnlyAction(call.action) &&
      !ALWAYS_AWAITED.has(call.service)
    )
      return HANGING_CALL_THRESHOLD_MS;
    return call.service === 'Lambda' ? QUEUED_INVOKE_MS : undefined;
  };
  return {
    skips,
    send: async (call, next) => {
      const start = clock.now();
      const ms = patienceFor(call, start);
      try {
        return await (ms === undefined ? next() : within(clock, ms, next()));
      } catch (error) {
        const hangs =
          error instanceof CallAbandonedError ||
          (error instanceof Error &&
            callFailureKindOf(error) === 'unanswered' &&
            clock.now() - start >= HANGING_CALL_THRESHOLD_MS);
        if (hangs && !awaitsFunction(call)) {
          timeouts.set(call.service, new Map(timeouts.get(call.service)).set(call.action, error));
          if (ms !== HANGING_CALL_THRESHOLD_MS) suspects.set(call.service, clock.now() + SUSPECT_MS);
        }
        throw error;
      }
    },
  };
};

/** Whether an action only reads. Only a read is abandoned early, because any other call still takes effect, and would be sent again. */
export const isReadOnlyAction = (action: string): boolean =>
  /:(?:Describe|Get|BatchGet|List|Query|Scan)/.test(action);

/**
 * Whether the call is a synchronous Lambda invocation. A timeout of such a call shows only that one function is slow, and not that
 * Lambda hangs.
 */
const awaitsFunction = ({ service, input }: WatchedSdkCall): boolean =>
  service === 'Lambda' && (input.InvocationType ?? 'RequestResponse') === 'RequestResponse';

/** The error of a call that was abandoned. Its `name` is the SDK's for a timeout, so that adapters treat it as one. */
export class CallAbandonedError extends Error {
  constructor(ms: number) {
    super(`no answer within ${Math.round(ms / 1000)} s`);
    this.name = 'TimeoutError';
  }
}

const within = <T>(clock: TimerClock, ms: number, work: Promise<T>): Promise<T> =>
  new Promise((resolve, reject) => {
    const timer = clock.at(clock.now() + ms, () => reject(new CallAbandonedError(ms)));
    void work.then(resolve, reject).finally(() => timer.cancel());
  });
