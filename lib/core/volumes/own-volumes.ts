import type { InstanceRecord } from '../member/instance.js';
import type { DeclaredVolume, VolumeDescription, VolumeRecord } from './volume.js';

interface Facts {
  readonly records: readonly VolumeRecord[];
  readonly declared: readonly DeclaredVolume[];
  readonly seen: readonly VolumeDescription[];
  /** Before its group was unwatched, the member was launched for volumes. */
  readonly isRemembered: boolean;
}

/**
 * The volumes that a member is expected to have: those that its boot script mounts. Any other volume of its logical ID is for another
 * instance. `config`: the volumes of the member's config, if that is known.
 */
export const expectedVolumesOf = (
  { records, declared, seen, isRemembered }: Facts,
  member: InstanceRecord,
  config: readonly DeclaredVolume[] | undefined,
): readonly VolumeRecord[] => {
  const { disks, everHealthy } = member;
  const isLaunchedFor = disks !== undefined || !everHealthy || isRemembered;
  return records.filter(({ id, slot, name }) => {
    if (slot !== member.logicalId) return false;
    const isDeclared = declared.some((it) => it.name === name);
    const isHeld = seen.some((it) => it.id === id && it.attachments.some((to) => to.instance === member.id));
    // The member's config may be foreign, or older than the history. It then keeps the volumes that it is known to use.
    const isOwn =
      config?.some((it) => it.name === name) ??
      ((isDeclared && isHeld) || (disks?.volumes?.includes(id) ?? (isDeclared && isLaunchedFor)));
    // A volume that is no longer declared is listed as unused, so a user may detach it from a member that has booted.
    return isOwn && (isDeclared || isHeld || !everHealthy);
  });
};
