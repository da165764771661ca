import { InvokeCommand } from '@aws-sdk/client-lambda';
import { stateErrorForFailedCall } from './call-failed.js';
import { StateFailedError } from './state-failed.js';
import type { TaskIntegration } from './task.js';

/**
 * The task `lambda:invoke`. A function's error is named by its `errorType`, or else `Lambda.Unknown`, and the whole
 * response is its cause.
 */
export const lambdaInvokeTask: TaskIntegration = async (
  { FunctionName, Payload, Qualifier },
  { clients },
) => {
  const input = {
    FunctionName: textOf('FunctionName', FunctionName),
    Payload: JSON.stringify(Payload ?? {}),
    ...(Qualifier !== undefined && { Qualifier: textOf('Qualifier', Qualifier) }),
  };
  const answer = await clients.lambda.send(new InvokeCommand(input)).catch((error: unknown) => {
    throw stateErrorForFailedCall('Lambda', error);
  });
  const payload = answer.Payload === undefined ? '' : Buffer.from(answer.Payload).toString();
  if (answer.FunctionError !== undefined) {
    const named: unknown = Object(JSON.parse(payload)).errorType;
    throw new StateFailedError(typeof named === 'string' && named !== '' ? named : 'Lambda.Unknown', payload);
  }
  return {
    ExecutedVersion: answer.ExecutedVersion,
    Payload: payload === '' ? null : JSON.parse(payload),
    StatusCode: answer.StatusCode,
  };
};

const textOf = (name: string, value: unknown): string => {
  if (typeof value === 'string') return value;
  throw new StateFailedError(
    'States.Runtime',
    `the argument ${name} is ${JSON.stringify(value)}, not a string`,
  );
};
