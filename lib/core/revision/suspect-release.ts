import type { Instant } from '../base/ids.js';
import type { CommittedRevision, GroupRecord, SteadyRevision } from '../group/group-record.js';
import { isOfPredecessor } from './history.js';
import { originOf } from './origin.js';
import { hasConverged } from './revision-standing.js';
import { rollbackTarget } from './rollback-target.js';

/** A release whose instances fail some time after their boot has converged, and is suspect nevertheless. */
export const SUSPECT_FOR_MS = 6 * 3_600_000;

/**
 * The revision to roll back to, if failures began `since` soon after a new config or image. `isNamed`: it is not the default target,
 * which skips a restart that has converged.
 */
export const beforeSuspectRelease = (
  group: GroupRecord,
  since: Instant,
): { readonly target: SteadyRevision; readonly isNamed: boolean } | undefined => {
  const { history, rollout, rollsSince } = group;
  const index = history.findIndex((entry, at) => changesInstances(entry, history[at + 1]));
  const [release, previous] = [history[index], history[index + 1]];
  if (!release || !previous || originOf(release) === 'rollback' || isOfPredecessor(group, previous.number))
    return undefined;
  const isOwn = rollout !== undefined && rollsSince === release.number;
  const rolledOutAt = Math.max(release.at, isOwn ? (rollout.endedAt ?? rollout.progressedAt) : 0);
  if (since < release.at || since >= rolledOutAt + SUSPECT_FOR_MS) return undefined;
  const found = rollbackTarget(group);
  const usual = 'why' in found ? undefined : found;
  if (originOf(release) !== 'restart' || usual?.specHash === previous.specHash)
    return usual && { target: usual, isNamed: false };
  const target = history.slice(index + 1).find(({ number, left }) => !left && hasConverged(group, number));
  return target && { target, isNamed: true };
};

/** A restart stores another spec only if a name in it resolves to another value. */
const changesInstances = (entry: CommittedRevision, previous: CommittedRevision | undefined): boolean =>
  entry.configHash !== previous?.configHash ||
  ['refresh', 'rollback'].includes(originOf(entry)) ||
  (originOf(entry) === 'restart' &&
    previous.number === entry.number - 1 &&
    entry.specHash !== previous.specHash);
