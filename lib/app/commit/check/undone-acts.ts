/**
 * Finds a document's conflicts with an operator's actions that change no spec: an unwatch or a stopped update
 * (docs/internals/protocol/rollouts.md#conflicts).
 */

import type { InputIssue } from '../../../core/base/issue.js';
import type { Json } from '../../../core/base/json.js';
import { areEqualAtPath, changedPaths, type KeyPath } from '../../../core/base/json-path.js';
import type { CommittedRevision, GroupRecord } from '../../../core/group/group-record.js';
import { isSettingPath, isSizePath } from '../../../core/revision/compare-documents.js';
import { revisionOriginOf } from '../../../core/revision/origin.js';
import { STOPPED_BY_USER_REASON } from '../../../core/rollout.js';
import { hashedConfigParts } from '../../../core/spec/config-hash.js';
import type { StoredSpec } from '../../../core/spec/group-spec.js';
import { resolvedAliasesOf } from '../../../core/spec/resolved.js';
import { keyPathsText } from '../../../core/text/key-names.js';
import type { Runtime } from '../../runtime.js';
import type { CommitEffects } from '../commit-effects.js';
import { lastAppliedFile } from '../last-applied.js';

export interface ConflictLine {
  readonly path: string;
  readonly text: string;
  /** The way to resolve the conflict without `Allow`. */
  readonly remedy: string;
}

export const ALLOW_OVERWRITE_TEXT = '"Allow": ["overwrite"]';

export const copyLiveValuesText = (id: string): string =>
  `copy the live values from holdfast group inspect ${id} into the file`;

/** Returns a conflict with its two remedies. `--yes` is not among them, because it would also confirm a shrink. */
export const conflictIssue = ({ path, text, remedy }: ConflictLine): InputIssue => ({
  path,
  message: `${text}; ${remedy}, or add ${ALLOW_OVERWRITE_TEXT}`,
});

/** Whether `group rollback` has made this rollback's revision. An automatic rollback records no target in `restores`. */
export const isOperatorRollback = ({ restores, ofStack, reverts }: CommittedRevision): boolean =>
  restores !== undefined && !ofStack && !reverts;

/** Whether overwriting these keys undoes a person's change. A size does not count, because a shrink has its own question. */
export const undoesOperator = (entry: CommittedRevision | undefined, paths: readonly KeyPath[]): boolean =>
  (entry === undefined || revisionOriginOf(entry) !== 'rollback' || isOperatorRollback(entry)) &&
  paths.some((path) => isSettingPath(path) && !isSizePath(path));

/**
 * Reports a conflict if the document would resume managing a group that an operator has unwatched. A group's first file has no
 * conflict, because deleting a CloudFormation resource also unwatches a group, which a file may then take over.
 */
export const unwatchConflicts = (record: GroupRecord): readonly ConflictLine[] =>
  record.watch === 'free' && (lastAppliedFile(record) !== undefined || record.restored)
    ? [
        {
          path: '',
          text: 'Undoes the unwatch: conflict, because Holdfast would repair and terminate its instances again',
          remedy: `run holdfast group watch ${record.id} first`,
        },
      ]
    : [];

/**
 * Reports a conflict if the document rolls out all changes of a release that an operator has stopped. A document that differs in
 * any of them may be its fix, and is no conflict.
 */
export const stopUpdateConflicts = async (
  { store }: Pick<Runtime, 'store'>,
  { id, rollout, history, configHash }: GroupRecord,
  { before, stored, rollsAnew }: CommitEffects,
): Promise<readonly ConflictLine[]> => {
  const isStopped = rollout?.status === 'stopped' && rollout.reason === STOPPED_BY_USER_REASON;
  if (!isStopped || rollout.isRollback || rollout.configHash !== configHash || !before || !rollsAnew)
    return [];
  const from = history.find(({ number }) => number === rollout.from);
  const earlier = from && (await store.spec(id, from.specHash));
  if (earlier === undefined) return [];
  const [was, stopped, next] = [
    launchedConfigAndImages(earlier),
    launchedConfigAndImages(before),
    launchedConfigAndImages(stored),
  ];
  const changes = changedPaths(was, stopped);
  if (changes.length === 0 || !changes.every((path) => areEqualAtPath(stopped, next, path))) return [];
  const keys = changes.filter(([key]) => key !== 'images');
  const what = keys.length === 0 ? 'images' : keyPathsText(keys);
  return [
    {
      path: '',
      text: `Undoes the stop-update of revision ${rollout.to}: conflict, because the new rollout keeps its ${what}`,
      remedy: 'take that change back',
    },
  ];
};

/** Returns the config together with the images behind its aliases, since a `Refresh` or a restart changes only the images. */
const launchedConfigAndImages = (spec: Pick<StoredSpec, 'properties' | 'pins'>): Json => ({
  ...hashedConfigParts(spec.properties),
  images: resolvedAliasesOf(spec),
});
