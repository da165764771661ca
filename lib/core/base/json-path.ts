import { contentHash } from './content-hash.js';
import { isJsonObject, type Json } from './json.js';

/** The keys that lead to a value in nested objects. */
export type KeyPath = readonly string[];

/** Returns the value at the path. `null` counts as unset. */
export const getAtPath = (value: Json | undefined, [key, ...rest]: KeyPath): Json | undefined => {
  if (key === undefined) return value ?? undefined;
  return isJsonObject(value) && Object.hasOwn(value, key) ? getAtPath(value[key], rest) : undefined;
};

/** A copy with another value at the path; `undefined` removes the key. */
export const setAtPath = (
  document: Json | undefined,
  [key = '', ...rest]: KeyPath,
  value: Json | undefined,
): Json => {
  const inner = rest.length === 0 ? value : setAtPath(getAtPath(document, [key]), rest, value);
  const changed = { ...(isJsonObject(document) ? document : {}), [key]: inner };
  return Object.fromEntries(Object.entries(changed).filter(([, it]) => it !== undefined));
};

export const areEqualAtPath = (one: Json, other: Json, path: KeyPath): boolean =>
  contentHash(getAtPath(one, path) ?? null) === contentHash(getAtPath(other, path) ?? null);

/** The keys that any of the documents has at the path. */
export const keysAtPath = (documents: readonly Json[], path: KeyPath): readonly string[] => [
  ...new Set(
    documents.flatMap((document) => {
      const value = getAtPath(document, path);
      return isJsonObject(value) ? Object.keys(value) : [];
    }),
  ),
];

/** The deepest paths at which two documents differ. A list is one value. */
export const changedPaths = (one: Json, other: Json, path: KeyPath = []): readonly KeyPath[] => {
  if (areEqualAtPath(one, other, path)) return [];
  if (![one, other].every((document) => isJsonObject(getAtPath(document, path) ?? {}))) return [path];
  const keys = keysAtPath([one, other], path);
  return keys.length === 0 ? [path] : keys.flatMap((key) => changedPaths(one, other, [...path, key]));
};
