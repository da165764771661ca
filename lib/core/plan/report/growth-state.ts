import { freezeInForce } from '../../group/freeze.js';
import type { DiskFault } from '../../member/disk-fault.js';
import type { InstanceRecord } from '../../member/instance.js';
import type { Cause } from '../../problem/cause.js';
import { volumeNeedsGrowth } from '../../volumes/growth.js';
import type { PlanSituation } from '../facts/situation.js';

/** Extra details for the problem of a full disk: the size of its volume, and why automatic growth has not solved it. */
export interface VolumeGrowthDetails {
  readonly note?: string;
  readonly cause?: Partial<Pick<Cause<'disk-not-grown'>, 'kind' | 'key' | 'retryAt'>>;
}

export const volumeGrowthDetails = (
  { group, revision, observed, now }: PlanSituation,
  { logicalId }: InstanceRecord,
  { volume: name, usedGib, state, growthError }: DiskFault,
): VolumeGrowthDetails => {
  const declared = revision.volumes?.find((it) => it.name === name);
  const record = group.volumes?.find((it) => it.name === name && it.slot === logicalId);
  const size = observed.volumes?.find(({ id }) => id === record?.id)?.sizeGib;
  if (declared === undefined || record === undefined || size === undefined) return {};
  const { maxSizeGib: limit, sizeGib = size } = declared;
  const used = usedGib?.[declared.name];
  const has = `; its volume has ${size} GiB`;
  // Mention the volume's size if it exceeds the declared one. The config does not show that size, and raising `VolumeSize` to less
  // than it has no effect.
  if (limit === undefined || used === undefined || growthError !== undefined)
    return size > sizeGib ? { note: has } : {};
  const { unchangedUntil: last } = record;
  const isChanging = last !== undefined && last.refused === undefined && !now.reached(last.at);
  const changing = { note: `${has}, and is being enlarged`, cause: { retryAt: last?.at } };
  if (!volumeNeedsGrowth(used, size)) {
    const note = `${has}, which the file system does not use yet`;
    if (isChanging) return { ...changing, note };
    return state === 'nearly-full' ? { note, cause: { kind: 'disk-not-grown' } } : { note };
  }
  if (size >= limit)
    return {
      note: `${has}, and may not grow beyond ${limit} GiB`,
      cause: { key: `Instance.Properties.Volumes.${name}.Ebs.MaxVolumeSize` },
    };
  // In these cases, do not advise a larger `VolumeSize`. It would be blocked in the same way, and the status reports that obstacle
  // separately.
  const held = (why: string) => ({ note: `${has}, and ${why}`, cause: { key: undefined } });
  if (freezeInForce(group, now) !== undefined) return held('grows only after the freeze');
  if (last?.refused !== undefined) return held('EC2 has refused its last change');
  return isChanging ? changing : { note: `${has}, and grows when EC2 accepts the change` };
};
