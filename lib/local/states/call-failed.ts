import { StateFailedError } from './state-failed.js';

/** Exceptions that the API of a service declares; Step Functions gives each its own name. */
const DECLARED: Readonly<Record<'Lambda' | 'StepFunctions', readonly string[]>> = {
  Lambda: [
    'ServiceException',
    'TooManyRequestsException',
    'ResourceNotFoundException',
    'RequestTooLargeException',
    'InvalidRequestContentException',
  ],
  StepFunctions: [
    'ExecutionAlreadyExists',
    'ExecutionDoesNotExist',
    'ExecutionLimitExceeded',
    'InvalidArn',
    'InvalidExecutionInput',
    'InvalidName',
    'StateMachineDoesNotExist',
  ],
};

/**
 * Names a failed call as Step Functions does. A declared exception keeps its name (`Lambda.TooManyRequestsException`),
 * any other error response is `Lambda.AWSLambdaException`, and no response is `Lambda.SdkClientException`. These are
 * the Java SDK's names (Developer Guide, "Handle transient Lambda service exceptions").
 */
export function stateErrorForFailedCall(
  service: 'Lambda' | 'StepFunctions',
  error: unknown,
): StateFailedError {
  const { name, message, $metadata } = Object(error) as Partial<
    Error & { $metadata: { httpStatusCode?: number } }
  >;
  const explanation = message ?? String(error);
  if ($metadata?.httpStatusCode === undefined)
    return new StateFailedError(`${service}.SdkClientException`, explanation);
  if (name === undefined || !DECLARED[service].includes(name)) {
    return new StateFailedError(`${service}.AWS${service}Exception`, explanation);
  }
  return new StateFailedError(
    `${service}.${name.endsWith('Exception') ? name : `${name}Exception`}`,
    explanation,
  );
}
