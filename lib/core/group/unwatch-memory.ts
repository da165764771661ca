import type { InstanceId, Instant } from '../base/ids.js';
import { type InstanceRecord, isLiveMember, MAX_READ_LAG_MS } from '../member/instance.js';
import { wasRestartedBetweenReads } from '../member/stale-reads.js';
import { runningSince } from '../member/standing.js';
import { applyMemberEvent } from '../member/transition.js';

/**
 * The maximum number of recently launched members whose IDs are stored when Holdfast stops managing a group. The youngest are kept,
 * because an EC2 read is likeliest to miss them.
 */
export const MAX_RECENT_MEMBERS_AT_UNWATCH = 1_000;

type FreedDisks = Pick<InstanceRecord, 'id' | 'launchedAt' | 'disks'>;

/**
 * The member data that is kept when Holdfast stops managing (unwatches) a group and drops its member records. It holds what cannot
 * be read from EC2 when management resumes. Only this file reads or writes these attributes; if a fourth is needed, consider
 * keeping the member records instead.
 */
export interface MemberDataKeptAtUnwatch {
  /** Members that were so new that reads may miss them, and until when. */
  readonly young?: { readonly instances: readonly InstanceId[]; readonly until: Instant };
  /**
   * The instance IDs of the group's pets. They are stored because EC2's list of live instances omits a pet that is shutting down,
   * which still occupies its logical ID.
   */
  readonly freedPets?: readonly InstanceId[];
  /**
   * The pets that were launched with declared volumes. The list is kept until the group is next unwatched, because a later commit
   * may still find a pet that was missing.
   */
  readonly freedDisks?: readonly FreedDisks[];
}

/** Returns the member data to keep when Holdfast stops managing (unwatches) a group and drops its member records. */
export const memberDataToKeepAtUnwatch = (
  before: MemberDataKeptAtUnwatch,
  records: readonly InstanceRecord[],
  hasVolumes: boolean,
  now: Instant,
): MemberDataKeptAtUnwatch => {
  const young = records
    .filter((it) => isLiveMember(it) && now < it.launchedAt + MAX_READ_LAG_MS)
    .sort((a, b) => b.launchedAt - a.launchedAt)
    .slice(0, MAX_RECENT_MEMBERS_AT_UNWATCH);
  const pets = records.filter(({ logicalId, goneAt }) => logicalId !== undefined && goneAt === undefined);
  const until = Math.max(...young.map(({ launchedAt }) => launchedAt)) + MAX_READ_LAG_MS;
  const freedDisks = pets
    .filter((pet) => isLiveMember(pet) && (wasLaunchedForVolumes(before, pet.id) || usesVolumes(pet)))
    .map((pet) => ({ id: pet.id, launchedAt: runningSince(pet), ...(pet.disks && { disks: pet.disks }) }));
  return {
    ...(young.length === 0 ? {} : { young: { instances: young.map(({ id }) => id), until } }),
    ...(pets.length === 0 ? {} : { freedPets: pets.map(({ id }) => id) }),
    ...(hasVolumes && young.length + pets.length > 0 ? { freedDisks } : {}),
  };
};

/**
 * Returns the members from before the group was unwatched that EC2's list of live instances omits, although they may still exist:
 * recent launches, and pets.
 */
export const unlistedFormerMembers = (
  { young, freedPets = [] }: MemberDataKeptAtUnwatch,
  listed: readonly { readonly id: InstanceId }[],
  now: Instant,
) => {
  const ids = new Set(listed.map(({ id }) => id));
  const recent = young !== undefined && now < young.until ? young.instances : [];
  return { recent: recent.filter((id) => !ids.has(id)), pets: freedPets.filter((id) => !ids.has(id)) };
};

export const wasLaunchedForVolumes = (
  { freedDisks = [] }: MemberDataKeptAtUnwatch,
  instance: InstanceId,
): boolean => freedDisks.some(({ id }) => id === instance);

/**
 * Whether the member uses the volumes of its logical ID. A member that has been healthy without the volumes of its place was
 * launched by a config without them.
 */
const usesVolumes = ({ disks, everHealthy }: InstanceRecord): boolean =>
  disks?.volumes?.length !== 0 && (!everHealthy || disks?.since !== undefined || disks?.why === 'lost');

/** Restores what was known of an adopted pet's volumes. A pet that was restarted meanwhile has nothing mounted, and waits for them again. */
export const restoreSavedVolumeState = (
  { freedDisks }: MemberDataKeptAtUnwatch,
  record: InstanceRecord,
  now: Instant,
): InstanceRecord => {
  const before = freedDisks?.find(({ id }) => id === record.id);
  if (before?.disks === undefined) return record;
  const { volumes } = before.disks;
  const isRestarted = volumes !== undefined && wasRestartedBetweenReads(before, record.launchedAt);
  const disks = isRestarted ? { wrong: 'waits for its volumes', volumes } : before.disks;
  return applyMemberEvent(record, { kind: 'disks', disks }, now);
};
