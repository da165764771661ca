import type { GroupRecord } from '../../core/group/group-record.js';
import type { GroupStatus } from '../../core/group/group-status.js';
import { rollbackTarget } from '../../core/revision/rollback-target.js';
import { isRevisionStillSigned } from '../commit/require-signed.js';
import type { Runtime } from '../runtime.js';

/**
 * Adds to a status that the rollback's target lacks signatures (docs/internals/protocol/health.md#advice). A pass cannot store that: it does
 * not know the signers, and a deployment changes them without a wake.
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
