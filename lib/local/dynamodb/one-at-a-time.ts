import { currentInvocation, InvocationKilledError } from '../lambda/invocation.js';

/** Runs tasks one at a time, in the order of submission. */
export type SerialQueue = <Result>(task: () => Promise<Result>) => Promise<Result>;

/**
 * Returns a queue with one request in flight at a time. The order of writes then does not depend on the machine's speed, so a run
 * in virtual time is repeatable. A request whose invocation was killed while it waited is not sent.
 */
export function serialRequestQueue(): SerialQueue {
  let last: Promise<unknown> = Promise.resolve();
  return (task) => {
    const invocation = currentInvocation();
    const result = last.then(() => {
      if (invocation?.killed !== undefined) throw new InvocationKilledError(invocation);
      return task();
    });
    last = result.catch(() => {});
    return result;
  };
}
