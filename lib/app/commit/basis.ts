import { ConflictError } from '../../core/base/errors.js';
import type { GroupId } from '../../core/base/ids.js';
import type { GroupRecord, WatchState } from '../../core/group/group-record.js';

/**
 * The source of a commit's specs. A `document` replaces whatever is in force. Specs that were derived from a
 * stored revision are written only while the group still has that revision and watch state: later they would undo a commit,
 * an unwatch or a destroy.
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

/** Runs a command again from its first read when it lost a race. For commands that mean the same on any revision. */
export const retryOnLatestRevision = async <Answer>(run: () => Promise<Answer>): Promise<Answer> => {
  for (let tries = 1; ; tries += 1) {
    try {
      return await run();
    } catch (error) {
      if (!(error instanceof GroupChangedMeanwhileError) || tries >= MAX_STALE_BASIS_TRIES) throw error;
    }
  }
};
