import {
  InvalidRequestContentException,
  type InvokeCommandInput,
  RequestTooLargeException,
  ResourceNotFoundException,
} from '@aws-sdk/client-lambda';
import type { RandomSource } from '../../ports/random.js';
import type { MetricSink } from '../cloudwatch/metric-store.js';
import { type ChangeLogOpener, persistentMap } from '../disk/kept-map.js';
import { dispatchOperations } from '../operations.js';
import { localArnOf } from '../place.js';
import type { SdkOperationHandler } from '../route-client.js';
import type { LocalClock } from '../time/clock.js';
import {
  invokeFunction,
  type LambdaHandler,
  type LocalFunction,
  type LocalFunctionOptions,
} from './invoke-function.js';
import type { InvocationOutcome } from './outcome.js';

export interface LocalLambda {
  readonly answer: SdkOperationHandler;
  /** Deploys a function, and replaces one of the same name. */
  registerFunction(name: string, handler: LambdaHandler, options: LocalFunctionOptions): void;
  /**
   * Invokes synchronously.
   * @throws {ResourceNotFoundException}
   */
  invoke(name: string, event: unknown): Promise<InvocationOutcome>;
  /**
   * Invokes asynchronously, with retries and the failure destination.
   * @throws {ResourceNotFoundException}
   */
  invokeLater(name: string, event: unknown): void;
  /** The number of queued events that have neither succeeded nor been discarded. */
  pending(): number;
  /** The listener receives the failures of asynchronous invocations. */
  onError(listener: (failure: { readonly function: string; readonly error: unknown }) => void): void;
}

export interface LambdaDependencies {
  readonly openLog: ChangeLogOpener;
  readonly clock: LocalClock;
  readonly random: RandomSource;
  readonly metrics: MetricSink;
  /** Delivers an event whose attempts have all failed. */
  readonly sendToQueue: (queue: string, body: string) => void;
}

/** An asynchronous invocation. After a restart it runs when its function is registered. */
interface QueuedEvent {
  readonly name: string;
  readonly payload: string;
  readonly alias: string | undefined;
}

/** Lambda waits a minute before the first retry and two before the second (Developer Guide, asynchronous errors). */
const RETRY_DELAYS_MS = [60_000, 120_000];
/** The payload limit of a synchronous invocation. An asynchronous one allows 1 MB. */
const MAX_INVOKE_PAYLOAD_BYTES = 6 * 1024 * 1024;

