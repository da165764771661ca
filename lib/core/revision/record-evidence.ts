import type { Instant } from '../base/ids.js';
import type { GroupRecord } from '../group/group-record.js';
import type { Plan } from '../plan.js';
import type { Revision } from '../spec/group-spec.js';
import { resolvedOf, withServed } from '../spec/resolved.js';
import { hasConverged } from './revision-standing.js';
import { revisionKey, untriedRevisions } from './untried.js';

type Evidence = Pick<GroupRecord, 'finished' | 'steady' | 'basis' | 'served' | 'tried' | 'untried'>;

/**
 * A revision that has converged or rolled out, with every member running it, becomes the one to heal from and to roll back to. Its
 * images count as served, for groups that take theirs from this one. A revision that no instance runs has proved nothing.
 */
export const steadyOf = (group: GroupRecord, declared: Revision, plan: Plan, now: Instant): Evidence => {
  if (!plan.provesRevision) return {};
  const { revision, finished = [], steady, specHash, configHash } = group;
  const earlier = group.history
    .map(({ number }) => number)
    .filter((number) => number !== revision && hasConverged(group, number));
  const served = withServed(group.served, resolvedOf(declared), now);
  return {
    ...(finished.includes(revision) ? {} : { finished: [revision, ...earlier] }),
    ...(steady?.specHash === specHash
      ? {}
      : { steady: { number: revision, specHash, configHash }, basis: undefined }),
    ...(served === undefined || served === group.served ? {} : { served }),
  };
};

/** Remembers that the revision had a healthy instance, since the group may scale to zero before it converges. */
export const triedOf = (group: GroupRecord, revision: Revision, plan: Plan): Evidence => {
  if (group.watch !== 'watched') return {};
  const tried = plan.untried ? group.tried : revisionKey(revision);
  const untried = untriedRevisions(group, revision.number, plan.untried === true);
  return {
    ...(tried === group.tried ? {} : { tried }),
    ...(untried.join() === (group.untried ?? []).join()
      ? {}
      : { untried: untried.length === 0 ? undefined : untried }),
  };
};

/** Whether `triedOf` has recorded a healthy instance for this revision. */
export const hasBooted = (group: GroupRecord, revision: Revision): boolean =>
  group.tried === revisionKey(revision);
