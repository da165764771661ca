import { AsyncLocalStorage } from 'node:async_hooks';
import type { RandomSource } from '../../ports/random.js';
import type { LocalSdkClients } from '../clients.js';
import type { PersistableState } from '../disk/persist.js';
import type { EmittedEvent } from '../events/event.js';
import { dispatchOperations } from '../operations.js';
import { localArnOf } from '../place.js';
import type { SdkOperationHandler } from '../route-client.js';
import type { LocalClock } from '../time/clock.js';
import {
  type LocalExecution,
  type LocalStateMachine,
  type RunningExecution,
  startExecution,
} from './execution.js';
import { executionStore } from './executions.js';
import { stepFunctionsOperations } from './operations.js';
import { parseDefinition } from './parse-definition.js';
import { executionStatusEvent } from './status-event.js';

export interface StateMachineInput {
  readonly name: string;
  /** The principal that its tasks call as. */
  readonly role: string;
  /** The definition in Amazon States Language, in JSONata mode, with its substitutions already made. */
  readonly definition: string;
}

export interface LocalStepFunctions extends PersistableState {
  readonly answer: SdkOperationHandler;
  /**
   * Creates or updates a state machine. Running executions keep their definition and role.
   * @returns its ARN.
   * @throws {InvalidDefinition} for a definition that is invalid, or that this engine does not support.
   */
  putStateMachine(machine: StateMachineInput): string;
  /** Suspends all executions without ending them. */
  stop(): void;
}

export interface StepFunctionsDependencies {
  readonly clock: LocalClock;
  readonly random: RandomSource;
  readonly emit: (event: EmittedEvent) => void;
  /** The clients that a role's calls are made with. */
  readonly clients: (role: string) => Pick<LocalSdkClients, 'lambda' | 'sfn'>;
  /** Called after every change of an execution, before the call that caused it returns. */
  readonly changed?: () => void;
  /** The most items in one page. The default is tiny, to expose callers that do not paginate. */
  readonly pageSize?: number | undefined;
  readonly onError?: (error: unknown) => void;
}

export const stateMachineArn = (name: string): string => localArnOf('states', `stateMachine:${name}`);

const DEFAULT_PAGE_SIZE = 3;

/** Emulates the standard workflows of Step Functions. Executions run on the local clock. */
export function localStepFunctions(world: StepFunctionsDependencies): LocalStepFunctions {
  const { clock, random, emit, pageSize = DEFAULT_PAGE_SIZE, changed = () => {}, onError = () => {} } = world;
  const machines = new Map<string, LocalStateMachine>();
  const known = executionStore(clock.now);
  const running = new Map<string, RunningExecution>();
  const waiting = new Map<string, Set<() => void>>();
  /** An execution runs outside its caller's async context, because it outlives the function that started it. */
  const outside = AsyncLocalStorage.snapshot();

  const ended = (arn: string, milliseconds: number): Promise<void> => {
    if (!running.has(arn)) return Promise.resolve();
    return clock.wait(
      new Promise((resolve) => {
        const timer = clock.at(clock.now() + milliseconds, () => done());
        const heard = waiting.get(arn) ?? new Set();
        waiting.set(arn, heard);
        const done = () => {
          timer.cancel();
          heard.delete(done);
          resolve();
        };
        heard.add(done);
      }),
    );
  };
  const onEnd = (execution: LocalExecution) => {
    const { arn } = execution.started;
    running.delete(arn);
    changed();
    emit(executionStatusEvent(execution));
    for (const tell of waiting.get(arn) ?? []) tell();
    waiting.delete(arn);
  };
  const start = (machine: LocalStateMachine, name: string, input: string): LocalExecution => {
    const started = {
      arn: localArnOf('states', `execution:${machine.name}:${name}`),
      name,
      machineArn: machine.arn,
      input,
      startedAt: clock.now(),
    };
    const execution = startExecution(machine, started, {
      clock,
      tasks: { clock, random, clients: world.clients(machine.role), ended },
      spawn: (work, called) => outside(() => clock.run(work, called)),
      onEnd,
      onError,
    });
    known.add(execution);
    running.set(started.arn, execution);
    changed();
    emit(executionStatusEvent(execution));
    return execution;
  };

  return {
    answer: dispatchOperations(
      'SFN',
      stepFunctionsOperations({
        pageSize,
        newName: random.id,
        machine: (arn) => machines.get(arn),
        executions: known,
        running: (arn) => running.get(arn),
        start,
      }),
    ),
    putStateMachine: ({ name, role, definition }) => {
      const arn = stateMachineArn(name);
      machines.set(arn, { arn, name, role, definition: parseDefinition(definition) });
      return arn;
    },
    stop: () => {
      for (const execution of running.values()) execution.halt();
    },
    snapshot: () => ({ schemaVersion: 1, executions: known.snapshot() }),
    restore: (state) => known.restore(Object(state).executions),
  };
}
