import type { GroupRecord } from '../group/group-record.js';
import type { Rollout, RolloutFailure } from '../rollout.js';
import { rolloutFailureOf } from '../rollout.js';

export type RevisionFacts = Pick<GroupRecord, 'history' | 'steady' | 'finished' | 'untried'>;

/** Everything that a group knows about one revision. The parts are independent: a user can roll back from a revision that converged. */
export interface RevisionTrackRecord {
  /**
   * What is known about the revision. `untried`: none of its instances has been healthy. `converged`: the group has converged on
   * it. `tried`: neither is recorded.
   */
  readonly evidence: 'untried' | 'tried' | 'converged';
  /** Why its rollout failed, unless the group converged under it or an old member's drain was at fault. */
  readonly failure: RolloutFailure | undefined;
  readonly rolledBackFrom: boolean;
}

/** Answers whether a revision is good (docs/internals/protocol/rollouts.md#good-revisions). Failures are found only in the given `rollouts`, newest first. */
export const trackRecordOfRevision = (
  { history, steady, finished = [], untried = [] }: RevisionFacts,
  number: number,
  rollouts: readonly Rollout[] = [],
): RevisionTrackRecord => {
  const rolledBackFrom = history.some((entry) => entry.number === number && (entry.left || entry.imagesLeft));
  // Check `steady` too, because a stored group may lack the list `finished`.
  if (finished.includes(number) || steady?.number === number)
    return { evidence: 'converged', failure: undefined, rolledBackFrom };
  const failure = rollouts
    .flatMap((rollout) => (covers(history, rollout, number) ? (rolloutFailureOf(rollout) ?? []) : []))
    .find(({ drain }) => !drain);
  return { evidence: untried.includes(number) ? 'untried' : 'tried', failure, rolledBackFrom };
};

export const hasRevisionConverged = (group: RevisionFacts, number: number): boolean =>
  trackRecordOfRevision(group, number).evidence === 'converged';

export const isRevisionWithdrawn = (group: RevisionFacts, number: number): boolean =>
  trackRecordOfRevision(group, number).rolledBackFrom;

/**
 * Whether a rollout covers this revision. A rollout continues under commits that keep its config, such as a scale, so it covers
 * those revisions too.
 */
const covers = (history: GroupRecord['history'], rollout: Rollout, number: number): boolean => {
  const last = rollout.failedRevision ?? rollout.to;
  const span = history.filter((entry) => number <= entry.number && entry.number <= last);
  return (
    number > rollout.from &&
    span[0]?.number === last &&
    span.every(({ configHash }) => configHash === span[0]?.configHash)
  );
};
