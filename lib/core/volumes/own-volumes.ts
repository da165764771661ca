import type { InstanceRecord } from '../member/instance.js';
import type { DeclaredVolume, VolumeDescription, VolumeRecord } from './volume.js';

interface Facts {
  readonly records: readonly VolumeRecord[];
  readonly declared: readonly DeclaredVolume[];
  readonly seen: readonly VolumeDescription[];
  /** The member was launched with declared volumes, as recorded when Holdfast last stopped managing its group. */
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
    // If the member's config is unknown, because it comes from elsewhere or has left the history, the member keeps the volumes that
    // it is known to use.
    const isOwn =
      config?.some((it) => it.name === name) ??
      ((isDeclared && isHeld) || (disks?.volumes?.includes(id) ?? (isDeclared && isLaunchedFor)));
    // A booted member is not expected to have a volume that is no longer declared. Such a volume is listed as unused, so a user may
    // detach it.
    return isOwn && (isDeclared || isHeld || !everHealthy);
  });
};
