import type { ClassifiedMember } from '../../member/classify.js';
import { isRolloutSuspended } from '../../rollout.js';
import { restoreInProgressOf } from '../../volumes/pet-restore.js';
import { petThatStartsFromSnapshot } from '../../volumes/restore.js';
import { temporaryBlocker, type WorkBlocker } from '../../wait.js';
import { checkPetVolumes } from '../capacity/disks-for-slot.js';
import type { PlanSituation } from '../facts/situation.js';

export const asNewVolumeBlocker = ({ why, ends, problem, cause }: WorkBlocker): WorkBlocker =>
  temporaryBlocker('new-volume', why, {
    until: ends.at,
    ...(problem && { problem }),
    ...(cause && { cause }),
  });

/** Blocks a pet's termination until the volumes that the declared config adds are available. */
export const newVolumesBlocker = (
  situation: PlanSituation,
  { member }: ClassifiedMember,
): WorkBlocker | undefined => {
  const { group, revision, declared, roll, zones } = situation;
  const { logicalId: slot } = member;
  if (slot === undefined || !declared.has(slot) || member.configHash === revision.spec.configHash)
    return undefined;
  // The successor comes from another revision while the rollout is held, and an evacuation is urgent.
  if (isRolloutSuspended(roll?.rollout) || zones.leaving.has(member.id)) return undefined;
  // The volumes that a restore brings are not on record until the pet is gone.
  if (restoreInProgressOf(group, slot)) return undefined;
  // A seed founds a cluster, so none is created while a member may still lead.
  if (petThatStartsFromSnapshot(group, revision) !== undefined) return undefined;
  const disks = checkPetVolumes(situation, slot, revision);
  if (disks.kind === 'deferred') return asNewVolumeBlocker(disks);
  return disks.kind === 'ready' && disks.missing.length > 0
    ? temporaryBlocker('new-volume', 'its new volumes are created first')
    : undefined;
};
