import type { Json, JsonObject } from '../core/base/json.js';

/** The values of these keys are user data, and are not converted. */
const VERBATIM = new Set(['Spec', 'Tags', 'Properties', 'Rule', 'rule']);

/** The API's PascalCase as `--json` prints it: `LogicalID` becomes `logicalId`. Absent fields stay absent. */
export function toCamelCaseJson(value: unknown): Json {
  if (Array.isArray(value)) return value.map(toCamelCaseJson);
  if (typeof value !== 'object' || value === null) return value as Json;
  return toCamelCaseObject(value);
}

/** `camelDocument` for an object. */
export function toCamelCaseObject(value: object): JsonObject {
  const document: Record<string, Json> = {};
  for (const [key, field] of Object.entries(value)) {
    if (field !== undefined)
      document[camelKey(key)] = VERBATIM.has(key) ? (field as Json) : toCamelCaseJson(field);
  }
  return document;
}

/** A run of capitals is one word: `ID` → `id`, `LogicalIDs` → `logicalIds`, `PrivateIP` → `privateIp`. */
const camelKey = (key: string): string =>
  key
    .replace(/IDs\b/g, 'Ids')
    .replace(/ID\b/g, 'Id')
    .replace(/IP\b/g, 'Ip')
    .replace(/^./, (first) => first.toLowerCase());
