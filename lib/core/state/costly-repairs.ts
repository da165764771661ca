/** The notices before and after a repair that costs data. No plan depends on them. */

import type { InstanceId, Instant } from '../base/ids.js';
import type { ClusterView } from '../cluster/cluster.js';
import type { GroupRecord } from '../group/group-record.js';
import type { RepairedPet, StatusReport } from '../group/group-status.js';
import { awaitsRepair } from '../member/awaits-repair.js';
import { type ClassifiedMember, classifyMembers } from '../member/classify.js';
import { type InstanceRecord, isLiveMember, isStoppingOrStopped } from '../member/instance.js';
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

/**
 * Returns the status with the pets recorded that these terminations repair at the cost of their data. It is stored together with
 * the terminations, so that a crash cannot lose the notice.
 */
export const recordRepairedPets = (
  facts: Facts,
  ended: ReadonlySet<InstanceId>,
  now: Instant,
): Partial<Pick<GroupRecord, 'status'>> => {
  if (ended.size === 0 || facts.revision.quorum !== undefined) return {};
  const added = awaitingRepair(facts, now)
    .filter(({ member, pastGrace }) => pastGrace && ended.has(member.id))
    .map(({ member }): RepairedPet => {
      const snapshots = member.snapshots?.good?.ids.join(', ');
      return { id: member.id, name: memberName(member), ...(snapshots && { snapshots }) };
    });
  if (added.length === 0) return {};
  const { status } = facts.group;
  const earlier = (status.repairedPets ?? []).filter(({ id }) => !ended.has(id));
  return { status: { ...status, repairedPets: [...added, ...earlier].slice(0, MAX_REPAIRED_PETS) } };
};

/**
 * Returns the list of repaired pets with a time set for each termination that has now happened. Cancelled terminations, and those
 * older than a day, are dropped.
 */
export const nextRepairedPets = (
  { group, records }: Facts,
  now: Instant,
): Pick<StatusReport, 'repairedPets'> => {
  const repairedPets = (group.status.repairedPets ?? []).flatMap((pet) => {
    if (pet.at !== undefined) return now < pet.at + SHOWN_MS ? pet : [];
    if (!records.some((it) => it.id === pet.id && isLiveMember(it))) return { ...pet, at: now };
    return terminatingInstances(group.orders).has(pet.id) ? pet : [];
  });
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

/**
 * Returns the notice that repair has replaced pets without `Volumes`. It expires by time alone, so no reconcile pass has to clear
 * it.
 */
export const petReplacedNotices = ({ repairedPets = [] }: StatusReport, now: Instant): readonly Problem[] => {
  const shown = repairedPets.filter(({ at = now }) => now < at + SHOWN_MS);
  const [last, other] = shown;
  if (last === undefined) return [];
  const texts = shown.map(
    ({ name, at, snapshots }) =>
      `${at === undefined ? `is terminating ${name}` : `terminated ${name} at ${iso(at)}`}${snapshots ? ` (its disks are in ${snapshots})` : ''}`,
  );
  const alarmEndsAt = petReplacedAlarmEndsAt({ repairedPets }, now);
  const more = shown.length === MAX_REPAIRED_PETS ? ' (the events have any earlier ones)' : '';
  return [
    {
      name: 'pet replaced',
      why: `repair ${texts.join(', ')}${more}; without Volumes, ${other ? 'their successors lack their' : 'its successor lacks its'} data`,
      cause:
        alarmEndsAt !== undefined
          ? { kind: 'pet-emptied', retryAt: alarmEndsAt }
          : { kind: 'pet-replaced', ...(last.at !== undefined && { retryAt: last.at + SHOWN_MS }) },
    },
  ];
};
