import { isJsonObject, type Json, type JsonObject } from '../base/json.js';
import { formatThousands } from './in-figures.js';
import { type DocumentPath, truncateText } from './issue-path.js';
import { nearestSpelling } from './nearest.js';

/** A mistake in a document, and the path at which it is. */
export interface DocumentMistake {
  readonly path: DocumentPath;
  readonly message: string;
  /** For an unknown key: the valid key in the same object that the user probably meant. */
  readonly meant?: string;
}

/** The fields of a schema library's issue that are read here; the shape is zod's. */
export interface SchemaFinding {
  readonly code?: string | undefined;
  readonly path: readonly PropertyKey[];
  /** The message. It is Holdfast's own if it begins with a lower-case letter, and otherwise the library's. */
  readonly message: string;
  readonly keys?: readonly string[] | undefined;
  readonly expected?: string | undefined;
  readonly values?: readonly unknown[] | undefined;
  readonly minimum?: number | bigint | undefined;
  readonly maximum?: number | bigint | undefined;
  readonly origin?: string | undefined;
  /** Whether the bound itself is allowed. */
  readonly inclusive?: boolean | undefined;
  /** For an invalid key of a map: the findings about the key's text. */
  readonly issues?: readonly SchemaFinding[] | undefined;
  /** For a value that fits no alternative of a union: the findings of each, with paths below that value. */
  readonly errors?: readonly (readonly SchemaFinding[])[] | undefined;
}

/**
 * Translates a schema library's findings into Holdfast's messages: what to change, the wrong value quoted, unknown keys with the
 * nearest known one. `jsonSchema` is called for the known keys, and only when there is an unknown one.
 */
export const schemaMistakes = (
  findings: readonly SchemaFinding[],
  value: Json,
  jsonSchema: () => Json,
): readonly DocumentMistake[] =>
  findings.flatMap((finding): readonly DocumentMistake[] => {
    const path = finding.path.map((part) => (typeof part === 'number' ? part : String(part)));
    if (finding.code === 'unrecognized_keys') {
      const known = knownKeys(jsonSchema(), path);
      return (finding.keys ?? []).map((key) => unknownKeyMistake([...path, key], key, known));
    }
    if (finding.code === 'invalid_key') {
      const ofKey = schemaMistakes(finding.issues ?? [], String(path.at(-1)), jsonSchema);
      return ofKey.map(({ message }) => ({ path, message: `the key ${message}` }));
    }
    const wrong = valueAtPath(value, path);
    // If only one alternative of a union is an object, the mistake is in one of its keys.
    const [meant, other] = (finding.errors ?? []).filter((all) => all.some((it) => it.path.length > 0));
    if (isJsonObject(wrong) && meant !== undefined && other === undefined) {
      const below = meant.map((it) => ({ ...it, path: [...finding.path, ...it.path] }));
      return schemaMistakes(below, value, jsonSchema);
    }
    const rule = /^[a-z]/.test(finding.message) ? finding.message : ruleOf(finding);
    if (wrong === undefined) return [{ path, message: `is missing; it ${rule}` }];
    const right = rule === finding.message ? undefined : rightSpelling(finding.expected, wrong);
    if (right !== undefined) return [{ path, message: `${rule}; write ${right}, not ${quotedValue(wrong)}` }];
    return [{ path, message: rule.startsWith('must ') ? `${rule}, not ${given(finding, wrong)}` : rule }];
  });

/** The offending value; for a list or text that is too long or too short, its length. */
const given = ({ code, message }: SchemaFinding, wrong: Json): string => {
  const counted = (code === 'too_big' || code === 'too_small') && !/^[a-z]/.test(message);
  const length = Array.isArray(wrong) || typeof wrong === 'string' ? wrong.length : undefined;
  return counted && length !== undefined ? formatThousands(length) : quotedValue(wrong);
};

/** Returns the mistake of an unknown key, such as `unknown key "Alocation"; did you mean "Allocation"?` */
export const unknownKeyMistake = (
  path: DocumentPath,
  key: string,
  known: readonly string[],
): DocumentMistake => {
  const meant = nearestSpelling(key, known);
  const hint = meant === undefined ? `known: ${commaListText(known)}` : `did you mean ${quotedValue(meant)}?`;
  return {
    path,
    message: `unknown key ${quotedValue(key)}; ${hint}`,
    ...(meant === undefined ? {} : { meant }),
  };
};

/** Drops the mistakes that only follow from a misspelled key: that the intended key is missing. */
export const dropFollowOnMistakes = (
  mistakes: readonly DocumentMistake[],
  value: Json,
): readonly DocumentMistake[] => {
  const absent: PathTree = { below: new Map() };
  for (const { path, meant } of mistakes) {
    const key = meant === undefined ? undefined : [...path.slice(0, -1), meant];
    if (key !== undefined && valueAtPath(value, key) === undefined) key.reduce(branch, absent).marked = true;
  }
  return mistakes.filter(({ path }) => !isBelowMark(absent, path));
};