export function localLambda(world: LambdaDependencies): LocalLambda {
  const { clock, random, metrics } = world;
  const functions = new Map<string, LocalFunction>();
  const listeners: ((failure: { function: string; error: unknown }) => void)[] = [];
  const queued = persistentMap<QueuedEvent>(world.openLog, 'lambda-queue');

  const find = (reference: string | undefined, qualifier?: string) => {
    const plain = (reference ?? '').replace(/^arn:aws:lambda:[^:]*:[^:]*:function:/, '');
    const [name = '', inName] = plain.split(':');
    const alias = qualifier ?? inName;
    const found = functions.get(name);
    const known = alias === undefined || alias === '$LATEST' || found?.options.aliases?.includes(alias);
    if (!found || !known) {
      throw new ResourceNotFoundException({
        message: `function not found: ${localArnOf('lambda', `function:${name}${alias ? `:${alias}` : ''}`)}`,
        $metadata: { httpStatusCode: 404 },
      });
    }
    return { found, alias };
  };

  const run = async (called: LocalFunction, payload: string, requestId: string, alias?: string) => {
    const { outcome, startedAt, durationMs } = await invokeFunction(
      called,
      JSON.parse(payload),
      requestId,
      clock,
      alias,
    );
    const put = (metric: string, value: number, unit: string) =>
      metrics.put({
        namespace: 'AWS/Lambda',
        metric,
        dimensions: { FunctionName: called.name },
        value,
        unit,
        at: startedAt,
      });
    put('Invocations', 1, 'Count');
    put('Errors', outcome.kind === 'failed' ? 1 : 0, 'Count');
    put('Duration', durationMs, 'Milliseconds');
    put('Throttles', 0, 'Count');
    return outcome;
  };

  /** Queues an asynchronous invocation, which keeps its request ID over its retries. */
  const later = (called: LocalFunction, payload: string, requestId: string, alias?: string) => {
    queued.set(requestId, { name: called.name, payload, alias });
    const attempt = async (count: number): Promise<void> => {
      const outcome = await run(functions.get(called.name) ?? called, payload, requestId, alias);
      if (outcome.kind === 'answered') {
        queued.delete(requestId);
        return;
      }
      for (const listener of listeners) listener({ function: called.name, error: outcome.error });
      const delay = RETRY_DELAYS_MS[count - 1];
      if (count <= (called.options.retryAttempts ?? RETRY_DELAYS_MS.length) && delay !== undefined) {
        clock.at(clock.now() + delay, () => attempt(count + 1));
        return;
      }
      queued.delete(requestId);
      if (called.options.onFailure) {
        world.sendToQueue(
          called.options.onFailure.queue,
          failureRecord(called, payload, outcome.payload, requestId, count, clock.now()),
        );
      }
    };
    clock.at(clock.now(), () => attempt(1));
  };

  const invoke = async (input: InvokeCommandInput) => {
    const { found, alias } = find(input.FunctionName, input.Qualifier);
    const payload = textOf(input.Payload);
    checkPayload(payload);
    const kind = input.InvocationType ?? 'RequestResponse';
    if (kind === 'DryRun') return { StatusCode: 204 };
    const requestId = random.id();
    if (kind === 'Event') {
      later(found, payload, requestId, alias);
      return { StatusCode: 202, Payload: payloadOf('') };
    }
    const outcome = await run(found, payload, requestId, alias);
    return {
      StatusCode: 200,
      ExecutedVersion: '$LATEST',
      Payload: payloadOf(outcome.payload),
      ...(outcome.kind === 'failed' && { FunctionError: 'Unhandled' }),
    };
  };

  return {
    answer: dispatchOperations('Lambda', { Invoke: invoke }),
    registerFunction: (name, handler, options) => {
      const called = { name, handler, options };
      const restored = functions.has(name)
        ? []
        : [...queued.entries].filter(([, event]) => event.name === name);
      functions.set(name, called);
      for (const [requestId, { payload, alias }] of restored) later(called, payload, requestId, alias);
    },
    invoke: (name, event) => {
      const { found, alias } = find(name);
      return run(found, JSON.stringify(event), random.id(), alias);
    },
    invokeLater: (name, event) => later(find(name).found, JSON.stringify(event), random.id()),
    pending: () => queued.entries.size,
    onError: (listener) => void listeners.push(listener),
  };
}

function textOf(payload: InvokeCommandInput['Payload']): string {
  if (payload === undefined) return '{}';
  if (typeof payload === 'string') return payload;
  if (payload instanceof Uint8Array) return Buffer.from(payload).toString();
  throw new Error('the local Lambda takes a string or bytes as Payload');
}

function checkPayload(payload: string): void {
  if (Buffer.byteLength(payload) > MAX_INVOKE_PAYLOAD_BYTES) {
    throw new RequestTooLargeException({
      message: `${Buffer.byteLength(payload)} byte payload is too large, at most ${MAX_INVOKE_PAYLOAD_BYTES} are allowed`,
      $metadata: { httpStatusCode: 413 },
    });
  }
  try {
    JSON.parse(payload);
  } catch {
    throw new InvalidRequestContentException({
      message: 'could not parse request body into json',
      $metadata: { httpStatusCode: 400 },
    });
  }
}

/** Bytes with `transformToString`, as the SDK returns them. */
const payloadOf = (text: string) =>
  Object.assign(Uint8Array.from(Buffer.from(text)), { transformToString: () => text });

/** Lambda's invocation record, as a failure destination gets it. */
const failureRecord = (
  called: LocalFunction,
  payload: string,
  response: string,
  requestId: string,
  attempts: number,
  now: number,
): string =>
  JSON.stringify({
    version: '1.0',
    timestamp: new Date(now).toISOString(),
    requestContext: {
      requestId,
      functionArn: `${localArnOf('lambda', `function:${called.name}`)}:$LATEST`,
      condition: 'RetriesExhausted',
      approximateInvokeCount: attempts,
    },
    requestPayload: JSON.parse(payload),
    responseContext: { statusCode: 200, executedVersion: '$LATEST', functionError: 'Unhandled' },
    responsePayload: JSON.parse(response),
  });
