import type { Classified } from '../../member/classify.js';
import { isHeld } from '../../rollout.js';
import { restoreOf } from '../../volumes/pet-restore.js';
import { seedSlot } from '../../volumes/restore.js';
import { type Blocker, deferred } from '../../wait.js';
import { disksForSlot } from '../capacity/disks-for-slot.js';
import type { Situation } from '../facts/situation.js';

export const asNewVolume = ({ why, ends, problem, cause }: Blocker): Blocker =>
  deferred('new-volume', why, { until: ends.at, ...(problem && { problem }), ...(cause && { cause }) });

/** Keeps a pet until the volumes that the declared config adds are available. */
export const keptForVolumes = (situation: Situation, { member }: Classified): Blocker | undefined => {
  const { group, revision, declared, roll, zones } = situation;
  const { logicalId: slot } = member;
  if (slot === undefined || !declared.has(slot) || member.configHash === revision.spec.configHash)
    return undefined;
  // The successor comes from another revision while the rollout is held, and an evacuation is urgent.
  if (isHeld(roll?.rollout) || zones.leaving.has(member.id)) return undefined;
  // The volumes that a restore brings are not on record until the pet is gone.
  if (restoreOf(group, slot)) return undefined;
  // A seed founds a cluster, so none is created while a member may still lead.
  if (seedSlot(group, revision) !== undefined) return undefined;
  const disks = disksForSlot(situation, slot, revision);
  if (disks.kind === 'deferred') return asNewVolume(disks);
  return disks.kind === 'ready' && disks.missing.length > 0
    ? deferred('new-volume', 'its new volumes are created first')
    : undefined;
};
