import type { RevisionSignatureInfo } from '../access/signature.js';
import type { Instant, SpecHash } from '../base/ids.js';
import type { InstanceRecord } from '../member/instance.js';
import type { RollbackExemption } from '../member/outdated.js';
import { retainedMembersOf } from '../member/retained.js';
import { signatureInfoOfRevision } from '../revision/history.js';
import { mayRunOtherImages } from '../revision/kept-members.js';
import type { Rollout } from '../rollout.js';
import { isRolloutRunning, isRolloutSuspended } from '../rollout.js';
import { resetScaleInTimers } from '../scaling/scaled.js';
import type { Allocation, Revision } from '../spec/group-spec.js';
import { endRestores } from '../volumes/restore-outcomes.js';
import type { ValidatedCommit } from './commit-fields.js';
import { groupFieldsForRevision, groupFieldsSetByCommit } from './commit-fields.js';
import { resetGroupFields } from './fields.js';
import type { GroupChange, RevisionChange } from './group-change.js';
import type { CommittedRevision, GroupRecord } from './group-record.js';

type Committed = ValidatedCommit & { readonly kind: 'committed' };

/** A rollout has failed, and the group returns to the revision `good`. */
interface RolledBack {
  readonly kind: 'rolled-back';
  readonly good: Revision;
  /** The restored spec and its size. They differ from those of `good` if later changes are kept. */
  readonly hash: SpecHash;
  readonly allocation: Allocation;
  /** The signatures of the restored spec; by default, those of `good`. */
  readonly admission?: RevisionSignatureInfo;
  readonly rolledBackTo?: RollbackExemption;
  readonly keepsMax?: true;
  readonly targetSize?: number | undefined;
  readonly members?: readonly InstanceRecord[];
  readonly rollout: Rollout;
  readonly reason: string;
}

type WatchEvent =
  | { readonly kind: 'unwatch-requested' }
  /** `abandonsOrders`: the group's plugin does not answer, so its open orders cannot be settled. */
  | { readonly kind: 'unwatched'; readonly abandonsOrders?: boolean }
  | { readonly kind: 'destroy-requested'; readonly skipsHooks: boolean }
  | { readonly kind: 'destroyed' };

/** The change that an event makes to a group's record. No other function changes `watch` or the revision. Callers choose the write's conditions. */
export function applyLifecycleEvent(
  record: GroupRecord | undefined,
  event: Committed,
  now: Instant,
): RevisionChange;
export function applyLifecycleEvent(record: GroupRecord, event: RolledBack, now: Instant): RevisionChange;
export function applyLifecycleEvent(record: GroupRecord, event: WatchEvent, now: Instant): GroupChange;
export function applyLifecycleEvent(
  record: GroupRecord | undefined,
  event: Committed | RolledBack | WatchEvent,
  now: Instant,
): GroupChange | RevisionChange {
  if (event.kind === 'committed') return changeAfterCommit(record, event, now);
  if (record === undefined) throw new Error(`the event ${event.kind} needs a group`);
  switch (event.kind) {
    case 'rolled-back':
      return changeAfterRollback(record, event, now);
    case 'unwatch-requested':
      return { ...dropRequests(record, now), watch: 'freeing' };
    case 'unwatched':
      return { watch: 'free', ...(event.abandonsOrders ? { orders: [] } : {}) };
    case 'destroy-requested': {
      const hooks = event.skipsHooks ? { skipsHooks: true as const } : {};
      // Instances that wait for adoption belong to the group, and are terminated with it.
      const { adopting: _, ...dropped } = dropRequests(record, now);
      return record.watch === 'destroying' ? hooks : { ...dropped, ...hooks, watch: 'destroying' };
    }
    case 'destroyed':
      return { watch: 'destroyed', alarm: false, emptySince: undefined };
  }
}

const dropRequests = (record: GroupRecord, now: Instant): GroupChange => ({
  ...resetGroupFields(record, ({ unwatch }) => unwatch === 'reset', now),
  ...endRestores(record, record.restores ?? [], { state: 'cancelled', endedAt: now }),
  ...stillRetained(record),
});

/**
 * Returns the change that keeps the list of retained instances (kept out of service after a failed hook) when users' other requests
 * are reset. Otherwise such an instance would return to service when the group is managed again, or wait for its hook again in a
 * destroy.
 */
const stillRetained = (record: GroupRecord): GroupChange => {
  const aside = retainedMembersOf(record);
  return aside.length === 0 ? {} : { aside };
};

const changeAfterCommit = (
  record: GroupRecord | undefined,
  commit: ValidatedCommit,
  now: Instant,
): RevisionChange => ({
  ...(record !== undefined && record.watch !== 'watched' ? watchedAgain(record, now) : {}),
  ...(record?.watch === 'destroyed' ? resetAfterDestroy(record, commit.entry.number, now) : {}),
  ...groupFieldsSetByCommit(record, commit, now),
  watch: 'watched',
});

/**
 * Resets the fields of a group that is watched again. The load was not read while the group was unwatched, so the wait before
 * scaling in starts over.
 */
const watchedAgain = (record: GroupRecord, now: Instant): GroupChange => ({
  ...resetGroupFields(record, ({ unwatch }) => unwatch !== 'kept', now),
  ...stillRetained(record),
  scaled: record.scaled && resetScaleInTimers(record.scaled),
});

/** A new group that reuses the ID of a destroyed one inherits none of its state, and launches nothing from its revisions. */
const resetAfterDestroy = (record: GroupRecord, revision: number, now: Instant): GroupChange => ({
  ...resetGroupFields(record, ({ destroy }) => destroy === 'reset', now),
  createdAgain: { revision, at: now },
  ...(isRolloutSuspended(record.rollout) || isRolloutRunning(record.rollout)
    ? {
        rollout: { ...record.rollout, status: 'superseded', reason: 'its group was destroyed', endedAt: now },
      }
    : {}),
});

const changeAfterRollback = (
  group: GroupRecord,
  {
    good,
    hash,
    allocation,
    admission,
    rolledBackTo,
    keepsMax,
    targetSize,
    members = [],
    rollout,
    reason,
  }: RolledBack,
  now: Instant,
): RevisionChange => {
  const number = group.revision + 1;
  const entry: CommittedRevision = {
    number,
    specHash: hash,
    configHash: good.spec.configHash,
    at: now,
    origin: 'rollback',
    ...(keepsMax && { keepsMax }),
    ...(targetSize !== undefined && { targetSize }),
    ...(admission ?? signatureInfoOfRevision(group, good.number)),
  };
  // After an image `Refresh`, the failed and the restored revision have the same config hash. Only a restart time then marks the
  // failed revision's instances for replacement.
  const { configHash } = good.spec;
  const restartBefore =
    configHash === group.configHash || mayRunOtherImages(group, good, members) ? now : undefined;
  const back: Rollout = {
    ...withoutWait(rollout),
    ...(restartBefore === undefined ? {} : { restartBefore }),
    status: 'rolling-back',
    reason,
    to: number,
    failedRevision: rollout.to,
    configHash: good.spec.configHash,
    isRollback: true,
    phase: 'rolling',
    failures: 0,
    resumedAt: now,
    progressedAt: now,
  };
  return {
    ...groupFieldsForRevision(group, entry, allocation),
    rolls: true,
    rollsSince: number,
    rolledBackTo,
    restartBefore,
    rollout: back,
  };
};

const withoutWait = ({
  waitUntil: _,
  until: __,
  awaitsApproval: ___,
  restartBefore: ____,
  ...rest
}: Rollout) => rest;
