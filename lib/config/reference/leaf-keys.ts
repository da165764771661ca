import { isJsonObject, type Json, type JsonObject } from '../../core/base/json.js';

/** The placeholder for a user-defined name in a path. */
export const NAME_PLACEHOLDER = '<name>';

/** A key of a JSON Schema that has no documented keys below it. */
export interface SchemaLeaf {
  /**
   * The dotted path. List items share their list's path, and a map with user-defined keys is one leaf unless it holds
   * objects.
   */
  readonly path: string;
  readonly schema: JsonObject;
  /** Whether the parent object requires the key. */
  readonly required: boolean;
  /** The innermost optional key that contains this one. If this key is required, it is required only when that key is set. */
  readonly within?: string;
}

/**
 * Returns every leaf key of a JSON Schema in schema order, once for each alternative of a union that has it. Keys that Holdfast
 * refuses are omitted.
 */
export const schemaLeavesOf = (
  schema: Json,
  path = '',
  required = false,
  within?: string,
): readonly SchemaLeaf[] => {
  if (!isJsonObject(schema) || isRefusedKey(schema)) return [];
  const named = schema.additionalProperties;
  const below = [
    ...schemaBranchesOf(schema).flatMap((branch) => schemaLeavesOf(branch, path, required, within)),
    ...(isJsonObject(named) && isJsonObject(named.properties)
      ? schemaLeavesOf(named, `${path}.${NAME_PLACEHOLDER}`, false, within)
      : []),
    ...(isJsonObject(schema.items) ? schemaLeavesOf(schema.items, path, required, within) : []),
    ...schemaPropertiesOf(schema).flatMap(([key, member]) =>
      schemaLeavesOf(
        member,
        path === '' ? key : `${path}.${key}`,
        isKeyRequired(schema, key),
        isKeyRequired(schema, key) ? within : key,
      ),
    ),
  ];
  const deeper = below.filter((leaf) => leaf.path !== path);
  return deeper.length > 0 ? deeper : [{ path, schema, required, within }];
};

/** The paths of all leaves, each once. */
export const leafKeys = (schema: Json, path = ''): readonly string[] => [
  ...new Set(schemaLeavesOf(schema, path).map((leaf) => leaf.path)),
];

export const schemaBranchesOf = (schema: JsonObject): readonly Json[] =>
  [schema.anyOf, schema.oneOf, schema.allOf].flatMap((list) => (Array.isArray(list) ? list : []));

export const schemaPropertiesOf = (schema: JsonObject): readonly (readonly [string, JsonObject])[] =>
  Object.entries(isJsonObject(schema.properties) ? schema.properties : {}).flatMap(([key, member]) =>
    isJsonObject(member) ? [[key, member] as const] : [],
  );

/** Whether a key is in the schema only so that it can be refused with a reason. */
export const isRefusedKey = (schema: JsonObject): boolean => isJsonObject(schema.not);

export const isKeyRequired = (schema: JsonObject, key: string): boolean =>
  Array.isArray(schema.required) && schema.required.includes(key);
