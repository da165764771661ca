import type { ConfigHash } from '../../core/base/ids.js';
import type { GroupRecord } from '../../core/group/group-record.js';
import { hasConverged, isWithdrawn } from '../../core/revision/revision-standing.js';
import { leftForNewer, rollbackTarget } from '../../core/revision/rollback-target.js';
import type { Runtime } from '../runtime.js';
import { isStillSigned } from './require-signed.js';

/** Names a rollback that would be accepted, for the refusal of a document with this config. `undefined` if there is none. */
export const rollbackAdvice = (
  runtime: Pick<Runtime, 'signers' | 'unsigned'>,
  record: GroupRecord | undefined,
  wanted: ConfigHash,
): string | undefined => {
  if (record?.watch !== 'watched') return undefined;
  const command = `holdfast group rollback ${record.id}`;
  const usual = rollbackTarget(record);
  if (!('why' in usual) && isStillSigned(runtime, record, usual.number))
    return `to undo a release, run ${command}`;
  const others = record.history.filter(
    ({ number, configHash }) => configHash !== record.configHash && hasConverged(record, number),
  );
  const named = [
    ...others.filter(({ configHash, imagesLeft }) => configHash === wanted && !imagesLeft),
    leftForNewer(record),
    ...others.filter(({ number }) => !isWithdrawn(record, number)),
  ].find((it) => it !== undefined && isStillSigned(runtime, record, it.number));
  if (named === undefined) return undefined;
  const { number } = named;
  const note = isWithdrawn(record, number) ? ', which a rollback withdrew' : '';
  return `to return to revision ${number}${note}, run ${command} ${number}`;
};
