import { EC2ServiceException } from '@aws-sdk/client-ec2';
import type { ResourceTags } from '../../lib/core/tags/tag-limits.js';
import type { World } from './world.js';

/** The tags without Holdfast's, InfraKit's and AWS's own. */
export const userTags = (tags: ResourceTags): ResourceTags =>
  Object.fromEntries(Object.entries(tags).filter(([key]) => !/^(?:holdfast\.|infrakit\.|aws:)/.test(key)));

/** Denies calls by the tags that they set, as a service control policy would. */
export const denyTags = (
  world: World,
  denies: (tags: ResourceTags, resources: readonly string[]) => boolean,
  operations: readonly string[] = ['CreateTags', 'CreateVolume', 'RunInstances'],
) => {
  const denied: string[] = [];
  const lift = world.before(({ operation, input }) => {
    if (!operations.includes(operation)) return;
    const { Tags, TagSpecifications, Resources = [] } = Object(input);
    const set: readonly { Key: string; Value: string }[] = Tags ?? TagSpecifications[0].Tags;
    if (!denies(Object.fromEntries(set.map(({ Key, Value }) => [Key, Value])), Resources)) return;
    denied.push(operation);
    throw new EC2ServiceException({
      name: 'UnauthorizedOperation',
      message: 'You are not authorized to perform this operation.',
      $fault: 'client',
      $metadata: {},
    });
  });
  return { denied, lift };
};
