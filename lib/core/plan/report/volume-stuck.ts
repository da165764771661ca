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

/** The status names this many members and volumes. The next status has the rest. */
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
  // The alarm counts from the loss of the predecessor, as it does after a failed launch.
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
 * Whether the missing attachment is reported now. EC2's own error needs no wait for its reads. Without a quorum it is reported
 * after a minute, so that its cure stands above a recovery.
 */
const isDue = (
  { revision, observed, now }: PlanSituation,
  { disks, launchedAt }: InstanceRecord,
): boolean => {
  const hasError = disks?.since === undefined && (disks?.why === 'refused' || disks?.why === 'deferred');
  const isDown =
    revision.quorum !== undefined && observed.cluster !== undefined && observed.cluster.kind !== 'read';
  // The timer brings the pass that sees the error, which is recorded after a plan.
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
  // The record of a refusal lists no volumes until the next read.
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
  // The record of a terminated member expires after two hours.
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
