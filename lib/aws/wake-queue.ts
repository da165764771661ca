import { SendMessageBatchCommand, SendMessageCommand, type SQSClient } from '@aws-sdk/client-sqs';
import { forEachConcurrently, splitIntoChunks } from '../core/base/in-flight.js';
import type { StructuredLog, WakeQueue, WakeRequest } from '../ports/outbox.js';

/** The batch limit of SendMessageBatch, and the number of concurrent calls. */
const BATCH = 10;
const AT_ONCE = 10;
/** SQS's limit on `DelaySeconds`. */
const MAX_SQS_DELAY_SECONDS = 900;

/** Sends each request to reconcile a group (a wake) as an SQS message with a JSON body. */
export function sqsWakeQueue(options: {
  readonly client: SQSClient;
  readonly queueUrl: string;
  readonly log: StructuredLog;
}): WakeQueue {
  const { client, queueUrl: QueueUrl, log } = options;
  const sendBatch = async (wakes: readonly WakeRequest[]): Promise<void> => {
    const Entries = wakes.map((wake, index) => ({ Id: String(index), MessageBody: JSON.stringify(wake) }));
    try {
      const { Failed } = await client.send(new SendMessageBatchCommand({ QueueUrl, Entries }));
      for (const { Id, Code } of Failed ?? []) {
        log.warn('a wake was not queued', { group: wakes[Number(Id)]?.group, error: Code });
      }
    } catch (error) {
      const groups = wakes.map(({ group }) => group);
      log.warn('wakes were not queued', { groups, error: error instanceof Error ? error.name : error });
    }
  };
  return {
    send: async (wake, delaySeconds = 0) => {
      const DelaySeconds = Math.min(Math.max(0, Math.ceil(delaySeconds)), MAX_SQS_DELAY_SECONDS);
      const MessageBody = JSON.stringify(wake);
      await client.send(
        new SendMessageCommand({ QueueUrl, MessageBody, ...(DelaySeconds > 0 ? { DelaySeconds } : {}) }),
      );
    },
    sendAll: (wakes) => forEachConcurrently(AT_ONCE, splitIntoChunks(wakes, BATCH), sendBatch),
  };
}
