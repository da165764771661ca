/** The archive that a group's data comes from (docs/internals/protocol/clusters.md#backups-and-recoveries). */

import type { RestoredFrom } from '../../core/group/group-record.js';
import { isOfPredecessor, restoredFromOf } from '../../core/revision/history.js';
import type { Revision } from '../../core/spec/group-spec.js';
import { recencyOf } from '../../core/volumes/newest-data.js';
import { seedSnapshots } from '../../core/volumes/restore.js';
import type { VolumeRecord } from '../../core/volumes/volume.js';
import type { Archive } from '../../ports/flavor.js';
import type { Runtime } from '../runtime.js';
import { declaresVolume, placeOfVolume } from '../views/volume-views.js';
import { type Draft, readableRevision } from './draft-revision.js';
import { isOfAnother } from './explain/explain-namesakes.js';

export const restoreOf = (
  { flavors }: Pick<Runtime, 'flavors'>,
  revision: Revision | undefined,
): Archive['restore'] => {
  const flavor = revision?.spec.flavor;
  return flavor && flavors.find(flavor.plugin)?.archive?.(flavor.properties)?.restore;
};

export const isSameRestore = (one: Archive['restore'], other: Archive['restore']): boolean =>
  one?.from === other?.from && one?.time === other?.time;

/** The declared volume with the newest data on record. */
const newestData = ({ record, revision }: Draft): VolumeRecord | undefined =>
  record?.volumes
    ?.filter((it) => declaresVolume(revision, it) && recencyOf(it) > 0)
    .sort((one, other) => recencyOf(other) - recencyOf(one))[0];

/** The commit brings back the data that the group had when it was destroyed, and not that of an earlier group with its ID. */
const resumesData = (draft: Draft): boolean => {
  const newest = newestData(draft);
  return newest !== undefined && declaresVolume(draft.current, newest);
};

/**
 * The `Restore` with which a destroyed group was last created, if the commit returns to that group's data. If the record
 * lacks it, the group's oldest revision in the history stands in.
 */
export const lastRestore = async (runtime: Runtime, draft: Draft): Promise<Archive['restore']> => {
  const { record } = draft;
  if (record === undefined || !resumesData(draft)) return undefined;
  const recorded = restoredFromOf(record);
  if (recorded !== undefined) return { from: recorded.from, time: recorded.time };
  const first = record.history.findLast(({ number }) => !isOfPredecessor(record, number));
  const stored = first && { id: record.id, specHash: first.specHash, revision: first.number };
  return restoreOf(runtime, stored && (await readableRevision(runtime, stored)));
};

/** The value of `restoredFrom` for a commit that creates its group. It is absent unless the data is known to come from that archive. */
export const restoredFromAfter = async (
  runtime: Runtime,
  draft: Draft,
  members: number,
): Promise<RestoredFrom | undefined> => {
  const { record, revision } = draft;
  if (record !== undefined && record.watch !== 'destroyed') return undefined;
  const restore = restoreOf(runtime, revision);
  const recorded = record && restoredFromOf(record);
  if (restore === undefined && recorded === undefined) return undefined;
  // A deleted volume stays on record, and one that is not on record may have data.
  const kept = (await keptVolumes(runtime, revision)).map(({ id }) =>
    record?.volumes?.find((it) => it.id === id),
  );
  const startsEmpty = members === 0 && seedSnapshots(revision).length === 0 && !kept.includes(undefined);
  const hasData = kept.some((it) => it !== undefined && recencyOf(it) > 0);
  const source = hasData ? resumesData(draft) && recorded : startsEmpty && restore;
  if (!source) return undefined;
  return { revision: revision.number, from: source.from, ...(source.time && { time: source.time }) };
};

const keptVolumes = async ({ volumes, stack }: Runtime, revision: Revision) =>
  (await volumes.kept(revision.spec.id, 'any'))
    .filter((it) => declaresVolume(revision, placeOfVolume(it)) && !isOfAnother(it, stack))
    .filter(({ state }) => state !== 'deleting' && state !== 'deleted');
