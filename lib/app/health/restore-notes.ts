import type { InstanceId } from '../../core/base/ids.js';
import type { HealthCheckStderrByNode } from './node-notes.js';

/** The line in which a node reports a running restore; see `lib/flavors/node/restore-notes.sh`. */
const RESTORING_NOTE = /^holdfast: restoring (\d{1,4})$/m;

/** Returns the seconds for which each member's restore or recovery may still run; 0 for a member without one. */
export const remainingRestoreSecondsByNode = (
  notes: HealthCheckStderrByNode = new Map(),
): ReadonlyMap<InstanceId, number> =>
  new Map([...notes].map(([id, lines]) => [id, Number(RESTORING_NOTE.exec(lines)?.[1] ?? 0)]));
