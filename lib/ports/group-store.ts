import type { Actor } from '../core/access/actor.js';
import type { RevisionSignatureInfo, TrustedSigners } from '../core/access/signature.js';
import type { GroupId, InstanceId, Instant, LaunchHash, SpecHash } from '../core/base/ids.js';
import type { RateLimit } from '../core/base/rate-limit.js';
import type { LateCheckCommand, SweepCheckLog } from '../core/group/check-log.js';
import type { Evacuation } from '../core/group/evacuation.js';
import type { GroupChange, RevisionChange } from '../core/group/group-change.js';
import type { GroupEvent } from '../core/group/group-event.js';
import type { Freeze, GroupRecord, WatchState } from '../core/group/group-record.js';
import type { QuotaRefusal } from '../core/group/quota-refusal.js';
import type { CapacityShortage } from '../core/group/shortage.js';
import type { SweepFailure } from '../core/group/sweep-failure.js';
import type { HookField } from '../core/member/hooks.js';
import type { InstanceRecord, InstanceStateEvent, RolloutHealthChecks } from '../core/member/instance.js';
import type { DocumentFingerprint } from '../core/revision/applied-document.js';
import type { RevisionOriginName } from '../core/revision/origin.js';
import type { Rollout } from '../core/rollout.js';
import type { StoredLoadProfile } from '../core/scaling/pattern/stored-profile.js';
import type { StoredSpec } from '../core/spec/group-spec.js';
import type { ControlPlaneFailureSeries } from '../core/state/failure.js';
import type { UnfinishedUpload } from '../core/state/open-upload.js';
import type { LaunchRequest } from './instance-provider.js';

/** The change that a user's command makes to a group's record. A new revision requires the number of the revision that it replaces. */
export type UserCommandChange =
  | (GroupChange & { readonly basedOn?: never })
  | (RevisionChange & { readonly basedOn: number });

/** The conditions of a write. An absent field is not checked. */
export interface GroupWriteCondition {
  /** The lease's fencing number. */
  readonly fence?: number;
  readonly intent?: number;
  /** The wake counter. Releasing a lease requires that the group was not woken in the meantime. */
  readonly wake?: number;
  /**
   * The version of the shared fields, or 0 while the item has none. Both `update` and `command` raise it when they change a shared
   * field.
   */
  readonly edition?: number;
}

/** The fields of a group that the sweep and `group ls` read. */
export type GroupSummary = Pick<
  GroupRecord,
  | 'id'
  | 'watch'
  | 'revision'
  | 'declared'
  | 'status'
  | 'lookAgainAt'
  | 'digest'
  | 'impaired'
  | 'foreign'
  | 'wake'
  | 'seen'
  | 'breaker'
  | 'freeze'
  | 'fleetFreeze'
  | 'lease'
> & { readonly openOrders: number };

export const MAX_OPEN_UPLOADS = 100;

export type StoredTrustedSigners = TrustedSigners & { readonly at: Instant };

export interface FleetRecord {
  readonly freeze?: Freeze;
  /** At most one evacuation for each zone, including expired ones, sorted by zone. Absent if there are none. */
  readonly evacuations?: readonly Evacuation[];
  /** Recent capacity errors of all groups, expired or not; absent for none. */
  readonly shortages?: readonly CapacityShortage[];
  /** Recent quota errors of all groups, expired or not; absent before the first. */
  readonly quotaRefusals?: readonly QuotaRefusal[];
}

/**
 * An accepted commit of several groups. If it is still open after `until`, another invocation writes the remaining
 * groups.
 */
export interface UnfinishedGroupsCommit {
  readonly id: string;
  /** The time by which the original writer has timed out. */
  readonly until: Instant;
  readonly startedAt: Instant;
  /** The origin to record in each group's history. */
  readonly origin: RevisionOriginName;
  readonly by?: Actor;
  readonly requestId?: string;
  /** The reason why the commit was admitted, if signatures are required. */
  readonly admission?: RevisionSignatureInfo;
  /** Replaces `admission` if the groups come from several files. */
  readonly admissions?: readonly RevisionSignatureInfo[];
  readonly message?: string;
  /** The stored specs, each with the revision that it replaces, or 0 for a new group. */
  readonly groups: readonly {
    readonly id: GroupId;
    readonly specHash: SpecHash;
    readonly before: number;
    /** The watch state that the commit saw. Absent for a new group, or if it is unknown. */
    readonly watch?: WatchState;
    /** The `Size` in the document. The stored spec may hold the group's current size instead. */
    readonly documentSize?: number;
    /** The caller could not roll back to the group's steady revision. */
    readonly limitsFallback?: true;
    /** The document is committed as a rollback. */
    readonly reverts?: true;
    /** The document as it was written, if that rollback keeps `Max`. */
    readonly document?: SpecHash;
    readonly mark?: DocumentFingerprint;
    /** The index of its file in `admissions`. */
    readonly file?: number;
  }[];
}

