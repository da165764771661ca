import type { CommittedRevision, GroupRecord, SteadyRevision } from '../group/group-record.js';
import { originOf } from './origin.js';
import type { RevisionFacts } from './revision-standing.js';
import { hasConverged, revisionStanding } from './revision-standing.js';

export type RevisionHistory = RevisionFacts & Pick<GroupRecord, 'specHash' | 'configHash'>;

/**
 * The default target of a rollback, or why there is none: the last revision that converged, was not rolled back from, and has
 * another config (or the images from before a `Refresh`). During an unfinished restart, it is the revision before the restart. A
 * second rollback in a row has no target, so that a script that retries goes back only once.
 */
export const rollbackTarget = (record: RevisionHistory): SteadyRevision | { readonly why: string } => {
  const { history, steady, configHash } = record;
  // A restart of an unchanged spec converges without becoming the steady revision.
  const lastConverged = history.find(({ number }) => hasConverged(record, number))?.number ?? 0;
  const isRestarted =
    steady !== undefined &&
    steady.configHash === configHash &&
    steady.specHash !== record.specHash &&
    history.some(
      (entry) =>
        entry.number > lastConverged && (originOf(entry) === 'restart' || originOf(entry) === 'refresh'),
    );
  if (isRestarted) return steady;
  const other = history.findIndex((entry) => entry.configHash !== configHash);
  const inForce = other < 0 ? history : history.slice(0, other);
  const rollback = inForce.find((entry) => originOf(entry) === 'rollback');
  if (rollback !== undefined) return { why: `revision ${rollback.number} was a rollback already` };
  const isKnown = history.some(({ number }) => number === steady?.number);
  const candidates = [
    ...history.filter(({ number }) => {
      const { evidence, rolledBackFrom } = revisionStanding(record, number);
      return evidence === 'converged' && !rolledBackFrom;
    }),
    ...(steady === undefined || isKnown ? [] : [steady]),
  ];
  const refresh = inForce.find((entry) => originOf(entry) === 'refresh');
  const found = candidates.find((revision) =>
    refresh === undefined ? revision.configHash !== configHash : revision.number < refresh.number,
  );
  return found ?? { why: 'no revision with another config has converged' };
};

/** The rollback that requested the group's last roll. A later commit that replaces no member, such as a scale, does not end it. */
export const currentRollback = ({
  history,
  rollsSince,
}: Pick<GroupRecord, 'history' | 'rollsSince'>): CommittedRevision | undefined =>
  history.find((entry) => entry.number === rollsSince && originOf(entry) === 'rollback');
