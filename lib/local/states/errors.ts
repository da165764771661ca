import {
  ExecutionAlreadyExists,
  ExecutionDoesNotExist,
  InvalidArn,
  InvalidExecutionInput,
  InvalidName,
  InvalidToken,
  StateMachineDoesNotExist,
} from '@aws-sdk/client-sfn';

const refusal = (message: string) => ({ message, $metadata: { httpStatusCode: 400 } });

export const executionAlreadyExistsError = (arn: string): Error =>
  new ExecutionAlreadyExists(refusal(`Execution Already Exists: '${arn}'`));
export const executionDoesNotExistError = (arn: string): Error =>
  new ExecutionDoesNotExist(refusal(`Execution Does Not Exist: '${arn}'`));
export const stateMachineDoesNotExistError = (arn: string): Error =>
  new StateMachineDoesNotExist(refusal(`State Machine Does Not Exist: '${arn}'`));
export const invalidArnError = (arn: string): Error => new InvalidArn(refusal(`Invalid Arn: '${arn}'`));
export const invalidNameError = (name: string): Error => new InvalidName(refusal(`Invalid Name: '${name}'`));
export const invalidTokenError = (token: string): Error =>
  new InvalidToken(refusal(`Invalid Token: '${token}'`));
export const invalidExecutionInputError = (problem: string): Error =>
  new InvalidExecutionInput(refusal(`Invalid State Machine Execution Input: '${problem}'`));
