import type { ConfigHash } from '../base/ids.js';
import { isJsonObject, type Json, type JsonObject } from '../base/json.js';
import { plural } from '../text/plural.js';
import { valueAtPath } from '../text/schema-issues.js';
import { clusterCommandsOf } from './cluster-commands.js';
import { hashedConfigParts, stableJsonText } from './config-hash.js';

/** A newer document's changes outside Allocation: dotted paths with old and new value, at most ten of each, then how many more. */
export interface ChangedKeys {
  /** Changes that make instances outdated. */
  readonly rolling: readonly string[];
  readonly quiet: readonly string[];
}

const MAX_LISTED_CHANGES = 10;

export const changedKeys = (
  before: Json,
  after: Json,
  hashes: { readonly from: ConfigHash; readonly to: ConfigHash },
): ChangedKeys => {
  if (!isJsonObject(before) || !isJsonObject(after)) return { rolling: [], quiet: [] };
  const plugins = [before, after].map((document) => valueAtPath(document, ['Flavor', 'Plugin']));
  const commands = plugins.flatMap(clusterCommandsOf).map((key) => `Flavor.Properties.${key}`);
  const at = (path: Path): Difference => ({
    path,
    before: valueAtPath(before, path),
    after: valueAtPath(after, path),
    isCommand: commands.includes(path.join('.')),
  });
  // Compare exactly the values that the config hash covers, so that no change that replaces instances is missed.
  const rolling =
    hashes.from === hashes.to ? [] : differingPaths(hashedConfigParts(before), hashedConfigParts(after), []);
  const named = new Set(rolling.map((path) => JSON.stringify(path)));
  const quiet = differingPaths({ ...before, Allocation: null }, { ...after, Allocation: null }, [])
    .filter((path) => !named.has(JSON.stringify(path)))
    .map(at)
    .filter((it) => !(isUnset(it.before) && isUnset(it.after)));
  return { rolling: listed(rolling.map(at), causeText), quiet: listed(quiet, textOf) };
};

const listed = (all: readonly Difference[], text: (one: Difference) => string): readonly string[] => [
  // Escape line breaks, which a tag's key may contain, so that each change stays on one line of the plan.
  ...all.slice(0, MAX_LISTED_CHANGES).map((one) => text(one).replace(/\r\n?|\n/g, '\\n')),
  ...(all.length > MAX_LISTED_CHANGES ? [plural(all.length - MAX_LISTED_CHANGES, 'more key')] : []),
];

type Path = readonly string[];

interface Difference {
  readonly path: Path;
  readonly before: Json | undefined;
  readonly after: Json | undefined;
  /** The value is a cluster command, whose text is not shown. */
  readonly isCommand: boolean;
}

/** The deepest paths at which two values differ. A missing key, `null` and `{}` all differ, as they do in the hash. */
const differingPaths = (before: Json | undefined, after: Json | undefined, path: Path): readonly Path[] => {
  const [old, now] = [objectOf(before), objectOf(after)];
  if (old === undefined || now === undefined) return spelled(before) === spelled(after) ? [] : [path];
  const keys = [...new Set([...Object.keys(old), ...Object.keys(now)])].sort();
  if (keys.length === 0) return spelled(before) === spelled(after) ? [] : [path];
  return keys.flatMap((key) =>
    differingPaths(valueAtPath(old, [key]), valueAtPath(now, [key]), [...path, key]),
  );
};

const spelled = (value: Json | undefined): string => (value === undefined ? '' : stableJsonText(value));

/** An unset value counts as an empty object, so that the other side's keys are listed. */
const objectOf = (value: Json | undefined): JsonObject | undefined =>
  value === undefined || value === null ? {} : isJsonObject(value) ? value : undefined;

const isUnset = (value: Json | undefined): boolean => ['', 'null', '{}'].includes(spelled(value));

/**
 * Describes a change that replaces instances. A change between empty values, such as `null` and `{}`, is always shown, because it
 * holds no secret and is easy to overlook.
 */
const causeText = (difference: Difference): string => {
  const [old, now] = [difference.before, difference.after].map(emptyText);
  return old === undefined || now === undefined
    ? textOf(difference)
    : `${difference.path.join('.')}${changeText(old, now)}`;
};

/**
 * Returns the display text of an empty value or an object; `undefined` for anything else. A non-empty object gets here only if the
 * hash covers none of its keys, and the other document has no object there.
 */
const emptyText = (value: Json | undefined): string | undefined => {
  if (isUnset(value) || spelled(value) === '[]') return spelled(value);
  return isJsonObject(value) ? 'an object' : undefined;
};

const isOfVolume = ([top, properties, key]: readonly string[]): boolean =>
  top === 'Instance' && properties === 'Properties' && key === 'Volumes';

const textOf = ({ path, before, after, isCommand }: Difference): string => {
  const [old, now] = [valueText(path, before), valueText(path, after)];
  const change = isCommand || old === undefined || now === undefined ? '' : changeText(old, now);
  return `${path.join('.')}${change}`;
};

const changeText = (old: string, now: string): string => {
  if (old === '') return ` (${now}, not set before)`;
  return now === '' ? ` (not set any more, ${old} before)` : ` (${old} to ${now})`;
};

/** Plans are also published as events, so they omit scripts and any value that may hold a secret. */
const REDACTED = /init|data|script|secret|token|password|key|args|env|command/i;
const MAX_SHOWN_VALUE_LENGTH = 60;

/** Returns a value for display: `undefined` when it is not shown, and empty when it is not set. */
const valueText = (path: readonly string[], value: Json | undefined): string | undefined => {
  // Skip a volume's name when looking for secret keys, because volumes are often called "data", which is redacted.
  const keys = isOfVolume(path) ? path.slice(4) : path.slice(1);
  if (keys.some((key) => REDACTED.test(key)) || path.includes('Tags')) return undefined;
  if (value === undefined || value === null) return '';
  const text = typeof value === 'object' ? '' : String(value);
  return text === '' || text.length > MAX_SHOWN_VALUE_LENGTH || text.includes('\n') ? undefined : text;
};

/** The value of a key, as a plan may show it; `undefined` if it may hold a secret, or is too long. */
export const displayableValueAt = (properties: Json, path: Path): string | undefined => {
  const value = valueAtPath(properties, path);
  if (value === undefined || value === null) return 'not set';
  const commands = clusterCommandsOf(valueAtPath(properties, ['Flavor', 'Plugin']));
  if (path[0] === 'Flavor' && commands.some((key) => key === path[2])) return undefined;
  if (!Array.isArray(value)) return valueText(path, value);
  const items = value.map((item) => valueText(path, item));
  return items.length > MAX_LISTED_CHANGES || items.includes(undefined) ? undefined : `[${items.join(', ')}]`;
};
