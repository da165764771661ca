/** The cause and the guards that concern a pet's data (docs/internals/protocol/snapshots.md). */

import type { Classified } from '../../member/classify.js';
import { restoreOf } from '../../volumes/pet-restore.js';
import { SET_READY_MS } from '../../volumes/snapshot-schedule.js';
import { type Blocker, deferred } from '../../wait.js';
import type { Situation } from '../facts/situation.js';

export const isDueForRestore = ({ group }: Situation, { member }: Classified): boolean =>
  restoreOf(group, member.logicalId)?.isReady === true;

/** A restore that fails leaves the pet untouched, and one that works replaces it anyway. */
export const keptForRestore = ({ group }: Situation, { member }: Classified): Blocker | undefined =>
  restoreOf(group, member.logicalId) && deferred('restore', 'its restore comes first');

/** AWS does not promise that a pending snapshot survives its volume, so a set has to complete before a disk is deleted. */
export const keptForSnapshot = (
  { spec, now }: Situation,
  { member, service }: Classified,
): Blocker | undefined => {
  const {
    since,
    losesData,
    readyAt = 0,
    failure,
    isTransient,
    isDenied,
    pending = [],
  } = member.snapshots ?? {};
  if (spec.snapshots === undefined || since === undefined || !losesData) return undefined;
  if (!now.reached(readyAt + SET_READY_MS)) return undefined;
  const ids = pending.flatMap((set) => set.ids).join(', ');
  const why = `its termination deletes a disk, so a snapshot has to complete first${ids && ` (${ids} is pending)`}`;
  const [oldest] = pending;
  // A set of a disk in a failed zone may stay pending for as long as the zone fails.
  const isOutage = service === 'no' && oldest !== undefined && now.reached(oldest.at + SET_READY_MS);
  if (failure === undefined && !isOutage) return deferred('snapshot', why);
  const failed = failure === undefined ? '' : `; the last one failed: ${failure}`;
  const wayOut =
    service === 'no'
      ? `; holdfast group destroy-instance ${spec.id} ${member.id} replaces it now, and loses the writes since its last completed snapshot`
      : '';
  const cause = {
    kind: 'snapshot-failing',
    instances: member.id,
    ...(isDenied && { calls: 'ec2:CreateSnapshots' }),
  } as const;
  return deferred(
    'snapshot',
    `${why}${failed}${wayOut}`,
    failure !== undefined && isTransient && !isOutage ? {} : { problem: 'action refused', cause },
  );
};
