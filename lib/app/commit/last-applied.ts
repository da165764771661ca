import type { Json } from '../../core/base/json.js';
import { agreeAt, getAt } from '../../core/base/json-path.js';
import type { CommittedRevision, GroupRecord } from '../../core/group/group-record.js';
import { comparable } from '../../core/group/item-size.js';
import { type AppliedDocument, isSpecOf, markOf } from '../../core/revision/applied-document.js';
import { isFromDocument } from '../../core/revision/history.js';
import { originOf } from '../../core/revision/origin.js';
import type { ParsedSpec } from '../../ports/spec-parser.js';
import type { Runtime } from '../runtime.js';
import { readSteps } from './read-steps.js';

/**
 * The document that `--changed` compares `written` with. Before the first such commit, it is reconstructed from the newest revision
 * from a document, whose stored spec may have taken over a size and an encryption step.
 */
export const lastApplied = async (
  { store }: Pick<Runtime, 'store'>,
  record: GroupRecord,
  written: ParsedSpec,
): Promise<AppliedDocument | undefined> => {
  if (record.applied !== undefined) return record.applied;
  const entry = newestDocument(record);
  const stored = entry && (await store.spec(record.id, entry.specHash))?.properties;
  if (entry === undefined || stored === undefined) return undefined;
  const { allocation, rest } = markOf(written.properties);
  return {
    revision: entry.number,
    rest: isSpecOf(written.properties, stored) ? rest : '',
    allocation: hadAllocation(record, entry, stored, written) ? allocation : '',
  };
};

/** An earlier release may have dropped the document from the history. The oldest revision after the gap then stands for it. */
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
  if (originOf(entry) === 'upload' && upload !== undefined)
    return agreeAt({ ...comparable(upload.allocation) }, { ...comparable(allocation) }, []);
  // An edit in the console also sets `lastDocument`, and only a spec with `Scaling` differs from its document.
  const isExact =
    getAt(stored, ['Scaling']) === undefined && history.some((it) => it.edited && it.number > entry.number);
  if (allocation.kind === 'size' && lastDocument !== undefined && !isExact)
    return allocation.size === lastDocument.size;
  // Without any record of the document's allocation, the group keeps its own.
  return ['scale', 'shrink'].includes(originOf(entry)) || agreeAt(stored, properties, ['Allocation']);
};

/** Whether a rollback has withdrawn the allocation of the last document. The next document must then be able to set it again. */
export const wasSizeRolledBack = async (
  runtime: Pick<Runtime, 'store'>,
  record: GroupRecord,
  { revision }: AppliedDocument,
): Promise<boolean> => {
  const since = record.history.findLast(({ number }) => number >= revision);
  const hasRollback = record.history.some((it) => it.number > revision && originOf(it) === 'rollback');
  if (since === undefined || !hasRollback) return false;
  const steps = await readSteps(runtime, record, since);
  const resized = steps.find(({ before, after }) => !agreeAt(before, after, ['Allocation']));
  return originOf(resized?.entry) === 'rollback' && !resized?.hasGap;
};
