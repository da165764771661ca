import { isJsonObject, type Json } from '../core/base/json.js';
import { type DocumentPath, pathText } from '../core/text/issue-path.js';
import type { FlavorRegistry } from '../ports/flavor.js';
import { flavorAndComboParts, namedInstancePlugin } from './plugin-instance.js';
import { isFlavorPlugin } from './plugin-mistakes.js';

const MAX_LISTED = 3;

/** Warns of values that an instance or flavor plugin does not receive as written. InfraKit passed them on unchanged. */
export const pluginValueWarnings = (written: Json, flavors: FlavorRegistry): readonly string[] => {
  if (!isJsonObject(written)) return [];
  const plugins = [
    ...(namedInstancePlugin(written) === undefined ? [] : [{ path: ['Instance'], value: written.Instance }]),
    ...flavorAndComboParts({ path: ['Flavor'], value: written.Flavor }).filter(
      ({ value }) =>
        isJsonObject(value) && typeof value.Plugin === 'string' && isFlavorPlugin(value.Plugin, flavors),
    ),
  ];
  const leaves = plugins.flatMap(({ path, value }) =>
    isJsonObject(value) ? leavesOf(value.Properties ?? {}, [...path, 'Properties']) : [],
  );
  return [
    ...warn(
      leaves.filter(({ path, value }) => value === null && typeof path.at(-1) === 'string'),
      () => 'the plugin does not receive a key whose value is null; remove it, or give it a value',
    ),
    ...warn(
      leaves.filter(({ value }) => Number.isInteger(value) && !Number.isSafeInteger(value)),
      ({ value }) =>
        `integers beyond 2^53 are rounded, and the plugin receives ${value}; put it in quotes if the plugin takes text`,
    ),
  ];
};

interface Leaf {
  readonly path: DocumentPath;
  readonly value: Json | undefined;
}

const leavesOf = (value: Json | undefined, path: DocumentPath): readonly Leaf[] => {
  if (Array.isArray(value)) return value.flatMap((item: Json, index) => leavesOf(item, [...path, index]));
  if (!isJsonObject(value)) return [{ path, value }];
  return Object.entries(value).flatMap(([key, inner]) => leavesOf(inner, [...path, key]));
};

const warn = (leaves: readonly Leaf[], message: (leaf: Leaf) => string): readonly string[] =>
  leaves.slice(0, MAX_LISTED).map((leaf, index) => {
    const more = index === MAX_LISTED - 1 ? leaves.length - MAX_LISTED : 0;
    return `${pathText(leaf.path)}: ${message(leaf)}${more > 0 ? ` (${more} more like it)` : ''}`;
  });
