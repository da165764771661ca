import type { Instant } from '../core/base/ids.js';
import type { ControlPlaneFailure } from '../core/state/failure.js';

/** The results of the AWS calls that one invocation has made so far. */
export interface AwsCallOutcomes {
  readonly group: string | undefined;
  /** The failed calls, at most one for each API action. */
  readonly failures: readonly ControlPlaneFailure[];
  /** The actions that AWS has answered. */
  readonly answered: ReadonlySet<string>;
}

/**
 * Records the outcome of every AWS call, and limits the time that a hanging service can take from an invocation
 * (docs/internals/protocol/calls.md).
 */
export interface AwsCallMonitor {
  /**
   * Runs one Lambda invocation, which times out at `deadline`, and records its AWS calls. Calls outside of `during` are not
   * recorded.
   */
  during<T>(deadline: Instant, work: (outcomes: () => AwsCallOutcomes) => Promise<T>): Promise<T>;
  /** Names the group that this invocation works on. */
  concerns(group: string): void;
  /** Adds an error to the invocation's failures. The failure is named after the AWS call that caused it, or else after `step`. */
  report(
    error: unknown,
    where: { readonly step: string; readonly group?: string; readonly isFatal?: boolean },
  ): void;
  /** Returns the failed AWS call that threw this error, or that threw an error in its `cause` chain. */
  callOf(error: unknown): ControlPlaneFailure | undefined;
  /** The calls that have failed in this invocation, one for each action. */
  soFar(): readonly ControlPlaneFailure[];
}
