import type { RevisionSignatureInfo } from '../access/signature.js';
import type { InstanceId, Instant } from '../base/ids.js';
import { canLoseMember } from '../cluster/quorum-rule.js';
import type { RollbackExemption } from '../member/outdated.js';
import {
  markImagesRolledBack,
  prependRevisionToHistory,
  replaceRevisionSignatures,
} from '../revision/history.js';
import { revisionOriginOf } from '../revision/origin.js';
import { steadyRevisionForRelease } from '../revision/rollback-target.js';
import { isRolloutRunning } from '../rollout.js';
import type { Allocation, Revision } from '../spec/group-spec.js';
import { declaredSize } from '../spec/group-spec.js';
import { areSameResolutions, resolvedAliasesOf } from '../spec/resolved.js';
import type { GroupChange, RevisionChange } from './group-change.js';
import type {
  CommittedRevision,
  DestroyRequest,
  GroupRecord,
  SteadyRevisionInstanceLimit,
} from './group-record.js';

/** A commit that has passed its checks. */
export interface ValidatedCommit {
  readonly entry: CommittedRevision;
  readonly revision: Revision;
  /** The revision that it replaces, if the group is watched. */
  readonly before: Revision | undefined;
  /** The signatures that came with the document; absent if the commit repeats a stored revision. */
  readonly admission?: RevisionSignatureInfo;
  /** All instances are replaced, whatever their config. */
  readonly restart: boolean;
  /** Outdated members are replaced from now on. */
  readonly rolls: boolean;
  /** The commit has resolved the spec's aliases again. */
  readonly looksUp: boolean;
  readonly rolledBackTo?: RollbackExemption;
  readonly fallbackLimit?: SteadyRevisionInstanceLimit;
  readonly barredConfigs?: GroupRecord['barredConfigs'];
  readonly restoredFrom?: GroupRecord['restoredFrom'];
  /** The `Size` in the user's document; absent if the commit is derived from a stored revision. */
  readonly documentSize?: number;
  readonly adopts: readonly InstanceId[];
  readonly naming?: readonly DestroyRequest[];
}

/** Returns the fields of the group's record that make `entry` its declared revision. */
export const groupFieldsForRevision = (
  record: GroupRecord | undefined,
  entry: CommittedRevision,
  allocation: Allocation,
  admission?: RevisionSignatureInfo,
): RevisionChange => ({
  revision: entry.number,
  specHash: entry.specHash,
  configHash: entry.configHash,
  declared: declaredSize(allocation),
  history:
    record?.history[0]?.number === entry.number
      ? historyWithNewSignatures(record.history, admission)
      : prependRevisionToHistory(record ?? { history: [] }, entry),
});

/** The fields that a commit sets. */
export const groupFieldsSetByCommit = (
  record: GroupRecord | undefined,
  commit: ValidatedCommit,
  now: Instant,
): RevisionChange => {
  const { entry, revision, before, rolls, naming } = commit;
  const origin = revisionOriginOf(entry);
  const steady = record && rolls && origin !== 'rollback' ? steadyRevisionForRelease(record) : record?.steady;
  const swapsImages =
    before?.spec.configHash === entry.configHash &&
    !areSameResolutions(resolvedAliasesOf(before), resolvedAliasesOf(revision));
  const known = record && {
    ...record,
    steady,
    ...(swapsImages &&
      origin === 'rollback' && { history: markImagesRolledBack(record.history, entry.restores) }),
  };
  const marked = swapsImages && origin === 'restart' ? { ...entry, newImages: true as const } : entry;
  return {
    ...groupFieldsForRevision(known, marked, revision.spec.allocation, commit.admission),
    ...(steady !== record?.steady && { steady }),
    basis: rolloutBasisOf(record, commit),
    rolls: rolls || (before !== undefined && record?.rolls) ? true : undefined,
    rollsSince: rolls ? revision.number : before && record?.rollsSince,
    ...(commit.rolledBackTo && { rolledBackTo: commit.rolledBackTo }),
    fallbackLimit: commit.fallbackLimit,
    barredConfigs: commit.barredConfigs,
    ...(commit.restoredFrom && { restoredFrom: commit.restoredFrom }),
    restartBefore: restartTimeOf(record, commit),
    ...(commit.looksUp ? { lookedUp: lookedUpAfterCommit(record, commit) } : {}),
    ...lastDocumentAfter(record, commit),
    ...adoptingWith(record, commit.adopts, now),
    ...(naming === undefined ? {} : { destroying: mergeDestroyRequests(record, naming) }),
  };
};

/**
 * Returns the change to `lastDocument`, which remembers the `Size` in the last committed config. A scale command keeps that `Size`
 * and updates the declared size stored beside it; a rollback changes neither.
 */
