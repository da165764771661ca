/**
 * Keeps the drain order of a group's only voter open until the cluster's other groups are healthy. That voter gives no member list
 * once its hook has stopped the software, and without a list the planner orders no new drain
 * (docs/internals/protocol/clusters.md#clusters-of-one).
 */

import { membersWithData } from '../../../core/cluster/without-list.js';
import { type GroupEvent, groupEvent } from '../../../core/group/group-event.js';
import { interruptionAt } from '../../../core/member/hooks.js';
import { type DrainOrder, OTHER_GROUPS_MAJORITY_TEXT } from '../../../core/order.js';
import { areOtherClusterGroupsHealthy } from '../cluster/partner-voters.js';
import type { PassState } from '../pass-state.js';
import { wasPeerLostSinceDrainBegan } from './last-copy.js';

/** Whether the order of a member that may be the last copy waits instead of being withdrawn. */
export const mayDrainWaitForOtherGroups = (state: PassState, order: DrainOrder): boolean => {
  const [only, ...more] = membersWithData(state.records);
  return (
    order.hook !== undefined &&
    state.group.watch === 'watched' &&
    // A lost cluster ID is a problem of its own: it neither begins nor ends this wait.
    (state.identity?.conflict === undefined || order.awaitsPartnersSince !== undefined) &&
    only?.state === 'running' &&
    more.length === 0 &&
    (state.cluster === undefined || state.cluster.kind === 'unreadable') &&
    !wasPeerLostSinceDrainBegan(state, order)
  );
};

/** The next step of a waiting order. If the member answers again or is stopped, the planner decides anew. */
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

/** The event for an order that begins to wait. */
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
