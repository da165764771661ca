import type { ConfigHash } from '../../core/base/ids.js';
import type { GroupRecord } from '../../core/group/group-record.js';
import { hasRevisionConverged, isRevisionWithdrawn } from '../../core/revision/revision-standing.js';
import { revisionReplacedByRevert, rollbackTarget } from '../../core/revision/rollback-target.js';
import type { Runtime } from '../runtime.js';
import { isRevisionStillSigned } from './require-signed.js';

/**
 * Returns advice that names a rollback command which would be accepted, to append to the error for a refused document with this
 * config. Returns `undefined` if there is no such rollback.
 */
export const rollbackAdvice = (
  runtime: Pick<Runtime, 'signers' | 'unsigned'>,
  record: GroupRecord | undefined,
  wanted: ConfigHash,
): string | undefined => {
  if (record?.watch !== 'watched') return undefined;
  const command = `holdfast group rollback ${record.id}`;
  const usual = rollbackTarget(record);
  if (!('why' in usual) && isRevisionStillSigned(runtime, record, usual.number))
    return `to undo a release, run ${command}`;
  const others = record.history.filter(
    ({ number, configHash }) => configHash !== record.configHash && hasRevisionConverged(record, number),
  );
  const named = [
    ...others.filter(({ configHash, imagesLeft }) => configHash === wanted && !imagesLeft),
    revisionReplacedByRevert(record),
    ...others.filter(({ number }) => !isRevisionWithdrawn(record, number)),
  ].find((it) => it !== undefined && isRevisionStillSigned(runtime, record, it.number));
  if (named === undefined) return undefined;
  const { number } = named;
  const note = isRevisionWithdrawn(record, number) ? ', which a rollback withdrew' : '';
  return `to return to revision ${number}${note}, run ${command} ${number}`;
};