/**
 * Stores groups, orders, member records and events. Every write that can race is one conditional write to one item. A
 * write whose response was lost is read back before it is reported as a conflict. `trimToItemLimits` limits the size of a
 * group's item.
 *
 * Every method throws `ThrottledError` when the table throttles, and `NewerSchemaError` for an item of a newer version.
 * Reading a group, a spec or a launch request throws `DamagedItemError` if its item is invalid.
 */
export interface GroupStore extends FailureStore {
  /** Strongly consistent. */
  read(id: GroupId): Promise<GroupRecord | undefined>;
  /**
   * Lists the groups that are not destroyed, sorted by ID. Eventually consistent. It omits a group with a newer schema,
   * or with a damaged item, so that the others are still managed.
   */
  list(onDamaged?: (id: GroupId, error: Error) => void): Promise<readonly GroupSummary[]>;
  /** @throws {ConflictError} when a group with that ID exists. */
  create(record: GroupRecord): Promise<void>;
  /**
   * Takes the lease if it is free or has expired at `now`. This raises the fencing number and begins an observation
   * (`seen` becomes `wake`).
   * @returns the updated record, or `undefined` if the lease is held or the group does not exist.
   */
  takeLease(
    id: GroupId,
    lease: { holder: string; until: Instant },
    now: Instant,
  ): Promise<GroupRecord | undefined>;
  /**
   * Changes the group's record for the lease holder, without raising `intent`.
   * @throws {ConflictError} when the guard does not hold.
   */
  update(
    id: GroupId,
    change: GroupChange,
    guard: GroupWriteCondition & { readonly fence: number },
  ): Promise<GroupRecord>;
  /**
   * A user's write, or a fenced write that a pass makes on a user's behalf. It raises `intent`, and also the wake
   * counter, so that a crash cannot lose the command.
   * @throws {ConflictError} when the guard does not hold, or the current revision is not `basedOn`.
   */
  command(
    id: GroupId,
    change: UserCommandChange,
    guard: Omit<GroupWriteCondition, 'wake'> & { readonly intent: number },
  ): Promise<GroupRecord>;
  /**
   * Marks the group for another observation, unless it was marked since the last one began.
   * @returns whether this call marked it.
   */
  wake(id: GroupId): Promise<boolean>;

  putSpec(hash: SpecHash, spec: StoredSpec): Promise<void>;
  spec(id: GroupId, hash: SpecHash): Promise<StoredSpec | undefined>;
  putLaunch(id: GroupId, hash: LaunchHash, request: LaunchRequest): Promise<void>;
  launch(id: GroupId, hash: LaunchHash): Promise<LaunchRequest | undefined>;

  /** Strongly consistent. */
  instances(id: GroupId): Promise<readonly InstanceRecord[]>;
  /**
   * Writes whole records, and silently skips any that was stored with a higher fencing number. It keeps the stored
   * `leavingBy`, `told` and hooks. It keeps `checks` only for a record with `proving`.
   */
  putInstances(id: GroupId, records: readonly InstanceRecord[], fence: number): Promise<void>;
  /** Deletes records, and silently skips any that was stored with a higher fencing number. */
  dropInstances(id: GroupId, ids: readonly InstanceId[], fence: number): Promise<void>;
  /** Reads the index, which is eventually consistent. */
  findInstance(
    id: InstanceId,
  ): Promise<{ readonly group: GroupId; readonly record: InstanceRecord } | undefined>;
  /** Stores a notice that only events report. It has no effect on an instance without a record. */
  setLeaving(
    group: GroupId,
    id: InstanceId,
    leaving: NonNullable<InstanceRecord['leavingBy']>,
  ): Promise<void>;
  /**
   * Stores the state that an event reported. It has no effect for an older event, or on an instance without a record.
   */
  setTold(group: GroupId, id: InstanceId, told: InstanceStateEvent): Promise<void>;

  /**
   * Stores the result of a rollout's health check, if the member's stored checks still equal `before`.
   * @returns false if another check was stored first, or the member has no record or is not `proving`.
   */
  putChecks(
    group: GroupId,
    id: InstanceId,
    checks: RolloutHealthChecks,
    before: RolloutHealthChecks | undefined,
  ): Promise<boolean>;

