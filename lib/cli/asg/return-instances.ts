import type { AutoScalingGroup } from '@aws-sdk/client-auto-scaling';
import { splitIntoChunks } from '../../core/base/in-flight.js';
import type { CommandContext } from '../command.js';
import { CommandFailure } from '../failure.js';
import { callAwsAndTranslateErrors } from '../target/on-aws.js';
import type { ControlPlaneClient } from '../target/target.js';
import { type AsgAccount, asgSubnetsOf } from './asg-facts.js';
import { isInstanceInAsg, reasonsAsgWouldRefuseAttach } from './attach-refusals.js';
import { applicableRemarks } from './leftover.js';
import { MAX_ATTACH_BATCH } from './next-batch.js';
import { restoreAsgSettings } from './quiet-asg.js';
import { findAsg } from './read-asg.js';
import { readImages } from './read-images.js';
import {
  readTaggedInstances,
  removeGroupTags,
  stoppedInstanceIds,
  type TaggedInstance,
} from './tagged-instances.js';
import { readOrUndefinedOnAwsError } from './unless-refused.js';
import { describeGroupIfExists, waitUntilTrue } from './waiting.js';

export interface MoveBackToAsgOptions {
  readonly account: AsgAccount;
  readonly target: ControlPlaneClient;
  readonly id: string;
  /** The Auto Scaling group's name. */
  readonly name: string;
}

export interface MoveBackResult {
  readonly moved: readonly string[];
  /** The stopped instances, which were not moved, because AWS attaches only running ones. */
  readonly stopped: readonly string[];
  /** The missing permissions for which a check was skipped. */
  readonly unchecked: readonly string[];
}

/**
 * Makes Holdfast stop managing the group, and attaches its instances to the Auto Scaling group. The instances stay in their target
 * groups throughout. Safe to repeat.
 * @throws {CommandFailure} before anything is changed, when AWS would refuse.
 */
export async function moveInstancesBack(
  context: CommandContext,
  way: MoveBackToAsgOptions,
): Promise<MoveBackResult> {
  const { account, target, id, name } = way;
  const ask = <T>(work: () => Promise<T>): Promise<T> => callAwsAndTranslateErrors(work, context.io.signal);
  const instances = await ask(() => readTaggedInstances(account, id));
  const group = await ask(() => findAsg(account, name));
  const there = await describeGroupIfExists(target, id);
  // With no group and no instances there is nothing to move back, and restoring the Auto Scaling group's minimum would only launch
  // new instances.
  if (there === undefined && instances.length === 0) throw new CommandFailure('NotFound', `no group "${id}"`);
  if (there?.Watch === 'destroying')
    throw new CommandFailure('Refused', `group "${id}" is being destroyed, and its instances with it`);
  const images = await ask(() => readOrUndefinedOnAwsError(() => imagesOf(account, instances)));
  const vpc = await ask(() => readOrUndefinedOnAwsError(() => vpcOf(account, group)));
  const refusals = reasonsAsgWouldRefuseAttach(group, instances, { images, vpc: vpc?.id });
  if (refusals.length > 0)
    throw new CommandFailure(
      'NoRoom',
      `Auto Scaling group "${name}" cannot take them: ${refusals.join('; ')}`,
    );
  if (there?.Watch === 'watched')
    await target.call('Group.Unwatch', { ID: id, RequestId: context.world.random.id() });
  try {
    return {
      moved: await handOver(context, way),
      stopped: await ask(() => stoppedInstanceIds(account, id)),
      unchecked: applicableRemarks(
        [images === undefined, 'ec2:DescribeImages'],
        [vpc === undefined, 'ec2:DescribeSubnets'],
      ),
    };
  } catch (error) {
    if (!(error instanceof CommandFailure) || there === undefined) throw error;
    const message = `${error.message}; group "${id}" is unwatched, and its instances are not replaced: run the command again, or take them back with \`holdfast group watch ${id}\``;
    throw new CommandFailure(error.code, message, { exitCode: error.exitCode, cause: error });
  }
}

const imagesOf = async (
  account: AsgAccount,
  instances: readonly TaggedInstance[],
): Promise<readonly string[]> =>
  (
    await readImages(
      account,
      instances.map(({ image }) => image),
    )
  ).flatMap(({ ImageId }) => ImageId ?? []);

const vpcOf = async (
  { ec2 }: AsgAccount,
  group: AutoScalingGroup,
): Promise<{ readonly id?: string | undefined }> => {
  const Values = [...asgSubnetsOf(group)];
  if (Values.length === 0) return {};
  const { DescribeSubnetsCommand } = await import('@aws-sdk/client-ec2');
  const { Subnets = [] } = await ec2.send(
    new DescribeSubnetsCommand({ Filters: [{ Name: 'subnet-id', Values }] }),
  );
  return { id: Subnets[0]?.VpcId };
};

/**
 * Attaches the group's instances to the Auto Scaling group, and restores its settings.
 * @returns the instances that were attached.
 */
const handOver = async (
  context: CommandContext,
  { account, target, id, name }: MoveBackToAsgOptions,
): Promise<readonly string[]> => {
  const ask = <T>(work: () => Promise<T>): Promise<T> => callAwsAndTranslateErrors(work, context.io.signal);
  let left: readonly TaggedInstance[] = [];
  // Waits until Holdfast has released the group and all instances run, because AttachInstances takes only running instances and a
  // launch may still be pending.
  await waitUntilTrue(context, `${id}: unwatching`, async () => {
    const isFree = (await describeGroupIfExists(target, id))?.Watch !== 'freeing';
    left = await ask(() => readTaggedInstances(account, id));
    return isFree && left.every(({ isRunning }) => isRunning);
  });
  for (const some of splitIntoChunks(left, MAX_ATTACH_BATCH)) {
    const ids = some.map((it) => it.id);
    await ask(() => attach(account, name, ids));
    await ask(() => removeGroupTags(account, ids));
  }
  await ask(async () => restoreAsgSettings(account, await findAsg(account, name)));
  return left.map((it) => it.id);
};

const attach = async (
  account: AsgAccount,
  AutoScalingGroupName: string,
  ids: readonly string[],
): Promise<void> => {
  const group = await findAsg(account, AutoScalingGroupName);
  const InstanceIds = ids.filter((id) => !isInstanceInAsg(group, id));
  if (InstanceIds.length === 0) return;
  const { AttachInstancesCommand } = await import('@aws-sdk/client-auto-scaling');
  await account.autoScaling.send(new AttachInstancesCommand({ AutoScalingGroupName, InstanceIds }));
};
