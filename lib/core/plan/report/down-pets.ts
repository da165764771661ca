/** Tracks how long each pet has been out of service (docs/internals/protocol/health.md#pets-in-a-rollout). */

import type { LogicalId } from '../../base/ids.js';
import { DIVERGED_AFTER_MS, type DownPet, type ServiceShortfall } from '../../group/group-status.js';
import type { ClassifiedMember } from '../../member/classify.js';
import { wasEverHealthy } from '../../member/instance.js';
import { countsTowardsGroupSize, isStoppedOrStandby } from '../../member/standing.js';
import type { Problem } from '../../problem/problem.js';
import { rollbackTarget } from '../../revision/rollback-target.js';
import { addNewerDataToProblem } from '../../rollout/newer-data.js';
import { isRolloutRunning } from '../../rollout.js';
import type { PlanSituation } from '../facts/situation.js';
import { missingVolumeProblem } from './data-problems.js';
import { countsAsInService } from './shortfall.js';

/**
 * The maximum number of out-of-service pets that the status stores, longest outage first. The downtime of a further pet is measured
 * only from when one of these recovers.
 */
export const MAX_DOWN_PETS = 5;
/** The default `DrainTimeout`. */
const USUAL_DRAIN_SECONDS = 300;

/**
 * Returns the pets that were healthy and are now out of service, longest outage first. Neither a commit nor a launch resets a pet's
 * downtime.
 */
export const findDownPets = (situation: PlanSituation): readonly DownPet[] => {
  const { group, allocation, members, declared, now } = situation;
  if (group.watch !== 'watched' || allocation.kind === 'size') return [];
  const placesOf = (holds: (entry: ClassifiedMember) => boolean): ReadonlySet<LogicalId | undefined> =>
    new Set(members.filter(holds).map(({ member }) => member.logicalId));
  const up = placesOf(
    (it) => countsAsInService(it) || isStoppedOrStandby(it) || servesWhileDraining(situation, it),
  );
  const down = allocation.logicalIds.filter((name) => declared.has(name) && !up.has(name));
  if (down.length === 0) return [];
  const served = placesOf(({ member }) => wasEverHealthy(member));
  // A failed pet that has not been replaced yet is not down because of the rollout, so the rollout's disruption budget does not
  // cover it.
  const unreplaced = placesOf((it) => countsTowardsGroupSize(it) && it.member.everHealthy && !it.proving);
  const stored = new Map(group.status.downPets?.map((pet) => [pet.name, pet]));
  return down
    .flatMap(
      (name): DownPet | [] => stored.get(name) ?? (served.has(name) ? { name, since: now.instant } : []),
    )
    .sort((a, b) => a.since - b.since || Number(stored.has(b.name)) - Number(stored.has(a.name)))
    .slice(0, MAX_DOWN_PETS)
    .map((pet) => {
      const isHeld = isRolloutRunning(group.rollout) && !unreplaced.has(pet.name);
      const next = isHeld ? { rolloutAt: now.instant, ...pet } : pet;
      if (next.rolloutAt === undefined || next.overdueAt !== undefined) return next;
      return now.reached(next.since + maxPetDownMs(situation)) ? { ...next, overdueAt: now.instant } : next;
    });
};

/**
 * Whether a leaving member is still in service. Until its deregistration, a member that waits for its hook or its drain is still at
 * work.
 */
const servesWhileDraining = ({ group }: PlanSituation, { bucket, member }: ClassifiedMember): boolean =>
  bucket === 'leaving' &&
  member.state === 'running' &&
  member.health !== 'unhealthy' &&
  wasEverHealthy(member) &&
  group.orders.some(
    (it) => it.kind === 'drain' && it.instance === member.id && it.deregisteredAt === undefined,
  );

/**
 * Returns how long a rollout may keep a pet down: `HealthTimeout`, plus the longer waits that the document asks for. Otherwise each
 * healthy rollout with them would raise the alarm.
 */
const maxPetDownMs = ({ spec: { updating, hooks }, revision }: PlanSituation): number => {
  const afterDeregistration =
    Math.max(0, updating.drainTimeoutSeconds - USUAL_DRAIN_SECONDS) + (hooks?.beforeEnd?.timeoutSeconds ?? 0);
  const seconds =
    updating.healthTimeoutSeconds +
    (revision.targetGroups === undefined ? 0 : afterDeregistration) +
    (revision.pins.capabilities?.provisionSeconds ?? 0) +
    (hooks?.beforeService?.timeoutSeconds ?? 0);
  return seconds * 1000;
};

/**
 * Returns the group's shortfall of members in service, marked as overdue if any pet has been down for too long. That applies even
 * if the disruption budget allows the pet's absence.
 */
export const markShortfallOverdueForPets = (
  shortfall: ServiceShortfall | undefined,
  pets: readonly DownPet[],
): ServiceShortfall | undefined => {
  const pet = pets.find(({ overdueAt }) => overdueAt !== undefined);
  if (pet === undefined || shortfall?.overdueAt !== undefined) return shortfall;
  return { since: pet.since, places: shortfall?.places ?? 1, overdueAt: pet.overdueAt };
};

/** Describes the pet that has been down longest, of those that a rollout began to replace; `undefined` if there is none. */
export const downPetsText = (pets: readonly DownPet[]): string | undefined => {
  const [first, ...others] = pets.filter(({ rolloutAt }) => rolloutAt !== undefined);
  const more = others.length === 0 ? '' : ', like other pets';
  return first && `pet ${first.name} has been down since ${new Date(first.since).toISOString()}${more}`;
};

/**
 * Returns the notice that a running rollout has kept a pet down. A rollout that has stopped, and a lost quorum, have problems of
 * their own.
 */
export const petDownProblem = (situation: PlanSituation): Problem | undefined => {
  const { group, members, now } = situation;
  const { rollout } = group;
  if (!isRolloutRunning(rollout) || group.status.quorumLost !== undefined) return undefined;
  const pets = findDownPets(situation);
  const pet = pets.find(({ rolloutAt }) => rolloutAt !== undefined);
  if (pet?.rolloutAt === undefined || !now.reached(pet.since + DIVERGED_AFTER_MS)) return undefined;
  const successor = members.find(
    (it) => it.member.logicalId === pet.name && countsTowardsGroupSize(it),
  )?.member;
  // A missing volume has its own problem, and no rollback brings it back.
  if (successor !== undefined && missingVolumeProblem(situation)?.instance === successor.id) return undefined;
  const state =
    successor === undefined
      ? 'it has no successor yet'
      : `${successor.id} is not healthy (${successor.checks?.reason ?? successor.healthReason})`;
  // Suggest a rollback only ten minutes after the rollout reached the pet, because the rollout may be repairing an earlier outage.
  const isSuspect =
    !rollout.isRollback &&
    !('why' in rollbackTarget(group)) &&
    now.reached(pet.rolloutAt + DIVERGED_AFTER_MS);
  const problem: Problem = {
    name: 'pet down',
    why: `${downPetsText(pets)}; in the rollout to revision ${rollout.to}, ${state}`,
    cause: { kind: 'pet-down', since: pet.since },
    ...(successor && { instance: successor.id }),
    ...(isSuspect && { canRollBack: true }),
  };
  return addNewerDataToProblem(problem, group, rollout);
};
