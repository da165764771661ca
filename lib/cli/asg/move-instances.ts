import type { AutoScalingGroup, Instance } from '@aws-sdk/client-auto-scaling';
import type { SpecDocument } from '../../app/api-types.js';
import { isJsonObject } from '../../core/base/json.js';
import { configHashOf } from '../../core/spec/config-hash.js';
import { replaceAllocation } from '../../core/spec/with-allocation.js';
import type { CommandContext } from '../command.js';
import { waitForGroups } from '../commands/group-wait.js';
import { CommandFailure } from '../failure.js';
import { callAwsAndTranslateErrors } from '../target/on-aws.js';
import type { ControlPlaneClient } from '../target/target.js';
import type { AsgAccount } from './asg-facts.js';
import { isInTransientState, nextBatchToMove } from './next-batch.js';
import { type AsgSettingsBeforeMove, prepareAsgForMove } from './quiet-asg.js';
import { findAsg } from './read-asg.js';
import { liveInstanceIdsAmong, readTaggedInstances, tagInstancesForAdoption } from './tagged-instances.js';
import {
  describeGroupIfExists,
  instanceIdsCountingTowardSize,
  MAX_MOVE_WAIT_MS,
  waitUntilTrue,
} from './waiting.js';

/**
 * How long the Holdfast group is frozen (makes no changes) while it adopts a batch. The freeze expires by itself if the command is
 * interrupted.
 */
const FROZEN_FOR = '15m';
const FREEZE_REASON = 'instances are being moved here';

export interface MoveFromAsgOptions {
  readonly account: AsgAccount;
  readonly target: ControlPlaneClient;
  /** The Auto Scaling group's name. */
  readonly name: string;
  /** The group's final spec. */
  readonly spec: SpecDocument;
  /** The most instances that may be out of service at once. */
  readonly most: number;
}

/**
 * Moves every in-service instance in batches: tag, detach, wait for the detachment, adopt, and wait until it is
 * healthy. All progress is visible in AWS, so a second run resumes an interrupted one. The Auto Scaling group is not
 * changed until the group can take its instances.
 * @returns the moved instances, and the Auto Scaling group's original settings.
 */
export async function moveInstances(
  context: CommandContext,
  move: MoveFromAsgOptions,
): Promise<{ readonly moved: readonly string[]; readonly before: AsgSettingsBeforeMove }> {
  const { account, target, name, spec, most } = move;
  const ask = <T>(work: () => Promise<T>): Promise<T> => callAwsAndTranslateErrors(work, context.io.signal);
  const membersOf = async (): Promise<readonly Instance[]> =>
    (await ask(() => findAsg(account, name))).Instances ?? [];
  const served = () =>
    waitForGroups(context, target, { ids: [spec.ID], wanted: 'converged', timeout: MAX_MOVE_WAIT_MS });
  // The moved instances are a set, because an eventually consistent read of the tags can return a batch twice.
  const moved = new Set<string>();
  await prepareGroup(context, move);
  await thaw(context, move);
  const before = await ask(async () => prepareAsgForMove(account, await findAsg(account, name)));
  for (;;) {
    const tagged = await ask(() => readTaggedInstances(account, spec.ID));
    const begun = tagged.flatMap(({ id, isOwned }) => (isOwned ? [] : [id]));
    // Waits for the group to converge only if no batch is half moved, because the group cannot converge until that batch is
    // adopted.
    if (begun.length === 0) await served();
    const instances = await membersOf();
    const batch = nextBatchToMove(instances, begun, most);
    if (batch.length === 0 && !instances.some(isInTransientState)) return { moved: [...moved], before };
    if (batch.length === 0) {
      const names = instances
        .filter(isInTransientState)
        .map((it) => `${it.InstanceId} (${it.LifecycleState})`);
      await waitUntilTrue(
        context,
        `waiting for ${names.join(', ')}`,
        async () => !(await membersOf()).some(isInTransientState),
      );
      continue;
    }
    await ask(() => leave(account, name, spec.ID, batch));
    await waitUntilTrue(context, `${batch.join(', ')}: leaving ${name}`, async () =>
      (await membersOf()).every(({ InstanceId = '' }) => !batch.includes(InstanceId)),
    );
    await adopt(context, move, batch);
    for (const id of batch) moved.add(id);
  }
}

/**
 * Counts the instances that the group will have: its members, the batch that is being moved, and the instances still in the Auto
 * Scaling group.
 */
