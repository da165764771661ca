/** The records of the volumes that a pass creates or adopts. */

import { freeDeviceLetters } from '../../../core/volumes/device-letters.js';
import type { VolumeDescription, VolumeRecord } from '../../../core/volumes/volume.js';
import type { PassState } from '../pass-state.js';

export const blankVolumeFlags = ({ revision }: PassState): Pick<VolumeRecord, 'blank' | 'neverAttached'> => ({
  blank: true,
  ...(revision.quorum && { neverAttached: true }),
});

export const newVolumeRecord = (
  { group, revision, runtime }: PassState,
  slot: VolumeRecord['slot'],
  name: string,
  { id, zone }: Pick<VolumeDescription, 'id' | 'zone'>,
): VolumeRecord => {
  const own = (group.volumes ?? []).filter((volume) => volume.slot === slot);
  const [letter = 'p'] = freeDeviceLetters(own, revision.volumes ?? []);
  return { id, slot, name, zone, letter, at: runtime.clock.now() };
};
