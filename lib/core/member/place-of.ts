import { type LogicalId, logicalId } from '../base/ids.js';
import type { InstanceDescription } from './instance.js';
import { LOGICAL_ID_TAG } from './tags.js';

/**
 * Returns the logical ID of an instance in a group of pets. InfraKit identifies a pet by its tag, or without one by its private
 * address.
 */
export const logicalIdOfInstance = (
  { tags, privateIp }: Pick<InstanceDescription, 'tags' | 'privateIp'>,
  declared: readonly LogicalId[],
): LogicalId | undefined => {
  const tag = tags[LOGICAL_ID_TAG];
  if (tag) return logicalId(tag);
  const address = privateIp === undefined ? undefined : logicalId(privateIp);
  return address !== undefined && declared.includes(address) ? address : undefined;
};
