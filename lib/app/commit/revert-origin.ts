import { mayRunOtherImages } from '../../core/revision/kept-members.js';
import {
  fileRevertTarget,
  revisionReplacedByRevert,
  rollbackTarget,
} from '../../core/revision/rollback-target.js';
import type { Runtime } from '../runtime.js';
import { checkRolloutAlarms } from './check/check-alarms.js';
import type { CommitEffects } from './commit-effects.js';
import { loadRevisionIfReadable } from './draft-revision.js';
import type { CommitOrigin } from './origin.js';

/**
 * Returns the origin that commits a document as a rollback, if a firing alarm would refuse it and it returns to the config of a
 * rollback target. The alarm may not clear until the release is undone, and a rollback ignores alarms. The targets are those of
 * `rollbackTarget`, `fileRevertTarget` and `revisionReplacedByRevert`.
 * @returns `undefined` for any other commit.
 */
export const rollbackOriginForRevertedFile = async (
  runtime: Runtime,
  { origin, record, before, beginsRollout, records, parsed: { spec } }: CommitEffects,
): Promise<CommitOrigin | undefined> => {
  if (origin.again || record === undefined || before === undefined) return undefined;
  const usual = rollbackTarget(record);
  const target = [
    'why' in usual ? undefined : usual,
    fileRevertTarget(record),
    revisionReplacedByRevert(record),
  ].find((it) => it?.configHash === spec.configHash);
  if (target === undefined || record.configHash === spec.configHash) return undefined;
  const isRefused =
    origin.resumed?.reverts ||
    (beginsRollout && (await checkRolloutAlarms(runtime, spec.updating.alarms)).issues?.length);
  const stored = isRefused
    ? await loadRevisionIfReadable(runtime, {
        id: record.id,
        specHash: target.specHash,
        revision: target.number,
      })
    : undefined;
  return (
    stored && {
      ...origin,
      reverts: stored.pins,
      restores: target.number,
      ...(mayRunOtherImages(record, stored, records) && { restart: true }),
      says: [
        `rollback to revision ${target.number}: the document returns to its config while an alarm fires`,
        ...(origin.says ?? []),
      ],
    }
  );
};
