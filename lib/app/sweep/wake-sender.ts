import type { WakeQueue, WakeRequest } from '../../ports/outbox.js';

/**
 * Creates a function that queues a reconcile request at once. Requests that arrive while a call is under way are batched into the
 * next call.
 */
export const createBatchingWakeSender = (queue: WakeQueue): ((wake: WakeRequest) => Promise<void>) => {
  const waiting: WakeRequest[] = [];
  let sent = Promise.resolve();
  const flush = () => queue.sendAll(waiting.splice(0));
  return (wake) => {
    if (waiting.push(wake) === 1) sent = sent.then(flush, flush);
    return sent;
  };
};
