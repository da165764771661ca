/**
 * With `OnFailure: pause`, no older software starts by itself on a volume that an unfinished release has written
 * (docs/internals/protocol/rollouts.md#newer-data).
 */

import type { InstanceId, LogicalId } from '../base/ids.js';
import type { GroupRecord } from '../group/group-record.js';
import { type InstanceRecord, isLiveMember, stopCause, wasEverHealthy } from '../member/instance.js';
import { isOutdated } from '../member/outdated.js';
import { terminatingInstances } from '../order.js';
import type { NewerDataDetails } from '../problem/cause-facts/group-facts.js';
import { causeOfProblem, type Problem } from '../problem/problem.js';
import { currentRollback } from '../revision/rollback-target.js';
import { isRolloutSuspended, type Rollout } from '../rollout.js';
import type { Revision } from '../spec/group-spec.js';
import type { NewerData, VolumeRecord } from '../volumes/volume.js';

/** Whether the rule covers the declared revision. It also needs a steady revision that launches other instances. */
export const protectsNewerData = (group: GroupRecord, { spec, quorum }: Revision): boolean =>
  spec.updating.onFailure === 'pause' && quorum === undefined && currentRollback(group) === undefined;

/** Returns a volume's mark, unless a later revision has converged since. */
const markOf = ({ steady }: GroupRecord, { newerData }: VolumeRecord): NewerData | undefined =>
  newerData?.than === steady?.number ? newerData : undefined;

const marksOf = (
  group: GroupRecord,
  revision: Revision,
  slot: LogicalId | undefined,
): readonly NewerData[] =>
  group.volumes !== undefined && protectsNewerData(group, revision)
    ? group.volumes.flatMap((it) => (it.slot === slot && markOf(group, it)) || [])
    : [];

/** Whether the member has never been healthy. An adoption presumes that it has, but the volume's record outlasts an unwatch. */
export const hasNotServed = (
  { volumes = [] }: GroupRecord,
  { id, everHealthy, adoptedUnder, health }: InstanceRecord,
): boolean =>
  !everHealthy ||
  (adoptedUnder !== undefined &&
    health !== 'healthy' &&
    volumes.some(({ newerData }) => newerData?.writer === id));

/** Whether a release may have written to the pet's volumes, so that the steady revision must not fill its place. */
export const hasNewerData = (group: GroupRecord, revision: Revision, slot: LogicalId | undefined): boolean =>
  marksOf(group, revision, slot).length > 0;

/**
 * Whether repair leaves the member, because it may be upgrading its data, or a user has stopped it to look at that data. A user's
 * report of bad health overrules that.
 */
export const isKeptOnNewerData = (group: GroupRecord, revision: Revision, member: InstanceRecord): boolean =>
  isLiveMember(member) &&
  (member.state === 'running' || stopCause(member) === 'user') &&
  hasNotServed(group, member) &&
  member.reported === undefined &&
  !isOutdated(member, group) &&
  marksOf(group, revision, member.logicalId).some(({ writer }) => writer === member.id);

/** Returns the instance that is kept although its rollout has failed or was stopped. */
export const instanceKeptAfterRollout = (
  group: GroupRecord,
  revision: Revision,
  members: readonly InstanceRecord[],
): InstanceRecord | undefined =>
  members.find(
    (it) =>
      isKeptOnNewerData(group, revision, it) &&
      (group.rollout?.failed.includes(it.id) || isRolloutSuspended(group.rollout)),
  );

/** Returns each pet's newest instance, if it runs a release and has had its volumes. */
export const releaseInstancesWithVolumes = (
  group: GroupRecord,
  members: readonly InstanceRecord[],
): readonly InstanceRecord[] => {
  const newest = new Map<LogicalId | undefined, InstanceRecord>();
  for (const member of members)
    if (member.launchedAt > (newest.get(member.logicalId)?.launchedAt ?? 0))
      newest.set(member.logicalId, member);
  return [...newest.values()].filter((member) => {
    const { configHash, proving, disks } = member;
    const isDeclared = configHash === group.configHash && !isOutdated(member, group);
    const isSuperseded = proving !== undefined && configHash !== group.steady?.configHash;
    return (isDeclared || isSuperseded) && (disks?.since !== undefined || disks?.why === 'lost');
  });
};

/** What this pass has learned about a release's instance. An instance within its usual boot time has only `isOnline`. */
export interface WriteFindings {
  /** Its agent is Online; absent if that was not read. */
  readonly isOnline?: boolean | undefined;
  /** The result of the node's search for written files; absent without an answer. */
  readonly hasWritten?: boolean | undefined;
  /** The EC2 status check that fails. A failed host fails both, and counts as `system`. */
  readonly failedCheck?: 'instance' | 'system' | undefined;
}

/** Whether the instance's agent has been seen online, so that the instance has booted far enough to run software. */
export const wasSeenOnline = (group: GroupRecord, { id, boot, checks }: InstanceRecord): boolean =>
  (boot ?? checks?.boot) !== undefined ||
  (group.volumes ?? []).some(({ newerData }) => newerData?.writer === id && newerData.wasOnline);

/**
 * Returns the volumes with their marks brought up to date. An instance counts as writing from the time that it has its volumes, so
 * that a host which fails a minute later leaves a mark. Only this pass's findings can withdraw that.
 * @param older the revision that would fill the pets' places; `undefined` removes all marks.
 */
