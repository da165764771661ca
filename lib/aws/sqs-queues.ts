import { GetQueueAttributesCommand, type SQSClient } from '@aws-sdk/client-sqs';
import { NotFoundError, RefusedError, ThrottledError, UnansweredError } from '../core/base/errors.js';
import type { QueueDepthReader } from '../ports/queues.js';
import { isThrottling } from './is-throttling.js';
import { isOutcomeUnknownError } from './lost-answer.js';

/**
 * Reads the message counts of SQS queues. Both counts are approximate for about a minute after a change (SQS Developer Guide,
 * "Message metadata").
 */
export function sqsQueueDepthReader(client: SQSClient): QueueDepthReader {
  return {
    messages: async (QueueUrl) => {
      try {
        const { Attributes } = await client.send(
          new GetQueueAttributesCommand({
            QueueUrl,
            AttributeNames: ['ApproximateNumberOfMessages', 'ApproximateNumberOfMessagesNotVisible'],
          }),
        );
        const waiting = countOf(Attributes?.ApproximateNumberOfMessages);
        return waiting + countOf(Attributes?.ApproximateNumberOfMessagesNotVisible);
      } catch (error) {
        throw queueError(QueueUrl, error);
      }
    },
  };
}

/** A missing or malformed count must not be read as zero, which would scale the group in. */
const countOf = (text: string | undefined): number => {
  if (text !== undefined && /^\d+$/.test(text)) return Number(text);
  throw new UnansweredError(`SQS answered ${JSON.stringify(text)} for a number of messages`);
};

const MISSING: ReadonlySet<string> = new Set([
  'QueueDoesNotExist',
  'AWS.SimpleQueueService.NonExistentQueue',
]);
const DENIED: ReadonlySet<string> = new Set(['AccessDenied', 'AccessDeniedException']);

const queueError = (url: string, error: unknown): unknown => {
  if (!(error instanceof Error)) return error;
  const words = `queue ${url} was not read: ${error.name}: ${error.message}`;
  if (MISSING.has(error.name)) return new NotFoundError(`no queue ${url}`);
  if (DENIED.has(error.name)) return new RefusedError(words, { cause: error });
  if (isThrottling(error)) return new ThrottledError(words, { cause: error });
  return isOutcomeUnknownError(error) ? new UnansweredError(words, { cause: error }) : error;
};
