import { createFailureRecorder, type FailureRecorderRuntime } from '../lib/app/failures/failure-recorder.js';
import type { FunctionName } from '../lib/core/deployment.js';
import type { LambdaContext } from './once.js';

type Handler<Input, Output> = (input: Input, context: LambdaContext) => Promise<Output>;

/** Wraps a handler, so that `status` names what keeps failing in it. */
export const recorded = <Input, Output>(
  runtime: FailureRecorderRuntime,
  name: FunctionName,
  handler: Handler<Input, Output>,
  everyMs?: number,
): Handler<Input, Output> => {
  const record = createFailureRecorder(runtime, name, everyMs);
  return (input, context) =>
    record(runtime.clock.now() + context.getRemainingTimeInMillis(), () => handler(input, context));
};

/** Wraps the handler of a command, whose failure goes to its caller and is not stored. */
export const watched =
  <Input, Output>(
    { failures, clock }: FailureRecorderRuntime,
    handler: Handler<Input, Output>,
  ): Handler<Input, Output> =>
  (input, context) =>
    failures.during(clock.now() + context.getRemainingTimeInMillis(), () => handler(input, context));
