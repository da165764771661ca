/** Decides whether a member of a sharded store is terminated after its drain (docs/internals/protocol/clusters.md#sharded-stores). */

import {
  MAY_BE_LAST_SHARD_TEXT,
  mayTerminationLoseShards,
  takesPartInCluster,
} from '../../../core/cluster/shards.js';
import { mayTerminateWithoutMemberList } from '../../../core/cluster/without-list.js';
import { interruptionAt } from '../../../core/member/hooks.js';
import { type InstanceRecord, isLiveMember } from '../../../core/member/instance.js';
import { SPOT_INTERRUPTION_MAX_DELAY_MS } from '../../../core/member/standing.js';
import type { DrainOrder } from '../../../core/order.js';
import { checkHealthOfAllMembers } from '../look/look-at-group.js';
import type { PassState } from '../pass-state.js';

/**
 * Returns the member being drained if its termination could lose shards, unless its group is being destroyed or EC2 interrupts it
 * anyway.
 */
export const drainedMemberHoldingShards = (
  state: PassState,
  { instance }: DrainOrder,
): InstanceRecord | undefined => {
  const member = state.records.find((it) => it.id === instance && isLiveMember(it));
  if (member === undefined || state.group.watch === 'destroying') return undefined;
  if (!mayTerminationLoseShards(state, member) || mayTerminateWithoutMemberList(state, member))
    return undefined;
  const takenAt = interruptionAt(member);
  return takenAt !== undefined && state.runtime.clock.now() < takenAt + SPOT_INTERRUPTION_MAX_DELAY_MS
    ? undefined
    : member;
};

/**
 * Returns why a drained member of a sharded store must not be terminated yet. A live member is terminated only after its `Leave`
 * command has succeeded. For a failed one, a new member list must show all shards without it, because the list that permitted the
 * drain may be an hour old.
 */
export const whyShardsNeedMember = async (
  state: PassState,
  order: DrainOrder,
  failed: boolean,
): Promise<string | undefined> => {
  const member = drainedMemberHoldingShards(state, order);
  if (member === undefined) return undefined;
  if (!failed && order.commandId !== undefined && member.health !== 'unhealthy') return undefined;
  await checkHealthOfAllMembers(state, `after ${order.id}`);
  const { cluster } = state;
  const isNamed = state.group.destroying.some(({ instance }) => instance === member.id);
  if (cluster?.kind !== 'read')
    return isNamed && !failed ? undefined : 'no member list shows that its shards have another copy';
  if (takesPartInCluster(cluster, member))
    return failed || member.state !== 'running' ? 'it stays until its Leave succeeds' : undefined;
  return isNamed || cluster.isComplete ? undefined : MAY_BE_LAST_SHARD_TEXT;
};
