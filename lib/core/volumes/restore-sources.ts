/** Decides what a user's restore means for one pet, or refuses it. */

import { RefusedError } from '../base/errors.js';
import { type Instant, type LogicalId, logicalId } from '../base/ids.js';
import { isIpv4 } from '../base/ip-range.js';
import { type InstanceRecord, MAX_READ_LAG_MS } from '../member/instance.js';
import { LOGICAL_ID_TAG, RESTORED_VOLUME_TAG, VOLUME_TAG } from '../member/tags.js';
import type { Revision } from '../spec/group-spec.js';
import { poolsForLogicalId } from '../spec/pools.js';
import { EC2_MAX_TAGS, isAwsTagKey } from '../tags/tag-limits.js';
import { findPartialRestore, highestRankedVolumes, isPendingVolume } from './pet-restore.js';
import { type SnapshotDescription, type SnapshotSet, snapshotSets } from './snapshots.js';
import {
  type DeclaredVolume,
  type VolumeDescription,
  type VolumeRecord,
  volumesTaggedFor,
} from './volume.js';
import { attainableVolume } from './wanted-shape.js';

export interface RestoreRequest {
  readonly from: readonly string[];
  /**
   * Restore only the named sources: the other snapshots of the same set are not included, and volumes without a source stay as they
   * are.
   */
  readonly only?: boolean | undefined;
  readonly zone?: string | undefined;
  readonly pet?: string | undefined;
}

interface RestoreFacts {
  readonly revision: Revision;
  readonly recorded: readonly VolumeRecord[];
  readonly groupVolumes: readonly VolumeDescription[];
  readonly snapshots: readonly SnapshotDescription[];
  readonly members: readonly InstanceRecord[];
  readonly now: Instant;
}

/** The source of one volume, and the pet that had its data. */
export type RestoreSource = {
  readonly id: string;
  readonly owner: string;
  readonly declared: DeclaredVolume;
} & ({ readonly volume: VolumeDescription } | { readonly at: Instant; readonly sizeGib: number });

type PetVolume = Pick<VolumeRecord, 'id' | 'name' | 'zone'>;

export interface ChosenRestore {
  readonly slot: LogicalId;
  readonly zone: string;
  /** The snapshots or volumes to restore from; empty if the pet already has all the named volumes. */
  readonly sources: readonly RestoreSource[];
  /** The volumes that the restore replaces, and that keep their data. `lost` has the replaced ones that are deleted or in error. */
  readonly replaced: readonly PetVolume[];
  readonly lost: readonly PetVolume[];
  /** The pet's volumes that keep their data. */
  readonly unchanged: readonly PetVolume[];
  /** The names of the declared volumes for which the pet has neither a volume nor a source to restore from. */
  readonly lacking: readonly string[];
}

const refuse = (why: string): never => {
  throw new RefusedError(why);
};

/**
 * Decides which volumes a restore creates, replaces and leaves unchanged for one pet.
 * @throws {RefusedError} with what to change.
 */
