import { wasRefreshedSince } from '../../core/revision/history.js';
import { leftForNewer, rollbackTarget } from '../../core/revision/rollback-target.js';
import type { Runtime } from '../runtime.js';
import { checkAlarms } from './check/check-alarms.js';
import type { CommitEffects } from './commit-effects.js';
import type { Origin } from './origin.js';

/**
 * Turns a document into a rollback if an alarm would refuse it and it returns to the config of the default rollback target or of
 * `leftForNewer`. That alarm may not clear before the release is undone. @returns `undefined` for any other commit.
 */
export const revertOrigin = async (
  runtime: Runtime,
  { origin, record, before, begins, parsed: { spec } }: CommitEffects,
): Promise<Origin | undefined> => {
  if (origin.again || record === undefined || before === undefined) return undefined;
  const usual = rollbackTarget(record);
  const target = 'why' in usual || usual.configHash !== spec.configHash ? leftForNewer(record) : usual;
  if (target?.configHash !== spec.configHash || record.configHash === spec.configHash) return undefined;
  const isRefused =
    origin.resumed?.reverts ||
    (begins && (await checkAlarms(runtime, spec.updating.alarms, spec.id)).issues?.length);
  const stored = isRefused ? await runtime.store.spec(record.id, target.specHash) : undefined;
  return (
    stored && {
      ...origin,
      reverts: stored.pins,
      restores: target.number,
      ...(wasRefreshedSince(record, target.number, target.configHash) && { restart: true }),
      says: [
        `rollback to revision ${target.number}: the document returns to its config while an alarm fires`,
        ...(origin.says ?? []),
      ],
    }
  );
};
