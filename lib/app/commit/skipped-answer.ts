import type { Json } from '../../core/base/json.js';
import { changedPaths, getAtPath } from '../../core/base/json-path.js';
import type { GroupRecord } from '../../core/group/group-record.js';
import { type AppliedDocument, documentAsStored } from '../../core/revision/applied-document.js';
import { driftedPaths } from '../../core/revision/compare-documents.js';
import { describeRevisionChange } from '../../core/revision/describe-change.js';
import { isRolledBack, withdrawnRevisionOfConfig } from '../../core/revision/history.js';
import { hasRevisionConverged } from '../../core/revision/revision-standing.js';
import { isRolloutRunning, isRolloutSuspended } from '../../core/rollout.js';
import { keyPathsText } from '../../core/text/key-names.js';
import type { ParsedSpec } from '../../ports/spec-parser.js';
import type { GroupCommitResult } from '../api-types.js';
import type { Runtime } from '../runtime.js';
import { NEEDLESS_OVERWRITE_WARNING } from './check/check-conflicts.js';
import type { CommitOrigin } from './origin.js';
import { missingSignatures } from './require-signed.js';

/** A group whose document has not changed. */
export interface SkippedGroup {
  readonly written: ParsedSpec;
  readonly origin: CommitOrigin;
  readonly record: GroupRecord;
  readonly applied: AppliedDocument;
}

const ROLLED_BACK_SKIP_WARNING =
  'The document is skipped, because it has not changed and its config was rolled back: revert the file, or add "Allow": ["overwrite"] to try again';

const hasRolledBackConfig = ({ record, applied, written }: SkippedGroup): boolean => {
  const { configHash } = record.history.find(({ number }) => number === applied.revision) ?? written.spec;
  return record.watch !== 'destroyed' && withdrawnRevisionOfConfig(record, configHash) !== undefined;
};

/**
 * Returns the commit result for a group that is skipped because its file is unchanged. It says how the group differs from the file,
 * and names the revision to wait for if an earlier commit with the same `message` created one.
 */
export const skippedGroupResult = async (
  runtime: Runtime,
  skipped: SkippedGroup,
  message: string | undefined,
): Promise<GroupCommitResult> => {
  const { record, origin, written } = skipped;
  const needless = written.spec.allow.includes('overwrite') ? NEEDLESS_OVERWRITE_WARNING : undefined;
  const Warnings = [
    missingSignatures(runtime, record, origin, false),
    hasRolledBackConfig(skipped) ? ROLLED_BACK_SKIP_WARNING : needless,
    unfinishedRollout(record),
  ].filter((it) => it !== undefined);
  const Differs = await differenceFromDocument(runtime, skipped);
  return {
    ID: record.id,
    Plan: ['Noop', ...Warnings].join('\n'),
    Changed: false,
    Destroys: 0,
    Skipped: true,
    ...(origin.strict && isAwaited(skipped, message) && { Revision: skipped.applied.revision }),
    ...(Differs === undefined ? {} : { Differs }),
    Warnings,
  };
};

/**
 * Whether the caller should wait for the revision that an earlier commit with the same message created, so that a rerun CI job
 * reports the outcome of its first run. It need not wait if that revision converged, was not rolled back, and has been superseded.
 */
const isAwaited = ({ record, applied }: SkippedGroup, message: string | undefined): boolean => {
  const entry = record.history.find(({ number }) => number === applied.revision);
  if (message === undefined || entry?.message !== message || record.watch !== 'watched') return false;
  return (
    entry.number === record.revision ||
    !hasRevisionConverged(record, entry.number) ||
    isRolledBack(record, entry)
  );
};

const unfinishedRollout = ({ watch, rollout, status }: GroupRecord): string | undefined => {
  if (watch !== 'watched' || status.converged || !(isRolloutSuspended(rollout) || isRolloutRunning(rollout)))
    return undefined;
  const state = rollout.status === 'failed' ? 'has failed' : `is ${rollout.status.replace('-', ' ')}`;
  return `The rollout to revision ${rollout.to} ${state}: ${rollout.reason}`;
};

const WATCH_STATES = {
  freeing: 'unwatched',
  free: 'unwatched',
  destroying: 'being destroyed',
  destroyed: 'destroyed',
};

/** Says how to apply an unchanged document, or returns `undefined` if its group differs from it only in its size. */
export const howToApplyDocument = async (
  runtime: Runtime,
  written: ParsedSpec,
): Promise<string | undefined> => {
  const record = await runtime.store.read(written.spec.id);
  const anyChange = 'change any value, such as a tag';
  if (record === undefined || record.watch === 'destroyed' || record.watch === 'destroying') return anyChange;
  const live = (await runtime.store.spec(record.id, record.specHash))?.properties ?? null;
  if (record.watch !== 'watched' || driftedPaths(written.properties, live).length > 0)
    return written.spec.allow.includes('overwrite') ? anyChange : 'add "Allow": ["overwrite"]';
  // A document that repeats its previous `Allocation` never overrides a later change of it, so the user must first upload the live
  // logical IDs.
  return exchangesPets(written.properties, live)
    ? `upload it first with the LogicalIDs that holdfast group inspect ${record.id} shows`
    : undefined;
};

/** Whether each of the two documents has a pet that the other lacks. */
const exchangesPets = (one: Json, other: Json): boolean => {
  const petsOf = (properties: Json) => [getAtPath(properties, ['Allocation', 'LogicalIDs']) ?? []].flat();
  const hasOwn = (a: Json, b: Json) => petsOf(a).some((id) => !petsOf(b).includes(id));
  return hasOwn(one, other) && hasOwn(other, one);
};

const differenceFromDocument = async (
  { store }: Runtime,
  { record, written, applied }: SkippedGroup,
): Promise<string | undefined> => {
  if (record.watch !== 'watched') return `the group is ${WATCH_STATES[record.watch]}`;
  const stored = (await store.spec(record.id, record.specHash))?.properties ?? null;
  const paths = changedPaths(stored, documentAsStored(written.properties, stored));
  if (paths.length === 0) return undefined;
  const [last] = record.history.filter(({ number }) => number > applied.revision);
  return `${keyPathsText(paths)}${last === undefined ? '' : `; the last change was ${describeRevisionChange(last)}`}`;
};
