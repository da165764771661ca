import { NotFoundError, RefusedError } from '../../core/base/errors.js';
import type { GroupRecord, SteadyRevision } from '../../core/group/group-record.js';
import { isOfDestroyedGroup } from '../../core/revision/history.js';
import {
  type RevisionHistory,
  revisionReplacedByRevert,
  rollbackTarget,
} from '../../core/revision/rollback-target.js';

type RollbackHistory = RevisionHistory &
  Pick<GroupRecord, 'id' | 'revision' | 'createdAgain'> &
  Partial<Pick<GroupRecord, 'status'>>;

/**
 * Returns the revision that a rollback restores by default.
 * @throws {RefusedError} if there is none. The message lists the revisions to choose from, except those in `failed`.
 */
export const requireRollbackTarget = (
  record: RollbackHistory,
  failed: readonly number[] = [],
): SteadyRevision => {
  const target = rollbackTarget(record);
  if ('why' in target) throw noRollbackTargetError(record, target.why, failed);
  return target;
};

const noRollbackTargetError = (
  record: RollbackHistory,
  why: string,
  failed: readonly number[],
): RefusedError => {
  const { id, revision, history, configHash } = record;
  const { toKeep } = record.status ?? {};
  if (toKeep?.by === 'rollback')
    return new RefusedError(
      `nothing to roll back to: ${why}; to keep the revision that all healthy members run: holdfast group rollback ${id} ${toKeep.revision}`,
    );
  const numbers = history
    .filter((entry) => entry.configHash !== configHash)
    .map(({ number }) => number)
    .filter(
      (number) => number !== revision && !failed.includes(number) && !isOfDestroyedGroup(record, number),
    );
  const choice =
    numbers.length === 0
      ? ''
      : `; or name one of ${numbers.join(', ')}: holdfast group rollback ${id} ${revisionReplacedByRevert(record)?.number ?? 'REVISION'}`;
  return new RefusedError(`nothing to roll back to: ${why}${choice}`);
};

/** Finds a stored revision by its number. @throws {NotFoundError} naming the known revisions. */
export const requireStoredRevision = (
  { id, steady, history }: Pick<GroupRecord, 'id' | 'steady' | 'history'>,
  number: number,
): SteadyRevision => {
  const known: readonly SteadyRevision[] = [...history, ...(steady === undefined ? [] : [steady])];
  const found = known.find((revision) => revision.number === number);
  if (found !== undefined) return found;
  const numbers = [...new Set(known.map((revision) => revision.number))].sort((a, b) => b - a);
  throw new NotFoundError(`no revision ${number} of group "${id}"; known: ${numbers.join(', ')}`);
};
