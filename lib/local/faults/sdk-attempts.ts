import { iamAction } from '../../core/base/iam-action.js';
import {
  type ClientTimeouts,
  DEFAULT_CLIENT_TIMEOUTS,
  DYNAMODB_TIMEOUTS,
  EC2_TIMEOUTS,
  LAMBDA_TIMEOUTS,
} from '../../core/base/patience.js';
import type { Clock } from '../../ports/clock.js';
import type { RandomSource } from '../../ports/random.js';
import { currentInvocation, InvocationKilledError } from '../lambda/invocation.js';
import type { SdkCall, SdkCallInterceptor } from '../route-client.js';
import { accessDenied, failureOf } from '../service-errors.js';
import type { AttemptFault, FaultInjector } from './faults.js';

/**
 * The retry quota, costs and delays of `StandardRetryStrategy` in `@smithy/core`. A test compares this model with the installed
 * SDK.
 */
const QUOTA = 500;
const RETRY = { throttled: { cost: 5, delayMs: 1_000 }, hangs: { cost: 14, delayMs: 50 } };
const TABLE_DELAY_MS = 25;

const PATIENCE: Readonly<Record<string, ClientTimeouts>> = {
  DynamoDB: DYNAMODB_TIMEOUTS,
  EC2: EC2_TIMEOUTS,
  Lambda: LAMBDA_TIMEOUTS,
};
const patienceOf = ({ service }: SdkCall): ClientTimeouts => PATIENCE[service] ?? DEFAULT_CLIENT_TIMEOUTS;

export interface SdkRetryDependencies {
  readonly faults: FaultInjector;
  readonly clock: Clock;
  readonly jitter: Pick<RandomSource, 'fraction'>;
}

/**
 * Applies the injected faults `deny`, `hang` and `rate` to each attempt of a call, and retries as the SDK does. Retries use up a
 * quota that only successes refill. Each client in each Lambda execution environment has its own quota.
 */
export const sdkRetryInterceptor = (
  principal: string,
  { faults, clock, jitter }: SdkRetryDependencies,
): SdkCallInterceptor => {
  const quotas = new Map<string, { left: number }>();

  const retried = async (call: SdkCall, next: () => Promise<unknown>, first: AttemptFault | undefined) => {
    const invocation = currentInvocation();
    const client = `${invocation?.environment} ${call.service}`;
    const quota = quotas.get(client) ?? { left: QUOTA };
    quotas.set(client, quota);
    const { attempts, answerMs } = patienceOf(call);
    const tried = { attempts: 1, totalRetryDelay: 0 };
    let refund = 1;
    for (let fault = first; fault; fault = faults.attempt(principal, call.service, call.operation)) {
      if (fault === 'hangs') await clock.sleep(answerMs);
      if (fault === 'denied' || tried.attempts >= attempts || quota.left < RETRY[fault].cost) {
        const error = errorOf(fault, principal, call);
        throw Object.assign(error, { $metadata: { ...Object(error).$metadata, ...tried } });
      }
      refund = RETRY[fault].cost;
      quota.left -= refund;
      const base = fault === 'hangs' && call.service === 'DynamoDB' ? TABLE_DELAY_MS : RETRY[fault].delayMs;
      const delay = Math.floor(jitter.fraction() * base * 2 ** (tried.attempts - 1));
      await clock.sleep(delay);
      if (invocation?.killed !== undefined) throw new InvocationKilledError(invocation);
      tried.attempts += 1;
      tried.totalRetryDelay += delay;
    }
    const result = await next();
    quota.left = Math.min(QUOTA, quota.left + refund);
    return first === undefined ? result : { ...Object(result), $metadata: { httpStatusCode: 200, ...tried } };
  };

  return (call, next) => {
    const fault = faults.attempt(principal, call.service, call.operation);
    return fault === undefined && quotas.size === 0 ? next() : retried(call, next, fault);
  };
};

const errorOf = (fault: AttemptFault, principal: string, call: SdkCall): Error => {
  const { service, operation, input } = call;
  switch (fault) {
    case 'throttled':
      return failureOf(service)('throttle', operation);
    case 'denied':
      return accessDenied(
        service,
        `${principal} is not authorized to perform: ${iamAction(service, operation, input)} with an explicit deny in a service control policy`,
      );
    case 'hangs':
      return Object.assign(
        new Error(`a request has exceeded the configured ${patienceOf(call).answerMs} ms requestTimeout.`),
        { name: 'TimeoutError', code: 'ETIMEDOUT' },
      );
  }
};
