import { hash } from 'node:crypto';
import {
  BatchEntryIdsNotDistinct,
  BatchRequestTooLong,
  type ChangeMessageVisibilityCommandInput,
  type DeleteMessageCommandInput,
  EmptyBatchRequest,
  type GetQueueAttributesCommandInput,
  MessageNotInflight,
  QueueDoesNotExist,
  type ReceiveMessageCommandInput,
  type ReceiveMessageCommandOutput,
  type SendMessageBatchCommandInput,
  type SendMessageCommandInput,
  SQSServiceException,
  TooManyEntriesInBatchRequest,
} from '@aws-sdk/client-sqs';
import type { RandomSource } from '../../ports/random.js';
import type { PersistableState } from '../disk/persist.js';
import { dispatchOperations } from '../operations.js';
import { LOCAL_ACCOUNT, LOCAL_REGION, localArnOf } from '../place.js';
import type { SdkOperationHandler } from '../route-client.js';
import type { LocalClock } from '../time/clock.js';
import { createLocalQueue, type LocalQueue, type QueuedMessage, type QueueOptions } from './queue.js';

export interface LocalSqs extends PersistableState {
  readonly answer: SdkOperationHandler;
  /**
   * Creates a queue, or applies these options to a restored one.
   * @returns its URL.
   */
  createQueue(name: string, options?: QueueOptions): string;
  /** @throws {QueueDoesNotExist} */
  find(nameUrlOrArn: string): LocalQueue;
  queues(): readonly LocalQueue[];
}

export const queueUrl = (name: string): string =>
  `https://sqs.${LOCAL_REGION}.amazonaws.com/${LOCAL_ACCOUNT}/${name}`;
export const queueArn = (name: string): string => localArnOf('sqs', name);

/** The size limit of a message and of a whole batch. It was 256 KiB until August 2025. */
const MAX_SQS_MESSAGE_BYTES = 1024 * 1024;
const MAX_SQS_BATCH_ENTRIES = 10;
const MAX_MESSAGE_DELAY_SECONDS = 900;

const client = { $fault: 'client', $metadata: { httpStatusCode: 400 } } as const;
const invalid = (message: string) =>
  new SQSServiceException({ ...client, name: 'InvalidParameterValue', message });
const bytes = (text: string | undefined): number => Buffer.byteLength(text ?? '');
const md5 = (text: string): string => hash('md5', text);

