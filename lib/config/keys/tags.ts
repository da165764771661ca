import * as z from 'zod';
import { groupId } from '../../core/base/ids.js';
import { isJsonObject, type Json, type JsonObject } from '../../core/base/json.js';
import { RESERVED_TAG_PREFIXES, RESERVED_TAGS } from '../../core/member/tags.js';
import type { GroupSpec } from '../../core/spec/group-spec.js';
import {
  hasMetadataTags,
  isAwsTagKey,
  isMetadataSafeTagKey,
  maxDeclaredTags,
  type ResourceTags,
  tagsInProperties,
} from '../../core/tags/tag-limits.js';
import { type DocumentMistake, quotedValue } from '../../core/text/schema-issues.js';
import { tagMistakes } from '../ec2/ec2-instance.js';
import type { KeyRules, ValidatedFlavorConfig } from './key-rules.js';

export const groupTagsSchema = z.record(z.string(), z.string()).meta({
  description:
    'Tags of the instances and their `Volumes` that change in place; they override those in Instance and Flavor',
  absent: 'none',
  examples: [{ 'cost-center': '4711' }],
});

export const toGroupTags = (written: ResourceTags = {}): Pick<GroupSpec, 'tags'> =>
  Object.keys(written).length === 0 ? {} : { tags: written };

const instanceProperties = ({ Instance }: JsonObject): Json | undefined =>
  isJsonObject(Instance) ? Instance.Properties : undefined;

const keyMistakes = (properties: JsonObject): readonly DocumentMistake[] => {
  const general = tagMistakes(properties.Tags);
  const isMetadata = hasMetadataTags(instanceProperties(properties));
  const keys = Object.keys(tagsInProperties(properties)).filter(
    (key) => key.length > 0 && key.length <= 128 && !isAwsTagKey(key) && !RESERVED_TAGS.includes(key),
  );
  return [
    ...general,
    ...keys.flatMap((key) => {
      const message = whyNot(key, isMetadata);
      return message === undefined ? [] : [{ path: ['Tags', key], message }];
    }),
  ];
};

/**
 * Returns why a tag key is not allowed, or `undefined`. Reserved prefixes match in any case, because IAM ignores the case of the
 * key in `aws:ResourceTag/<key>` (IAM User Guide, "AWS global condition context keys").
 */
const whyNot = (key: string, isMetadata: boolean): string | undefined => {
  const prefix = RESERVED_TAG_PREFIXES.find((it) => key.toLowerCase().startsWith(it));
  if (prefix !== undefined)
    return `tag ${quotedValue(key)} begins with ${quotedValue(prefix)}, which is reserved for Holdfast; rename it`;
  return isMetadata && !isMetadataSafeTagKey(key)
    ? `tag ${quotedValue(key)} is not allowed with InstanceMetadataTags: use only letters, digits and + - = . , _ : @, and not ".", ".." or "_index"`
    : undefined;
};

const NAMES = { stack: 'stack', group: groupId('group') };

const countMistakes = (
  group: JsonObject,
  { flavor, properties, allocation }: ValidatedFlavorConfig,
): readonly DocumentMistake[] => {
  const own = tagsInProperties(group);
  const declared = Object.keys(own).length;
  // Nothing is reported here if `Tags` alone exceeds the limit, because another rule reports that.
  if (declared === 0 || declared > maxDeclaredTags(false)) return [];
  const instance = instanceProperties(group);
  const hasVolumes = isJsonObject(instance) && Object.keys(instance.Volumes ?? {}).length > 0;
  const narrowedBy = group.Warm === undefined ? hasVolumes && 'Volumes' : 'Warm';
  const most = maxDeclaredTags(Boolean(narrowedBy));
  const slots = allocation.kind === 'size' ? [undefined] : allocation.logicalIds;
  // Only the first pet is checked, unless a flavor plugin may give each pet different tags.
  for (const slot of flavor.plugins?.(properties).length ? slots : slots.slice(0, 1)) {
    const ofFlavor = flavor.prepare(properties, { ...NAMES, allocation }, slot).tags;
    const count = Object.keys({ ...tagsInProperties(instance), ...ofFlavor, ...own }).length;
    const limit = `at most ${most}${narrowedBy ? ` with ${narrowedBy}` : ''}`;
    if (count > most)
      return [
        {
          path: ['Tags'],
          message: `must have fewer tags: ${count} with those of Instance and Flavor, of ${limit}`,
        },
      ];
  }
  return [];
};

export const tagRules: KeyRules = { mistakes: keyMistakes, flavorMistakes: countMistakes };
