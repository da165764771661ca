import { LOCAL_REGION } from '../place.js';
import { queueArn, systemAttributes } from '../sqs/local-sqs.js';
import type { LocalQueue, QueuedMessage } from '../sqs/queue.js';
import type { LocalClock } from '../time/clock.js';
import type { LocalLambda } from './local-lambda.js';

/**
 * Emulates Lambda's SQS poller with batch size 1 and limited concurrency. A message is deleted when its invocation
 * succeeds, and otherwise reappears after the visibility timeout.
 * @returns a function that stops the poller.
 */
export function startSqsEventSource(
  source: LocalQueue,
  lambda: LocalLambda,
  functionName: string,
  concurrency: number,
  clock: LocalClock,
  onError: (error: unknown) => void = () => {},
): () => void {
  let running = 0;
  let stopped = false;

  const work = async (message: QueuedMessage) => {
    running += 1;
    try {
      const outcome = await lambda.invoke(functionName, { Records: [record(source, message)] });
      if (outcome.kind === 'answered') source.remove(message.receipt ?? '');
      else onError(outcome.error);
    } finally {
      running -= 1;
      pump();
    }
  };
  const pump = () => {
    while (!stopped && running < concurrency) {
      const [message] = source.receive(1);
      if (!message) return;
      void clock.run(() => work(message), `${source.name} to ${functionName}`).catch(onError);
    }
  };
  const unsubscribe = source.onVisible(pump);
  return () => {
    stopped = true;
    unsubscribe();
  };
}

/** One record of an SQS event, in Lambda's format. */
const record = (source: LocalQueue, message: QueuedMessage) => ({
  messageId: message.id,
  receiptHandle: message.receipt,
  body: message.body,
  attributes: systemAttributes(message),
  messageAttributes: message.attributes,
  eventSource: 'aws:sqs',
  eventSourceARN: queueArn(source.name),
  awsRegion: LOCAL_REGION,
});