const lastDocumentAfter = (
  record: GroupRecord | undefined,
  { entry, revision, documentSize }: ValidatedCommit,
): GroupChange => {
  const { allocation } = revision.spec;
  if (allocation.kind !== 'size') return {};
  const isResize = allocation.size !== record?.declared && revisionOriginOf(entry) !== 'rollback';
  const size = documentSize ?? (isResize ? record?.lastDocument?.size : undefined);
  return size === undefined ? {} : { lastDocument: { size, declared: allocation.size } };
};

/** Stores new signatures on the current revision's history entry, so that a rollback can return to it. */
const historyWithNewSignatures = (
  history: readonly CommittedRevision[],
  admission: RevisionSignatureInfo | undefined,
): readonly CommittedRevision[] => {
  const [current, ...before] = history;
  return current === undefined || !admission?.signatures?.length
    ? history
    : [replaceRevisionSignatures(current, admission), ...before];
};

/**
 * Returns the group's `restartBefore` after a commit. A config change cancels an unfinished restart: it already outdates every
 * member that the restart would replace.
 */
const restartTimeOf = (
  record: GroupRecord | undefined,
  { entry, restart, before, revision: { spec } }: ValidatedCommit,
): Instant | undefined => {
  // For an image refresh, round up: the preceding reconcile pass may have launched the old image within the same second.
  if (revisionOriginOf(entry) === 'refresh') return floorToSecond(entry.at) + 1000;
  if (restart) return floorToSecond(entry.at);
  return before?.spec.configHash === spec.configHash ? record?.restartBefore : undefined;
};

/**
 * Returns what the image aliases resolved to, for storing with the commit. A rollback keeps the result of the last lookup, so that
 * the next `Refresh` does not apply the rolled-back images again.
 */
const lookedUpAfterCommit = (
  record: GroupRecord | undefined,
  { entry, before, revision }: ValidatedCommit,
): GroupRecord['lookedUp'] => {
  const names = resolvedAliasesOf(revision);
  if (Object.keys(names).length === 0) return undefined;
  const isBack = revisionOriginOf(entry) === 'rollback' && before !== undefined;
  return { at: entry.at, found: isBack ? (record?.lookedUp?.found ?? resolvedAliasesOf(before)) : names };
};

/** Rounds a time down to the second. EC2 reports launch times in whole seconds. */
const floorToSecond = (time: Instant): Instant => Math.floor(time / 1000) * 1000;

/**
 * The allocation that a rollout keeps until it ends: the one declared before it, or that of the rollout it supersedes. A
 * scale-out during a rollout applies at once, except in a quorum, which changes one member at a time. A quorum of one or two
 * cannot lose a member, so it grows first.
 */
const rolloutBasisOf = (
  record: GroupRecord | undefined,
  { restart, before, revision: { spec, quorum } }: ValidatedCommit,
): Allocation | undefined => {
  // A sharded store grows at once, because it may need the new members to hold the shards of the members being replaced.
  if (quorum?.sharded) return undefined;
  const rollsAnew = restart || before?.spec.configHash !== spec.configHash;
  const grows =
    !rollsAnew &&
    before.quorum === undefined &&
    declaredSize(spec.allocation) > declaredSize(before.spec.allocation);
  const kept = isRolloutRunning(record?.rollout) && !grows ? record?.basis : undefined;
  const basis = rollsAnew ? (kept ?? before?.spec.allocation) : kept;
  const growsFirst =
    before?.quorum !== undefined &&
    basis !== undefined &&
    !canLoseMember(quorum ?? before.quorum, declaredSize(basis)) &&
    canLoseMember(quorum ?? before.quorum, declaredSize(spec.allocation));
  return growsFirst ? undefined : basis;
};

/**
 * Adds `ids` to the instances that wait for adoption, keeping those that no reconcile pass has processed yet. With no IDs, a
 * watched group's list is not written at all, so that the commit does not race with a pass.
 */
const adoptingWith = (
  record: GroupRecord | undefined,
  ids: readonly InstanceId[],
  now: Instant,
): GroupChange => {
  if (record?.watch === 'watched' && ids.length === 0) return {};
  const before = record?.watch === 'watched' ? record.adopting : [];
  const adopting = [...new Set([...before, ...ids])];
  const since = ids.length > 0 ? now : record?.adoptingSince;
  return { adopting, adoptingSince: adopting.length > 0 ? since : undefined };
};

/**
 * Returns the group's pending `destroy-instance` requests with those in `naming` added. A new request replaces an older one for the
 * same instance.
 */
export const mergeDestroyRequests = (
  record: GroupRecord | undefined,
  naming: readonly DestroyRequest[],
): readonly DestroyRequest[] => [
  ...(record?.destroying ?? []).filter(
    (before) => !naming.some((named) => named.instance === before.instance),
  ),
  ...naming.map((named) =>
    record?.destroying.find(({ instance }) => instance === named.instance)?.shrunk
      ? { ...named, shrunk: true as const }
      : named,
  ),
];
