import { type SFNClient, StartExecutionCommand } from '@aws-sdk/client-sfn';
import { ThrottledError, UnansweredError } from '../core/base/errors.js';
import { ENVIRONMENT_VARIABLES, STATE_MACHINE_INPUT_VERSION } from '../core/deployment.js';
import type { RolloutExecutions } from '../ports/outbox.js';
import { isThrottling } from './is-throttling.js';
import { isOutcomeUnknownError } from './lost-answer.js';

/**
 * Starts executions of the rolling-update state machine. Reusing the name of an execution that is running, or ended
 * within 90 days, succeeds and starts nothing.
 * @throws {ThrottledError} {UnansweredError} from `start`, which is safe to retry.
 */
export function stepFunctionsExecutions(options: {
  readonly client: SFNClient;
  /** Absent in functions that may not start executions. */
  readonly machineArn: string | undefined;
}): RolloutExecutions {
  const { client, machineArn: stateMachineArn } = options;
  return {
    start: async ({ name, group, rollout, execution }) => {
      if (stateMachineArn === undefined) {
        throw new UnansweredError(
          `this function does not know the rolling-update machine: ${ENVIRONMENT_VARIABLES.rollingUpdate} is not set`,
        );
      }
      const input = JSON.stringify({ version: STATE_MACHINE_INPUT_VERSION, group, rollout, execution });
      try {
        await client.send(new StartExecutionCommand({ stateMachineArn, name, input }));
      } catch (error) {
        if (error instanceof Error && error.name === 'ExecutionAlreadyExists') return;
        throw startError(error, name);
      }
    },
  };
}

const startError = (error: unknown, name: string): unknown => {
  if (!(error instanceof Error)) return error;
  const words = `execution "${name}" was not started: ${error.name}: ${error.message}`;
  if (isThrottling(error)) return new ThrottledError(words, { cause: error });
  return isOutcomeUnknownError(error) ? new UnansweredError(words, { cause: error }) : error;
};
