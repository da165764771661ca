/** Which volumes of a cluster with a leader hold its newest data (docs/internals/protocol/clusters.md#stale-and-damaged-data). */

import type { Instant, LogicalId, VolumeId } from '../base/ids.js';
import type { GroupRecord } from '../group/group-record.js';
import type { Revision } from '../spec/group-spec.js';
import type { VolumeRecord } from './volume.js';

type Declared = Pick<Revision, 'quorum' | 'volumes' | 'spec'>;
type Owner = Pick<GroupRecord, 'volumes'>;

const hasSlot = ({ spec: { allocation } }: Declared, { slot }: VolumeRecord): boolean =>
  allocation.kind === 'logicalIds' && allocation.logicalIds.includes(slot);

const withDeclaredName = ({ volumes = [] }: Owner, revision: Declared): readonly VolumeRecord[] =>
  volumes.filter((record) => revision.volumes?.some(({ name }) => name === record.name));

/** The volumes with the newest data that declared members have on record. */
export const volumesWithNewestData = (group: Owner, revision: Declared): readonly VolumeRecord[] =>
  revision.quorum?.leader === undefined
    ? []
    : withDeclaredName(group, revision).filter((record) => record.newest && hasSlot(revision, record));

/** Whether another declared member has newer data on record than this one. */
export const hasStaleData = (group: Owner, revision: Declared, slot: LogicalId | undefined): boolean => {
  const newest = volumesWithNewestData(group, revision);
  return newest.length > 0 && !newest.some((record) => record.slot === slot);
};

/** Returns how recent a volume's data is: higher is newer, and 0 is unknown. */
export const dataRecencyOf = ({ newest, staleSince = 0 }: VolumeRecord): number =>
  newest ? Number.MAX_SAFE_INTEGER : staleSince;

export const dataRecencyOfPet = (volumes: readonly VolumeRecord[], slot: LogicalId | undefined): number =>
  Math.max(0, ...volumes.filter((record) => record.slot === slot).map(dataRecencyOf));

/** The volume with the most recent data among those of logical IDs that are no longer declared. */
export const newestUndeclaredVolume = (group: Owner, revision: Declared): VolumeRecord | undefined =>
  withDeclaredName(group, revision)
    .filter((record) => !hasSlot(revision, record) && (record.current || dataRecencyOf(record) > 0))
    .sort((one, other) => dataRecencyOf(other) - dataRecencyOf(one))[0];

/** The declared volume that holds a folder. */
export const nameOfVolumeHoldingFolder = ({ volumes = [] }: Declared, folder: string): string | undefined =>
  volumes
    .filter(({ mount }) => `${folder}/`.startsWith(`${mount}/`))
    .sort((one, other) => other.mount.length - one.mount.length)[0]?.name;

export const clearDataRecency = ({ newest: _, staleSince: __, ...record }: VolumeRecord): VolumeRecord =>
  record;

/**
 * Returns the records with exactly these volumes marked as the newest; `undefined` if nothing changes. An empty list changes
 * nothing.
 */
export const markVolumesWithNewestData = (
  records: readonly VolumeRecord[],
  ids: readonly VolumeId[],
  now: Instant,
): readonly VolumeRecord[] | undefined => {
  const changes = ({ id, newest = false }: { id: VolumeId; newest?: boolean }) => ids.includes(id) !== newest;
  if (ids.length === 0 || !records.some(changes)) return undefined;
  return records.map((record) =>
    changes(record)
      ? { ...clearDataRecency(record), ...(record.newest ? { staleSince: now } : { newest: true }) }
      : record,
  );
};