export const markNewerData = (
  group: GroupRecord,
  older: Revision | undefined,
  members: readonly InstanceRecord[],
  findings: ReadonlyMap<InstanceId, WriteFindings>,
): readonly VolumeRecord[] => {
  const instances = releaseInstancesWithVolumes(group, members);
  return (group.volumes ?? []).map((volume) => {
    const { newerData: _, ...unmarked } = volume;
    if (group.steady === undefined || !older?.volumes?.some(({ name }) => name === volume.name))
      return unmarked;
    const before = markOf(group, volume);
    const member = instances.find(({ disks }) => disks?.volumes?.includes(volume.id));
    const facts = writeFactsOf(group, before, member, (member && findings.get(member.id)) ?? {});
    if (facts.writer === undefined && facts.written === undefined) return unmarked;
    const snapshot = before ? before.snapshot : snapshotBefore(member, members);
    return { ...unmarked, newerData: { than: group.steady.number, ...facts, ...(snapshot && { snapshot }) } };
  });
};

const writeFactsOf = (
  group: GroupRecord,
  before: NewerData | undefined,
  member: InstanceRecord | undefined,
  { isOnline, hasWritten, failedCheck }: WriteFindings,
): Pick<NewerData, 'writer' | 'wasOnline' | 'written'> => {
  const hasLostWriter = before?.writer !== undefined && before.writer !== member?.id;
  const earlier = before?.written ?? (hasLostWriter ? 'maybe' : undefined);
  const unchanged = earlier ? { written: earlier } : {};
  if (member === undefined) return unchanged;
  if (!hasNotServed(group, member)) return { written: 'yes' };
  const written = hasWritten || wasEverHealthy(member) ? 'yes' : earlier;
  if (member.destroyedByUs || terminatingInstances(group.orders).has(member.id))
    return before?.writer === member.id ? { written: written ?? 'maybe' } : unchanged;
  if (!isLiveMember(member)) return { written: written ?? 'maybe' };
  const wasOnline = isOnline || wasSeenOnline(group, member);
  const hasNeverBooted = isOnline === false && !wasOnline && failedCheck === 'instance';
  if ((hasWritten === false || hasNeverBooted) && !wasEverHealthy(member)) return unchanged;
  if (failedCheck !== undefined && hasWritten === undefined) return { written: written ?? 'maybe' };
  return { writer: member.id, ...(wasOnline && { wasOnline: true }), ...(written && { written }) };
};

/** Returns one snapshot of the set that was taken when the member's predecessor was terminated. */
const snapshotBefore = (member: InstanceRecord | undefined, members: readonly InstanceRecord[]) =>
  members
    .filter((it) => it.logicalId === member?.logicalId && it.everHealthy && it.id !== member?.id)
    .sort((a, b) => a.launchedAt - b.launchedAt)
    .at(-1)?.snapshots?.lastId;

/** Adds to a rollout's problem that a pet has newer data, which changes its advice. */
export const addNewerDataToProblem = (problem: Problem, group: GroupRecord, rollout: Rollout): Problem => {
  const found = describeNewerData(group, rollout);
  const cause = causeOfProblem(problem);
  if (found === undefined) return problem;
  const [why, newerData] = [`${problem.why}; ${found.why}`, found.details];
  if (cause.kind === 'rollout-failed' || cause.kind === 'rollout-stopped')
    return { ...problem, why, cause: { ...cause, newerData } };
  // A running rollout retries by itself, and has its own steps for each obstacle but a kept instance.
  if (newerData.state !== 'kept') return problem;
  const hasTimedOut = rollout.failed.some((id) => id === newerData.instance);
  return cause.kind === 'rollout-stuck' ||
    cause.kind === 'pet-down' ||
    (cause.kind === 'never-healthy' && hasTimedOut)
    ? { ...problem, why, cause: { ...cause, newerData } }
    : problem;
};

/** Describes a pet that is down on newer data, or else says that the pet which failed the rollout has become healthy. */
const describeNewerData = (
  group: GroupRecord,
  { failure, replaced, configHash, isRollback }: Rollout,
): { readonly why: string; readonly details: NewerDataDetails } | undefined => {
  const marks = new Map(
    (group.volumes ?? []).flatMap((volume) => {
      const mark = markOf(group, volume);
      return mark ? [[volume.slot, mark] as const] : [];
    }),
  );
  const isDown = (slot: LogicalId) => group.status.downPets?.some(({ name }) => name === slot);
  const down = [...marks].find(([, it]) => it.writer) ?? [...marks].find(([slot]) => isDown(slot));
  if (down === undefined) {
    // A group whose pets are all healthy with the release converges, which ends the marks.
    const hasPets = Boolean(group.volumes?.length) && group.status.cluster === undefined;
    const hasConverged =
      hasPets && !isRollback && group.status.converged && group.steady?.configHash === configHash;
    const hasRecovered =
      failure?.instance !== undefined && !failure.drain && (hasConverged || marks.size > replaced);
    const snapshot = marks.size === 1 ? [...marks.values()][0]?.snapshot : undefined;
    return hasRecovered
      ? { why: 'the pet has become healthy since, with the release', details: { state: 'healthy', snapshot } }
      : undefined;
  }
  const [slot, { writer, written, snapshot }] = down;
  const fact =
    written === 'yes'
      ? `the release has written to the volumes of ${slot}`
      : `Holdfast cannot tell whether the release has written to the volumes of ${slot}`;
  return writer === undefined
    ? { why: `${fact}, so no older software starts`, details: { state: 'down', snapshot } }
    : {
        why: `${fact}, so ${writer} is kept and no older software starts`,
        details: { state: 'kept', instance: writer, snapshot },
      };
};
