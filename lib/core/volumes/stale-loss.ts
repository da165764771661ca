import type { LogicalId } from '../base/ids.js';
import type { VolumeRecord } from './volume.js';

export const volumesWithPetsText = (volumes: readonly VolumeRecord[]): string =>
  volumes.map(({ id, slot }) => `${id} (${slot})`).join(', ');

/** Returns a clause that describes the data that is lost if a cluster is recovered from this member's stale data. */
export const staleDataLossText = (volumes: readonly VolumeRecord[], slot: LogicalId | undefined): string => {
  const own = volumes.filter((record) => record.slot === slot);
  const since = Math.max(0, ...own.map(({ staleSince = 0 }) => staleSince));
  const when = since === 0 ? 'it last followed the cluster' : `about ${new Date(since).toISOString()}`;
  const newer = own.some(({ newest }) => newest) ? [] : volumes.filter(({ newest }) => newest);
  const where = newer.length === 0 ? '' : `; newer data is on record for ${volumesWithPetsText(newer)}`;
  return `its data is stale, so all writes since ${when} are lost${where}`;
};
