import { isJsonObject, type Json } from '../base/json.js';
import { RESERVED_TAGS } from '../member/tags.js';

export type ResourceTags = Readonly<Record<string, string>>;

/** The most tags of one resource. AWS's own tags do not count (EC2 User Guide, "Tag restrictions"). */
export const EC2_MAX_TAGS = 50;

export const isAwsTagKey = (key: string): boolean => key.toLowerCase().startsWith('aws:');

/**
 * Returns how many tags a config may declare in total. Warm-pool instances and pets' volumes carry one more tag of Holdfast's,
 * which lowers the limit by one.
 */
export const maxDeclaredTags = (hasWarmOrVolumes: boolean): number =>
  EC2_MAX_TAGS - RESERVED_TAGS.length - Number(hasWarmOrVolumes);

/**
 * Whether a tag's key is allowed where instances read their tags as metadata (EC2 User Guide, "View tags for your EC2 instances
 * using instance metadata").
 */
export const isMetadataSafeTagKey = (key: string): boolean =>
  /^[\w+=.,:@-]+$/.test(key) && !['.', '..', '_index'].includes(key);

const below = (value: Json | undefined, key: string): Json | undefined =>
  isJsonObject(value) ? value[key] : undefined;

/** Whether the properties of `aws/ec2-instance` let an instance read its tags as metadata. */
export const hasMetadataTags = (properties: Json | undefined): boolean =>
  ['RunInstancesInput', 'MetadataOptions', 'InstanceMetadataTags'].reduce(below, properties) === 'enabled';

/** The key `Tags` of a group's Properties, or of its instance plugin's. */
export const tagsInProperties = (properties: Json | undefined): ResourceTags => {
  const tags = below(properties, 'Tags');
  return Object.fromEntries(
    Object.entries(isJsonObject(tags) ? tags : {}).map(([key, value]) => [
      key,
      typeof value === 'object' ? JSON.stringify(value) : String(value),
    ]),
  );
};
