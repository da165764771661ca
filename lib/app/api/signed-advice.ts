import type { GroupRecord } from '../../core/group/group-record.js';
import type { GroupStatus } from '../../core/group/group-status.js';
import { rollbackTarget } from '../../core/revision/rollback-target.js';
import { isRevisionStillSigned } from '../commit/require-signed.js';
import type { Runtime } from '../runtime.js';

/**
 * Returns the status with a note if the revision that a rollback would restore lacks valid signatures
 * (docs/internals/protocol/health.md#advice). A reconcile pass cannot store this note: it does not know the trusted keys, and a
 * deployment changes them without triggering a pass.
 */
export const flagUnsignedRollbackTarget = (
  runtime: Pick<Runtime, 'signers' | 'unsigned'>,
  record: GroupRecord | undefined,
  given: GroupStatus,
): GroupStatus => {
  const { toKeep, ...rest } = given;
  const isRefused =
    record && toKeep?.by === 'rollback' && !isRevisionStillSigned(runtime, record, toKeep.revision);
  const status = isRefused ? rest : given;
  if (record === undefined || status.rollbackCheck?.why !== undefined) return status;
  const target = rollbackTarget(record);
  if ('why' in target || isRevisionStillSigned(runtime, record, target.number)) return status;
  const revision = target.number;
  const why = `revision ${revision} has too few valid signatures; to return to it, sign and commit the output of holdfast group inspect ${record.id} --revision ${revision}`;
  return { ...status, rollbackCheck: { revision, why } };
};
