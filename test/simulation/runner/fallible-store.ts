import { translateDynamoError } from '../../../lib/aws/dynamo/dynamo-errors.js';
import { ThrottledError, UnansweredError } from '../../../lib/core/base/errors.js';
import {
  type FaultInjector,
  faultInterceptor,
  SimulatedCrashError,
} from '../../../lib/local/faults/faults.js';
import { interceptStoreCalls } from '../../../lib/local/hooked-store.js';
import {
  currentInvocation,
  killedInvocationGuard,
  runInInvocation,
} from '../../../lib/local/lambda/invocation.js';
import type { SdkCall } from '../../../lib/local/route-client.js';
import type { GroupStore } from '../../../lib/ports/group-store.js';

/**
 * A table with the cloud's faults for `DynamoDB`: callers are killed or throttled, answers are lost, and writes are late.
 * The name of the store's method is the name of the operation.
 */
export const fallible = (
  store: GroupStore,
  faults: FaultInjector,
  before: (call: SdkCall) => Promise<void>,
): GroupStore => {
  const guard = killedInvocationGuard((error) => error instanceof SimulatedCrashError);
  const broken = faultInterceptor(faults, (fault, operation) =>
    fault === 'throttle'
      ? new ThrottledError(`${operation}: the table's throughput is exceeded`)
      : new UnansweredError(`${operation}: the table does not answer`),
  );
  return interceptStoreCalls(store, async (method, next) => {
    const call: SdkCall = { service: 'DynamoDB', operation: method, input: undefined };
    const invocation = currentInvocation();
    // A late write still belongs to this invocation.
    const effect = () => (invocation === undefined ? next() : runInInvocation(invocation, next));
    await before(call);
    const inTrouble = () =>
      broken(call, effect).catch((error: unknown) => {
        throw translateDynamoError(error);
      });
    // The interceptors return the result of `next`.
    return (await guard(call, inTrouble)) as Awaited<ReturnType<typeof next>>;
  });
};
