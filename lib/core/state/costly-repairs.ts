/** The notices before a repair that costs data, and after a pet has lost its only disks. No plan depends on them. */

import type { InstanceId, Instant } from '../base/ids.js';
import type { ClusterView } from '../cluster/cluster.js';
import type { GroupRecord } from '../group/group-record.js';
import type { RepairedPet, StatusReport } from '../group/group-status.js';
import { awaitsRepair } from '../member/awaits-repair.js';
import { type ClassifiedMember, classifyMembers } from '../member/classify.js';
import {
  type InstanceRecord,
  isLiveMember,
  isStoppingOrStopped,
  wasEverHealthy,
} from '../member/instance.js';
import { isRetirementEvent } from '../member/scheduled-event.js';
import { terminatingInstances } from '../order.js';
import type { Problem } from '../problem/problem.js';
import type { Revision } from '../spec/group-spec.js';
import { truncatedListText } from '../text/first-of.js';
import { memberName } from './member-name.js';

interface Facts {
  readonly group: GroupRecord;
  readonly revision: Revision;
  readonly records: readonly InstanceRecord[];
  readonly cluster: ClusterView | undefined;
}

export const MAX_REPAIRED_PETS = 5;
const SHOWN_MS = 24 * 3_600_000;
const ALARMING_MS = 3_600_000;
const MAX_NAMED_REPAIRS = 5;

const iso = (at: Instant): string => new Date(at).toISOString();

/**
 * Whether repairing the member would lose data. For a running member of a quorum it would not, since its peers have copies. A
 * stopped one counts, because a user may be working on it.
 */
const costsData = (
  { quorum, volumes, spec }: Revision,
  { member, outdated, finished }: ClassifiedMember,
): boolean =>
  quorum === undefined
    ? !finished &&
      !spec.declinesSnapshots &&
      (volumes === undefined ||
        (outdated && (member.disks === undefined || member.disks.volumes?.length === 0)))
    : isStoppingOrStopped(member.state);

const awaitingRepair = ({ group, revision, records }: Facts, now: Instant): readonly ClassifiedMember[] => {
  if (
    group.watch !== 'watched' ||
    (revision.quorum === undefined && revision.spec.allocation.kind === 'size')
  )
    return [];
  const failed = records.filter(
    ({ id, health, everHealthy, untagged }) =>
      health === 'unhealthy' &&
      everHealthy &&
      !untagged &&
      !group.destroying.some(({ instance }) => instance === id),
  );
  return classifyMembers(failed, group, revision, now).filter(
    (entry) => awaitsRepair(revision, entry) && entry.standby === undefined && costsData(revision, entry),
  );
};

/**
 * Announces a repair that will lose data. No repair is announced during a freeze without an end, or while the cluster has no member
 * list.
 */
export const pendingRepairProblem = (facts: Facts, now: Instant): Problem | undefined => {
  const { group, revision, cluster } = facts;
  const thawsAt = Math.max(
    ...[group.freeze, group.fleetFreeze].map((it) => (it ? (it.until ?? Number.POSITIVE_INFINITY) : 0)),
  );
  if (!Number.isFinite(thawsAt) || (revision.quorum !== undefined && cluster?.kind !== 'read'))
    return undefined;
  const entries = awaitingRepair(facts, now).toSorted((a, b) => a.graceEndsAt - b.graceEndsAt);
  const [first, second] = entries;
  if (first === undefined) return undefined;
  const dueAt = ({ graceEndsAt }: ClassifiedMember) => Math.max(graceEndsAt, thawsAt);
  const isHeld = group.breaker.openSince !== undefined && now >= (group.breakerOverrideUntil ?? 0);
  const times = entries.map(
    (it) => `${memberName(it.member)} ${now < dueAt(it) ? `at ${iso(dueAt(it))}` : 'as soon as it can'}`,
  );
  const stopped = entries
    .flatMap(({ member }) => (isStoppingOrStopped(member.state) ? member.id : []))
    .slice(0, MAX_NAMED_REPAIRS);
  return {
    name: 'repair pending',
    why: `repair terminates ${truncatedListText(times, MAX_NAMED_REPAIRS)}${isHeld ? ', but not while the breaker is open' : ''}; unless ${second ? 'they recover, their' : 'it recovers, its'} data outside Volumes ${revision.quorum === undefined && revision.spec.snapshots ? 'is left only in a snapshot' : 'is lost'}`,
    ...(second === undefined && { instance: first.member.id }),
    cause: { kind: 'repair-pending', ...(stopped.length > 0 && { instances: stopped.join(' ') }) },
  };
};

/** Returns the declared pets among `members` that have served, and whose successors lack their data. */
const petsLosingData = (
  { group, revision }: Facts,
  members: readonly InstanceRecord[],
  now: Instant,
): readonly InstanceRecord[] => {
  const { allocation } = revision.spec;
  if (group.watch !== 'watched' || revision.quorum !== undefined || allocation.kind === 'size') return [];
  const served = members.filter(
    (it) => it.logicalId && allocation.logicalIds.includes(it.logicalId) && wasEverHealthy(it),
  );
  return classifyMembers(served, group, revision, now)
    .filter((entry) => costsData(revision, entry))
    .map(({ member }) => member);
};

