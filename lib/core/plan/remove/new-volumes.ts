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
  // Do not wait for new volumes while the rollout is suspended, since the replacement then uses another revision. Do not wait in an
  // evacuation either, which is urgent.
  if (isRolloutSuspended(roll?.rollout) || zones.leaving.has(member.id)) return undefined;
  // Do not wait during a restore, because the restored volumes are recorded only after the pet is terminated.
  if (restoreInProgressOf(group, slot)) return undefined;
  // A volume restored from a snapshot starts a new cluster, so it must not be created while a member may still be the leader.
  if (petThatStartsFromSnapshot(group, revision) !== undefined) return undefined;
  const disks = checkPetVolumes(situation, slot, revision);
  if (disks.kind === 'deferred') return asNewVolumeBlocker(disks);
  return disks.kind === 'ready' && disks.missing.length > 0
    ? temporaryBlocker('new-volume', 'its new volumes are created first')
    : undefined;
};