  /**
   * Stores a member's pending hook or its result, if the stored value still has the timestamp of `before`.
   * @returns false if another value was stored first, or the member has no record.
   */
  putHook<Field extends HookField>(
    group: GroupId,
    id: InstanceId,
    field: Field,
    value: NonNullable<InstanceRecord[Field]>,
    before: InstanceRecord[Field],
  ): Promise<boolean>;

  /** Stores a finished rollout under its number. Idempotent. */
  putRollout(group: GroupId, rollout: Rollout): Promise<void>;
  /** The finished rollouts, newest first. */
  rollouts(group: GroupId, limit: number): Promise<readonly Rollout[]>;

  /** Replaces the group's unfinished health checks. It needs no guard: a lost entry only delays an answer. */
  putLateCommands(group: GroupId, commands: readonly LateCheckCommand[]): Promise<void>;
  lateCommands(group: GroupId): Promise<readonly LateCheckCommand[]>;

  /** Replaces the profile of the load source with this key. It needs no guard: the next pass reads again what an older one lacks. */
  putProfile(group: GroupId, key: string, profile: StoredLoadProfile): Promise<void>;
  profile(group: GroupId, key: string): Promise<StoredLoadProfile | undefined>;

  /** Idempotent: a repeated event overwrites itself. */
  putEvents(events: readonly GroupEvent[]): Promise<void>;
  /**
   * Stores an event unless it exists.
   * @returns true for only the first of several writers.
   */
  putEventOnce(event: GroupEvent): Promise<boolean>;
  /**
   * Returns unexpired events, oldest first. `after` and `before` are event keys. Without `after`, it returns the newest
   * `limit` events that precede `before`.
   */
  events(
    id: GroupId,
    query: {
      readonly after?: string;
      readonly before?: string;
      readonly limit: number;
      readonly now: Instant;
    },
  ): Promise<readonly GroupEvent[]>;

  /** The open uploads of one file, or of all files with proposals last; at most `MAX_OPEN_UPLOADS`. Strongly consistent. */
  openUploads(key?: string): Promise<readonly UnfinishedUpload[]>;
  /** Replaces the record of the same file and version. */
  putOpenUpload(upload: UnfinishedUpload): Promise<void>;
  /** Succeeds even if the version has no record. */
  dropOpenUpload(upload: UnfinishedUpload): Promise<void>;

  /** The commits that are being written, or were interrupted. */
  openCommits(): Promise<readonly UnfinishedGroupsCommit[]>;
  /** Stores a commit under its ID; `undefined` deletes it. */
  putOpenCommit(id: string, commit: UnfinishedGroupsCommit | undefined): Promise<void>;
  /**
   * Reserves `count` turns under a rate limit, one by default.
   * @returns the time of the last turn, or `undefined` if the wait would be too long.
   */
  joinLine(line: RateLimit, now: Instant, count?: number): Promise<Instant | undefined>;

  /** The trusted keys, and when a sweep last stored them; `undefined` if none has. */
  trust(): Promise<StoredTrustedSigners | undefined>;
  putTrust(trust: StoredTrustedSigners): Promise<void>;

  fleet(): Promise<FleetRecord>;
  /** Sets or clears the fleet's freeze. */
  putFleet(fleet: Pick<FleetRecord, 'freeze'>): Promise<void>;
  /** Replaces the zone's evacuation; `undefined` deletes it. */
  putEvacuation(zone: string, evacuation: Evacuation | undefined): Promise<void>;
  /** Replaces the list of recent capacity errors. */
  putShortages(shortages: readonly CapacityShortage[]): Promise<void>;
  /** Replaces the list of recent quota errors. */
  putQuotaRefusals(refusals: readonly QuotaRefusal[]): Promise<void>;
  /** The pending health checks and the age of each group's health; empty before the first write. */
  checkLog(): Promise<SweepCheckLog>;
  /** Replaces the log. It needs no guard: a lost write delays the results by one sweep. */
  putCheckLog(log: SweepCheckLog): Promise<void>;
  /** When EC2 last showed the whole fleet; `undefined` before the first time. */
  seenAt(): Promise<Instant | undefined>;
  /** Stores when EC2 last showed the whole fleet, and replaces the sweep's last failure. */
  putSeenAt(at: Instant, failure?: SweepFailure): Promise<void>;
  /** Why the last sweep could not read the fleet; `undefined` after one that could. */
  sweepFailure(): Promise<SweepFailure | undefined>;
}

/** Holds one record for each function and action. Of two concurrent writes of one record, the last wins. */
export interface FailureStore {
  failures(): Promise<readonly ControlPlaneFailureSeries[]>;
  /** Deletes `ended`, then stores `changed`. */
  putFailures(
    changed: readonly ControlPlaneFailureSeries[],
    ended: readonly ControlPlaneFailureSeries[],
  ): Promise<void>;
}
