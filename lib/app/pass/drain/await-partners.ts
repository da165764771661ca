/**
 * Keeps the drain of a group's only voter pending until the cluster's other groups are healthy. The drain could not be started
 * again later: once its hook has stopped the software, that voter returns no member list, which the planner needs
 * (docs/internals/protocol/clusters.md#clusters-of-one).
 */

import { membersWithData } from '../../../core/cluster/without-list.js';
import { type GroupEvent, groupEvent } from '../../../core/group/group-event.js';
import { interruptionAt } from '../../../core/member/hooks.js';
import { type DrainOrder, OTHER_GROUPS_MAJORITY_TEXT } from '../../../core/order.js';
import { areOtherClusterGroupsHealthy } from '../cluster/partner-voters.js';
import type { PassState } from '../pass-state.js';
import { wasPeerLostSinceDrainBegan } from './last-copy.js';

/**
 * Whether the drain of a member that may have the last copy of the data waits for the cluster's other groups, instead of being
 * cancelled.
 */
export const mayDrainWaitForOtherGroups = (state: PassState, order: DrainOrder): boolean => {
  const [only, ...more] = membersWithData(state.records);
  return (
    order.hook !== undefined &&
    state.group.watch === 'watched' &&
    // A conflict over the cluster's ID keeps this wait from beginning, but does not end one that has begun. It is reported as a
    // separate problem.
    (state.identity?.conflict === undefined || order.awaitsPartnersSince !== undefined) &&
    only?.state === 'running' &&
    more.length === 0 &&
    (state.cluster === undefined || state.cluster.kind === 'unreadable') &&
    !wasPeerLostSinceDrainBegan(state, order)
  );
};

/**
 * Decides the next step of a drain that waits for the cluster's other groups to be healthy. The drain is cancelled if the member
 * answers again or is stopped, so that the planner decides anew.
 */
export const nextStepOfWaitForOtherGroups = async (
  state: PassState,
  order: DrainOrder,
): Promise<'wait' | 'proceed' | 'withdraw'> => {
  const { group, records, revision } = state;
  const member = membersWithData(records).find(({ id }) => id === order.instance);
  if (member === undefined || interruptionAt(member) !== undefined || group.watch === 'destroying')
    return 'proceed';
  if (!mayDrainWaitForOtherGroups(state, order)) return 'withdraw';
  const isNamed = group.destroying.some(({ instance }) => instance === member.id);
  const needsNoCopy = isNamed && revision.spec.updating.allowQuorumLoss;
  return needsNoCopy || (await areOtherClusterGroupsHealthy(state)) ? 'proceed' : 'wait';
};

/** Returns the event to publish when a drain begins to wait for the cluster's other groups. */
export const eventsOnWaitForOtherGroups = (
  { runtime, group }: PassState,
  before: DrainOrder,
  { awaitsPartnersSince, instance, id }: DrainOrder,
): GroupEvent[] =>
  before.awaitsPartnersSince !== undefined || awaitsPartnersSince === undefined
    ? []
    : [
        groupEvent(
          runtime.clock.now(),
          'instance.kept',
          group.id,
          `it waits for ${OTHER_GROUPS_MAJORITY_TEXT}`,
          {
            instance,
            what: `${id}-partners`,
          },
        ),
      ];
