import { setMaxListeners } from 'node:events';

/**
 * Handles one operation of one service, such as `RunInstances`. The input is the handler's own copy; the result becomes the SDK's
 * output as it is, so it must be a fresh value. Errors reach the caller unchanged: throw the SDK's own classes.
 */
export type SdkOperationHandler = (operation: string, input: unknown) => Promise<unknown>;

export interface SdkCall {
  /** The SDK's name of the service, such as `EC2` or `DynamoDB`. */
  readonly service: string;
  /** The operation's name, such as `RunInstances`. */
  readonly operation: string;
  readonly input: unknown;
}

/** Wraps a call, to count, authorise or delay it, or to fail it before or after `next`. */
export type SdkCallInterceptor = (call: SdkCall, next: () => Promise<unknown>) => Promise<unknown>;

interface HandlerArguments {
  readonly input: object;
}

/** The part of an SDK v3 client that routing uses. */
export interface RoutableClient {
  readonly config: object;
  send(command: never, options?: object): Promise<unknown>;
  readonly middlewareStack: {
    add(middleware: unknown, options: { step: 'initialize'; priority: 'low'; name: string }): void;
    remove(name: string): boolean;
  };
}

const CALLED_COMMAND = /Command$/;

/**
 * Answers a real SDK v3 client in process. Commands, paginators, waiters and typed exceptions work without a network, but the SDK's
 * retries are never reached (see `sdkRetryInterceptor`). The first interceptor is the outermost.
 * @returns the same client.
 */
export function routeClientInProcess<Client extends RoutableClient>(
  client: Client,
  answer: SdkOperationHandler,
  interceptors: readonly SdkCallInterceptor[] = [],
): Client {
  const service = serviceOf(client);
  const middleware =
    (_next: unknown, context: { readonly commandName?: string }) =>
    async (called: HandlerArguments): Promise<{ response: object; output: object }> => {
      const operation = (context.commandName ?? '').replace(CALLED_COMMAND, '');
      const call: SdkCall = { service, operation, input: copied(called.input) };
      const next = interceptors.reduceRight<() => Promise<unknown>>(
        (inner, interceptor) => () => interceptor(call, inner),
        () => answer(operation, copied(called.input)),
      );
      const result = await next();
      return {
        response: {},
        output: { $metadata: { httpStatusCode: 200, attempts: 1, totalRetryDelay: 0 }, ...asObject(result) },
      };
    };
  // The logger middleware walks every output even without a logger, which takes a third of a large DescribeInstances.
  client.middlewareStack.remove('loggerMiddleware');
  client.middlewareStack.add(middleware, { step: 'initialize', priority: 'low', name: 'answeredInProcess' });
  // `send` is wrapped to see `abortSignal`, which the SDK passes only to its HTTP handler and not to middleware. The class's method
  // is looked up at each call, so that a test may still replace it.
  const send: RoutableClient['send'] = (...call) => Object.getPrototypeOf(client).send.apply(client, call);
  client.send = (command, options?: { readonly abortSignal?: unknown }) =>
    options?.abortSignal instanceof AbortSignal
      ? untilAborted(options.abortSignal, () => send(command, options))
      : send(command, options);
  return client;
}

/** Rejects when the signal aborts, as `@smithy/node-http-handler` does. As on AWS, a request that was sent still takes effect. */
const untilAborted = (signal: AbortSignal, send: () => Promise<unknown>): Promise<unknown> =>
  new Promise((resolve, reject) => {
    const abort = () =>
      reject(Object.assign(new Error('Request aborted', { cause: signal.reason }), { name: 'AbortError' }));
    if (signal.aborted) return abort();
    // Removes the listener limit, because many concurrent calls may share one signal.
    setMaxListeners(0, signal);
    signal.addEventListener('abort', abort);
    void send()
      .then(resolve, reject)
      .finally(() => signal.removeEventListener('abort', abort));
  });

const asObject = (result: unknown): object => (typeof result === 'object' && result !== null ? result : {});

function serviceOf(client: RoutableClient): string {
  const { config } = client;
  return 'serviceId' in config && typeof config.serviceId === 'string' ? config.serviceId : '';
}

/** A deep copy of plain data; bytes are copied, anything with a class of its own (a stream, a date) is passed on. */
function copied(value: unknown): unknown {
  if (typeof value !== 'object' || value === null) return value;
  if (Array.isArray(value)) return value.map(copied);
  if (value instanceof Uint8Array) return value.slice();
  const prototype: unknown = Object.getPrototypeOf(value);
  if (prototype !== Object.prototype && prototype !== null) return value;
  const copy: Record<string, unknown> = { ...value };
  for (const key in copy) if (typeof copy[key] === 'object') copy[key] = copied(copy[key]);
  return copy;
}
