import { ThrottledError } from '../../core/base/errors.js';
import type { Instant } from '../../core/base/ids.js';
import type { Clock } from '../../ports/clock.js';

export interface ThrottleBackoffOptions {
  /**
   * The first pause after a throttled call; it doubles until a call succeeds. A longer pause gives other callers of the same API
   * priority.
   */
  readonly pauseMs: number;
  /** No pause lasts beyond this time. */
  readonly retryUntil: Instant;
  /** No call starts after this time. */
  readonly until?: Instant;
}

/**
 * A function that makes an AWS call once the calls queued before it allow that, and retries it if it is throttled.
 * @throws {ThrottledError} if the call was not accepted in time.
 */
export type CallPacer = <Result>(call: () => Promise<Result>) => Promise<Result>;

const MAX_CALLS_AT_ONCE = 10;
/** After this many pauses without a success, the remaining calls are left to a later invocation. */
const MAX_THROTTLE_PAUSES = 4;

/**
 * Creates a pacer for one invocation's calls to an API operation with an unknown rate limit. Calls run in order of arrival without
 * delay until one is throttled; then all pause, and resume one at a time. AWS's token bucket refills meanwhile, so a short pause
 * costs no throughput.
 */
export const createCallPacer = (
  clock: Pick<Clock, 'now' | 'sleep'>,
  { pauseMs, retryUntil, until = Number.POSITIVE_INFINITY }: ThrottleBackoffOptions,
): CallPacer => {
  const retries: (() => void)[] = [];
  const arrivals: (() => void)[] = [];
  let atOnce = MAX_CALLS_AT_ONCE;
  let running = 0;
  let pauses = 0;
  let resumeAt = 0;
  let throttle: ThrottledError | undefined;

  const admit = (): void => {
    while (running + 1 <= atOnce) {
      const next = retries.shift() ?? arrivals.shift();
      if (next === undefined) return;
      running += 1;
      next();
    }
  };
  const isOver = (): boolean => clock.now() >= until || resumeAt > retryUntil || pauses > MAX_THROTTLE_PAUSES;
  return async (call) => {
    let turn = new Promise<void>((resolve) => arrivals.push(resolve));
    admit();
    for (;;) {
      await turn;
      try {
        let sentAfter: Instant;
        do {
          sentAfter = resumeAt;
          if (isOver()) throw throttle ?? new ThrottledError('earlier calls used up the time');
          if (clock.now() < resumeAt) await clock.sleep(resumeAt - clock.now());
        } while (sentAfter !== resumeAt);
        try {
          const result = await call();
          if (sentAfter === resumeAt) atOnce = Math.min(MAX_CALLS_AT_ONCE, atOnce + 1 / atOnce);
          pauses = 0;
          return result;
        } catch (error) {
          if (!(error instanceof ThrottledError)) throw error;
          throttle = error;
          turn = new Promise((resolve) => retries.push(resolve));
          // Calls that were in flight together share one pause.
          if (sentAfter !== resumeAt) continue;
          resumeAt = Math.max(resumeAt, clock.now()) + pauseMs * 2 ** pauses;
          pauses += 1;
          atOnce = 1;
        }
      } finally {
        running -= 1;
        admit();
      }
    }
  };
};