export const chooseRestore = (wish: RestoreRequest, facts: RestoreFacts): ChosenRestore => {
  const named = namedSources(wish, facts);
  const [owner = '', other] = new Set(named.map((it) => it.owner));
  if (other !== undefined) refuse(`the sources are of ${owner} and of ${other}: restore one pet at a time`);
  const slot = logicalId(
    wish.pet ?? (owner || refuse(`${wish.from[0]} has no tag ${LOGICAL_ID_TAG}: give --pet`)),
  );
  const own = volumesOfPet(slot, facts);
  // After a partial restore the tags cannot choose the pet's volumes, so a volume that the user names is restored even if its tags
  // already favour it.
  const isUnfinished = findPartialRestore(
    { volumes: facts.recorded },
    facts.revision,
    facts.groupVolumes,
    slot,
  );
  const settled = own.filter(({ id }) => !isUnfinished || facts.recorded.some((it) => it.id === id));
  const sources = named.filter(({ id }) => !settled.some((it) => it.id === id));
  const isNamed = ({ name }: PetVolume) => sources.some(({ declared }) => declared.name === name);
  const leaving = own.filter((it) => isNamed(it) && !sources.some(({ id }) => id === it.id));
  // A recently recorded volume does not count as lost, because a stale EC2 read may omit it.
  const isLost = ({ id, name }: PetVolume) =>
    !volumesTaggedFor(facts.groupVolumes, slot, name).some((it) => it.id === id) &&
    !facts.recorded.some((it) => it.id === id && facts.now < it.at + MAX_READ_LAG_MS);
  const unchanged = own.filter((it) => !isNamed(it));
  if (wish.zone !== undefined) requireZoneOfRegion(wish.zone, own[0]?.zone ?? facts.revision.pools[0]?.zone);
  const zone =
    wish.zone ??
    named.flatMap((it) => ('volume' in it ? it.volume.zone : []))[0] ??
    own[0]?.zone ??
    poolsForLogicalId(slot, facts.revision)[0]?.zone ??
    refuse(`nothing shows the zone of ${slot}: give --zone`);
  for (const source of named) if ('volume' in source) requireUsable(source.volume, slot, zone, facts, own);
  const apart = unchanged.find((it) => it.zone !== zone);
  if (apart !== undefined)
    refuse(
      `the volume "${apart.name}" would stay in ${apart.zone}, apart from those in ${zone}: name a snapshot of it too`,
    );
  const unnamed = (facts.revision.volumes ?? [])
    .map(({ name }) => name)
    .filter((name) => !named.some(({ declared }) => declared.name === name));
  if (unnamed.length > 0 && sources.length > 0 && !wish.only)
    refuse(
      `no source is named for the volume "${unnamed[0]}": name one, or give --only to leave it as it is`,
    );
  const [home] = isIpv4(slot) ? poolsForLogicalId(slot, facts.revision) : [];
  if (home?.cidr !== undefined && home.zone !== undefined && home.zone !== zone)
    refuse(`the address ${slot} is in ${home.zone}: give --pet with an address in ${zone}`);
  return {
    slot,
    zone,
    sources: sources.map((it) => ('volume' in it ? it : withRestoredSize(it, own, facts))),
    replaced: leaving.filter((it) => !isLost(it)),
    lost: leaving.filter(isLost),
    unchanged,
    lacking: unnamed.filter(
      (name) =>
        !own.some((it) => it.name === name) && volumesTaggedFor(facts.groupVolumes, slot, name).length === 0,
    ),
  };
};

/** A zone's name begins with its region's, as in `eu-west-1a` and `us-west-2-lax-1a` (EC2 User Guide, "Regions and Zones"). */
const requireZoneOfRegion = (zone: string, known: string | undefined): void => {
  const [region] = /^\D+\d+/.exec(known ?? '') ?? [];
  if (region !== undefined && (!zone.startsWith(region) || zone === region))
    refuse(`"${zone}" is not an availability zone of ${region}: give a name such as ${known}`);
};

/**
 * Returns the volumes that the pet's next instance would get. For a volume without a record, the highest rank in the tag
 * `holdfast.restored` decides.
 */
const volumesOfPet = (
  slot: LogicalId,
  { revision, recorded, groupVolumes }: RestoreFacts,
): readonly PetVolume[] =>
  (revision.volumes ?? []).flatMap(({ name }) => {
    const [only, tie] = highestRankedVolumes(volumesTaggedFor(groupVolumes, slot, name));
    const adopted = only && !tie && !isPendingVolume(only) ? { id: only.id, name, zone: only.zone } : [];
    return recorded.find((it) => it.slot === slot && it.name === name) ?? adopted;
  });

/**
 * Returns the volumes and snapshots that the user named. It adds the other snapshots of each named snapshot's set, for volumes that
 * have no named source.
 */
