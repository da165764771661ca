import type { Filter, Instance } from '@aws-sdk/client-ec2';
import { BOOTSTRAP_CONFIG_HASH, CONFIG_HASH_TAG, GROUP_TAG, STACK_TAG } from '../../core/member/tags.js';
import type { AsgAccount } from './asg-facts.js';

export interface TaggedInstance {
  readonly id: string;
  readonly zone: string;
  readonly vpc: string;
  readonly image: string;
  readonly type: string;
  /** The Auto Scaling group that the instance belongs to. */
  readonly scalingGroup?: string | undefined;
  /** Whether a control plane owns the instance. */
  readonly isOwned: boolean;
  readonly isRunning: boolean;
}

const describe = async (
  { ec2 }: AsgAccount,
  which: Filter,
  states: string[],
): Promise<readonly Instance[]> => {
  const { paginateDescribeInstances } = await import('@aws-sdk/client-ec2');
  const found: Instance[] = [];
  const Filters = [which, { Name: 'instance-state-name', Values: states }];
  for await (const { Reservations = [] } of paginateDescribeInstances({ client: ec2 }, { Filters }))
    found.push(...Reservations.flatMap(({ Instances = [] }) => Instances));
  return found;
};

/** The matching instances that are pending or running. */
export const describeLiveInstances = (account: AsgAccount, which: Filter): Promise<readonly Instance[]> =>
  describe(account, which, ['pending', 'running']);

const living = async (account: AsgAccount, which: Filter): Promise<readonly TaggedInstance[]> =>
  (await describeLiveInstances(account, which)).map(({ Placement, State, Tags = [], ...instance }) => ({
    id: instance.InstanceId ?? '',
    zone: Placement?.AvailabilityZone ?? '',
    vpc: instance.VpcId ?? '',
    image: instance.ImageId ?? '',
    type: instance.InstanceType ?? '',
    scalingGroup: Tags.find(({ Key }) => Key === 'aws:autoscaling:groupName')?.Value,
    isOwned: Tags.some(({ Key }) => Key === STACK_TAG),
    isRunning: State?.Name === 'running',
  }));

/** Ids of a group's stopped instances, such as warm ones. */
export const stoppedInstanceIds = async (account: AsgAccount, group: string): Promise<readonly string[]> =>
  (await describe(account, { Name: `tag:${GROUP_TAG}`, Values: [group] }, ['stopping', 'stopped'])).flatMap(
    ({ InstanceId }) => InstanceId ?? [],
  );

/** The live instances with a group's tag, regardless of owner. New tags appear with a delay. */
export const readTaggedInstances = (account: AsgAccount, group: string): Promise<readonly TaggedInstance[]> =>
  living(account, { Name: `tag:${GROUP_TAG}`, Values: [group] });

/** The IDs that are still pending or running. */
export const liveInstanceIdsAmong = async (
  account: AsgAccount,
  ids: readonly string[],
): Promise<readonly string[]> =>
  ids.length === 0
    ? []
    : (await living(account, { Name: 'instance-id', Values: [...ids] })).map(({ id }) => id);

/** Tags instances so that the next commit of `group` adopts them and counts them as up to date. */
export async function tagInstancesForAdoption(
  { ec2 }: AsgAccount,
  ids: readonly string[],
  group: string,
): Promise<void> {
  const { CreateTagsCommand } = await import('@aws-sdk/client-ec2');
  const Tags = [
    { Key: GROUP_TAG, Value: group },
    { Key: CONFIG_HASH_TAG, Value: BOOTSTRAP_CONFIG_HASH },
  ];
  await ec2.send(new CreateTagsCommand({ Resources: [...ids], Tags }));
}

/** Removes Holdfast's tags, so that no control plane owns or adopts the instances. */
export async function removeGroupTags({ ec2 }: AsgAccount, ids: readonly string[]): Promise<void> {
  const { DeleteTagsCommand } = await import('@aws-sdk/client-ec2');
  const Tags = [STACK_TAG, GROUP_TAG, CONFIG_HASH_TAG].map((Key) => ({ Key }));
  await ec2.send(new DeleteTagsCommand({ Resources: [...ids], Tags }));
}
