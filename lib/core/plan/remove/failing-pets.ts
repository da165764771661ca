/**
 * A pet has no stand-in, so a removal must not rely on the stored health of the other pets: one may have died since its last check.
 * Its first failures are below `UnhealthyThreshold`, and leave it recorded as healthy.
 */

import type { InstanceId } from '../../base/ids.js';
import type { ClassifiedMember } from '../../member/classify.js';
import { temporaryBlocker, type WorkBlocker } from '../../wait.js';
import type { PlanSituation } from '../facts/situation.js';
import type { MinimumAvailable, RemovalProgress } from './removal.js';

const petsInService = ({ spec, members }: PlanSituation): readonly ClassifiedMember[] =>
  spec.allocation.kind === 'logicalIds' ? members.filter(({ service }) => service === 'yes') : [];

/**
 * Whether the pass must check all pets before it removes the members in `removed`. It checks once, and once more if a pet that stays
 * has failed. A repeated check is not repeated again, because among many pets with flaky checks one nearly always fails.
 */
export const needsCheckOfPets = (situation: PlanSituation, removed: ReadonlySet<InstanceId>): boolean => {
  const kept = petsInService(situation).filter(({ member }) => !removed.has(member.id));
  const failures = situation.observed.belowThreshold;
  if (failures === undefined) return kept.length > 0;
  return failures.before.size === 0 && kept.some(({ member }) => failures.last.has(member.id));
};

/**
 * Blocks a removal if the minimum available depends on pets that have failed two checks of this pass in a row. The wait ends when they
 * pass, or are unhealthy. A single failure blocks nothing, because a flaky check would then stall a rollout.
 */
export const failingPetBlocker = (
  situation: PlanSituation,
  entry: ClassifiedMember,
  { places, taken }: RemovalProgress,
  floor: MinimumAvailable | undefined,
): WorkBlocker | undefined => {
  const failures = situation.observed.belowThreshold;
  if (!failures?.before.size || floor === undefined || !places.mayCost(entry)) return undefined;
  const failing = petsInService(situation)
    .filter((other) => other !== entry && !taken.has(other))
    .map(({ member }) => member.id)
    .filter((id) => failures.last.has(id) && failures.before.has(id));
  const [first] = failing;
  return first === undefined || places.without(entry) - failing.length >= floor.least
    ? undefined
    : temporaryBlocker('checked', `${first} may be down: ${failures.last.get(first)}`);
};
