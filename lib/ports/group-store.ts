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
import type { DetachedSet } from '../core/volumes/snapshot-requests.js';
import type { LaunchRequest } from './instance-provider.js';
import type { ListingStore } from './listings.js';

/** The change that a user's command makes to a group's record. A new revision requires the number of the revision that it replaces. */
export type UserCommandChange =
  | (GroupChange & { readonly basedOn?: never })
  | (RevisionChange & { readonly basedOn: number });

/** The conditions of a write. An absent field is not checked. */
export interface GroupWriteCondition {
  /** The write succeeds only if the group's lease still has this fencing number. */
  readonly fence?: number;
  readonly intent?: number;
  /**
   * The write succeeds only if the group's count of reconcile requests (wakes) still has this value. Releasing a lease requires
   * that no request has arrived in the meantime.
   */
  readonly wake?: number;
  /**
   * The expected version of the fields that both the reconciler (`update`) and user commands (`command`) write, or 0 while the item
   * has none. Each write to such a field raises the version.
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
  /** The source of the commit, such as the API or a rollback, to record in each group's revision history. */
  readonly origin: RevisionOriginName;
  readonly by?: Actor;
  readonly requestId?: string;
  /** The signatures, or the exemption from them, that allowed the commit, if the control plane requires signatures. */
  readonly admission?: RevisionSignatureInfo;
  /** Replaces `admission` if the groups come from several files. */
  readonly admissions?: readonly RevisionSignatureInfo[];
  readonly message?: string;
  /** The stored specs, each with the revision that it replaces, or 0 for a new group. */
  readonly groups: readonly {
    readonly id: GroupId;
    readonly specHash: SpecHash;
    readonly before: number;
    /** Whether the group was managed (watched) when the commit read it. Absent for a new group, or if the state is unknown. */
    readonly watch?: WatchState;
    /** The `Size` in the document. The stored spec may hold the group's current size instead. */
    readonly documentSize?: number;
    /** The caller could not roll back to the group's steady revision. */
    readonly limitsFallback?: true;
    /** The document is committed as a rollback. */
    readonly reverts?: true;
    /**
     * The hash of the spec as the user wrote it. Set if the commit is a rollback that keeps the group's current `Max` instead of
     * the written one.
     */
    readonly document?: SpecHash;
    readonly mark?: DocumentFingerprint;
    /** The index of this group's file in the commit's `admissions` list. */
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
export interface GroupStore extends FailureStore, ListingStore {
  /** Reads a group's record with a strongly consistent read. */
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
   * Changes the group's record on behalf of the lease holder. Unlike `command`, it does not raise `intent`, the count of user
   * commands.
   * @throws {ConflictError} when the guard does not hold.
   */
  update(
    id: GroupId,
    change: GroupChange,
    guard: GroupWriteCondition & { readonly fence: number },
  ): Promise<GroupRecord>;
  /**
   * Stores a change that a user has requested, or that the lease holder makes on a user's behalf. The same write raises `intent`
   * (the count of user commands) and requests a reconcile pass, so that a crash cannot lose the command.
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

  /** Reads the records of a group's instances with a strongly consistent read. */
  instances(id: GroupId): Promise<readonly InstanceRecord[]>;
  /**
   * Replaces instance records, and silently skips any that was stored with a higher fencing number. The stored `leavingBy`, `told`
   * and hook fields are preserved. The stored `checks` are preserved only while a rollout verifies the instance (`proving`).
   */
  putInstances(id: GroupId, records: readonly InstanceRecord[], fence: number): Promise<void>;
  /** Deletes records, and silently skips any that was stored with a higher fencing number. */
  dropInstances(id: GroupId, ids: readonly InstanceId[], fence: number): Promise<void>;
  /** Finds an instance's group and record by instance ID. The lookup uses an index, so it is eventually consistent. */
  findInstance(
    id: InstanceId,
  ): Promise<{ readonly group: GroupId; readonly record: InstanceRecord } | undefined>;
  /**
   * Stores a notice that the instance is about to be interrupted, which only events report. Does nothing for an instance without a
   * record.
   */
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

  /**
   * Replaces the list of the group's health check commands that have not finished yet. The write is unconditional, because losing a
   * list item only delays that check's result.
   */
  putLateCommands(group: GroupId, commands: readonly LateCheckCommand[]): Promise<void>;
  lateCommands(group: GroupId): Promise<readonly LateCheckCommand[]>;

  /** Replaces the snapshot sets of the group's pets without an instance. The write is unconditional, because a lost one only repeats a set. */
  putDetachedSets(group: GroupId, sets: readonly DetachedSet[]): Promise<void>;
  detachedSets(group: GroupId): Promise<readonly DetachedSet[]>;

  /**
   * Replaces the stored history (profile) of one load source. The write is unconditional: if an older profile overwrites a newer
   * one, the next reconcile pass reads the missing data again.
   */
  putProfile(group: GroupId, key: string, profile: StoredLoadProfile): Promise<void>;
  profile(group: GroupId, key: string): Promise<StoredLoadProfile | undefined>;

  /** Stores events. Storing an event again overwrites it, so the call is idempotent. */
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

  /**
   * Returns the uploads to the config bucket that are unfinished, refused or failed: for one file, or for all files with proposals
   * last. The read is strongly consistent, and returns at most `MAX_OPEN_UPLOADS`.
   */
  openUploads(key?: string): Promise<readonly UnfinishedUpload[]>;
  /** Stores the state of an upload, replacing any earlier state of the same file version. */
  putOpenUpload(upload: UnfinishedUpload): Promise<void>;
  /** Deletes the stored state of an upload. Succeeds even if none is stored. */
  dropOpenUpload(upload: UnfinishedUpload): Promise<void>;

  /** The commits that are being written, or were interrupted. */
  openCommits(): Promise<readonly UnfinishedGroupsCommit[]>;
  /** Stores a commit under its ID; `undefined` deletes it. */
  putOpenCommit(id: string, commit: UnfinishedGroupsCommit | undefined): Promise<void>;
  /**
   * Reserves time slots for `count` operations (one by default) under a shared rate limit.
   * @returns the time of the last slot, or `undefined` if the wait would be too long.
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
  /**
   * Replaces the periodic sweep's log of health checks. The write is unconditional, because a lost write only delays the results by
   * one sweep.
   */
  putCheckLog(log: SweepCheckLog): Promise<void>;
  /** When EC2 last showed the whole fleet; `undefined` before the first time. */
  seenAt(): Promise<Instant | undefined>;
  /** Stores when EC2 last showed the whole fleet, and replaces the sweep's last failure. */
  putSeenAt(at: Instant, failure?: SweepFailure): Promise<void>;
  /** Why the last sweep could not read the fleet; `undefined` after one that could. */
  sweepFailure(): Promise<SweepFailure | undefined>;
}

/**
 * Stores the control plane's recent failures, with one record for each Lambda function and API action. Of two concurrent writes of
 * a record, the last wins.
 */
export interface FailureStore {
  failures(): Promise<readonly ControlPlaneFailureSeries[]>;
  /** Deletes `ended`, then stores `changed`. */
  putFailures(
    changed: readonly ControlPlaneFailureSeries[],
    ended: readonly ControlPlaneFailureSeries[],
  ): Promise<void>;
}
