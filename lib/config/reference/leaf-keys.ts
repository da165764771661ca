import { isJsonObject, type Json, type JsonObject } from '../../core/base/json.js';

/** The placeholder for a user-defined name in a path. */
export const NAMED = '<name>';

/** A key of a JSON Schema that has no documented keys below it. */
export interface Leaf {
  /**
   * The dotted path. List items share their list's path, and a map with user-defined keys is one leaf unless it holds
   * objects.
   */
  readonly path: string;
  readonly schema: JsonObject;
  /** Whether the parent object requires the key. */
  readonly required: boolean;
  /** The innermost optional key above this one. A required key is needed only with it. */
  readonly within?: string;
}

/** Every leaf in schema order, once for each branch that has it. Refused keys are omitted. */
export const leavesOf = (schema: Json, path = '', required = false, within?: string): readonly Leaf[] => {
  if (!isJsonObject(schema) || isRefused(schema)) return [];
  const named = schema.additionalProperties;
  const below = [
    ...branchesOf(schema).flatMap((branch) => leavesOf(branch, path, required, within)),
    ...(isJsonObject(named) && isJsonObject(named.properties)
      ? leavesOf(named, `${path}.${NAMED}`, false, within)
      : []),
    ...(isJsonObject(schema.items) ? leavesOf(schema.items, path, required, within) : []),
    ...membersOf(schema).flatMap(([key, member]) =>
      leavesOf(
        member,
        path === '' ? key : `${path}.${key}`,
        requires(schema, key),
        requires(schema, key) ? within : key,
      ),
    ),
  ];
  const deeper = below.filter((leaf) => leaf.path !== path);
  return deeper.length > 0 ? deeper : [{ path, schema, required, within }];
};

/** The paths of all leaves, each once. */
export const leafKeys = (schema: Json, path = ''): readonly string[] => [
  ...new Set(leavesOf(schema, path).map((leaf) => leaf.path)),
];

export const branchesOf = (schema: JsonObject): readonly Json[] =>
  [schema.anyOf, schema.oneOf, schema.allOf].flatMap((list) => (Array.isArray(list) ? list : []));

export const membersOf = (schema: JsonObject): readonly (readonly [string, JsonObject])[] =>
  Object.entries(isJsonObject(schema.properties) ? schema.properties : {}).flatMap(([key, member]) =>
    isJsonObject(member) ? [[key, member] as const] : [],
  );

/** Whether a key is in the schema only so that it can be refused with a reason. */
export const isRefused = (schema: JsonObject): boolean => isJsonObject(schema.not);

export const requires = (schema: JsonObject, key: string): boolean =>
  Array.isArray(schema.required) && schema.required.includes(key);
