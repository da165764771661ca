import type { InstanceId, Instant } from '../../../core/base/ids.js';
import {
  isDeclaredPet,
  isMovingShardsAway,
  mayTerminationLoseShards,
  removedInterfaceConfigKey,
  takesPartInCluster,
} from '../../../core/cluster/shards.js';
import type { InstanceRecord } from '../../../core/member/instance.js';
import { isOutdated } from '../../../core/member/outdated.js';
import { findingByName } from '../../../core/problem/lasting-problems.js';
import type { Problem } from '../../../core/problem/problem.js';
import { isRolloutRunning } from '../../../core/rollout.js';
import { SHARD_MOVE_SECONDS } from '../../../core/state/leader-problems.js';
import { plural } from '../../../core/text/plural.js';
import type { PassState } from '../pass-state.js';

const isDraining = ({ group }: PassState, { id }: InstanceRecord): boolean =>
  group.orders.some((order) => order.kind === 'drain' && order.instance === id);

/** The live members of a sharded store whose `Leave` has begun. */
const leavingMembers = (state: PassState): readonly InstanceRecord[] =>
  state.records.filter(
    (member) =>
      (state.refusedMembers?.has(member.id) || isDraining(state, member)) &&
      mayTerminationLoseShards(state, member) &&
      takesPartInCluster(state.cluster, member),
  );

/** Returns the members that may be moving their shards to other members. The advice in `status` must not suggest terminating them. */
export const membersMovingShards = (state: PassState): readonly InstanceId[] => {
  const leaving = leavingMembers(state);
  return state.records
    .filter((member) => leaving.includes(member) || isMovingShardsAway(state.revision, member))
    .map(({ id }) => id)
    .sort();
};

/**
 * Returns a problem for a member whose `Leave` command does not succeed, while the member list shows no shards moving from it. The
 * problem persists during the next attempt. A still declared member whose `Leave` merely refuses is left to `slowShardMoveProblem`,
 * because the list need not show it as `Copying`.
 */
export const shardMoveStuckProblem = (state: PassState): Problem | undefined => {
  const { group, revision, refusedMembers, failedLeaves } = state;
  const known = findingByName(group.status, 'move stuck');
  const idle = leavingMembers(state).filter((member) => !isMovingShardsAway(revision, member));
  const stuck = idle.find(
    (member) =>
      refusedMembers?.has(member.id) &&
      (failedLeaves?.has(member.id) || !isDeclaredPet(revision.spec, member)),
  );
  if (stuck === undefined)
    return idle.some((member) => member.id === known?.instance && isDraining(state, member))
      ? known
      : undefined;
  return {
    name: 'move stuck',
    why: `${stuck.id} has to leave, and is not listed as Copying: ${refusedMembers?.get(stuck.id)}`,
    instance: stuck.id,
    cause: { kind: 'move-stuck', ...removedInterfaceConfigKey(revision, stuck) },
  };
};

/**
 * Returns the member that a rollout is replacing, and whose `Leave` command has refused in this pass. Its logical ID is still
 * declared, so the member list need not show that its shards are moving.
 */
export const memberMovingShardsForRollout = (state: PassState): InstanceRecord | undefined =>
  leavingMembers(state).find(
    (member) =>
      state.refusedDrains?.has(member.id) &&
      isDeclaredPet(state.revision.spec, member) &&
      isOutdated(member, state.group),
  );

/**
 * Reports a slow move that the member list does not show, timed from the rollout's last progress. The problem lasts through the
 * next attempt.
 */
export const slowShardMoveProblem = (state: PassState, now: Instant): Problem | undefined => {
  const { group, revision } = state;
  if (!isRolloutRunning(group.rollout)) return undefined;
  const known = findingByName(group.status, 'copy slow');
  const member =
    memberMovingShardsForRollout(state) ??
    leavingMembers(state).find((it) => it.id === known?.instance && isDraining(state, it));
  if (member === undefined || isMovingShardsAway(revision, member)) return undefined;
  const { progressedAt, resumedAt, waitUntil = 0 } = group.rollout;
  const ms = now - Math.max(progressedAt, resumedAt, waitUntil);
  if (ms < Math.max(SHARD_MOVE_SECONDS, revision.spec.repair.graceSeconds) * 1000) return undefined;
  return {
    name: 'copy slow',
    why: `the Leave of ${member.id} still refuses, and the rollout has waited for ${plural(Math.floor(ms / 3_600_000), 'hour')}`,
    instance: member.id,
    cause: { kind: 'move-slow' },
  };
};
