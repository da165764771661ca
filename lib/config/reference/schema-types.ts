import { isJsonObject, type Json, type JsonObject } from '../../core/base/json.js';
import { formatThousands } from '../../core/text/in-figures.js';
import { schemaBranchesOf } from './leaf-keys.js';

const code = (text: string): string => `\`${text}\``;
const figure = (number: Json | undefined): string => formatThousands(Number(number));

/** A value's type and bounds, for a table cell: "1 to 1,000", "list of strings, at most 20". */
export const schemaTypeText = (schema: JsonObject): string => {
  if (typeof schema.shape === 'string') return schema.shape;
  if (schema.const !== undefined) return code(String(schema.const));
  if (Array.isArray(schema.enum)) return schema.enum.map((value: Json) => code(String(value))).join(', ');
  const branches = schemaBranchesOf(schema).filter(isJsonObject).filter(isSaid);
  if (branches.length > 0) return [...new Set(branches.map(schemaTypeText))].join(' or ');
  switch (schema.type) {
    case 'integer':
      return integerWords(schema);
    case 'number':
      return 'number';
    case 'boolean':
      return 'boolean';
    case 'array':
      return listWords(schema);
    case 'object':
      return isJsonObject(schema.additionalProperties)
        ? `map of ${schemaTypeText(schema.additionalProperties)}s`
        : 'object';
    default:
      return 'string';
  }
};

const isSaid = ({ type }: JsonObject): boolean => type !== 'null';

const integerWords = ({ minimum, exclusiveMinimum, maximum }: JsonObject): string => {
  const least = minimum ?? Number(exclusiveMinimum) + 1;
  // zod gives every integer a maximum of `MAX_SAFE_INTEGER`.
  return maximum === undefined || Number(maximum) >= Number.MAX_SAFE_INTEGER
    ? `${figure(least)} or more`
    : `${figure(least)} to ${figure(maximum)}`;
};

const listWords = ({ items, maxItems }: JsonObject): string => {
  const item = isJsonObject(items) ? schemaTypeText(items) : 'string';
  const plural = /^[a-z]+$/.test(item) ? `${item}s` : item;
  return `list of ${plural}${maxItems === undefined ? '' : `, at most ${figure(maxItems)}`}`;
};
