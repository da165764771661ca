import type { InstanceId } from '../../../core/base/ids.js';
import { canSnapshot } from '../../../core/volumes/snapshot-schedule.js';
import { hasTimeBeforeDeadline, type PassState, publishPassEvent } from '../pass-state.js';
import {
  markSnapshotCoverage,
  requestSnapshotSet,
  SNAPSHOT_CALL_MS,
  saveMemberSnapshotState,
} from './member-sets.js';

/**
 * The age at which the snapshots taken before a member's termination are taken again. EC2 can refuse a termination for days, while
 * the member keeps writing.
 */
const RETAKEN_AFTER_MS = 3_600_000;

/**
 * Starts one final set of snapshots of each member before its termination, without waiting for completion. After a throttled or
 * timed-out call, the remaining members are skipped, so that only one call's time is lost.
 * @param reserveMs the time to leave for the terminations.
 * @returns the members that may be terminated now. The others are left to the next reconcile pass.
 */
export const snapshotBeforeTermination = async (
  state: PassState,
  ids: readonly InstanceId[],
  reserveMs: number,
): Promise<readonly InstanceId[]> => {
  if (ids.length === 0) return ids;
  await markSnapshotCoverage(state);
  const now = state.runtime.clock.now();
  const members = state.records.filter((it) => {
    const { since, lastAt = 0 } = it.snapshots ?? {};
    return since !== undefined && now - lastAt >= RETAKEN_AFTER_MS && canSnapshot(it) && ids.includes(it.id);
  });
  let unavailable: Awaited<ReturnType<typeof requestSnapshotSet>> | undefined;
  for (const [index, member] of members.entries()) {
    if (unavailable === undefined && !hasTimeBeforeDeadline(state, SNAPSHOT_CALL_MS + reserveMs)) {
      state.retryAt = now;
      const later = new Set(members.slice(index).map(({ id }) => id));
      return ids.filter((id) => !later.has(id));
    }
    const answer = unavailable ?? (await requestSnapshotSet(state, member, 'replacement'));
    if (answer.kind === 'later') unavailable = answer;
    await saveMemberSnapshotState(state, member.id, {
      lastAt: state.runtime.clock.now(),
      ...(answer.kind === 'taken' && { lastId: answer.ids[0] }),
    });
    const [event, outcome] =
      answer.kind === 'taken'
        ? (['snapshot.taken', answer.ids.join(', ')] as const)
        : (['snapshot.failed', answer.reason] as const);
    await publishPassEvent(
      state,
      event,
      `last set of ${member.logicalId} before its termination: ${outcome}`,
      {
        instance: member.id,
        what: `last-${member.id}`,
      },
    );
  }
  return ids;
};
