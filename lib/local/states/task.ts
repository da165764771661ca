import type { RandomSource } from '../../ports/random.js';
import type { LocalSdkClients } from '../clients.js';
import type { LocalClock } from '../time/clock.js';

/** A task's dependencies. */
export interface TaskDependencies {
  readonly clock: LocalClock;
  readonly random: RandomSource;
  /** The clients of the state machine's role. */
  readonly clients: Pick<LocalSdkClients, 'lambda' | 'sfn'>;
  /** Resolves when an execution has ended, or `milliseconds` later. */
  readonly ended: (executionArn: string, milliseconds: number) => Promise<void>;
}

/** One attempt of one task, as the execution sees it. */
export interface TaskAttempt {
  /** Reports that the task has started asynchronous work. `stop` is called when its result is no longer needed. */
  submitted(answer: unknown, stop: () => Promise<void>): void;
}

/**
 * Runs the service integration of a Task state.
 * @throws {StateFailedError} with the error name that Step Functions has for it.
 */
export type TaskIntegration = (
  given: Readonly<Record<string, unknown>>,
  world: TaskDependencies,
  attempt: TaskAttempt,
) => Promise<unknown>;
