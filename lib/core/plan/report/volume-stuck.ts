import { freezeInForce } from '../../group/freeze.js';

import {
  type InstanceRecord,
  isLiveMember,
  MAX_READ_LAG_MS,
  USUAL_ATTACH_MS,
  volumeWaitReason,
} from '../../member/instance.js';

import { countsTowardsGroupSize } from '../../member/standing.js';
import type { Cause } from '../../problem/cause.js';
import { findingByName } from '../../problem/lasting-problems.js';
import type { Problem } from '../../problem/problem.js';
import type { VolumeDescription } from '../../volumes/volume.js';
import type { PlanSituation } from '../facts/situation.js';

/** The maximum number of members, and of volumes, that this problem names. The rest are named once these are resolved. */
const MAX_NAMED_VOLUMES = 5;

/** Returns the problem of new members that have been running without their volumes for longer than any read lags. */
export const stuckVolumeProblem = (situation: PlanSituation): Problem | undefined => {
  const waiting = situation.members
    .filter((entry) => countsTowardsGroupSize(entry) && volumeWaitReason(entry.member) !== undefined)
    .map(({ member }) => ({ member, volumes: awaitedBy(situation, member) }))
    .filter(({ member, volumes }) => volumes.length > 0 && isDue(situation, member))
    .sort((one, other) => (one.member.id < other.member.id ? -1 : 1));
  const named = waiting.slice(0, MAX_NAMED_VOLUMES);
  const [first] = named;
  if (first === undefined) return undefined;
  const cause = causeOf(situation, named.flatMap(({ volumes }) => volumes).slice(0, MAX_NAMED_VOLUMES));
  const whys = [
    ...named.map(({ member }) => `${member.id} (${member.logicalId}): ${volumeWaitReason(member)}`),
    ...(waiting.length > named.length ? [`${waiting.length - named.length} more like it`] : []),
    ...(cause.kind === 'frozen' ? ['no volume is attached during a freeze'] : []),
  ];
  // Date the problem from the loss of the previous instance, as after a failed launch, so that the alarm counts from then.
  const { shortfall } = situation.group.status;
  const since = Math.min(
    shortfall?.since ?? Number.POSITIVE_INFINITY,
    ...waiting.map(({ member }) => member.launchedAt),
  );
  return {
    name: 'volume stuck',
    why: whys.join('; '),
    instance: first.member.id,
    cause: { ...cause, since },
  };
};

/**
 * Whether a missing volume attachment is reported now. It usually waits until EC2's reads cannot be stale. If EC2 returned an error
 * and the cluster has no quorum, it is reported after a minute, so that its fix is advised before a quorum recovery.
 */
const isDue = (
  { revision, observed, now }: PlanSituation,
  { disks, launchedAt }: InstanceRecord,
): boolean => {
  const hasError = disks?.since === undefined && (disks?.why === 'refused' || disks?.why === 'deferred');
  const isDown =
    revision.quorum !== undefined && observed.cluster !== undefined && observed.cluster.kind !== 'read';
  // Compare the time before testing `hasError`, so that a pass is scheduled. The error is recorded after planning, and only that
  // later pass can see it.
  return (
    (isDown && now.reached(launchedAt + USUAL_ATTACH_MS) && hasError) ||
    now.reached(launchedAt + MAX_READ_LAG_MS)
  );
};

/** Returns the volumes that the member waits for. A volume that is not found, or is in error, is reported as `volume missing`. */
const awaitedBy = (
  { group, observed }: PlanSituation,
  member: InstanceRecord,
): readonly VolumeDescription[] => {
  // After a refused attachment, the member's record lists no volumes until the next read, so use all volumes of its logical ID.
  const own =
    member.disks?.volumes ??
    (group.volumes ?? []).flatMap(({ id, slot }) => (slot === member.logicalId ? id : []));
  return own.flatMap(
    (id) =>
      observed.volumes?.find(
        (it) =>
          it.id === id &&
          (it.state === 'available' || it.state === 'in-use') &&
          !it.attachments.some(({ instance, state }) => instance === member.id && state === 'attached'),
      ) ?? [],
  );
};

const causeOf = (
  situation: PlanSituation,
  volumes: readonly VolumeDescription[],
): Cause<'volume-stuck' | 'volume-conflict' | 'frozen'> => {
  const { group, members, now } = situation;
  const attachments = volumes.flatMap(({ id, attachments }) =>
    attachments.map((it) => ({ ...it, volume: id })),
  );
  const before = findingByName(group.status, 'volume stuck')?.cause;
  // Also accept the instances that the previous problem named, because a terminated member's record expires after two hours.
  const hasEnded = (id: string) =>
    members.some(({ member }) => member.id === id && !isLiveMember(member)) ||
    (before?.kind === 'volume-stuck' && before.instances?.split(' ').includes(id));
  // A forced detach can damage the file system of an instance that still writes (EC2 API Reference, "DetachVolume").
  const inUse = attachments.find(({ instance, state }) => state !== 'attaching' && !hasEnded(instance));
  if (inUse !== undefined) return { kind: 'volume-conflict', resource: inUse.volume };
  const resource = volumes.map(({ id }) => id).join(', ');
  if (attachments.length === 0)
    return freezeInForce(group, now) === undefined ? { kind: 'volume-stuck', resource } : { kind: 'frozen' };
  return {
    kind: 'volume-stuck',
    resource,
    held: attachments.map(({ volume }) => volume).join(' '),
    instances: attachments.map(({ instance }) => instance).join(' '),
  };
};
