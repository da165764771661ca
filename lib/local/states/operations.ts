import type {
  DescribeExecutionCommandInput,
  GetExecutionHistoryCommandInput,
  ListExecutionsCommandInput,
  StartExecutionCommandInput,
  StopExecutionCommandInput,
} from '@aws-sdk/client-sfn';
import type { OperationHandlers } from '../operations.js';
import { localArnOf } from '../place.js';
import {
  executionAlreadyExistsError,
  executionDoesNotExistError,
  invalidArnError,
  invalidExecutionInputError,
  invalidNameError,
  invalidTokenError,
  stateMachineDoesNotExistError,
} from './errors.js';
import type { LocalExecution, LocalStateMachine, RunningExecution } from './execution.js';
import type { ExecutionStore } from './executions.js';

export interface StepFunctionsBackend {
  readonly pageSize: number;
  readonly newName: () => string;
  readonly executions: ExecutionStore;
  machine(arn: string): LocalStateMachine | undefined;
  running(arn: string): RunningExecution | undefined;
  start(machine: LocalStateMachine, name: string, input: string): LocalExecution;
}

/** Matches an execution's name: no white space, brackets, wildcards, control or special characters (API Reference, StartExecution). */
const NAME = /^[^\s<>{}[\]?*"#%\\^|~`$&,;:/\p{Cc}]{1,80}$/u;
const MAX_EXECUTION_INPUT_BYTES = 256 * 1024;
const DEFAULT_RESULTS = 100;
const MAX_LISTED_EXECUTION_RESULTS = 1_000;

/** The operations of Step Functions that concern executions. */
export function stepFunctionsOperations(books: StepFunctionsBackend): OperationHandlers {
  const machineOf = (arn: string | undefined): LocalStateMachine => {
    if (!arn?.startsWith('arn:aws:states:')) throw invalidArnError(arn ?? '');
    const found = books.machine(arn);
    if (!found) throw stateMachineDoesNotExistError(arn);
    return found;
  };
  const executionOf = (arn: string | undefined): LocalExecution => {
    if (!arn?.startsWith('arn:aws:states:')) throw invalidArnError(arn ?? '');
    const found = books.executions.find(arn);
    if (!found) throw executionDoesNotExistError(arn);
    return found;
  };
  /** One page of items. The token is the index at which the next page starts. */
  const paged = <Item>(items: readonly Item[], maxResults: number | undefined, token: string | undefined) => {
    const from = token === undefined ? 0 : Number(token);
    if (!Number.isInteger(from) || from < 0 || from > items.length) throw invalidTokenError(token ?? '');
    const size = Math.min(maxResults || DEFAULT_RESULTS, MAX_LISTED_EXECUTION_RESULTS, books.pageSize);
    const to = from + size;
    return { page: items.slice(from, to), nextToken: to < items.length ? String(to) : undefined };
  };

  return {
    StartExecution: (input: StartExecutionCommandInput) => {
      const machine = machineOf(input.stateMachineArn);
      const name = input.name ?? books.newName();
      if (!NAME.test(name)) throw invalidNameError(name);
      const given = input.input ?? '{}';
      checkInput(given);
      const arn = localArnOf('states', `execution:${machine.name}:${name}`);
      const known = books.executions.find(arn);
      if (known && (known.end || known.started.input !== given)) throw executionAlreadyExistsError(arn);
      const { started } = known ?? books.start(machine, name, given);
      return { executionArn: started.arn, startDate: new Date(started.startedAt) };
    },
    StopExecution: (input: StopExecutionCommandInput) => {
      const execution = executionOf(input.executionArn);
      books.running(execution.started.arn)?.stop(input.error, input.cause);
      return { stopDate: new Date(execution.end?.at ?? 0) };
    },
    DescribeExecution: (input: DescribeExecutionCommandInput) => {
      const execution = executionOf(input.executionArn);
      const { ending } = execution.end ?? {};
      return {
        ...listed(execution),
        input: execution.started.input,
        inputDetails: { included: true },
        ...(ending?.status === 'SUCCEEDED' && { output: ending.output, outputDetails: { included: true } }),
        ...(ending && ending.status !== 'SUCCEEDED' && { error: ending.error, cause: ending.cause }),
      };
    },
    ListExecutions: (input: ListExecutionsCommandInput) => {
      const wanted = books.executions
        .of(machineOf(input.stateMachineArn).arn)
        .map(listed)
        .filter(({ status }) => (input.statusFilter ?? status) === status);
      const { page, nextToken } = paged(wanted, input.maxResults, input.nextToken);
      return { executions: page, nextToken };
    },
    GetExecutionHistory: (input: GetExecutionHistoryCommandInput) => {
      const past = executionOf(input.executionArn).events();
      const ordered = input.reverseOrder ? past.toReversed() : past;
      const { page, nextToken } = paged(ordered, input.maxResults, input.nextToken);
      return { events: page.map((event) => ({ ...event })), nextToken };
    },
  };
}

const listed = ({ started, end }: LocalExecution) => ({
  executionArn: started.arn,
  stateMachineArn: started.machineArn,
  name: started.name,
  status: end?.ending.status ?? ('RUNNING' as const),
  startDate: new Date(started.startedAt),
  redriveCount: 0,
  ...(end && { stopDate: new Date(end.at) }),
});

function checkInput(text: string): void {
  if (Buffer.byteLength(text) > MAX_EXECUTION_INPUT_BYTES) {
    throw invalidExecutionInputError(`more than ${MAX_EXECUTION_INPUT_BYTES} bytes`);
  }
  try {
    JSON.parse(text);
  } catch (error) {
    throw invalidExecutionInputError(String(error));
  }
}
