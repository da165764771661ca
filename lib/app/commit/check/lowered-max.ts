import type { CommittedRevision, GroupRecord } from '../../../core/group/group-record.js';
import { isFromDocument } from '../../../core/revision/history.js';
import { declaredSize } from '../../../core/spec/group-spec.js';
import type { CommitEffects } from '../commit-effects.js';
import { lastAppliedFile } from '../last-applied.js';

/**
 * Returns the rollback that preserved a `Max` which this document lowers. The withdrawn file has the lower `Max` too, so a
 * comparison with that file finds nothing.
 */
export const rollbackWhoseMaxIsLowered = (
  record: GroupRecord,
  { current, parsed }: CommitEffects,
): CommittedRevision | undefined => {
  const [live, next] = [current?.spec.scaling, parsed.spec.scaling];
  const rollback = record.history.find(({ keepsMax }) => keepsMax);
  // Without `Scaling`, the rollback has preserved the size instead.
  const lowers = live
    ? next !== undefined && next.max < live.max
    : (next?.max ?? declaredSize(parsed.spec.allocation)) < record.declared;
  if (rollback === undefined || !lowers) return undefined;
  const file = lastAppliedFile(record);
  const last =
    file?.revision ?? record.history.find((it) => it !== rollback && isFromDocument(it))?.number ?? 0;
  // A file that only copies the preserved value makes no revision.
  const isAccepted =
    last > rollback.number || (last === rollback.number && file?.specHash === rollback.specHash);
  return isAccepted ? undefined : rollback;
};
