import type { Tag } from '@aws-sdk/client-ec2';
import { refusal } from './errors.js';
import type { Ec2TagMap } from './instance-item.js';

/** EC2 User Guide, "Tag restrictions": 50 tags a resource, keys of 128 and values of 256 characters, `aws:` is AWS's. */
const MAX_TAGS_PER_RESOURCE = 50;
const MAX_EC2_TAG_KEY_LENGTH = 128;
const MAX_EC2_TAG_VALUE_LENGTH = 256;

export const isAwsReservedTagKey = (key: string): boolean => key.toLowerCase().startsWith('aws:');

/** Validates the tags that a caller sets. */
export function validateEc2Tags(tags: readonly Tag[]): Ec2TagMap {
  const checked: Record<string, string> = {};
  for (const { Key: key = '', Value: value = '' } of tags) {
    if (key === '') throw refusal('InvalidParameterValue', 'Tag key cannot be null or empty.');
    if (isAwsReservedTagKey(key)) {
      throw refusal(
        'InvalidParameterValue',
        `Tag keys starting with 'aws:' are reserved for internal use: '${key}'`,
      );
    }
    if (key.length > MAX_EC2_TAG_KEY_LENGTH) {
      throw refusal(
        'InvalidParameterValue',
        `Tag key exceeds the maximum length of ${MAX_EC2_TAG_KEY_LENGTH} characters`,
      );
    }
    if (value.length > MAX_EC2_TAG_VALUE_LENGTH) {
      throw refusal(
        'InvalidParameterValue',
        `Tag value exceeds the maximum length of ${MAX_EC2_TAG_VALUE_LENGTH} characters`,
      );
    }
    if (Object.hasOwn(checked, key)) {
      throw refusal('InvalidParameterValue', `Duplicate tag key '${key}' specified.`);
    }
    checked[key] = value;
  }
  return requireTagCountWithinLimit(checked);
}

/** Returns the tags, or throws if they are too many for one resource. AWS's own tags do not count. */
export function requireTagCountWithinLimit(tags: Ec2TagMap): Ec2TagMap {
  if (Object.keys(tags).filter((key) => !isAwsReservedTagKey(key)).length > MAX_TAGS_PER_RESOURCE) {
    throw refusal('TagLimitExceeded', `More than ${MAX_TAGS_PER_RESOURCE} tags per resource`);
  }
  return tags;
}
