import { HoldfastError, ThrottledError } from '../base/errors.js';
import { failedIamActionField } from '../base/failed-call.js';
import type { GroupId, InstanceId, Instant } from '../base/ids.js';
import { truncateText } from '../text/issue-path.js';

/** The state of health checks that one sweep stores for the next, in one item for the whole fleet. */
export interface SweepCheckLog {
  /** The groups that have node checks, or whose health was not read when it was due. */
  readonly groups: readonly GroupCheckState[];
  /** For each health source whose rate limit is too low for the fleet: the longest recent interval between two reads of one group. */
  readonly slowed?: ByHealthSource<{ readonly everyMs: number; readonly at: Instant }>;
  /** The instances of groups that the table lacks; absent if there are none. */
  readonly orphans?: readonly OrphanedInstances[];
}

/** The instances that have this control plane's tag and the ID of a group that the table lacks. */
export interface OrphanedInstances {
  readonly group: GroupId;
  /** Their instance plugin; absent for EC2. */
  readonly plugin?: string | undefined;
  readonly count: number;
  /** The lowest of their IDs. */
  readonly first: string;
}

export const HEALTH_SOURCES = ['status', 'targets', 'nodes'] as const;
export type HealthSource = (typeof HEALTH_SOURCES)[number];
export type ByHealthSource<Value> = { [Source in HealthSource]?: Value | undefined };

export interface GroupCheckState {
  readonly id: GroupId;
  readonly check?: NodeCheckState | undefined;
  readonly lags?: ByHealthSource<HealthReadLag> | undefined;
}

/** Why health was not read. */
export interface HealthReadFailure {
  readonly why: string;
  /** The call was throttled, or skipped for lack of time. Any other failure counts as no answer. */
  readonly throttled?: true;
  /** The IAM action that has failed. */
  readonly call?: string;
}

export interface HealthReadLag extends HealthReadFailure {
  /** When the source was last read for the group. */
  readonly since: Instant;
  /** Set if the last successful read of this health source is too old. */
  readonly stale?: true;
  /** The group's instances could not be listed, which `status` reports instead. */
  readonly unlisted?: true;
}

/** The state of one group's node checks. */
export interface NodeCheckState {
  /** The start of the sweep that last sent the check; 0 before the first. */
  readonly sentAt: Instant;
  /**
   * The SSM commands of a health check whose results have not been read yet, grouped by the part of the check. `config` is a short
   * hash of their documents and parameters.
   */
  readonly pending?: { readonly config: string; readonly commands: readonly (readonly SentCommand[])[] };
  /** Why the last attempt to send the health check command failed. */
  readonly unsent?: HealthReadFailure;
  /** A few members whose last result was unknown, and that are not on record as impaired. */
  readonly silent?: readonly InstanceId[];
}

export interface SentCommand {
  readonly command: string;
  /** The nodes that the command was sent to. Set only for an instance plugin, which cannot list them. */
  readonly targets?: readonly InstanceId[];
}

/** A health check's command that some nodes had not finished when the wait for it ended. */
export interface LateCheckCommand {
  readonly command: string;
  readonly targets: readonly InstanceId[];
  readonly sentAt: Instant;
  /** A hash of the document, its parameters and the check's occasion. */
  readonly key: string;
}

/** The maximum length of a stored error. An IAM denial names a role and a resource before it says which policy denies. */
const MAX_READ_ERROR_LENGTH = 500;

export const healthReadFailureOf = (error: unknown): HealthReadFailure => ({
  why: truncateText(error instanceof HoldfastError ? error.message : String(error), MAX_READ_ERROR_LENGTH),
  ...(error instanceof ThrottledError && { throttled: true }),
  ...failedIamActionField(error),
});
