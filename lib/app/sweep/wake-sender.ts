import type { WakeQueue, WakeRequest } from '../../ports/outbox.js';

/** Creates a function that sends a wake at once. Wakes that arrive while a call is under way share the next one. */
export const createBatchingWakeSender = (queue: WakeQueue): ((wake: WakeRequest) => Promise<void>) => {
  const waiting: WakeRequest[] = [];
  let sent = Promise.resolve();
  const flush = () => queue.sendAll(waiting.splice(0));
  return (wake) => {
    if (waiting.push(wake) === 1) sent = sent.then(flush, flush);
    return sent;
  };
};