const namedSources = ({ from, only }: RestoreRequest, facts: RestoreFacts): readonly RestoreSource[] => {
  const { revision, groupVolumes, recorded } = facts;
  const group = revision.spec.id;
  const sets = snapshotSets(facts.snapshots);
  const nameOf = ({ tags, volume }: SnapshotDescription) =>
    tags[VOLUME_TAG] ??
    recorded.find(({ id }) => id === volume)?.name ??
    groupVolumes.find(({ id }) => id === volume)?.tags[VOLUME_TAG];
  const declaredAs = (name: string | undefined) => revision.volumes?.find((it) => it.name === name);
  const undeclared = (id: string, name: string | undefined) =>
    refuse(
      name === undefined
        ? `${id} is of a disk outside Volumes, which cannot be restored in place: create a volume from it, and mount that on another instance`
        : `${id} is of the volume "${name}", which group "${group}" does not declare: declare it again first`,
    );
  const ofSnapshot = (snapshot: SnapshotDescription, { slot, state }: SnapshotSet): RestoreSource => {
    const { id, at, sizeGib } = snapshot;
    if (snapshot.state === 'archived')
      refuse(
        `${id} is archived: retrieve it with aws ec2 restore-snapshot-tier --snapshot-id ${id} --temporary-restore-days 7, which takes up to 72 hours`,
      );
    if (state !== 'completed' && state !== 'archived')
      refuse(`the set of ${id} is in the state ${state}: name a completed one`);
    return {
      id,
      owner: slot,
      declared: declaredAs(nameOf(snapshot)) ?? undeclared(id, nameOf(snapshot)),
      at,
      sizeGib,
    };
  };
  const brought: RestoreSource[] = [];
  const named = [...new Set(from)].flatMap((id): readonly RestoreSource[] => {
    const volume = groupVolumes.find((it) => it.id === id);
    const name = volume?.tags[VOLUME_TAG];
    if (volume !== undefined)
      return [
        {
          id,
          owner: volume.tags[LOGICAL_ID_TAG] ?? '',
          declared: declaredAs(name) ?? undeclared(id, name),
          volume,
        },
      ];
    const set =
      sets.find(({ snapshots }) => snapshots.some((it) => it.id === id)) ??
      refuse(
        `group "${group}" has no snapshot or volume "${id}": holdfast volume snapshots ${group} and holdfast volume ls ${group} list them`,
      );
    const declared = set.snapshots.filter((it) => !only && declaredAs(nameOf(it)) !== undefined);
    brought.push(...declared.map((it) => ofSnapshot(it, set)));
    return set.snapshots.filter((it) => it.id === id).map((it) => ofSnapshot(it, set));
  });
  const all = [...named, ...brought.filter((it) => !named.some(({ declared }) => declared === it.declared))];
  return all.filter((source, index) => {
    const first = all.find(({ declared }) => declared === source.declared) ?? source;
    if (first.id !== source.id)
      refuse(`${first.id} and ${source.id} are both for the volume "${source.declared.name}": name only one`);
    return all.indexOf(first) === index;
  });
};

/**
 * Refuses a volume that the restore cannot use. A volume that the pet's own instance is releasing counts as available, so that an
 * undo can follow at once.
 */
const requireUsable = (
  { id, state, zone: actual, tags, attachments }: VolumeDescription,
  slot: LogicalId,
  zone: string,
  { members }: RestoreFacts,
  own: readonly PetVolume[],
): void => {
  if (tags[LOGICAL_ID_TAG] !== slot)
    refuse(`${id} is not tagged for ${slot}, and a volume stays with its pet: restore a snapshot of it`);
  if (actual !== zone) refuse(`${id} is in ${actual}, and cannot move to ${zone}: restore a snapshot of it`);
  if (own.some((it) => it.id === id)) return;
  const holder = attachments.find(
    ({ instance }) => !members.some((it) => it.id === instance && it.logicalId === slot),
  );
  if (holder !== undefined) refuse(`${id} is attached to ${holder.instance}: detach it first`);
  if (state !== 'available' && state !== 'in-use')
    refuse(`${id} is in the state ${state}: name an available volume`);
  requireSpaceForRankTag(id, tags);
};

/**
 * Refuses a resource that has too many tags for `holdfast.restored` to be added. A pet is not launched until its restored volumes
 * have that tag.
 * @throws {RefusedError}
 */
export const requireSpaceForRankTag = (
  what: string,
  tags: Readonly<Record<string, string>>,
  ownTags = 0,
): void => {
  const count =
    Object.keys(tags).filter((key) => key !== RESTORED_VOLUME_TAG && !isAwsTagKey(key)).length + ownTags;
  if (count >= EC2_MAX_TAGS)
    refuse(
      `${what} has ${count} tags, so EC2 would refuse the tag ${RESTORED_VOLUME_TAG}: remove one tag first`,
    );
};

/** A restored volume is no smaller than its snapshot, the declared size, or the volume that it replaces. */
const withRestoredSize = (
  source: Extract<RestoreSource, { at: Instant }>,
  own: readonly PetVolume[],
  { groupVolumes, recorded }: RestoreFacts,
): RestoreSource => {
  const { sizeGib } = source;
  const { id } = own.find(({ name }) => name === source.declared.name) ?? {};
  const present = groupVolumes.find((it) => it.id === id);
  const record = recorded.find((it) => it.id === id);
  const declared = attainableVolume(source.declared, record, present);
  return { ...source, declared, sizeGib: Math.max(sizeGib, declared.sizeGib ?? 0, present?.sizeGib ?? 0) };
};