/** SQS's standard queues with delays, visibility timeouts and dead-letter queues. */
export function localSqs(world: {
  readonly clock: LocalClock;
  readonly random: RandomSource;
  readonly changed?: () => void;
}): LocalSqs {
  const { clock, random } = world;
  const queues = new Map<string, LocalQueue>();
  let kept: Readonly<Record<string, readonly QueuedMessage[]>> = {};

  const create = (name: string, options: QueueOptions = {}): void => {
    const created = createLocalQueue(name, options, {
      clock,
      random,
      bury,
      changed: world.changed ?? (() => {}),
    });
    created.restore(queues.get(name)?.messages() ?? kept[name] ?? []);
    queues.set(name, created);
  };
  const find = (reference: string | undefined): LocalQueue => {
    const name = (reference ?? '').split(/[/:]/).at(-1) ?? '';
    // A user's queue is restored on demand, because no deployment recreates it after a restart.
    if (!queues.has(name) && kept[name] !== undefined) create(name);
    const found = queues.get(name);
    if (!found) {
      throw new QueueDoesNotExist({ message: `the specified queue does not exist: ${name}`, $metadata: {} });
    }
    return found;
  };
  const bury = (target: string, message: QueuedMessage) => {
    find(target).restore([
      ...find(target).messages(),
      { ...message, receives: 0, visibleAt: clock.now(), receipt: undefined, firstReceivedAt: undefined },
    ]);
  };
  const checkDelay = (seconds: number | undefined) => {
    if (seconds !== undefined && (seconds < 0 || seconds > MAX_MESSAGE_DELAY_SECONDS)) {
      throw invalid(
        `value ${seconds} for parameter DelaySeconds is invalid: use 0 to ${MAX_MESSAGE_DELAY_SECONDS}`,
      );
    }
  };
  const send = (target: LocalQueue, input: Omit<SendMessageCommandInput, 'QueueUrl'>) => {
    checkDelay(input.DelaySeconds);
    const body = input.MessageBody;
    if (!body) throw invalid('the request must contain the parameter MessageBody');
    const sent = target.send(body, input.MessageAttributes, input.DelaySeconds);
    return { MessageId: sent.id, MD5OfMessageBody: md5(body) };
  };

  const sendBatch = (input: SendMessageBatchCommandInput) => {
    const target = find(input.QueueUrl);
    const entries = input.Entries ?? [];
    if (entries.length === 0) throw new EmptyBatchRequest({ message: 'no entries', $metadata: {} });
    if (entries.length > MAX_SQS_BATCH_ENTRIES) {
      throw new TooManyEntriesInBatchRequest({
        message: `${entries.length} entries, at most ${MAX_SQS_BATCH_ENTRIES} are allowed`,
        $metadata: {},
      });
    }
    if (new Set(entries.map(({ Id }) => Id)).size < entries.length) {
      throw new BatchEntryIdsNotDistinct({ message: 'two entries have the same id', $metadata: {} });
    }
    if (entries.reduce((sum, entry) => sum + bytes(entry.MessageBody), 0) > MAX_SQS_MESSAGE_BYTES) {
      throw new BatchRequestTooLong({ message: `more than ${MAX_SQS_MESSAGE_BYTES} bytes`, $metadata: {} });
    }
    const Successful: object[] = [];
    const Failed: object[] = [];
    for (const entry of entries) {
      try {
        Successful.push({ Id: entry.Id, ...send(target, entry) });
      } catch (error) {
        if (!(error instanceof SQSServiceException)) throw error;
        Failed.push({ Id: entry.Id, SenderFault: true, Code: error.name, Message: error.message });
      }
    }
    return { Successful, Failed };
  };

  const receive = async (
    input: ReceiveMessageCommandInput,
  ): Promise<Omit<ReceiveMessageCommandOutput, '$metadata'>> => {
    const source = find(input.QueueUrl);
    const limit = input.MaxNumberOfMessages ?? 1;
    if (limit < 1 || limit > MAX_SQS_BATCH_ENTRIES) {
      throw invalid(
        `value ${limit} for parameter MaxNumberOfMessages is invalid: use 1 to ${MAX_SQS_BATCH_ENTRIES}`,
      );
    }
    const take = () => source.receive(limit, input.VisibilityTimeout);
    let taken = take();
    const until = clock.now() + (input.WaitTimeSeconds ?? 0) * 1000;
    while (taken.length === 0 && clock.now() < until) {
      await clock.wait(visibleOr(source, until));
      taken = take();
    }
    return taken.length === 0 ? {} : { Messages: taken.map(asMessage) };
  };
  const visibleOr = (source: LocalQueue, until: number): Promise<void> =>
    new Promise((resolve) => {
      const timer = clock.at(until, () => done());
      const unsubscribe = source.onVisible(() => done());
      const done = () => {
        timer.cancel();
        unsubscribe();
        resolve();
      };
    });

  return {
    answer: dispatchOperations('SQS', {
      SendMessage: (input: SendMessageCommandInput) => {
        const target = find(input.QueueUrl);
        if (bytes(input.MessageBody) > MAX_SQS_MESSAGE_BYTES) {
          throw invalid(
            `one or more parameters are invalid: message must be shorter than ${MAX_SQS_MESSAGE_BYTES} bytes`,
          );
        }
        return send(target, input);
      },
      SendMessageBatch: sendBatch,
      ReceiveMessage: receive,
      DeleteMessage: (input: DeleteMessageCommandInput) => {
        find(input.QueueUrl).remove(input.ReceiptHandle ?? '');
        return {};
      },
      ChangeMessageVisibility: (input: ChangeMessageVisibilityCommandInput) => {
        if (!find(input.QueueUrl).hide(input.ReceiptHandle ?? '', input.VisibilityTimeout ?? 0)) {
          throw new MessageNotInflight({ message: 'the message is not in flight', $metadata: {} });
        }
        return {};
      },
      GetQueueAttributes: (input: GetQueueAttributesCommandInput) => {
        const found = find(input.QueueUrl);
        const all = attributesOf(found);
        const wanted = new Set<string>(input.AttributeNames ?? []);
        const chosen = Object.entries(all).filter(([name]) => wanted.has('All') || wanted.has(name));
        return { Attributes: Object.fromEntries(chosen) };
      },
    }),
    createQueue(name, options) {
      create(name, options);
      return queueUrl(name);
    },
    find,
    queues: () => [...queues.values()],
    snapshot: () => ({
      ...kept,
      ...Object.fromEntries([...queues].map(([name, { messages }]) => [name, messages()])),
    }),
    restore: (state) => {
      kept = state as typeof kept;
    },
  };
}

const asMessage = (message: QueuedMessage) => ({
  MessageId: message.id,
  ReceiptHandle: message.receipt,
  Body: message.body,
  MD5OfBody: md5(message.body),
  MessageAttributes: Object.keys(message.attributes).length > 0 ? { ...message.attributes } : undefined,
  Attributes: systemAttributes(message),
});

/** A message's system attributes. Times are milliseconds, as strings. */
export const systemAttributes = (message: QueuedMessage): Record<string, string> => ({
  ApproximateReceiveCount: String(message.receives),
  SentTimestamp: String(message.sentAt),
  SenderId: LOCAL_ACCOUNT,
  ApproximateFirstReceiveTimestamp: String(message.firstReceivedAt ?? message.sentAt),
});

function attributesOf(found: LocalQueue): Record<string, string> {
  const { visible, inFlight, delayed } = found.counts();
  const { redrive, visibilityTimeoutSeconds = 30, delaySeconds = 0 } = found.options;
  return {
    QueueArn: queueArn(found.name),
    ApproximateNumberOfMessages: String(visible),
    ApproximateNumberOfMessagesNotVisible: String(inFlight),
    ApproximateNumberOfMessagesDelayed: String(delayed),
    VisibilityTimeout: String(visibilityTimeoutSeconds),
    DelaySeconds: String(delaySeconds),
    ...(redrive && {
      RedrivePolicy: JSON.stringify({
        deadLetterTargetArn: queueArn(redrive.deadLetterQueue),
        maxReceiveCount: redrive.maxReceiveCount,
      }),
    }),
  };
}
