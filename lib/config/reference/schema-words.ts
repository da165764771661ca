import { isJsonObject, type Json, type JsonObject } from '../../core/base/json.js';
import { effectOfFieldChange, type FieldEffect } from './field-effects.js';
import { isKeyRequired, isRefusedKey, NAME_PLACEHOLDER } from './leaf-keys.js';

/** Path prefix of the EC2 request, whose absent fields take EC2's defaults. */
const REQUEST = 'Instance.Properties.RunInstancesInput.';

/** Describes a key's default. `code` formats a literal value. */
export const defaultValueText = (
  path: string,
  schema: JsonObject,
  required: boolean,
  code: (value: string) => string = (value) => value,
): string => {
  if (schema.default !== undefined) {
    return code(typeof schema.default === 'string' ? schema.default : JSON.stringify(schema.default));
  }
  if (typeof schema.absent === 'string') return schema.absent;
  if (required) return 'required';
  return path.startsWith(REQUEST) ? 'EC2 default' : 'none';
};

const EFFECT_WORDS: Readonly<Record<FieldEffect, string>> = {
  'replaces instances': 'A change replaces the instances.',
  'replaces that instance': 'A change replaces the instance of that logical ID.',
  never: 'A change replaces no instance.',
};

/** A key's description for editors, with its default and the effect of a change. */
const sentences = (path: string, schema: JsonObject, required: boolean): string => {
  const effect = effectOfFieldChange(path);
  const absent = defaultValueText(path, schema, required);
  return [
    `${String(schema.description)}.`,
    ...(absent === 'required' ? ['Required.'] : absent === 'none' ? [] : [`Default: ${absent}.`]),
    ...(effect === undefined ? [] : [EFFECT_WORDS[effect]]),
  ].join(' ');
};

/** Derives an example for a constant, an enum or a boolean. */
const choiceExample = (schema: JsonObject): readonly Json[] | undefined => {
  if (schema.const !== undefined) return [schema.const];
  if (Array.isArray(schema.enum)) return schema.enum.slice(0, 1);
  if (schema.type === 'boolean') return [schema.default !== true];
  const known = Array.isArray(schema.anyOf) ? schema.anyOf.find(isJsonObject) : undefined;
  return known === undefined ? undefined : choiceExample(known);
};

/** Removes our annotations, which editors do not know. */
const withoutMarks = ({ absent: _, shape: __, ...schema }: JsonObject): JsonObject => schema;

/**
 * Converts a JSON Schema for editors: our annotations (`absent`, `shape`) and the effect of a change become part of
 * each description. `path` is the schema's path in a group's Properties, or `undefined` outside them.
 */
export const toEditorSchema = (schema: JsonObject, path?: string, required?: boolean): JsonObject => {
  const told = required !== undefined && path !== undefined && !isRefusedKey(schema);
  const examples = schema.examples ?? (isRefusedKey(schema) ? undefined : choiceExample(schema));
  const changed: Record<string, Json> = {
    ...withoutMarks(schema),
    ...(told && schema.description !== undefined ? { description: sentences(path, schema, required) } : {}),
    ...(required === undefined || examples === undefined ? {} : { examples }),
  };
  for (const key of ['anyOf', 'oneOf', 'allOf']) {
    const list = schema[key];
    if (Array.isArray(list)) changed[key] = list.map((branch: Json) => below(branch, path));
  }
  for (const key of ['items', 'additionalProperties', 'propertyNames']) {
    const named = key === 'additionalProperties' && path !== undefined ? `${path}.${NAME_PLACEHOLDER}` : path;
    if (schema[key] !== undefined) changed[key] = below(schema[key], named);
  }
  if (isJsonObject(schema.properties)) {
    changed.properties = Object.fromEntries(
      Object.entries(schema.properties).map(([key, member]) => {
        const at = path === undefined ? undefined : path === '' ? key : `${path}.${key}`;
        return [
          key,
          isJsonObject(member) ? toEditorSchema(member, at, isKeyRequired(schema, key)) : (member ?? null),
        ];
      }),
    );
  }
  return changed;
};

const below = (schema: Json, path: string | undefined): Json =>
  isJsonObject(schema) ? toEditorSchema(schema, path) : schema;
