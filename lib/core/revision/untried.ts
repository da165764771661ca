import { contentHash } from '../base/content-hash.js';
import type { GroupRecord } from '../group/group-record.js';
import type { ClassifiedMember } from '../member/classify.js';
import type { Revision } from '../spec/group-spec.js';
import { areSameResolutions, resolvedAliasesOf } from '../spec/resolved.js';
import { revisionOriginOf } from './origin.js';
import { hasRevisionConverged, trackRecordOfRevision } from './revision-standing.js';

/** Returns a key for the instances that a revision launches: a hash of its config hash, and the images that its aliases resolved to. */
export const revisionKey = (revision: Revision): string =>
  contentHash([revision.spec.configHash, resolvedAliasesOf(revision)]);

/**
 * Returns the last converged (steady) revision if its instances would differ from those of the declared one. With the same config
 * hash, they differ only after a restart with other images.
 */
export const fallbackRevisionOf = (
  { restartBefore }: Pick<GroupRecord, 'restartBefore'>,
  declared: Revision,
  steady: Revision | undefined,
): Revision | undefined => {
  if (steady?.spec.configHash !== declared.spec.configHash) return steady;
  const hasOtherImages = !areSameResolutions(resolvedAliasesOf(steady), resolvedAliasesOf(declared));
  return restartBefore !== undefined && hasOtherImages ? steady : undefined;
};

/** Whether the declared revision launches the same instances as the steady one. */
export const launchesSameAsSteadyRevision = (
  { steady }: Pick<GroupRecord, 'steady'>,
  { configHash }: Pick<GroupRecord, 'configHash'>,
  fallback: Revision | undefined,
): boolean => steady?.configHash === configHash && fallback === undefined;

/** Whether no instance of the declared revision has been healthy yet (docs/internals/protocol/rollouts.md#untried-revisions). */
export const isRevisionUntried = (
  group: GroupRecord,
  declared: Revision,
  fallback: Revision | undefined,
  members: readonly ClassifiedMember[],
): boolean => {
  if (
    launchesSameAsSteadyRevision(group, declared.spec, fallback) ||
    members.some(isEvidence) ||
    repeatsConverged(group)
  )
    return false;
  return group.tried === undefined || group.tried !== revisionKey(declared);
};

const isEvidence = ({ bucket, finished, outdated, adoptedAsIs }: ClassifiedMember): boolean =>
  (bucket === 'healthy' || finished) && !outdated && !adoptedAsIs;

/** Whether the group converged under the same spec before. A rollback may have changed that spec's size. */
const repeatsConverged = (group: GroupRecord): boolean => {
  const { history, specHash, configHash } = group;
  const restored = history[0]?.restores;
  // A rollback to a revision that never had a healthy instance does not count, even if its config converged: a failed image
  // `Refresh` has the same config hash as a good revision.
  const restoresUntried =
    restored !== undefined && trackRecordOfRevision(group, restored).evidence === 'untried';
  const restoresConfig = revisionOriginOf(history[0]) === 'rollback' && !restoresUntried;
  return history.some(
    (entry) =>
      (entry.specHash === specHash || (restoresConfig && entry.configHash === configHash)) &&
      hasRevisionConverged(group, entry.number),
  );
};

/**
 * Returns the numbers of the revisions that never had a healthy instance, updated after a plan for revision `number`. All revisions
 * since members last had to be replaced launch the same instances, so they leave the list together. Their config hash is compared
 * too, because a commit after an unwatch can change it without replacements.
 */
export const untriedRevisions = (
  { history, untried = [], rollsSince = 0 }: Pick<GroupRecord, 'history' | 'untried' | 'rollsSince'>,
  number: number,
  isStillUntried: boolean,
): readonly number[] => {
  const declared = history.find((entry) => entry.number === number)?.configHash;
  return history
    .filter(({ number: it, configHash }) =>
      isStillUntried
        ? it === number || untried.includes(it)
        : untried.includes(it) && (it < rollsSince || configHash !== declared),
    )
    .map((entry) => entry.number);
};
