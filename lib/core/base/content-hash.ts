import { createHash } from 'node:crypto';
import { isJsonObject, type Json } from './json.js';

/** Returns the SHA-256 of a document in 64 hex digits, whatever the order of its keys. It is the key of content-addressed items. */
export const contentHash = (value: Json): string =>
  createHash('sha256').update(canonicalJson(value)).digest('hex');

const canonicalJson = (value: Json): string => {
  if (isJsonObject(value)) {
    const keys = Object.keys(value)
      .filter((key) => value[key] !== undefined)
      .sort();
    return `{${keys.map((key) => `${JSON.stringify(key)}:${canonicalJson(value[key] ?? null)}`).join(',')}}`;
  }
  return typeof value === 'object' && value !== null
    ? `[${value.map(canonicalJson).join(',')}]`
    : JSON.stringify(value);
};
