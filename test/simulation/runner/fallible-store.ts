import { tableError } from '../../../lib/aws/dynamo/dynamo-errors.js';
import { ThrottledError, UnansweredError } from '../../../lib/core/base/errors.js';
import { CrashError, type Faults, faultInterceptor } from '../../../lib/local/faults/faults.js';
import { hooked } from '../../../lib/local/hooked-store.js';
import { currentInvocation, killGuard, runAs } from '../../../lib/local/lambda/invocation.js';
import type { SdkCall } from '../../../lib/local/route-client.js';
import type { GroupStore } from '../../../lib/ports/group-store.js';

/**
 * A table with the cloud's faults for `DynamoDB`: callers are killed or throttled, answers are lost, and writes are late.
 * The name of the store's method is the name of the operation.
 */
export const fallible = (
  store: GroupStore,
  faults: Faults,
  before: (call: SdkCall) => Promise<void>,
): GroupStore => {
  const guard = killGuard((error) => error instanceof CrashError);
  const broken = faultInterceptor(faults, (fault, operation) =>
    fault === 'throttle'
      ? new ThrottledError(`${operation}: the table's throughput is exceeded`)
      : new UnansweredError(`${operation}: the table does not answer`),
  );
  return hooked(store, async (method, next) => {
    const call: SdkCall = { service: 'DynamoDB', operation: method, input: undefined };
    const invocation = currentInvocation();
    // A late write still belongs to this invocation.
    const effect = () => (invocation === undefined ? next() : runAs(invocation, next));
    await before(call);
    const inTrouble = () =>
      broken(call, effect).catch((error: unknown) => {
        throw tableError(error);
      });
    // The interceptors return the result of `next`.
    return (await guard(call, inTrouble)) as Awaited<ReturnType<typeof next>>;
  });
};
