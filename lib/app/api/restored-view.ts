import type { GroupRecord } from '../../core/group/group-record.js';
import { restoreOriginOf } from '../../core/revision/history.js';
import type { Revision } from '../../core/spec/group-spec.js';
import { volumesWithNewestData } from '../../core/volumes/newest-data.js';
import type { GroupView } from '../api-types.js';

/** Describes the backup that the cluster was restored from. The restore is pending until the cluster has had a leader. */
export const restoredFromView = (
  record: GroupRecord,
  revision: Revision,
): Pick<GroupView, 'RestoredFrom'> => {
  const source = restoreOriginOf(record);
  if (source === undefined) return {};
  const hasLed = record.status.current !== undefined || volumesWithNewestData(record, revision).length > 0;
  return {
    RestoredFrom: {
      From: source.from,
      ...(source.time && { Time: source.time }),
      ...(!hasLed && { Pending: true }),
    },
  };
};
