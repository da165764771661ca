import { ConflictError } from '../../core/base/errors.js';
import type { GroupId } from '../../core/base/ids.js';
import type { GroupRecord, WatchState } from '../../core/group/group-record.js';

/**
 * The condition under which a commit may be written. A user's `document` has none, and replaces whatever is current. A spec that
 * was derived from a stored revision requires that the group still has that revision and watch state, or it could undo a later
 * commit, unwatch or destroy.
 */
export type CommitPrecondition = 'document' | StoredBasis;

interface StoredBasis {
  /** 0 for a group that does not exist. */
  readonly revision: number;
  /** The group's watch state; absent where it is unknown. */
  readonly watch?: WatchState;
}

export const unchangedGroupPrecondition = ({ revision, watch }: GroupRecord): StoredBasis => ({
  revision,
  watch,
});

/** Another command changed the group after a command had read it. Nothing was written. */
export class GroupChangedMeanwhileError extends ConflictError {
  constructor(id: GroupId) {
    super(`group "${id}" was changed meanwhile: review it and try again`);
  }
}

export const isPreconditionMet = (basis: CommitPrecondition, record: GroupRecord | undefined): boolean =>
  basis === 'document' ||
  (basis.revision === (record?.revision ?? 0) &&
    (basis.watch === undefined || basis.watch === record?.watch));

const MAX_STALE_BASIS_TRIES = 4;

/**
 * Runs a command again from the start if another command changed the group in between. Use it only for commands that mean the same
 * on any revision.
 */
export const retryOnLatestRevision = async <Answer>(run: () => Promise<Answer>): Promise<Answer> => {
  for (let tries = 1; ; tries += 1) {
    try {
      return await run();
    } catch (error) {
      if (!(error instanceof GroupChangedMeanwhileError) || tries >= MAX_STALE_BASIS_TRIES) throw error;
    }
  }
};
