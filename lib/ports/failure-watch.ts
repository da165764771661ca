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

/** Watches every call to AWS, and limits what a service that hangs can cost (docs/internals/protocol/calls.md). */
export interface AwsCallMonitor {
  /** Runs one invocation, which Lambda ends at `deadline`. Outside of one, nothing is watched. */
  during<T>(deadline: Instant, work: (outcomes: () => AwsCallOutcomes) => Promise<T>): Promise<T>;
  /** Names the group that this invocation works on. */
  concerns(group: string): void;
  /** Adds an error to the invocation's failures. The failure is named after the AWS call that caused it, or else after `step`. */
  report(
    error: unknown,
    where: { readonly step: string; readonly group?: string; readonly isFatal?: boolean },
  ): void;
  /** The call that has thrown this error or one of its causes. */
  callOf(error: unknown): ControlPlaneFailure | undefined;
  /** The calls that have failed in this invocation, one for each action. */
  soFar(): readonly ControlPlaneFailure[];
}
