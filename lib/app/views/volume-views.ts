import { type GroupId, groupId } from '../../core/base/ids.js';
import { GROUP_TAG, LOGICAL_ID_TAG, VOLUME_TAG } from '../../core/member/tags.js';
import type { Revision } from '../../core/spec/group-spec.js';
import { monthlyVolumePrice, type VolumeDescription } from '../../core/volumes/volume.js';
import type { VolumeView } from '../api-types.js';

/** Which pet a volume belongs to, by its tags. */
export const ownerOfVolume = ({ tags }: Pick<VolumeDescription, 'tags'>) => ({
  group: groupId(tags[GROUP_TAG] ?? ''),
  slot: tags[LOGICAL_ID_TAG] ?? '',
  name: tags[VOLUME_TAG] ?? '',
});

/** Whether a revision declares this volume for this pet. */
export const declaresVolume = (
  revision: Pick<Revision, 'spec' | 'volumes'> | undefined,
  { slot, name }: { readonly slot: string; readonly name: string },
): boolean => {
  const { allocation } = revision?.spec ?? {};
  const isPet = allocation?.kind === 'logicalIds' && allocation.logicalIds.some((id) => id === slot);
  return isPet && revision?.volumes?.some((volume) => volume.name === name) === true;
};

export const volumeView = (volume: VolumeDescription, used: boolean): VolumeView => {
  const { id, state, zone, sizeGib, type, attachments } = volume;
  const { group, slot, name } = ownerOfVolume(volume);
  const [holder] = attachments;
  return {
    ID: id,
    Group: group,
    LogicalID: slot,
    Name: name,
    State: state,
    Used: used,
    Zone: zone,
    SizeGiB: sizeGib,
    Type: type,
    MonthlyUSD: Math.round(monthlyVolumePrice(volume) * 100) / 100,
    ...(holder === undefined ? {} : { Instance: holder.instance }),
    ...(used ? {} : { Delete: `aws ec2 delete-volume --volume-id ${id}` }),
  };
};

/** The volumes that remain, and are still billed, after a group is unwatched or destroyed. */
export const volumesLeftBehind = async (
  runtime: { readonly volumes: { kept(group: GroupId): Promise<readonly VolumeDescription[]> } },
  record: { readonly id: GroupId; readonly volumes?: readonly unknown[] },
): Promise<{ readonly Volumes?: readonly VolumeView[] }> => {
  if ((record.volumes ?? []).length === 0) return {};
  const remaining = await runtime.volumes.kept(record.id);
  return remaining.length === 0 ? {} : { Volumes: remaining.map((volume) => volumeView(volume, false)) };
};
