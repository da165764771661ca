import type { LocalSqs } from './local-sqs.js';

/** The most messages that a user may put into a queue. A larger count is assumed to be a typo, and every message is kept in memory. */
const MAX_FILLED_MESSAGES = 100_000;

/** Validates a queue's name and its requested number of messages. */
export const validateQueueFill = (
  sqs: Pick<LocalSqs, 'queues'>,
  name: string,
  messages: unknown,
): string | undefined => {
  const known = sqs.queues().find((queue) => queue.name === name);
  if (!/^[A-Za-z0-9_-]{1,80}$/.test(name))
    return `Name is ${JSON.stringify(name)}; give 1 to 80 letters, digits, "-" and "_"`;
  if (known !== undefined && known.options.redrive !== undefined)
    return `queue "${name}" is the control plane's own; give another name`;
  if (messages === undefined)
    return known === undefined
      ? `there is no queue "${name}"; give a number of messages to create it`
      : undefined;
  const fits = Number.isInteger(messages) && Number(messages) >= 0 && Number(messages) <= MAX_FILLED_MESSAGES;
  return fits
    ? undefined
    : `Messages is ${JSON.stringify(messages)}; give a whole number from 0 to ${MAX_FILLED_MESSAGES}`;
};

/**
 * Adds messages, or removes the oldest, until the queue has the wanted number.
 * @returns the number of messages.
 */
export const fillQueue = (sqs: LocalSqs, name: string, wanted: unknown): number => {
  if (wanted !== undefined && !sqs.queues().some((queue) => queue.name === name)) sqs.createQueue(name);
  const queue = sqs.find(name);
  const there = queue.messages();
  const count = wanted === undefined ? there.length : Number(wanted);
  if (count < there.length) queue.restore(there.slice(there.length - count));
  for (let held = there.length; held < count; held += 1) queue.send('a job');
  return count;
};
