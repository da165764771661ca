import type { CommittedRevision, GroupRecord } from '../../../core/group/group-record.js';
import { isFromDocument } from '../../../core/revision/history.js';
import { declaredSize } from '../../../core/spec/group-spec.js';
import type { CommitEffects } from '../commit-effects.js';
import { lastAppliedFile } from '../last-applied.js';

/**
 * Returns the rollback that kept a higher `Scaling.Max` than its target had, if this document would lower that value. Comparing the
 * document with the previous file would miss this conflict, because both have the lower `Max`.
 */
export const rollbackWhoseMaxIsLowered = (
  record: GroupRecord,
  { current, parsed }: CommitEffects,
): CommittedRevision | undefined => {
  const [live, next] = [current?.spec.scaling, parsed.spec.scaling];
  const rollback = record.history.find(({ keepsMax }) => keepsMax);
  // For a group without `Scaling`, the rollback kept the size instead of `Max`, so the sizes are compared.
  const lowers = live
    ? next !== undefined && next.max < live.max
    : (next?.max ?? declaredSize(parsed.spec.allocation)) < record.declared;
  if (rollback === undefined || !lowers) return undefined;
  const file = lastAppliedFile(record);
  const last =
    file?.revision ?? record.history.find((it) => it !== rollback && isFromDocument(it))?.number ?? 0;
  // The kept value counts as accepted if a later file was committed. A file that only copied the value created no revision, so it
  // is recognized by its spec hash.
  const isAccepted =
    last > rollback.number || (last === rollback.number && file?.specHash === rollback.specHash);
  return isAccepted ? undefined : rollback;
};
