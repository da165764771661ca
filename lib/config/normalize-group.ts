import * as z from 'zod';
import { isJsonObject, type Json, type JsonObject, withoutNulls } from '../core/base/json.js';
import { mapFlavorParts, normalizePostgresVersion } from '../core/spec/flavor-parts.js';
import { normalizeEc2Properties } from './ec2/ec2-meant.js';
import { propertiesSchema } from './group-schema.js';
import { coerceToSchema } from './read/as-meant.js';

let jsonSchema: Json | undefined;
/** The JSON Schema of a group's Properties, without its plugins. */
export const propertiesJsonSchema = (): Json => {
  jsonSchema ??= JSON.parse(JSON.stringify(z.toJSONSchema(propertiesSchema))) as Json;
  return jsonSchema;
};

/**
 * Normalizes a group's `Properties`. The config hash, whose change replaces instances, is still computed from the properties as
 * written.
 */
export const normalizeGroupProperties = (properties: Json): JsonObject => {
  const set = withoutNulls(properties);
  if (!isJsonObject(set)) return {};
  const { Instance, Flavor, ...ours } = set;
  const said = coerceToSchema(ours, propertiesJsonSchema());
  const instance =
    isJsonObject(Instance) && Instance.Properties !== undefined
      ? { ...Instance, Properties: normalizeEc2Properties(Instance.Properties) }
      : Instance;
  return {
    ...(isJsonObject(said) ? said : {}),
    ...(instance === undefined ? {} : { Instance: instance }),
    ...(Flavor === undefined ? {} : { Flavor: normalizeFlavor(Flavor) }),
  };
};

/** Normalizes the version numbers in a flavor, as the config hash also does. */
const normalizeFlavor = (flavor: Json): Json =>
  isJsonObject(flavor) ? mapFlavorParts(flavor, normalizePostgresVersion) : flavor;

/**
 * Returns a group's Properties in the form that is stored. The plugins stay as written, because they are hashed. The rest is
 * normalized, so that equal documents are stored alike.
 */
export const propertiesToStore = (properties: Json): Json => {
  if (!isJsonObject(properties)) return properties;
  const { Instance, Flavor, ...said } = normalizeGroupProperties(properties);
  const kept = Object.entries(properties).map(([key, value]): [string, Json | undefined] => [
    key,
    key === 'Instance' ? value : key === 'Flavor' ? normalizeFlavor(value ?? null) : said[key],
  ]);
  return Object.fromEntries(kept.filter(([, value]) => value !== undefined));
};

/** Normalizes an Allocation. */
export const normalizeAllocation = (allocation: Json): Json =>
  normalizeGroupProperties({ Allocation: allocation }).Allocation ?? null;

export const hasNull = (value: Json | undefined): boolean => {
  if (Array.isArray(value)) return value.some(hasNull);
  return isJsonObject(value) ? Object.values(value).some(hasNull) : value === null;
};
