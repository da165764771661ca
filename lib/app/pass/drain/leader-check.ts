import { memberRunsOnInstance } from '../../../core/cluster/cluster.js';
import {
  mayTerminateOnlyLeader,
  mayTerminateWithoutLeader,
} from '../../../core/cluster/leader-exceptions.js';
import { mayTerminateWithoutMemberList } from '../../../core/cluster/without-list.js';
import { interruptionAt } from '../../../core/member/hooks.js';
import { type InstanceRecord, isLiveMember } from '../../../core/member/instance.js';
import { SPOT_INTERRUPTION_MAX_DELAY_MS } from '../../../core/member/standing.js';
import type { DrainOrder } from '../../../core/order.js';
import { checkHealthOfAllMembers } from '../look/look-at-group.js';
import type { PassState } from '../pass-state.js';
import { replacementInheritsData } from './drain-task.js';
import { isDrainOfLeader } from './drained-leader.js';

/**
 * The reason why a member of a cluster with a leader is not terminated. `mayPass` means that it may be temporary, because a leader
 * handover may still be under way.
 */
export interface TerminationRefusal {
  readonly why: string;
  readonly mayPass?: true;
}

/**
 * Returns the member being drained, or `undefined` if it may be terminated without a confirmed leader
 * (docs/internals/protocol/clusters.md#clusters-with-a-leader).
 */
const guardedMember = (state: PassState, order: DrainOrder): InstanceRecord | undefined => {
  const { group, revision, records } = state;
  const member = records.find(({ id }) => id === order.instance);
  if (revision.quorum?.leader === undefined || group.watch === 'destroying') return undefined;
  if (member === undefined || !isLiveMember(member) || mayTerminateWithoutMemberList(state, member))
    return undefined;
  const takenAt = interruptionAt(member);
  if (takenAt !== undefined && state.runtime.clock.now() < takenAt + SPOT_INTERRUPTION_MAX_DELAY_MS)
    return undefined;
  const isAlone = !records.some((other) => other !== member && isLiveMember(other));
  return isAlone && mayTerminateOnlyLeader(revision, member) ? undefined : member;
};

const withoutLeader = (state: PassState, member: InstanceRecord): TerminationRefusal | undefined => {
  const { group, revision, volumes, cluster } = state;
  if (
    cluster?.kind === 'read' ||
    mayTerminateWithoutLeader(group, revision, volumes, member, state.runtime.clock.now())
  )
    return undefined;
  if (cluster?.failedAlone === member.id) return undefined;
  if (cluster?.withdrawn === member.id && replacementInheritsData(state, member)) return undefined;
  // A cluster that has not been created yet has no member list and no data, so a member that was never healthy may be terminated.
  if (cluster === undefined && !member.everHealthy) return undefined;
  return { why: `no leader is confirmed: ${cluster?.reason ?? 'no member answered'}`, mayPass: true };
};

/**
 * Returns why a member of a cluster with a leader must not be stopped now: no leader is confirmed, or the member is the only one
 * and has become the leader. Either may have happened since the drain was planned, because connection draining and hooks can take
 * minutes.
 */
export const whyLeaderStateBlocksStop = (state: PassState, order: DrainOrder): string | undefined => {
  const member = order.step === undefined ? guardedMember(state, order) : undefined;
  if (member === undefined) return undefined;
  const { revision, cluster } = state;
  const leadsAlone =
    revision.quorum?.majorityOf === 1 &&
    cluster?.kind === 'read' &&
    cluster.members.every((it) => memberRunsOnInstance(member, it));
  return leadsAlone
    ? 'it is the leader, and no other member could take over'
    : withoutLeader(state, member)?.why;
};

/** Runs a new health check after a drain. The member may be terminated only if that confirms another member as the leader. */
export const whyLeaderStateBlocksTermination = async (
  state: PassState,
  order: DrainOrder,
  failed: boolean,
): Promise<TerminationRefusal | undefined> => {
  if (guardedMember(state, order) === undefined) return undefined;
  await checkHealthOfAllMembers(state, `after ${order.id}`);
  const member = guardedMember(state, order);
  if (member === undefined) return undefined;
  if (state.cluster?.kind !== 'read') return withoutLeader(state, member);
  if (isDrainOfLeader(state, order)) return { why: 'it is still the leader' };
  const isListedHealthy = state.cluster.members.some(
    (it) => it.reachable && memberRunsOnInstance(member, it),
  );
  const isHealthy = member.proving === undefined ? member.health === 'healthy' : isListedHealthy;
  return failed && isHealthy ? { why: 'it is healthy, so the drain is retried' } : undefined;
};