export async function countInstancesAfterMove(
  { io }: CommandContext,
  { account, target, spec }: MoveFromAsgOptions,
  { Instances = [] }: AutoScalingGroup,
): Promise<number> {
  const tagged = await callAwsAndTranslateErrors(() => readTaggedInstances(account, spec.ID), io.signal);
  return new Set([
    ...instanceIdsCountingTowardSize(await describeGroupIfExists(target, spec.ID)),
    ...tagged.flatMap(({ id, isOwned }) => (isOwned ? [] : [id])),
    ...Instances.flatMap(({ InstanceId = '', LifecycleState = '' }) =>
      /^(?:InService|Pending)/.test(LifecycleState) ? [InstanceId] : [],
    ),
  ]).size;
}

/**
 * Tags a batch of instances, and detaches it from the Auto Scaling group. The tags come first, so that an instance that was
 * detached but not adopted can be found again.
 */
const leave = async (
  account: AsgAccount,
  AutoScalingGroupName: string,
  group: string,
  batch: readonly string[],
): Promise<void> => {
  await tagInstancesForAdoption(account, batch, group);
  const { Instances = [] } = await findAsg(account, AutoScalingGroupName);
  const InstanceIds = Instances.flatMap(({ InstanceId = '', LifecycleState }) =>
    batch.includes(InstanceId) && LifecycleState === 'InService' ? [InstanceId] : [],
  );
  if (InstanceIds.length === 0) return;
  const { DetachInstancesCommand } = await import('@aws-sdk/client-auto-scaling');
  await account.autoScaling.send(
    new DetachInstancesCommand({ AutoScalingGroupName, InstanceIds, ShouldDecrementDesiredCapacity: true }),
  );
};

/** Creates the group before any instance is tagged, so that no commit adopts more instances than it declares. */
const prepareGroup = async (context: CommandContext, { target, spec }: MoveFromAsgOptions): Promise<void> => {
  const before = await describeGroupIfExists(target, spec.ID);
  if (before?.Watch !== 'watched') return commit(context, target, spec, 0);
  if (before.Freeze !== undefined && before.Freeze.Reason !== FREEZE_REASON)
    throw new CommandFailure(
      'Frozen',
      `group "${spec.ID}" is frozen (${before.Freeze.Reason}): thaw it first`,
    );
  if (before.ConfigHash !== configHashOf(spec.Properties))
    throw new CommandFailure(
      'OtherConfig',
      `group "${spec.ID}" has another Instance or Flavor than the document: commit that first, and move when it has converged`,
    );
};

const thaw = async ({ world }: CommandContext, { target, spec }: MoveFromAsgOptions): Promise<void> => {
  if ((await describeGroupIfExists(target, spec.ID))?.Freeze !== undefined)
    await target.call('Group.Thaw', { ID: spec.ID, RequestId: world.random.id() });
};

/**
 * Makes the Holdfast group adopt a batch of detached instances. The group is frozen meanwhile: until its reads show the new tags,
 * it would otherwise launch instances in their place.
 */
const adopt = async (
  context: CommandContext,
  move: MoveFromAsgOptions,
  batch: readonly string[],
): Promise<void> => {
  const { account, target, spec } = move;
  await target.call('Group.Freeze', {
    ID: spec.ID,
    RequestId: context.world.random.id(),
    ...{ Reason: FREEZE_REASON, For: FROZEN_FOR },
  });
  await waitUntilTrue(context, `${batch.join(', ')}: joining ${spec.ID}`, async () => {
    const members = instanceIdsCountingTowardSize(await describeGroupIfExists(target, spec.ID));
    const absent = batch.filter((id) => !members.includes(id));
    // Only live instances are awaited. The group later replaces any that was terminated during the move.
    const missing = await callAwsAndTranslateErrors(
      () => liveInstanceIdsAmong(account, absent),
      context.io.signal,
    );
    if (missing.length === 0) return true;
    await commit(context, target, spec, members.length + missing.length);
    return false;
  });
  await thaw(context, move);
};

/** Commits the group with this size. It omits the keys that would resize the group or terminate instances before all have moved. */
const commit = async (
  context: CommandContext,
  target: ControlPlaneClient,
  spec: SpecDocument,
  size: number,
): Promise<void> => {
  const given = isJsonObject(spec.Properties) ? spec.Properties : {};
  const { Scaling, Spot, Lifetime, Refresh, Warm, Repair, ...quiet } = given;
  const { Rebalance, ...repair } = isJsonObject(Repair) ? Repair : {};
  const Properties = replaceAllocation(
    { ...quiet, ...(Object.keys(repair).length > 0 && { Repair: repair }) },
    { kind: 'size', size },
  );
  await target.call('Group.CommitGroups', {
    Specs: [{ ID: spec.ID, Properties }],
    RequestId: context.world.random.id(),
  });
};