const isEndAnnounced = ({ leavingBy, scheduled }: InstanceRecord): boolean =>
  leavingBy !== undefined || scheduled?.some(isRetirementEvent) === true;

const repairedPetOf = (member: InstanceRecord): RepairedPet => {
  const snapshots = member.snapshots?.good?.ids.join(', ');
  return { id: member.id, name: memberName(member), ...(snapshots && { snapshots }) };
};

/**
 * Returns the status with the pets recorded that lose their data in these terminations, for a repair or because EC2 has announced
 * their end. It is stored together with the terminations, so that a crash cannot lose the notice.
 */
export const recordRepairedPets = (
  facts: Facts,
  ended: ReadonlySet<InstanceId>,
  now: Instant,
): Partial<Pick<GroupRecord, 'status'>> => {
  if (ended.size === 0 || facts.revision.quorum !== undefined) return {};
  const { status, destroying } = facts.group;
  const repaired = awaitingRepair(facts, now)
    .filter(({ member, pastGrace }) => pastGrace && ended.has(member.id))
    .map(({ member }) => repairedPetOf(member));
  const explained = new Set([...repaired.map(({ id }) => id), ...destroying.map(({ instance }) => instance)]);
  const announced = facts.records.filter(
    (it) => ended.has(it.id) && !explained.has(it.id) && isEndAnnounced(it),
  );
  const added = [
    ...repaired,
    ...petsLosingData(facts, announced, now).map(
      (it): RepairedPet => ({ ...repairedPetOf(it), isLost: true }),
    ),
  ];
  if (added.length === 0) return {};
  const earlier = (status.repairedPets ?? []).filter(({ id }) => !ended.has(id));
  return { status: { ...status, repairedPets: [...added, ...earlier].slice(0, MAX_REPAIRED_PETS) } };
};

/**
 * Returns the list of repaired pets, newest first, with a time set for each termination that has now happened. Pets that were
 * terminated outside Holdfast are added. Cancelled terminations, and those older than a day, are dropped.
 */
export const nextRepairedPets = (facts: Facts, now: Instant): Pick<StatusReport, 'repairedPets'> => {
  const { group, records } = facts;
  const known = group.status.repairedPets ?? [];
  const kept = known.flatMap((pet) => {
    if (pet.at !== undefined) return pet;
    if (!records.some((it) => it.id === pet.id && isLiveMember(it))) return { ...pet, at: now };
    return terminatingInstances(group.orders).has(pet.id) ? pet : [];
  });
  const ended = records.filter(
    (it) => !isLiveMember(it) && !it.destroyedByUs && !known.some(({ id }) => id === it.id),
  );
  const lost = petsLosingData(facts, ended, now).map(
    (it): RepairedPet => ({ ...repairedPetOf(it), at: it.endingSince ?? it.goneAt ?? now, isLost: true }),
  );
  const repairedPets = [...kept, ...lost]
    .filter(({ at = now }) => now < at + SHOWN_MS)
    .sort((a, b) => (b.at ?? now) - (a.at ?? now))
    .slice(0, MAX_REPAIRED_PETS);
  return repairedPets.length === 0 || group.watch !== 'watched' ? {} : { repairedPets };
};

/**
 * Returns the time until which the notice `pet replaced` raises an alarm. A pet without snapshots raises none, because no config
 * setting could turn that alarm off.
 */
export const petReplacedAlarmEndsAt = (
  { repairedPets = [] }: Pick<StatusReport, 'repairedPets'>,
  now: Instant,
): Instant | undefined =>
  repairedPets
    .flatMap(({ at = now, snapshots }) => (snapshots ? at + ALARMING_MS : []))
    .find((end) => now < end);

const petEndText = ({ name, at, isLost }: RepairedPet): string => {
  if (!isLost)
    return at === undefined ? `repair is terminating ${name}` : `repair terminated ${name} at ${iso(at)}`;
  return at === undefined
    ? `EC2 has announced the end of ${name}`
    : `EC2 or a user ended ${name} at ${iso(at)}`;
};

/**
 * Returns the notice that pets without `Volumes` have been replaced. It expires by time alone, so no reconcile pass has to clear
 * it.
 */
export const petReplacedNotices = ({ repairedPets = [] }: StatusReport, now: Instant): readonly Problem[] => {
  const shown = repairedPets.filter(({ at = now }) => now < at + SHOWN_MS);
  const [last, other] = shown;
  if (last === undefined) return [];
  const texts = shown.map(
    (pet) => `${petEndText(pet)}${pet.snapshots ? ` (its disks are in ${pet.snapshots})` : ''}`,
  );
  const alarmEndsAt = petReplacedAlarmEndsAt({ repairedPets }, now);
  const more = shown.length === MAX_REPAIRED_PETS ? ' (the events have any earlier ones)' : '';
  return [
    {
      name: 'pet replaced',
      why: `${texts.join(', ')}${more}; without Volumes, ${other ? 'their successors lack their' : 'its successor lacks its'} data`,
      cause:
        alarmEndsAt !== undefined
          ? { kind: 'pet-emptied', retryAt: alarmEndsAt }
          : { kind: 'pet-replaced', ...(last.at !== undefined && { retryAt: last.at + SHOWN_MS }) },
    },
  ];
};