/** A set of paths in which a look-up takes one step for each part of a path, however many paths it holds. */
interface PathTree {
  readonly below: Map<DocumentPath[number], PathTree>;
  marked?: true;
}

const branch = ({ below }: PathTree, part: DocumentPath[number]): PathTree => {
  const next = below.get(part) ?? { below: new Map() };
  below.set(part, next);
  return next;
};

const isBelowMark = (tree: PathTree | undefined, [part, ...rest]: DocumentPath): boolean =>
  tree !== undefined && (tree.marked ?? (part !== undefined && isBelowMark(tree.below.get(part), rest)));

/** Formats a wrong value for a message, never longer than a line. */
export const quotedValue = (value: Json | undefined): string => {
  if (typeof value === 'string') return truncateText(JSON.stringify(truncateText(value, 60)), 80);
  if (Array.isArray(value)) return value.length === 0 ? 'an empty list' : 'a list';
  if (value === undefined) return 'nothing';
  return isJsonObject(value) ? 'an object' : String(value);
};

/** Joins names with commas, and cuts the text where a line would get too long. */
export const commaListText = (names: readonly string[]): string => truncateText(names.join(', '), 300);

export const valueAtPath = (value: Json | undefined, path: DocumentPath): Json | undefined => {
  let at = value;
  for (const part of path) {
    if (Array.isArray(at)) at = typeof part === 'number' ? at[part] : undefined;
    else at = isJsonObject(at) && Object.hasOwn(at, String(part)) ? at[String(part)] : undefined;
  }
  return at;
};

const EXPECTED: Readonly<Record<string, string>> = {
  string: 'text',
  number: 'a number',
  int: 'a whole number',
  boolean: 'true or false',
  array: 'a list',
  object: 'an object',
  record: 'an object',
};

/** The correct spelling of a value that has the wrong type but only one possible meaning. */
const rightSpelling = (expected: string | undefined, wrong: Json): string | undefined => {
  if (expected === 'string' && (typeof wrong === 'number' || typeof wrong === 'boolean')) return `"${wrong}"`;
  if (typeof wrong !== 'string') return undefined;
  if (expected === 'boolean' && /^(?:true|yes|on)$/i.test(wrong)) return 'true';
  if (expected === 'boolean' && /^(?:false|no|off)$/i.test(wrong)) return 'false';
  return (expected === 'int' || expected === 'number') && /^\d{1,15}$/.test(wrong)
    ? String(Number(wrong))
    : undefined;
};

const ruleOf = (finding: SchemaFinding): string => {
  switch (finding.code) {
    case 'invalid_type':
      return `must be ${EXPECTED[finding.expected ?? ''] ?? finding.expected ?? 'something else'}`;
    case 'invalid_value':
      return `must be ${alternatives(finding.values ?? [])}`;
    case 'too_small':
      return `must ${bound(finding.origin, `${finding.inclusive === false ? 'more than' : 'at least'} ${formatThousands(Number(finding.minimum))}`)}`;
    case 'too_big':
      return `must ${bound(finding.origin, `${finding.inclusive === false ? 'less than' : 'at most'} ${formatThousands(Number(finding.maximum))}`)}`;
    default:
      return 'must have another form';
  }
};

const bound = (origin: string | undefined, limit: string): string => {
  if (origin === 'string') return `have ${limit} characters`;
  return origin === 'array' ? `have ${limit} items` : `be ${limit}`;
};

const alternatives = (values: readonly unknown[]): string => {
  const words = values.map((value) => JSON.stringify(value));
  const last = words.pop() ?? 'nothing';
  return words.length === 0 ? last : `${words.join(', ')} or ${last}`;
};

/** Keys that a JSON Schema declares at a path, whichever branch of it applies. */
const knownKeys = (schema: Json, path: DocumentPath): readonly string[] => {
  let branches = expanded(schema);
  for (const part of path) {
    branches = branches.flatMap((branch) => {
      const properties = isJsonObject(branch.properties) ? branch.properties : {};
      const below =
        typeof part === 'number' ? branch.items : (properties[part] ?? branch.additionalProperties);
      return below === undefined ? [] : expanded(below);
    });
  }
  const keys = branches.flatMap(({ properties }) =>
    isJsonObject(properties) ? Object.keys(properties) : [],
  );
  return [...new Set(keys)];
};

const expanded = (schema: Json): readonly JsonObject[] => {
  if (!isJsonObject(schema)) return [];
  const branches = [schema.anyOf, schema.oneOf, schema.allOf].flatMap((list) =>
    Array.isArray(list) ? list : [],
  );
  return [schema, ...branches.flatMap(expanded)];
};
