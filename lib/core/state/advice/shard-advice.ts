import type { ShardCauseKind } from '../../problem/cause.js';
import type { ShardMoveDetails } from '../../problem/cause-facts/shard-facts.js';
import {
  type AdviceByCause,
  type AdviceContext,
  type AdviceStep,
  addDataLossWarning,
  adviceOutsideHoldfast,
  adviceToCheckMembers,
  adviceToEditConfig,
  adviceToRunCommand,
  adviceToWait,
  asFollowUpStep,
  ec2CliCommand,
  type GroupAdviceContext,
} from './step.js';

/**
 * Returns the advice to add a member that can take over the shards. If a CloudFormation stack has removed the leaving member's
 * network interface, that member cannot return: the stack has also removed the permission to launch on it, and cannot adopt it
 * again.
 */
const addShardCapacityStep = (it: AdviceContext & ShardMoveDetails): AdviceStep =>
  it.inStack && it.key !== undefined
    ? adviceOutsideHoldfast(
        'stack',
        "add a member at another address to the group's stack and deploy it, if the shards have nowhere to go. This member cannot return, because the stack has removed its network interface",
      )
    : adviceToEditConfig(
        it,
        'Allocation',
        'add a member if the shards have nowhere to go, or declare this one again',
      );

export const SHARD_ADVICE: AdviceByCause<ShardCauseKind> = {
  'shard-unavailable': (it) => [
    adviceToCheckMembers(it),
    adviceOutsideHoldfast(
      'store',
      'ask the store which shards have no current copy, and bring back the members that had one',
    ),
    adviceToEditConfig(
      it,
      'Flavor.Properties.Members',
      'if every shard is available, let it print "Complete": true',
    ),
    addDataLossWarning(
      adviceOutsideHoldfast('data', 'restore the affected data from your backup, or delete it in the store'),
      'no copy of those shards can return',
      'the writes to them since that backup',
    ),
  ],
  'last-shard': (it) => [
    adviceOutsideHoldfast(
      'instance',
      `start or reboot ${it.resource}, or restart its software`,
      ec2CliCommand(it, `reboot-instances --instance-ids ${it.resource}`),
    ),
    adviceToCheckMembers(it),
    addDataLossWarning(
      adviceToRunCommand(
        `group destroy-instance ${it.group} ${it.resource}`,
        'terminates the instance; stop it first if its Leave refuses',
      ),
      'it cannot return',
      'the data that only it has',
    ),
  ],
  moving: () => [adviceToWait('the member is terminated when its data has moved and its Leave succeeds')],
  'move-slow': (it) => [
    adviceToCheckMembers(it),
    adviceOutsideHoldfast(
      'store',
      "check the move's progress in the store, and raise its rate limit if it has one",
    ),
    addShardCapacityStep(it),
  ],
  'move-stuck': (it) => [
    adviceToCheckMembers(it),
    adviceOutsideHoldfast('log', `read the output of Leave in /var/log/holdfast.log on ${it.instance}`),
    asFollowUpStep(
      adviceToEditConfig(
        it,
        'Flavor.Properties.Leave',
        'correct the command if it is broken, which replaces no member',
      ),
    ),
    addShardCapacityStep(it),
  ],
};

const SHARD = ', which can include the last copy of a shard';

/**
 * Adds a warning about losing shards to each risky step, if the cluster is a sharded store. There, terminating a member can lose
 * data even if all others are healthy.
 */
export const addShardLossWarnings = (
  steps: readonly AdviceStep[],
  { cluster }: GroupAdviceContext,
): readonly AdviceStep[] => {
  const moving = cluster?.shards?.moving;
  if (moving === undefined) return steps;
  return steps.flatMap((step) => {
    const { risk, command = '', does } = step;
    if (risk === undefined) return step;
    if (command.split(' ').some((word) => moving.includes(word))) return [];
    return { ...step, does: does + SHARD, risk: { ...risk, loses: risk.loses + SHARD } };
  });
};
