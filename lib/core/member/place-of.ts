import { type LogicalId, logicalId } from '../base/ids.js';
import type { InstanceDescription } from './instance.js';
import { LOGICAL_ID_TAG } from './tags.js';

/** The logical ID of an instance among pets. InfraKit knows one by its tag, and without a tag by its private address. */
export const logicalIdOfInstance = (
  { tags, privateIp }: Pick<InstanceDescription, 'tags' | 'privateIp'>,
  declared: readonly LogicalId[],
): LogicalId | undefined => {
  const tag = tags[LOGICAL_ID_TAG];
  if (tag) return logicalId(tag);
  const address = privateIp === undefined ? undefined : logicalId(privateIp);
  return address !== undefined && declared.includes(address) ? address : undefined;
};
