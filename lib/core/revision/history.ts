import type { RevisionSignatureInfo } from '../access/signature.js';
import type { CommittedRevision, GroupRecord, RestoreOrigin } from '../group/group-record.js';
import { revisionChangesImages, revisionOriginOf } from './origin.js';
import type { RevisionFacts } from './revision-standing.js';
import {
  fileRevertTarget,
  type RevisionHistory,
  rollbackTarget,
  withdrawnReleaseNoLongerSteady,
} from './rollback-target.js';

/** How many of the newest revisions the group's item lists. */
export const RECENT_REVISIONS_LISTED = 10;

/** The most characters in a commit's message. Messages are in the group's item, and each kilobyte adds to the price of its writes. */
export const MAX_COMMIT_MESSAGE_LENGTH = 500;

/** Prepends a revision to the history. A rollback marks the revisions whose config it leaves. */
export const prependRevisionToHistory = (
  group: RevisionFacts,
  entry: CommittedRevision,
): readonly CommittedRevision[] => {
  const { history } = group;
  const leaves = revisionOriginOf(entry) === 'rollback' ? history[0]?.configHash : undefined;
  const marked = (before: CommittedRevision): CommittedRevision =>
    before.configHash === leaves && leaves !== entry.configHash ? { ...before, left: true } : before;
  return prunedHistory({ ...group, history: [entry, ...history.map(marked)] }, entry);
};

/**
 * Returns the history with the revisions since the last change of images marked as rolled back (`imagesLeft`). It is used by a
 * rollback that keeps the config and restores earlier images.
 */
export const markImagesRolledBack = (
  history: readonly CommittedRevision[],
  restores = 0,
): readonly CommittedRevision[] => {
  const first = history.findIndex(
    (it, at) =>
      revisionChangesImages(it) ||
      revisionOriginOf(it) === 'rollback' ||
      history[at + 1]?.configHash !== it.configHash,
  );
  return history.map((it, at) => (at <= first && it.number > restores ? { ...it, imagesLeft: true } : it));
};

/**
 * Drops history entries beyond the newest `RECENT_REVISIONS_LISTED`. It keeps the last converged revision, and any entry without
 * which a rollback would choose another target, now or after `current` has converged. Up to five such entries remain: these two
 * targets, a restart, a refresh or rollback, and a change of config.
 */
const prunedHistory = (group: RevisionFacts, current: CommittedRevision): readonly CommittedRevision[] => {
  const now = { ...group, specHash: current.specHash, configHash: current.configHash };
  const later = { ...now, steady: current };
  const targets = (history: readonly CommittedRevision[]): string =>
    JSON.stringify([now, later].map((record) => rollbackTarget({ ...record, history })));
  let { history } = group;
  for (const old of history.slice(RECENT_REVISIONS_LISTED).reverse()) {
    const without = history.filter((entry) => entry !== old);
    if (old.number !== group.steady?.number && targets(without) === targets(history)) history = without;
  }
  const extra = [...new Set([...displacedEntries(now), ...notableEntries(now)])].filter(
    (entry) => !history.includes(entry),
  );
  const remaining = [...history, ...extra.slice(0, Math.max(0, MAX_HISTORY_ENTRIES - history.length))];
  return group.history.filter((entry) => remaining.includes(entry));
};

const MAX_HISTORY_ENTRIES = RECENT_REVISIONS_LISTED + 5;

/**
 * Returns two history entries worth keeping: a withdrawn release that may become the last known good revision again, and the target
 * that a rollback would then have.
 */
const displacedEntries = (group: RevisionHistory): readonly CommittedRevision[] => {
  const steady = withdrawnReleaseNoLongerSteady(group);
  if (steady === undefined) return [];
  const target = rollbackTarget({ ...group, steady });
  return group.history.filter((it) => it === steady || it === target);
};

/**
 * The history entries that stay while there is space: a revert's target, the newest document, a later edit, and the first release
 * after the rollback's target with its predecessor.
 */
