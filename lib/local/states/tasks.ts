import { lambdaInvokeTask } from './lambda-invoke.js';
import { startExecutionSync } from './start-execution-sync.js';
import type { TaskIntegration } from './task.js';

/** Task resources, with the fields of `Arguments` that each knows; another field would be ignored, so it is refused. */
export const TASK_INTEGRATIONS: Readonly<
  Record<string, { readonly run: TaskIntegration; readonly fields: readonly string[] }>
> = {
  'arn:aws:states:::lambda:invoke': {
    run: lambdaInvokeTask,
    fields: ['FunctionName', 'Payload', 'Qualifier'],
  },
  'arn:aws:states:::states:startExecution.sync:2': {
    run: startExecutionSync,
    fields: ['StateMachineArn', 'Name', 'Input'],
  },
};
