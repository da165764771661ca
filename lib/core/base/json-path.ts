import { contentHash } from './content-hash.js';
import { isJsonObject, type Json } from './json.js';

/** The keys that lead to a value in nested objects. */
export type KeyPath = readonly string[];

/** `null` counts as unset. */
export const getAt = (value: Json | undefined, [key, ...rest]: KeyPath): Json | undefined => {
  if (key === undefined) return value ?? undefined;
  return isJsonObject(value) && Object.hasOwn(value, key) ? getAt(value[key], rest) : undefined;
};

/** A copy with another value at the path; `undefined` removes the key. */
export const setAt = (
  document: Json | undefined,
  [key = '', ...rest]: KeyPath,
  value: Json | undefined,
): Json => {
  const inner = rest.length === 0 ? value : setAt(getAt(document, [key]), rest, value);
  const changed = { ...(isJsonObject(document) ? document : {}), [key]: inner };
  return Object.fromEntries(Object.entries(changed).filter(([, it]) => it !== undefined));
};

export const agreeAt = (one: Json, other: Json, path: KeyPath): boolean =>
  contentHash(getAt(one, path) ?? null) === contentHash(getAt(other, path) ?? null);

/** The keys that any of the documents has at the path. */
export const keysAt = (documents: readonly Json[], path: KeyPath): readonly string[] => [
  ...new Set(
    documents.flatMap((document) => {
      const value = getAt(document, path);
      return isJsonObject(value) ? Object.keys(value) : [];
    }),
  ),
];

/** The deepest paths at which two documents differ. A list is one value. */
export const changedPaths = (one: Json, other: Json, path: KeyPath = []): readonly KeyPath[] => {
  if (agreeAt(one, other, path)) return [];
  if (![one, other].every((document) => isJsonObject(getAt(document, path) ?? {}))) return [path];
  const keys = keysAt([one, other], path);
  return keys.length === 0 ? [path] : keys.flatMap((key) => changedPaths(one, other, [...path, key]));
};
