/** Derives the edits of a value from its JSON Schema: each key is added, changed and removed. */

import {
  isKeyRequired,
  isRefusedKey,
  NAME_PLACEHOLDER,
  schemaBranchesOf,
  schemaPropertiesOf,
} from '../../../lib/config/reference/leaf-keys.js';
import { isJsonObject, type Json, type JsonObject } from '../../../lib/core/base/json.js';
import { nearbyValues, VALUES } from './values.js';

export interface Edit<Value = JsonObject> {
  /** The key's path, as `leafKeys` writes it. */
  readonly key: string;
  readonly does: string;
  /** The edited value; `undefined` if it is removed. */
  readonly value: Value;
}

type Edits = readonly Edit<Json | undefined>[];

const listOf = (value: Json | undefined): readonly Json[] => (Array.isArray(value) ? value : []);
const below = (key: string, name: string) => (key === '' ? name : `${key}.${name}`);

/** The values that the schema or `VALUES` names for a key. */
const namedValues = (schema: JsonObject, key: string): readonly Json[] => [
  ...(VALUES[key] ?? []),
  ...listOf(schema.examples).slice(0, 1),
  ...listOf(schema.enum).slice(0, 3),
  ...(schema.const === undefined ? [] : [schema.const]),
  ...(schema.type === 'boolean' ? [true, false] : []),
  ...schemaBranchesOf(schema).flatMap((branch) => (isJsonObject(branch) ? namedValues(branch, '?') : [])),
];

/** The value that an absent object starts from, when a key below it is added. */
export const smallestValue = (schema: JsonObject, key: string): Json | undefined => {
  const [named] = namedValues(schema, key);
  if (named !== undefined || schema.type !== 'object') return named;
  const required = schemaPropertiesOf(schema).filter(([name]) => isKeyRequired(schema, name));
  return Object.fromEntries(
    required.map(([name, it]) => [name, smallestValue(it, below(key, name)) ?? null]),
  );
};

export const withKey = (object: Json | undefined, name: string, value: Json | undefined): JsonObject => {
  const { [name]: _, ...others } = isJsonObject(object) ? object : {};
  return value === undefined ? others : { ...others, [name]: value };
};

export const mapEdits = <From, To>(
  edits: readonly Edit<From>[],
  wrap: (value: From) => To,
): readonly Edit<To>[] => edits.map((edit) => ({ ...edit, value: wrap(edit.value) }));

/** Every edit of this value and of the keys below it. A list and a map are edited in their first item. */
export const schemaEdits = (schema: JsonObject, current: Json | undefined, key: string): Edits => {
  if (isRefusedKey(schema)) return [];
  const values = [...namedValues(schema, key), ...nearbyValues(current)];
  return [
    ...(current === undefined ? [] : [{ key, does: 'remove', value: undefined }]),
    ...values.map((value) => ({ key, does: `set to ${JSON.stringify(value).slice(0, 60)}`, value })),
    ...innerEdits(schema, current ?? smallestValue(schema, key), key),
  ];
};

const innerEdits = (schema: JsonObject, base: Json | undefined, key: string): Edits => {
  const object = isJsonObject(base) ? base : {};
  const inKey = (name: string, inner: JsonObject, path: string) =>
    mapEdits(schemaEdits(inner, object[name], below(key, path)), (value) => withKey(object, name, value));
  const { additionalProperties: named, items } = schema;
  const [first, ...rest] = listOf(base);
  return [
    ...schemaBranchesOf(schema).flatMap((branch) =>
      isJsonObject(branch) ? innerEdits(branch, base, key) : [],
    ),
    ...schemaPropertiesOf(schema).flatMap(([name, inner]) => inKey(name, inner, name)),
    ...(isJsonObject(named) && isJsonObject(named.properties)
      ? inKey(Object.keys(object)[0] ?? 'data', named, NAME_PLACEHOLDER)
      : []),
    ...(isJsonObject(items)
      ? mapEdits(innerEdits(items, first ?? smallestValue(items, '?'), key), (it) => [it ?? null, ...rest])
      : []),
  ];
};
