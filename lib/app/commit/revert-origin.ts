import { hasOtherImages } from '../../core/revision/kept-members.js';
import { leftForNewer, revertTarget, rollbackTarget } from '../../core/revision/rollback-target.js';
import type { Runtime } from '../runtime.js';
import { checkAlarms } from './check/check-alarms.js';
import type { CommitEffects } from './commit-effects.js';
import { readableRevision } from './draft-revision.js';
import type { Origin } from './origin.js';

/**
 * Turns a document into a rollback if an alarm would refuse it and it returns to the config of the default rollback target,
 * `revertTarget` or `leftForNewer`. That alarm may not clear before the release is undone. @returns `undefined` for any other commit.
 */
export const revertOrigin = async (
  runtime: Runtime,
  { origin, record, before, begins, records, parsed: { spec } }: CommitEffects,
): Promise<Origin | undefined> => {
  if (origin.again || record === undefined || before === undefined) return undefined;
  const usual = rollbackTarget(record);
  const target = ['why' in usual ? undefined : usual, revertTarget(record), leftForNewer(record)].find(
    (it) => it?.configHash === spec.configHash,
  );
  if (target === undefined || record.configHash === spec.configHash) return undefined;
  const isRefused =
    origin.resumed?.reverts || (begins && (await checkAlarms(runtime, spec.updating.alarms)).issues?.length);
  const stored = isRefused
    ? await readableRevision(runtime, { id: record.id, specHash: target.specHash, revision: target.number })
    : undefined;
  return (
    stored && {
      ...origin,
      reverts: stored.pins,
      restores: target.number,
      ...(hasOtherImages(record, stored, records) && { restart: true }),
      says: [
        `rollback to revision ${target.number}: the document returns to its config while an alarm fires`,
        ...(origin.says ?? []),
      ],
    }
  );
};
