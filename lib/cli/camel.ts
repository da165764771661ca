import type { Json, JsonObject } from '../core/base/json.js';

/** The JSON keys whose values are written by users, so that the keys inside those values keep their spelling. */
const VERBATIM = new Set(['Spec', 'Tags', 'Properties', 'Rule', 'rule']);

/** Converts the API's PascalCase keys to those that `--json` prints: `LogicalID` becomes `logicalId`. Absent fields stay absent. */
export function toCamelCaseJson(value: unknown): Json {
  if (Array.isArray(value)) return value.map(toCamelCaseJson);
  if (typeof value !== 'object' || value === null) return value as Json;
  return toCamelCaseObject(value);
}

/** Converts the keys of an object to camelCase, as `toCamelCaseJson` does for any value. */
export function toCamelCaseObject(value: object): JsonObject {
  const document: Record<string, Json> = {};
  for (const [key, field] of Object.entries(value)) {
    if (field !== undefined)
      document[camelKey(key)] = VERBATIM.has(key) ? (field as Json) : toCamelCaseJson(field);
  }
  return document;
}

/** Converts a key to camelCase. A run of capitals is one word: `ID` → `id`, `LogicalIDs` → `logicalIds`, `PrivateIP` → `privateIp`. */
const camelKey = (key: string): string =>
  key
    .replace(/IDs\b/g, 'Ids')
    .replace(/ID\b/g, 'Id')
    .replace(/IP\b/g, 'Ip')
    .replace(/^./, (first) => first.toLowerCase());
