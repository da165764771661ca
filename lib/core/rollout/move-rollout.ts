import { type ClockOrInstant, instantOf } from '../base/plan-clock.js';
import type { GroupRecord } from '../group/group-record.js';
import type { Observation } from '../group/observation.js';
import { type ClassifiedMember, classifyMembers } from '../member/classify.js';
import { countsTowardsGroupSize } from '../member/standing.js';
import { fallbackRevisionOf, isRevisionUntried } from '../revision/untried.js';
import { isRolloutRunning, isRolloutSuspended, type Rollout } from '../rollout.js';
import { declaredSize, type Revision } from '../spec/group-spec.js';
import { type AdvancedRollout, advanceRollout } from './advance-rollout.js';
import { beginRollout } from './begin-rollout.js';
import { effectiveAllocation, type RolloutFacts, rolloutFacts } from './rollout-facts.js';

/** The state of a group's rollout after one planning step, with the members classified according to that state. */
export interface RolloutStep {
  /** The classified members, oldest first. */
  readonly members: readonly ClassifiedMember[];
  readonly facts: RolloutFacts;
  /** No instance of the declared revision has been healthy yet. */
  readonly untried: boolean;
  /** The last converged revision, if its instances would differ from those of the declared one. */
  readonly fallback: Revision | undefined;
  /** The updated rollout; absent if the group has never had one. */
  readonly advanced?: AdvancedRollout;
  /** The rollout that a new one has superseded. */
  readonly superseded?: Rollout;
}

/** Begins the rollout that a group needs, or advances its current one. `tries`: the group needs a launch, and its revision is untried. */
export const beginOrAdvanceRollout = (
  group: GroupRecord,
  revision: Revision,
  observed: Observation,
  now: ClockOrInstant,
  tries = false,
): RolloutStep => {
  const { spec } = revision;
  const first = classifyMembers(observed.members, group, revision, now);
  const { rollout, superseded } = beginRollout(
    group,
    revision,
    rolloutFacts(first, group),
    instantOf(now),
    observed.freshId,
    tries,
  );
  const isOther = rollout?.id !== group.rollout?.id;
  const members = isOther ? classifyMembers(observed.members, group, revision, now, rollout) : first;
  const facts = rolloutFacts(members, group);
  const size = declaredSize(effectiveAllocation(spec, group, rollout, members));
  const fallback = fallbackRevisionOf(group, revision, observed.steady);
  const untried = group.watch === 'watched' && isRevisionUntried(group, revision, fallback, members);
  const advanced =
    rollout &&
    advanceRollout(rollout, {
      group,
      revision,
      spec,
      members,
      facts,
      observed,
      fallback,
      untried,
      tries,
      size,
      now,
    });
  return {
    members,
    facts,
    untried,
    fallback,
    ...(advanced === undefined ? {} : { advanced }),
    ...(superseded === undefined ? {} : { superseded }),
  };
};

/**
 * Whether a launch must start a rollout that tests the untried revision. It must not if members were adopted with another config,
 * since they would count as its canary. Nor in a quorum without older members, where a canary cannot become healthy.
 */
export const needsTrialRollout = (
  { untried, fallback, advanced, members, facts }: RolloutStep,
  { quorum }: Revision,
): boolean =>
  untried &&
  fallback !== undefined &&
  !isRolloutRunning(advanced?.rollout) &&
  !isRolloutSuspended(advanced?.rollout) &&
  !members.some((entry) => entry.adoptedAsIs && countsTowardsGroupSize(entry)) &&
  (quorum === undefined || facts.outdated > 0);
