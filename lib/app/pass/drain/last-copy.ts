import { memberRunsOnInstance } from '../../../core/cluster/cluster.js';
import {
  mayTerminateWithoutMemberList,
  membersWithData,
  terminationLosesData,
} from '../../../core/cluster/without-list.js';
import { interruptionAt } from '../../../core/member/hooks.js';
import { type InstanceRecord, isLiveMember, wasEverHealthy } from '../../../core/member/instance.js';
import type { DrainOrder } from '../../../core/order.js';
import { areOtherClusterGroupsHealthy } from '../cluster/partner-voters.js';
import type { PassState } from '../pass-state.js';

/**
 * Whether the drained member may have the last copy of the data, and must stay: no member with data runs any more, the last other
 * one was terminated meanwhile, or the cluster has lost its ID. A drain can wait an hour for connections or a hook, so the member
 * list that permitted it may be out of date.
 */
export const mayHoldLastDataCopy = async (state: PassState, order: DrainOrder): Promise<boolean> => {
  const { instance, commandId, step, named } = order;
  const { group, revision, records, identity } = state;
  if (revision.quorum === undefined || group.watch !== 'watched') return false;
  const members = membersWithData(records);
  const member = members.find(({ id }) => id === instance);
  if (
    member === undefined ||
    !terminationLosesData(state, member) ||
    mayTerminateWithoutMemberList(state, member)
  )
    return false;
  const needsCopy = !(named && revision.spec.updating.allowQuorumLoss);
  // The member list is consulted only before any drain command, because afterwards the member may have left its cluster, and
  // returns no list.
  const isAlone =
    wasPeerLostSinceDrainBegan(state, order) ||
    (needsCopy && commandId === undefined && !step && (await lacksListedPeer(state, member)));
  if (members.length === 1 && isAlone && interruptionAt(member) === undefined) return true;
  return identity?.conflict !== undefined || !members.some((it) => it.state === 'running');
};

/** Whether a once healthy member of this group was lost, without Holdfast terminating it, since this drain was requested. */
export const wasPeerLostSinceDrainBegan = ({ records }: PassState, { at }: DrainOrder): boolean =>
  records.some(
    (it) => wasEverHealthy(it) && !isLiveMember(it) && !it.destroyedByUs && (it.goneAt ?? at) >= at,
  );

/**
 * Whether the member list shows no reachable voter besides this member. Only the list shows the loss of a voter in another group,
 * which has no record in this one. Returns false for a member that a user has asked to terminate.
 */
const lacksListedPeer = async (state: PassState, member: InstanceRecord): Promise<boolean> => {
  const { group, cluster, identity } = state;
  if (cluster === undefined || !identity?.members.includes(member.id)) return false;
  if (group.destroying.some(({ instance }) => instance === member.id)) return false;
  // Without a readable list, the cluster's other groups are checked instead. The member's hook may have stopped its software, and
  // its group has no other member to ask.
  if (cluster.kind === 'unreadable') return !(await areOtherClusterGroupsHealthy(state));
  return (
    cluster.kind !== 'read' ||
    !cluster.members.some((it) => it.votes && it.reachable && !memberRunsOnInstance(member, it))
  );
};
