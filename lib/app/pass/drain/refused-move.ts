/** Keeps a member whose drain has failed in a move between zones (docs/internals/protocol/stand-ins.md#moves). */

import type { DrainOrder } from '../../../core/order.js';
import { truncateText } from '../../../core/text/issue-path.js';
import { applyMemberEvents, type PassState } from '../pass-state.js';
import { currentDrainStep } from './drain-task.js';
import { cancelDrainsAndReregister } from './refused-deregistration.js';
import { canTerminationWait } from './refused-drain.js';

interface EndedStep {
  readonly order: DrainOrder;
  readonly how: string;
  readonly failed: boolean;
}

const LONGEST_TEXT = 300;

/**
 * Whether a failed drain cancels its member's move to another zone. A move is optional, so it is cancelled whenever the member can
 * go back to work. That holds only for the first drain step, because in a `combo` an earlier step may have stopped other software
 * for good.
 */
export const doesFailedDrainCancelZoneMove = (state: PassState, { order, failed }: EndedStep): boolean =>
  failed &&
  order.step === undefined &&
  state.records.some(({ id, standIn, movedTo }) => id === order.instance && standIn && movedTo) &&
  currentDrainStep(state, order)?.isReversible === true &&
  canTerminationWait(state, order);

/**
 * Cancels the zone moves whose drains have failed: records the failures, and returns the members to service. The next plan counts
 * them as regular members again.
 * @throws {ConflictError} when a user's command came in between.
 */
export const cancelFailedZoneMoves = async (state: PassState, ends: readonly EndedStep[]): Promise<void> => {
  if (ends.length === 0) return;
  const staying = ends.map(({ order: { id, instance }, how }) => ({
    id,
    instance,
    why: how,
    mayBeDrained: true,
  }));
  await applyMemberEvents(state, ({ id }) => {
    const why = staying.find(({ instance }) => instance === id)?.why;
    return why !== undefined && { kind: 'move-refused', why: truncateText(why, LONGEST_TEXT) };
  });
  await cancelDrainsAndReregister(state, staying, state.group.status);
};
