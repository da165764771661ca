import { isJsonObject, type Json } from '../../core/base/json.js';
import { schemaBranchesOf } from '../reference/leaf-keys.js';

/** The words that YAML 1.1 reads as booleans, and YAML 1.2 as text. */
const TRUE = /^(?:true|yes|on|y)$/i;
const FALSE = /^(?:false|no|off|n)$/i;

/**
 * Coerces values to their schema's type: `yes` to a boolean, `"3"` to an integer. Never use it on hashed values,
 * because it would change the config hash.
 */
export const coerceToSchema = (value: Json, schema: Json | undefined): Json => {
  const branches = isJsonObject(schema) ? [schema, ...schemaBranchesOf(schema).filter(isJsonObject)] : [];
  const below = (key: 'items' | 'properties') =>
    branches.map((branch) => branch[key]).find((part) => part !== undefined);
  if (Array.isArray(value)) return value.map((item: Json) => coerceToSchema(item, below('items')));
  if (isJsonObject(value)) {
    const members = below('properties');
    const memberOf = (key: string) =>
      isJsonObject(members) && Object.hasOwn(members, key) ? members[key] : undefined;
    return Object.fromEntries(
      Object.entries(value).map(([key, inner]) => [key, coerceToSchema(inner ?? null, memberOf(key))]),
    );
  }
  if (typeof value !== 'string') return value;
  const types = branches.map(({ type }) => type);
  if (types.includes('boolean') && TRUE.test(value)) return true;
  if (types.includes('boolean') && FALSE.test(value)) return false;
  return types.includes('integer') && /^\d{1,15}$/.test(value) ? Number(value) : value;
};
