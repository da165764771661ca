import type { Json } from '../../core/base/json.js';
import { areEqualAtPath, getAtPath } from '../../core/base/json-path.js';
import type { CommittedRevision, GroupRecord } from '../../core/group/group-record.js';
import { comparableAllocation } from '../../core/group/item-size.js';
import {
  type AppliedDocument,
  documentFingerprintOf,
  documentInStoredSpec,
  isStoredSpecOfDocument,
} from '../../core/revision/applied-document.js';
import { isFromDocument } from '../../core/revision/history.js';
import { revisionOriginOf } from '../../core/revision/origin.js';
import type { ParsedSpec } from '../../ports/spec-parser.js';
import type { Runtime } from '../runtime.js';
import { type CommitOrigin, groupFileKeyOf } from './origin.js';
import { readChangesSinceRevision } from './read-steps.js';

/** The last document that was committed with `--changed`, or else an upload that no other document has followed. */
export const lastAppliedFile = ({ applied, upload, history }: GroupRecord): AppliedDocument | undefined => {
  if (applied !== undefined || upload?.document === undefined) return applied;
  const isFollowed = (history.find(isFromDocument)?.number ?? 0) > upload.document.revision;
  return isFollowed ? undefined : { ...upload.document, file: `s3:${upload.key}` };
};

/**
 * Returns the last committed version of the same uploaded file, if the record's `applied` field does not cover it. The new upload
 * is compared with that version, whatever else was committed since.
 */
const lastUpload = ({ applied, upload }: GroupRecord, origin: CommitOrigin): AppliedDocument | undefined =>
  upload?.document &&
  upload.key === groupFileKeyOf(origin) &&
  upload.document.revision > (applied?.revision ?? 0)
    ? { ...upload.document, file: `s3:${upload.key}` }
    : undefined;

/**
 * Returns the properties of a previously applied document, ignoring its size. They are unknown (`undefined`) if the document has no
 * `specHash`, the history has dropped its revision, and the live spec differs from it.
 */
export const appliedDocumentProperties = async (
  { store }: Pick<Runtime, 'store'>,
  { id, history }: GroupRecord,
  applied: AppliedDocument,
  live: Json,
): Promise<Json | undefined> => {
  const same = documentInStoredSpec(live, applied);
  const hash = applied.specHash ?? history.find(({ number }) => number === applied.revision)?.specHash;
  if (same !== undefined || hash === undefined) return same;
  const stored = await store.spec(id, hash);
  return stored && documentInStoredSpec(stored.properties, applied);
};

/**
 * Returns the previous document, with which a `--changed` commit compares `written`. Before the group's first such commit, it is
 * reconstructed from the newest revision that came from a document, whose stored spec may have another size and encryption setting
 * than that document.
 */
export const lastAppliedDocument = async (
  { store }: Pick<Runtime, 'store'>,
  record: GroupRecord,
  written: ParsedSpec,
  origin: CommitOrigin,
): Promise<AppliedDocument | undefined> => {
  const recorded = lastUpload(record, origin) ?? lastAppliedFile(record);
  if (recorded !== undefined) return recorded;
  const entry = newestDocument(record);
  const stored = entry && (await store.spec(record.id, entry.specHash))?.properties;
  if (entry === undefined || stored === undefined) return undefined;
  const { allocation, rest } = documentFingerprintOf(written.properties);
  const own = documentFingerprintOf(stored);
  const otherAllocation = own.allocation === allocation ? '' : own.allocation;
  return {
    revision: entry.number,
    specHash: entry.specHash,
    rest: isStoredSpecOfDocument(written.properties, stored) ? rest : own.rest,
    allocation: hadAllocation(record, entry, stored, written) ? allocation : otherAllocation,
  };
};

/**
 * Returns the newest revision that came from a user's document. If the stored history has dropped that revision, the oldest
 * revision after the gap is used instead.
 */
const newestDocument = ({ history, revision }: GroupRecord): CommittedRevision | undefined => {
  const document = history.find(isFromDocument);
  const oldest = history.findLast(({ number }, index) => number === revision - index);
  if (document === undefined || oldest === undefined) return oldest;
  const isOvertaken =
    document.number < oldest.number - 1 &&
    document.configHash !== oldest.configHash &&
    !history.some((it) => it.number >= document.number && (it.left || it.edited));
  return isOvertaken ? oldest : document;
};

const hadAllocation = (
  { upload, lastDocument, history }: GroupRecord,
  entry: CommittedRevision,
  stored: Json,
  { spec: { allocation }, properties }: ParsedSpec,
): boolean => {
  if (revisionOriginOf(entry) === 'upload' && upload !== undefined)
    return areEqualAtPath(
      { ...comparableAllocation(upload.allocation) },
      { ...comparableAllocation(allocation) },
      [],
    );
  // `lastDocument` is not trusted after an edit in the console, which sets it too. The stored spec is then used if it has no
  // `Scaling`, because its size equals its document's.
  const isExact =
    getAtPath(stored, ['Scaling']) === undefined &&
    history.some((it) => it.edited && it.number > entry.number);
  if (allocation.kind === 'size' && lastDocument !== undefined && !isExact)
    return allocation.size === lastDocument.size;
  // If nothing records the previous document's allocation, it is assumed to be unchanged, so the group keeps its current one.
  return (
    ['scale', 'shrink'].includes(revisionOriginOf(entry)) ||
    areEqualAtPath(stored, properties, ['Allocation'])
  );
};

/** Whether a rollback has withdrawn the allocation of the last document. The next document must then be able to set it again. */
export const wasSizeRolledBack = async (
  runtime: Pick<Runtime, 'store'>,
  record: GroupRecord,
  { revision }: AppliedDocument,
): Promise<boolean> => {
  const since = record.history.findLast(({ number }) => number >= revision);
  const hasRollback = record.history.some(
    (it) => it.number > revision && revisionOriginOf(it) === 'rollback',
  );
  if (since === undefined || !hasRollback) return false;
  const steps = await readChangesSinceRevision(runtime, record, since);
  const resized = steps.find(({ before, after }) => !areEqualAtPath(before, after, ['Allocation']));
  return revisionOriginOf(resized?.entry) === 'rollback' && !resized?.hasGap;
};