const notableEntries = (group: RevisionHistory): readonly CommittedRevision[] => {
  const { history } = group;
  const target = rollbackTarget(group);
  const release =
    'why' in target
      ? undefined
      : history.findLast((it) => it.number > target.number && it.configHash !== target.configHash);
  const predecessor = release && history.find(({ number }) => number === release.number - 1);
  const written = history.find((it) => it.edited || isFromDocument(it));
  const reverted = fileRevertTarget(group)?.number;
  return [
    history.find(({ number }) => number === reverted),
    history.find(isFromDocument),
    written,
    release,
    predecessor,
  ].filter((it) => it !== undefined);
};

/**
 * Whether a revision was committed from a user's file or template. An edit that was stored without the flag `edited` counts as a
 * file too.
 */
export const isFromDocument = (entry: CommittedRevision): boolean =>
  (['api', 'upload'].includes(revisionOriginOf(entry)) || entry.reverts === true) && !entry.edited;

/** Returns the newest revision with this config, if a rollback has withdrawn it. */
export const withdrawnRevisionOfConfig = (
  record: Pick<GroupRecord, 'history' | 'createdAgain'>,
  configHash: CommittedRevision['configHash'],
): CommittedRevision | undefined => {
  const last = record.history.find((it) => it.configHash === configHash);
  return last?.left && !isOfDestroyedGroup(record, last.number) ? last : undefined;
};

/** Whether a rollback has undone this revision, and the group has not returned to it. */
export const isRolledBack = (
  { history, configHash, specHash }: Pick<GroupRecord, 'history' | 'configHash' | 'specHash'>,
  entry: CommittedRevision,
): boolean => {
  const { restores = entry.number } =
    history.find((it) => it.number > entry.number && revisionOriginOf(it) === 'rollback') ?? {};
  return entry.left
    ? entry.configHash !== configHash
    : restores < entry.number && entry.specHash !== specHash;
};

/**
 * Returns the history entry with its signatures replaced by those of a document that contains all its values. The signer sets
 * inherited from other revisions are dropped.
 */
export const replaceRevisionSignatures = (
  { keptFrom: _, ...entry }: CommittedRevision,
  admission: RevisionSignatureInfo,
): CommittedRevision => ({ ...entry, ...admission });

/** Whether `scale`, or a commit that kept the config hash, came after this revision. */
export const wasScaledSince = ({ history }: Pick<GroupRecord, 'history'>, revision: number): boolean =>
  history.some((entry) => {
    const before = history.find(({ number }) => number === entry.number - 1);
    const rolls = before !== undefined && before.configHash !== entry.configHash;
    return (
      entry.number > revision && (revisionOriginOf(entry) === 'scale' || (before !== undefined && !rolls))
    );
  });

/** The signatures or exemption that admitted a revision; empty if the history no longer has it. */
export const signatureInfoOfRevision = (
  { history }: { readonly history: readonly CommittedRevision[] },
  number: number | undefined,
): RevisionSignatureInfo => {
  const { signatures, unsigned, keptFrom } = history.find((entry) => entry.number === number) ?? {};
  return {
    ...(signatures ? { signatures } : {}),
    ...(unsigned ? { unsigned } : {}),
    ...(keptFrom ? { keptFrom } : {}),
  };
};

/** Whether a revision belongs to a destroyed group with the same ID. Only a rollback that names it may choose it. */
export const isOfDestroyedGroup = (
  { createdAgain }: Pick<GroupRecord, 'createdAgain'>,
  number: number,
): boolean => number < (createdAgain?.revision ?? 0);

/** The archive that the group's data was restored from, if that is on record. */
export const restoreOriginOf = (
  record: Pick<GroupRecord, 'createdAgain' | 'restoredFrom'>,
): RestoreOrigin | undefined =>
  record.restoredFrom && !isOfDestroyedGroup(record, record.restoredFrom.revision)
    ? record.restoredFrom
    : undefined;

/**
 * Whether a later revision has launched the config of this one from other images. The config hash does not tell their instances apart,
 * so a rollback to this revision has to restart the group, also from a third config.
 */
export const wasRefreshedSince = (
  { history }: Pick<GroupRecord, 'history'>,
  number: number,
  configHash: CommittedRevision['configHash'],
): boolean =>
  history.some((it) => it.number > number && it.configHash === configHash && revisionChangesImages(it));
