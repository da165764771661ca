import type { RunInstancesRequest } from '@aws-sdk/client-ec2';
import { invalidValueError } from './errors.js';
import type { Ec2AccountResources } from './world.js';

/** The account as EC2's operations see it while the fault `deleted` hides resources. */
export const withoutDeletedResources = (
  world: Ec2AccountResources,
  deleted: readonly string[],
): Ec2AccountResources => {
  if (deleted.length === 0) return world;
  const exists = ({ id, name = id }: { readonly id: string; readonly name?: string }) =>
    !deleted.includes(id) && !deleted.includes(name);
  return {
    ...world,
    images: world.images.filter(exists),
    subnets: world.subnets.filter(exists),
    securityGroups: world.securityGroups.filter(exists),
    launchTemplates: world.launchTemplates.filter(exists),
    keyPairs: world.keyPairs.filter((id) => exists({ id })),
  };
};

export const isDeletedResource = (deleted: readonly string[], nameOrArn: string | undefined): boolean =>
  deleted.some((id) => nameOrArn === id || nameOrArn?.endsWith(`/${id}`));

/** Refuses a launch with a deleted instance profile. EC2 gives the same error as for a profile that has not propagated yet. */
export const refuseDeletedProfile = (
  { IamInstanceProfile: { Arn, Name } = {} }: RunInstancesRequest,
  deleted: readonly string[],
): void => {
  if (isDeletedResource(deleted, Name))
    throw invalidValueError('iamInstanceProfile.name', Name, 'Invalid IAM Instance Profile name');
  if (isDeletedResource(deleted, Arn))
    throw invalidValueError('iamInstanceProfile.arn', Arn, 'Invalid IAM Instance Profile ARN');
};

/** Returns why an instance terminates if its KMS key is deleted. EC2 checks the key asynchronously, so the launch itself succeeds. */
export const deletedKeyTerminationReason = (
  { BlockDeviceMappings = [] }: RunInstancesRequest,
  deleted: readonly string[],
) =>
  BlockDeviceMappings.some(({ Ebs }) => isDeletedResource(deleted, Ebs?.KmsKeyId))
    ? {
        code: 'Client.InvalidKMSKey.InvalidState',
        message: 'The KMS key provided is in an incorrect state',
        afterMs: 2_000,
      }
    : undefined;
