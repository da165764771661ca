import { DOCUMENT_KEYS } from '../core/access/document-keys.js';
import { isJsonObject, type Json, type JsonObject } from '../core/base/json.js';
import { type DocumentPath, pathText } from '../core/text/issue-path.js';
import { type DocumentMistake, quotedValue, valueAtPath } from '../core/text/schema-issues.js';
import type { Flavor, FlavorRegistry } from '../ports/flavor.js';
import { namedInstancePlugin } from './plugin-instance.js';

/** The most paths that one message suggests for a misplaced key. A key that has more is too common for a guess. */
const MAX_SUGGESTED_PATHS = 3;

/**
 * Adds a hint to the error for an unknown key that would be valid elsewhere in a group's `Properties`. The hint names the nearest
 * such path, in preference to a similarly spelled key. The error that the key is missing at that path is dropped.
 */
export const addMisplacedKeyHints = (
  mistakes: readonly DocumentMistake[],
  properties: JsonObject,
  flavors: FlavorRegistry,
): readonly DocumentMistake[] => {
  const known = new Map<string, readonly DocumentPath[]>();
  const misplaced = new Set<string>();
  const rewritten = mistakes.map((mistake): DocumentMistake => {
    const { path, message } = mistake;
    const key = String(path.at(-1));
    const start = `unknown key ${quotedValue(key)}; `;
    if (!message.startsWith(start)) return mistake;
    const all = known.get(key) ?? placesOf(key, properties, flavors);
    known.set(key, all);
    const steps = all.map((place) => stepsBetween(path.slice(0, -1), place));
    const fewest = Math.min(...steps);
    const places = all.filter((_, index) => steps[index] === fewest);
    if (places.length === 0 || places.length > MAX_SUGGESTED_PATHS) return mistake;
    for (const place of places)
      if (valueAtPath(properties, [...place, key]) === undefined) misplaced.add(pathText([...place, key]));
    const where = places.map((place) => pathText(place) || "the group's Properties").join(' or ');
    const hint = message.slice(start.length);
    const isCertain = fewest <= 1 || (all.length === 1 && !hint.startsWith('did you mean'));
    return isCertain
      ? { path, message: `${start}it belongs in ${where}` }
      : { ...mistake, message: `${start}it belongs in ${where}; otherwise, ${hint}` };
  });
  return rewritten.filter(({ path }) => !misplaced.has(pathText(path)));
};

let parents: ReadonlyMap<string, readonly string[]> | undefined;

/** The dotted paths of the objects that can have a key, in any group. */
const parentsOf = (key: string): readonly string[] => {
  parents ??= Object.values(DOCUMENT_KEYS)
    .flat()
    .reduce((found, dotted) => {
      for (const [depth, name] of dotted.split('.').entries()) {
        const parent = dotted.split('.', depth).join('.');
        found.set(name, [...new Set([...(found.get(name) ?? []), parent])]);
      }
      return found;
    }, new Map<string, readonly string[]>());
  return parents.get(key) ?? [];
};

/** Whether a key belongs directly in a group's Properties. */
export const isGroupKey = (key: string): boolean => parentsOf(key).includes('');

/** Returns the paths at which a key is valid in this group, given its flavors and its instance plugin. */
const placesOf = (key: string, properties: JsonObject, flavors: FlavorRegistry): readonly DocumentPath[] =>
  parentsOf(key).flatMap((parent): readonly DocumentPath[] => {
    const place = parent === '' ? [] : parent.split('.');
    const [top, second, ...below] = place;
    if (second !== 'Properties') return [place];
    if (top === 'Instance')
      return namedInstancePlugin(properties) === undefined || key === 'Tags' ? [place] : [];
    return flavorsIn(properties.Flavor, ['Flavor', 'Properties'], flavors)
      .filter(({ flavor }) => hasKey(flavor, [...below, key]))
      .map(({ path }) => [...path, ...below]);
  });

/** The built-in flavors of a group, or of the first parts of its combo, each with the path of its properties. */
const flavorsIn = (
  written: Json | undefined,
  path: DocumentPath,
  flavors: FlavorRegistry,
): readonly { readonly flavor: Flavor; readonly path: DocumentPath }[] => {
  const { Plugin, Properties } = isJsonObject(written) ? written : {};
  const flavor = typeof Plugin === 'string' ? flavors.find(Plugin) : undefined;
  if (flavor === undefined || !flavors.known.includes(flavor.name)) return [];
  if (flavor.name !== 'combo') return [{ flavor, path }];
  const list = valueAtPath(Properties, ['Flavors']) === undefined ? [] : ['Flavors'];
  const parts = valueAtPath(Properties, list);
  return (Array.isArray(parts) && path.length === 2 ? parts.slice(0, 10) : []).flatMap((part, index) =>
    flavorsIn(part, [...path, ...list, index, 'Properties'], flavors),
  );
};

/** Whether a flavor accepts a key. Flavors do not list their keys, so this validates properties that contain only that key. */
const hasKey = (flavor: Flavor, path: readonly string[]): boolean =>
  !flavor
    .validate(
      path.reduceRight<Json>((inner, key) => ({ [key]: inner }), null),
      { kind: 'size', size: 1 },
    )
    .some(({ message }) => message.startsWith('unknown key'));

/** Counts the levels up and down from one path to another. A list index is not a level, and `<name>` stands for any key. */
const stepsBetween = (from: DocumentPath, to: DocumentPath): number => {
  const [a = [], b = []] = [from, to].map((path) => path.filter((part) => typeof part === 'string'));
  const differs = a.findIndex((part, depth) => part !== b[depth] && b[depth] !== '<name>');
  return a.length + b.length - 2 * (differs < 0 ? a.length : differs);
};
