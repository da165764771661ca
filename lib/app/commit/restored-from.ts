/** Determines from which log archive a group's data was restored (docs/internals/protocol/clusters.md#backups-and-recoveries). */

import type { RestoreOrigin } from '../../core/group/group-record.js';
import { isOfDestroyedGroup, restoreOriginOf } from '../../core/revision/history.js';
import type { Revision } from '../../core/spec/group-spec.js';
import { dataRecencyOf } from '../../core/volumes/newest-data.js';
import { snapshotsToStartClusterFrom } from '../../core/volumes/restore.js';
import type { VolumeRecord } from '../../core/volumes/volume.js';
import type { LogArchive } from '../../ports/flavor.js';
import type { Runtime } from '../runtime.js';
import { declaresVolume, ownerOfVolume } from '../views/volume-views.js';
import { loadRevisionIfReadable, type RevisionDraft } from './draft-revision.js';
import { isOfAnotherControlPlane } from './explain/explain-namesakes.js';

export const declaredArchiveRestore = (
  { flavors }: Pick<Runtime, 'flavors'>,
  revision: Revision | undefined,
): LogArchive['restore'] => {
  const flavor = revision?.spec.flavor;
  return flavor && flavors.find(flavor.plugin)?.archive?.(flavor.properties)?.restore;
};

export const isSameArchiveRestore = (one: LogArchive['restore'], other: LogArchive['restore']): boolean =>
  one?.from === other?.from && one?.time === other?.time;

/** The declared volume with the newest data on record. */
const newestData = ({ record, revision }: RevisionDraft): VolumeRecord | undefined =>
  record?.volumes
    ?.filter((it) => declaresVolume(revision, it) && dataRecencyOf(it) > 0)
    .sort((one, other) => dataRecencyOf(other) - dataRecencyOf(one))[0];

/**
 * Whether the commit brings back the data that the group had when it was destroyed, and not the data of an earlier group with its
 * ID.
 */
const resumesData = (draft: RevisionDraft): boolean => {
  const newest = newestData(draft);
  return newest !== undefined && declaresVolume(draft.current, newest);
};

/**
 * Returns the `Restore` setting with which a destroyed group was last created, if the commit returns to that group's data. If the
 * record lacks it, the setting of the group's oldest revision in the history is used.
 */
export const archiveRestoreOfDestroyedGroup = async (
  runtime: Runtime,
  draft: RevisionDraft,
): Promise<LogArchive['restore']> => {
  const { record } = draft;
  if (record === undefined || !resumesData(draft)) return undefined;
  const recorded = restoreOriginOf(record);
  if (recorded !== undefined) return { from: recorded.from, time: recorded.time };
  const first = record.history.findLast(({ number }) => !isOfDestroyedGroup(record, number));
  const stored = first && { id: record.id, specHash: first.specHash, revision: first.number };
  return declaredArchiveRestore(runtime, stored && (await loadRevisionIfReadable(runtime, stored)));
};

/**
 * Returns the log archive to record as the source of the group's data, for a commit that creates the group. Returns `undefined`
 * unless the data is known to come from that archive.
 */
export const restoreSourceForNewGroup = async (
  runtime: Runtime,
  draft: RevisionDraft,
  members: number,
): Promise<RestoreOrigin | undefined> => {
  const { record, revision } = draft;
  if (record !== undefined && record.watch !== 'destroyed') return undefined;
  const restore = declaredArchiveRestore(runtime, revision);
  const recorded = record && restoreOriginOf(record);
  if (restore === undefined && recorded === undefined) return undefined;
  // The volumes are listed in EC2, because the group's record keeps deleted volumes, and may lack one that has data.
  const recordsOfVolumes = (await existingDeclaredVolumes(runtime, revision)).map(({ id }) =>
    record?.volumes?.find((it) => it.id === id),
  );
  const startsEmpty =
    members === 0 &&
    snapshotsToStartClusterFrom(revision).length === 0 &&
    !recordsOfVolumes.includes(undefined);
  const hasData = recordsOfVolumes.some((it) => it !== undefined && dataRecencyOf(it) > 0);
  const source = hasData ? resumesData(draft) && recorded : startsEmpty && restore;
  if (!source) return undefined;
  return { revision: revision.number, from: source.from, ...(source.time && { time: source.time }) };
};

const existingDeclaredVolumes = async ({ volumes, stack }: Runtime, revision: Revision) =>
  (await volumes.kept(revision.spec.id, 'any'))
    .filter((it) => declaresVolume(revision, ownerOfVolume(it)) && !isOfAnotherControlPlane(it, stack))
    .filter(({ state }) => state !== 'deleting' && state !== 'deleted');
