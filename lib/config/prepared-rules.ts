import { groupId } from '../core/base/ids.js';
import type { InputIssue } from '../core/base/issue.js';
import { isJsonObject, type Json, type JsonObject } from '../core/base/json.js';
import { ORDER_TAG, VOLUME_TAG, WARM_TAG } from '../core/member/tags.js';
import type { Revision } from '../core/spec/group-spec.js';
import { pathText } from '../core/text/issue-path.js';
import { type DocumentMistake, quotedValue } from '../core/text/schema-issues.js';
import type { Flavor, FlavorRegistry } from '../ports/flavor.js';
import { MAX_USER_TAGS, tagMistakes } from './ec2/ec2-instance.js';
import { KEY_RULES } from './keys/index.js';
import type { ValidatedFlavorConfig } from './keys/key-rules.js';
import { normalizeGroupProperties } from './normalize-group.js';
import { namedInstancePlugin } from './plugin-instance.js';
import { bootScriptSizeChecker } from './script-size.js';

/** The longest possible names, for measuring a boot script. */
const MAX_LENGTH_NAMES = { stack: 's'.repeat(128), group: groupId('g'.repeat(128)) };

const PATH = ['Flavor', 'Properties'];

/** Checks that the tags and the boot script that a flavor prepares are within an instance's limits. */
export const bootScriptAndTagLimitMistakes = (
  { flavor, properties, allocation, sizeIssue }: ValidatedFlavorConfig,
  group: JsonObject,
  differsByPet = false,
): readonly DocumentMistake[] => {
  const otherTags = tagKeysOf(group.Instance);
  // EC2's size limit for the boot script applies only on EC2. An instance plugin has its own limit, which the commit checks.
  const isOnEc2 = namedInstancePlugin(group) === undefined;
  const slots = allocation.kind === 'size' ? [undefined] : allocation.logicalIds;
  // Every pet is checked only if a flavor plugin gives each a different script. Otherwise one is enough, and checking is costly,
  // because a script can have a megabyte.
  for (const slot of differsByPet ? slots : slots.slice(0, 1)) {
    const prepared = flavor.prepare(properties, { ...MAX_LENGTH_NAMES, allocation }, slot);
    const tags = tagMistakes(prepared.tags).map((mistake) => ({
      ...mistake,
      path: [...PATH, ...mistake.path],
    }));
    const tooLong = isOnEc2 ? sizeIssue(prepared.init) : undefined;
    const count = new Set([...otherTags, ...Object.keys(prepared.tags)]).size;
    const tooMany = `must add fewer tags: ${count} with those of the instance, of at most ${MAX_USER_TAGS}`;
    const mistakes = [
      ...tags,
      ...(tags.length === 0 && otherTags.length <= MAX_USER_TAGS && count > MAX_USER_TAGS
        ? [{ path: [...PATH, 'Tags'], message: tooMany }]
        : []),
      ...(tooLong === undefined ? [] : [{ path: PATH, message: tooLong }]),
    ];
    if (mistakes.length > 0) return mistakes;
  }
  return [];
};

/** Tags that the instance plugin's properties put on each instance. */
const tagKeysOf = (plugin: Json | undefined): readonly string[] => {
  const properties = isJsonObject(plugin) ? plugin.Properties : undefined;
  const tags = isJsonObject(properties) ? properties.Tags : undefined;
  return isJsonObject(tags) ? Object.keys(tags) : [];
};

/** The most bytes of flavor plugins' output for one revision. It is stored with the document in one item, which holds 400 KB. */
const MAX_PREPARED_BYTES = 200_000;

/** The tags that Holdfast writes on only some resources. */
const LATER_TAGS: readonly string[] = [WARM_TAG, VOLUME_TAG, ORDER_TAG];

/**
 * Applies the rules for boot scripts and tags to the output of flavor plugins, which exists only after they have been
 * called.
 */
export const flavorPluginOutputIssues = (
  { spec, pins: { prepared }, properties }: Revision,
  flavors: FlavorRegistry,
  stored = false,
): readonly InputIssue[] => {
  const flavor = flavors.find(spec.flavor.plugin);
  const parts = flavor?.plugins?.(spec.flavor.properties) ?? [];
  if (flavor === undefined || prepared === undefined || parts.length === 0) return [];
  const { allocation } = spec;
  const pinned: Flavor = {
    ...flavor,
    prepare: (own, context, slot) => flavor.prepare(own, { ...context, prepared }, slot),
  };
  const meant = normalizeGroupProperties(properties as JsonObject);
  const valid = {
    flavor: pinned,
    properties: spec.flavor.properties,
    allocation,
    flavors,
    sizeIssue: bootScriptSizeChecker(stored),
  };
  const bytes = JSON.stringify(prepared).length;
  return [
    ...bootScriptAndTagLimitMistakes(valid, meant, true),
    ...ownTagMistakes(Object.values(prepared.by).flatMap(({ tags }) => Object.keys(tags))),
    ...(parts.some(({ path }) => path !== '') ? shellMistakes(Object.values(prepared.inits)) : []),
    ...KEY_RULES.flatMap((rules) => rules.flavorMistakes?.(meant, valid) ?? []),
    ...(bytes > MAX_PREPARED_BYTES
      ? [
          {
            path: PATH,
            message: `has ${bytes} bytes of boot scripts for all places together, of at most ${MAX_PREPARED_BYTES}: what they share must be the same for all, or be fetched at boot`,
          },
        ]
      : []),
  ].map(({ path, message }) => ({ path: pathText(['Properties', ...path]), message }));
};

const ownTagMistakes = (keys: readonly string[]): readonly DocumentMistake[] =>
  [...new Set(keys)]
    .filter((key) => LATER_TAGS.includes(key))
    .map((key) => ({
      path: [...PATH, 'Tags', key],
      message: `tag ${quotedValue(key)} is written by Holdfast; remove it`,
    }));

/**
 * Reports a plugin's boot script for another interpreter than bash. All scripts of a combo run in one shell, which is bash if any
 * part is built in.
 */
const shellMistakes = (inits: readonly string[]): readonly DocumentMistake[] => {
  const other = inits
    .map((init) => /^#(?:!.*|cloud-config)/.exec(init)?.[0])
    .find((line) => line && !/\bbash\b/.test(line));
  if (other === undefined) return [];
  const message = `has a boot script that begins with ${quotedValue(other)}, and in a combo all run in the same shell: begin it with "#!/bin/bash"`;
  return [{ path: PATH, message }];
};
