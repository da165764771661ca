import type { SdkOperationHandler } from './route-client.js';

/** An emulator's handlers, by operation name. Each takes the SDK's input type for its command. */
export type OperationHandlers = Readonly<Record<string, (input: never) => object | Promise<object>>>;

/** Dispatches to a table of operations. The input is trusted, because the SDK's types have checked it. */
export function dispatchOperations(service: string, operations: OperationHandlers): SdkOperationHandler {
  return async (operation, input) => {
    const run = operations[operation];
    if (!run) throw new Error(`the local ${service} does not know ${operation}: add it to its operations`);
    return run(input as never);
  };
}
