import { isJsonObject, type Json, type JsonObject } from '../core/base/json.js';
import { ORDER_TAG, ORDERED_AT_TAG, RESERVED_TAGS, WARM_TAG } from '../core/member/tags.js';
import { EC2_ONLY_KEYS, needsEc2Text } from '../core/spec/ec2-only.js';
import { isInstancePluginName } from '../core/spec/instance-plugin.js';
import type { DocumentPath } from '../core/text/issue-path.js';
import { nearestSpelling } from '../core/text/nearest.js';
import { type DocumentMistake, quotedValue } from '../core/text/schema-issues.js';
import { EC2_INSTANCE_NAMES } from './ec2/ec2-instance.js';

/**
 * Returns the name of the instance plugin in a group's `Properties`, or `undefined` if it is EC2 or a misspelling of EC2. The name
 * is not checked, because only a control plane knows its plugins.
 */
export const namedInstancePlugin = ({ Instance }: JsonObject): string | undefined => {
  const name = isJsonObject(Instance) ? Instance.Plugin : undefined;
  if (typeof name !== 'string' || !isInstancePluginName(name)) return undefined;
  return name.includes('aws') && nearestSpelling(name, EC2_INSTANCE_NAMES) !== undefined ? undefined : name;
};

const WRITTEN_TAGS: readonly string[] = [...RESERVED_TAGS, ORDER_TAG, ORDERED_AT_TAG, WARM_TAG];

/** Checks only `Tags`, because the plugin validates the rest. Paths are relative to the plugin's properties. */
export const pluginPropertyMistakes = (properties: Json): readonly DocumentMistake[] => {
  if (properties === null) return [];
  if (!isJsonObject(properties))
    return [{ path: [], message: `must be an object, not ${quotedValue(properties)}` }];
  const { Tags = {} } = properties;
  if (!isJsonObject(Tags))
    return [{ path: ['Tags'], message: `must be an object, not ${quotedValue(Tags)}` }];
  return Object.entries(Tags).flatMap(([key, value = null]) => {
    const path = ['Tags', key];
    if (WRITTEN_TAGS.includes(key))
      return [{ path, message: `tag ${quotedValue(key)} is written by Holdfast; remove it` }];
    return typeof value === 'string' ? [] : [{ path, message: `must be text, not ${quotedValue(value)}` }];
  });
};

/** Reports the keys that need EC2 in a group that uses an instance plugin. */
export const ec2OnlyMistakes = (plugin: string, properties: JsonObject): readonly DocumentMistake[] =>
  Object.entries(EC2_ONLY_KEYS).flatMap(([key, rule]) => {
    const [first = '', ...rest] = key.split('.');
    const top = { path: [first], value: properties[first] };
    return rest
      .reduce(
        (found, name) => found.flatMap((it) => below(it, name)),
        first === 'Flavor' ? flavorAndComboParts(top) : [top],
      )
      .filter(({ value }) => value !== undefined && (rule.applies?.(value) ?? true))
      .map(({ path }) => ({ path, message: needsEc2Text(plugin, rule) }));
  });

interface Found {
  readonly path: DocumentPath;
  readonly value: Json | undefined;
}

/** The values of a key in an object, or in each item of a list. */
const below = (found: Found, name: string): readonly Found[] =>
  itemsOf(found).flatMap(({ path, value }) =>
    isJsonObject(value) ? [{ path: [...path, name], value: value[name] }] : [],
  );

const itemsOf = ({ path, value }: Found): readonly Found[] =>
  Array.isArray(value)
    ? value.map((item: Json, index) => ({ path: [...path, index], value: item }))
    : [{ path, value }];

/** Returns a flavor, followed by the flavors inside it if it is a `combo`, whether those are a plain list or under `Flavors`. */
export const flavorAndComboParts = (flavor: Found): readonly Found[] => {
  const lists = below(flavor, 'Properties').flatMap((it) =>
    Array.isArray(it.value) ? it : below(it, 'Flavors'),
  );
  return [flavor, ...lists.filter(({ value }) => Array.isArray(value)).flatMap(itemsOf)];
};
