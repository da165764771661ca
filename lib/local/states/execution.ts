import type { HistoryEvent, HistoryEventType } from '@aws-sdk/client-sfn';
import type { Instant } from '../../core/base/ids.js';
import type { AslDefinition } from './definition.js';
import type { ExecutionOutcome } from './ending.js';
import { executionHistory, type HistoryEventDetails, HistoryFullError } from './history.js';
import { interpretStateMachine } from './interpret.js';
import { InterruptedError } from './interruptible.js';
import { checkStateDataSize, StateFailedError } from './state-failed.js';
import type { ExecutionContext } from './visit.js';

export interface LocalStateMachine {
  readonly arn: string;
  readonly name: string;
  readonly role: string;
  readonly definition: AslDefinition;
}

/** The facts that are fixed when an execution starts. */
export interface ExecutionStartFacts {
  readonly arn: string;
  readonly name: string;
  readonly machineArn: string;
  /** JSON, exactly as it was given. */
  readonly input: string;
  readonly startedAt: Instant;
}

/** An execution that runs or has ended. */
export interface LocalExecution {
  readonly started: ExecutionStartFacts;
  /** How and when the execution ended; absent while it runs. */
  readonly end?: { readonly ending: ExecutionOutcome; readonly at: Instant };
  events(): readonly HistoryEvent[];
}

export interface RunningExecution extends LocalExecution {
  /** Aborts the execution, unless it has ended. */
  stop(error: string | undefined, cause: string | undefined): void;
  /** Suspends the execution without ending it, because the cloud is stopping. */
  halt(): void;
}

export interface ExecutionDependencies extends Pick<ExecutionContext, 'clock' | 'tasks' | 'spawn'> {
  /** Called once, when the execution has ended. */
  readonly onEnd: (execution: LocalExecution) => void;
  /** Receives bugs of the engine, as opposed to failures of states. */
  readonly onError: (error: unknown) => void;
}

/** Starts an execution with the definition that the state machine has now. It runs from the clock's next turn on. */
export function startExecution(
  machine: LocalStateMachine,
  started: ExecutionStartFacts,
  world: ExecutionDependencies,
): RunningExecution {
  const { clock } = world;
  const aborter = new AbortController();
  const past = executionHistory(clock.now);
  let end: LocalExecution['end'];
  const execution: RunningExecution = {
    started,
    get end() {
      return end;
    },
    events: past.events,
    stop: (error, cause) =>
      finish({
        status: 'ABORTED',
        ...(error !== undefined && { error }),
        ...(cause !== undefined && { cause }),
      }),
    halt: () => aborter.abort(),
  };
  const { timeoutSeconds } = machine.definition;
  const deadline =
    timeoutSeconds === undefined
      ? undefined
      : clock.at(started.startedAt + timeoutSeconds * 1000, () => finish({ status: 'TIMED_OUT' }));

  const finish = (ending: ExecutionOutcome) => {
    if (end || aborter.signal.aborted) return;
    deadline?.cancel();
    const interrupted = past
      .events()
      .at(-1)
      ?.type?.match(/^(Task|Wait)/)?.[1];
    if (ending.status === 'ABORTED' && interrupted)
      past.close(interrupted === 'Task' ? 'TaskStateAborted' : 'WaitStateAborted');
    past.close(...finalHistoryEvent(ending));
    end = { ending, at: clock.now() };
    aborter.abort();
    world.onEnd(execution);
  };

  const run = async () => {
    const input: unknown = JSON.parse(started.input);
    const context = {
      Execution: {
        Id: started.arn,
        Input: input,
        Name: started.name,
        RoleArn: machine.role,
        StartTime: new Date(started.startedAt).toISOString(),
        RedriveCount: 0,
      },
      StateMachine: { Id: machine.arn, Name: machine.name },
    };
    try {
      const output = await interpretStateMachine(machine.definition, input, {
        ...world,
        history: past,
        context,
        signal: aborter.signal,
      });
      checkStateDataSize('the output', output);
      finish({ status: 'SUCCEEDED', output: JSON.stringify(output) });
    } catch (error) {
      finish(endingOf(error));
      const isExpected =
        error instanceof StateFailedError ||
        error instanceof HistoryFullError ||
        error instanceof InterruptedError;
      if (!isExpected) world.onError(error);
    }
  };
  past.record('ExecutionStarted', {
    executionStartedEventDetails: { input: started.input, roleArn: machine.role },
  });
  clock.at(clock.now(), () => void world.spawn(run, `execution ${started.name}`));
  return execution;
}

const endingOf = (error: unknown): ExecutionOutcome =>
  error instanceof StateFailedError
    ? { status: 'FAILED', error: error.error, cause: error.explanation }
    : {
        status: 'FAILED',
        error: 'States.Runtime',
        cause: error instanceof Error ? error.message : String(error),
      };

/** The last event of a history. */
export function finalHistoryEvent(ending: ExecutionOutcome): [HistoryEventType, HistoryEventDetails] {
  switch (ending.status) {
    case 'SUCCEEDED':
      return ['ExecutionSucceeded', { executionSucceededEventDetails: { output: ending.output } }];
    case 'FAILED':
      return ['ExecutionFailed', { executionFailedEventDetails: because(ending) }];
    case 'TIMED_OUT':
      return ['ExecutionTimedOut', { executionTimedOutEventDetails: because(ending) }];
    case 'ABORTED':
      return ['ExecutionAborted', { executionAbortedEventDetails: because(ending) }];
  }
}

const because = ({ error, cause }: { readonly error?: string; readonly cause?: string }) => ({
  error,
  cause,
});
