import type { LogicalId } from '../../../core/base/ids.js';
import { groupEvent } from '../../../core/group/group-event.js';
import { volumesClaimedByPet } from '../../../core/volumes/claimed-volumes.js';
import { findPartialRestore, restoreInProgressOf } from '../../../core/volumes/pet-restore.js';
import { isSeedVolume } from '../../../core/volumes/restore.js';
import { type SnapshotDescription, volumesSnapshottedTogether } from '../../../core/volumes/snapshots.js';
import { isTaggedBlank, type VolumeRecord } from '../../../core/volumes/volume.js';
import { publishEvents } from '../../publish-events.js';
import { type PassState, saveGroupRecord } from '../pass-state.js';
import { undefinedIfAwsCallFails } from '../unless-call-fails.js';
import { volumesOfFallbackRevisions } from './fallback-volumes.js';
import { blankVolumeFlags, newVolumeRecord } from './volume-records.js';

/** Adopts the volumes whose tags name a declared pet that has none on record, as after the loss of the table. */
export const adoptTaggedVolumes = async (state: PassState): Promise<void> => {
  const { group, revision, volumes: seen = [], runtime } = state;
  const { allocation } = revision.spec;
  if (allocation.kind === 'size') return;
  const needed = [...(revision.volumes ?? []), ...(await volumesOfFallbackRevisions(state))];
  const names = [...new Set(needed.map(({ name }) => name))];
  const pets = allocation.logicalIds
    .filter((slot) => !restoreInProgressOf(group, slot) && !findPartialRestore(group, revision, seen, slot))
    .map((slot) => ({ slot, ...volumesClaimedByPet(state, slot, names) }))
    .filter(({ claimed }) => claimed.length > 0);
  const doubtful = pets.filter(({ lacking }) => lacking.length > 0).map(({ slot }) => slot);
  const snapshots = doubtful.length === 0 ? [] : await snapshotsOf(state, doubtful);
  const volumes = [...(group.volumes ?? [])];
  const soFar = { ...state, group: { ...group, volumes } };
  const found: VolumeRecord[] = [];
  for (const { slot, claimed, lacking } of pets) {
    if (snapshots === undefined && lacking.length > 0) continue;
    const before = volumes.length;
    for (const { name, volume } of claimed)
      volumes.push({
        ...newVolumeRecord(soFar, slot, name, volume),
        ...(isSeedVolume(revision, name, volume.snapshot) && { restored: true }),
        ...(isTaggedBlank(volume) && blankVolumeFlags(state)),
      });
    found.push(...volumes.slice(before));
    // Volumes that the pet's snapshots show it once had are recorded although they are gone, which blocks its launch. Otherwise an
    // empty volume would be created beside the adopted ones.
    const own = claimed.map(({ volume }) => volume);
    for (const { name, at, ...volume } of volumesSnapshottedTogether(snapshots ?? [], slot, own))
      if (lacking.includes(name)) volumes.push({ ...newVolumeRecord(soFar, slot, name, volume), at });
  }
  if (found.length === 0) return;
  await saveGroupRecord(state, { volumes }, true);
  const now = runtime.clock.now();
  await publishEvents(
    runtime,
    found.map(({ id, slot, name }) =>
      groupEvent(now, 'volume.adopted', group.id, `${id} is volume "${name}" of ${slot}`, { what: id }),
    ),
  );
};

/**
 * Lists these pets' snapshots. A denied call counts as no snapshots, because the denial may be permanent.
 * @returns `undefined` if the call failed otherwise, so that a later pass must ask again.
 */
const snapshotsOf = async (
  state: PassState,
  slots: readonly LogicalId[],
): Promise<readonly SnapshotDescription[] | undefined> => {
  const { snapshots, failures } = state.runtime;
  const listing = snapshots
    .ofSets(state.group.id, { slots })
    .catch((error: unknown) => (failures.callOf(error)?.kind === 'denied' ? [] : Promise.reject(error)));
  return undefinedIfAwsCallFails(state, listing);
};
