/** Decides what a failed drain means for its member and for the rollout (docs/internals/protocol/members.md#failed-drains). */

import type { InstanceId } from '../../../core/base/ids.js';
import { isLiveMember } from '../../../core/member/instance.js';
import type { DrainOrder } from '../../../core/order.js';
import { recordFailedDrains, recordUndrainedMembers } from '../../../core/rollout/rollout-failures.js';
import { isRolloutRunning, isRolloutSuspended, type Rollout } from '../../../core/rollout.js';
import type { PassState } from '../pass-state.js';
import { canTerminationWait } from './refused-drain.js';

interface FailedDrain {
  readonly order: DrainOrder;
  readonly how: string;
  /** The node whose SSM agent failed the drain. */
  readonly agent?: InstanceId | undefined;
}

interface FailedDrainVerdict {
  /** The rollout with these failed drains recorded; absent if they do not affect it. */
  readonly rollout?: Rollout;
  /** The members that are not terminated. */
  readonly staying: readonly InstanceId[];
}

/**
 * Counts failed drains against the rollout, and decides which members are not terminated. As in InfraKit, a member is kept if its
 * failed drain ends the rolling update. It is also kept if the rollout has kept it before, is no longer running, or began after
 * this drain and has yet to try its own.
 */
export const applyFailedDrainsToRollout = (
  state: PassState,
  drains: readonly FailedDrain[],
): FailedDrainVerdict => {
  const { rollout: before, watch } = state.group;
  if (
    watch !== 'watched' ||
    before === undefined ||
    !(isRolloutRunning(before) || isRolloutSuspended(before))
  )
    return { staying: [] };
  const wasSpared = (order: DrainOrder) =>
    before.undrained?.includes(order.instance) && canTerminationWait(state, order);
  const isOfEarlier = (order: DrainOrder) => order.at < before.startedAt;
  const failed = drains.filter(({ order }) => order.context === 'rolling_update' || wasSpared(order));
  if (failed.length === 0) return { staying: [] };
  const rollout = withDrainFailuresCounted(
    before,
    isRolloutRunning(before) ? failed.filter(({ order }) => !isOfEarlier(order)) : [],
  );
  const { maxFailures, onFailure } = state.revision.spec.updating;
  const mayStop = onFailure !== 'continue' || rollout.isRollback;
  const hasStopped = rollout.failures > maxFailures || isRolloutSuspended(rollout);
  const staying = failed
    .filter(({ order }) => isOfEarlier(order) || (mayStop && (hasStopped || wasSpared(order))))
    .map(({ order }) => order.instance);
  const present = new Set(state.records.filter(isLiveMember).map(({ id }) => id));
  return { rollout: recordUndrainedMembers(rollout, staying, present), staying };
};

const withDrainFailuresCounted = (rollout: Rollout, failed: readonly FailedDrain[]): Rollout => {
  const last = failed.at(-1);
  if (last === undefined) return rollout;
  const {
    agent,
    how,
    order: { instance },
  } = last;
  return recordFailedDrains(
    rollout,
    failed.map(({ order }) => order.instance),
    {
      why: `${instance}: ${how}`,
      ...(agent && { agent }),
      ...((agent ?? instance) === instance && { instance }),
    },
  );
};
