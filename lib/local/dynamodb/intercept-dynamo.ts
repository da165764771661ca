import type { DynamoDBDocumentClient } from '@aws-sdk/lib-dynamodb';
import type { SdkCallInterceptor, SdkOperationHandler } from '../route-client.js';
import {
  addConsumedCapacityToRequest,
  consumedCapacityUnits,
  isDynamoWriteOperation,
  withoutCapacityFields,
} from './capacity.js';
import type { SerialQueue } from './one-at-a-time.js';

type Fields = Readonly<Record<string, unknown>>;
interface Called {
  readonly input: Fields;
}

export type CapacityUnitRecorder = (
  operation: string,
  units: { readonly read: number; readonly write: number },
) => void;

/**
 * Lets a document client's calls pass through interceptors to `answer`, which takes and gives plain values, and counts what
 * they cost. A failed condition is charged as one write unit.
 */
export function interceptDynamo(
  client: DynamoDBDocumentClient,
  interceptors: readonly SdkCallInterceptor[],
  count: CapacityUnitRecorder,
  line: SerialQueue,
  answer: SdkOperationHandler,
): DynamoDBDocumentClient {
  const middleware =
    (_send: unknown, context: { readonly commandName?: string }) =>
    async ({ input }: Called): Promise<{ readonly response: unknown; readonly output: Fields }> => {
      const operation = (context.commandName ?? '').replace(/Command$/, '');
      const asked = async () => {
        let output: Fields;
        try {
          output = (await line(() =>
            answer(operation, addConsumedCapacityToRequest(operation, input)),
          )) as Fields;
        } catch (error) {
          const refused = error instanceof Error && error.name === 'ConditionalCheckFailedException';
          if (refused && isDynamoWriteOperation(operation)) count(operation, { read: 0, write: 1 });
          throw error;
        }
        count(operation, consumedCapacityUnits(operation, input, output));
        return withoutCapacityFields(operation, input, output);
      };
      const call = { service: 'DynamoDB', operation, input };
      const next = interceptors.reduceRight<() => Promise<unknown>>(
        (inner, interceptor) => () => interceptor(call, inner),
        asked,
      );
      return { response: {}, output: (await next()) as Fields };
    };
  const stack: { add(middleware: unknown, options: object): void } = client.middlewareStack;
  // The SDK's logger middleware is removed for speed, because it walks every output even without a logger.
  client.middlewareStack.remove('loggerMiddleware');
  stack.add(middleware, { step: 'initialize', priority: 'low', name: 'interceptedLocally' });
  return Object.assign(client, { send: cachedSend(client) });
}

type Handler = (called: Called) => Promise<{ readonly output: Fields }>;

/** A command of the plain client. A document client's command wraps one, with the same input. */
interface Command extends Called {
  readonly clientCommand?: Command;
  resolveMiddleware(stack: unknown, config: unknown): Handler;
}

/**
 * Returns a `send` that resolves the client's middleware only once, because resolving it takes longer than the emulated table's
 * response. The SDK's option `cacheMiddleware` does the same, but the document client refuses it because of its marshalling, which
 * is never reached here.
 */
function cachedSend({ middlewareStack, config }: DynamoDBDocumentClient) {
  const handlers = new Map<unknown, Handler>();
  return (given: Command): Promise<Fields> => {
    const command = given.clientCommand ?? given;
    const handler = handlers.get(command.constructor) ?? command.resolveMiddleware(middlewareStack, config);
    handlers.set(command.constructor, handler);
    return handler(command).then(({ output }) => output);
  };
}

const SDK_ATTEMPTS = 3;

/**
 * Emulates the SDK's retry after a lost response, with which a conditional write can conflict with itself. The SDK's
 * own retries are never reached, so this retries at once.
 */
export const retryAfterLostResponse: SdkCallInterceptor = async (_call, next) => {
  for (let attempt = 1; ; attempt += 1) {
    try {
      return await next();
    } catch (error) {
      const lost = error instanceof Error && error.name === 'TimeoutError';
      if (!lost || attempt === SDK_ATTEMPTS) throw error;
    }
  }
};
