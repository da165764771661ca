import type { ConfigHash } from '../base/ids.js';
import { isJsonObject, type Json, type JsonObject } from '../base/json.js';
import { plural } from '../text/plural.js';
import { clusterCommandsOf } from './cluster-commands.js';
import { UNHASHED_KEYS, UNHASHED_OF_VOLUMES, unhashedOfFlavor } from './config-hash.js';

/** A newer document's changes outside Allocation: dotted paths with old and new value, at most ten of each, then how many more. */
export interface ChangedKeys {
  /** Changes that make instances outdated. */
  readonly rolling: readonly string[];
  readonly quiet: readonly string[];
}

const MOST = 10;

export const changedKeys = (
  before: Json,
  after: Json,
  hashes: { readonly from: ConfigHash; readonly to: ConfigHash },
): ChangedKeys => {
  if (!isJsonObject(before) || !isJsonObject(after)) return { rolling: [], quiet: [] };
  const [was, plugin] = [before, after].map(({ Flavor }) => objectOf(Flavor)?.Plugin);
  const commands = [was, plugin].flatMap(clusterCommandsOf).map((key) => `Flavor.Properties.${key}`);
  const all = differences({ ...before, Allocation: null }, { ...after, Allocation: null }, []).map((it) => ({
    ...it,
    isCommand: commands.includes(it.path.join('.')),
  }));
  const rolls = (path: readonly string[]): boolean => hashes.from !== hashes.to && isHashed(path, plugin);
  return {
    rolling: listed(all.filter(({ path }) => rolls(path))),
    quiet: listed(all.filter(({ path }) => !rolls(path))),
  };
};

const listed = (all: readonly Difference[]): readonly string[] => [
  ...all.slice(0, MOST).map(textOf),
  ...(all.length > MOST ? [plural(all.length - MOST, 'more key')] : []),
];

interface Difference {
  readonly path: readonly string[];
  readonly before: Json | undefined;
  readonly after: Json | undefined;
  /** Its text is not shown. */
  readonly isCommand?: boolean;
}

const differences = (
  before: Json | undefined,
  after: Json | undefined,
  path: readonly string[],
): readonly Difference[] => {
  if (JSON.stringify(before ?? null) === JSON.stringify(after ?? null)) return [];
  const [old, now] = [objectOf(before), objectOf(after)];
  if (old === undefined || now === undefined) return [{ path, before, after }];
  const keys = [...new Set([...Object.keys(old), ...Object.keys(now)])].sort();
  return keys.flatMap((key) => differences(old[key], now[key], [...path, key]));
};

/** An unset value counts as an empty object, so that the other side's keys are listed. */
const objectOf = (value: Json | undefined): JsonObject | undefined =>
  value === undefined || value === null ? {} : isJsonObject(value) ? value : undefined;

const isHashed = (path: readonly string[], plugin: Json | undefined): boolean => {
  const [top = '', properties, key = '', , inner = ''] = path;
  if (top !== 'Instance' && top !== 'Flavor') return top === 'Encryption';
  if (isOfVolume(path) && UNHASHED_OF_VOLUMES.includes(inner)) return false;
  const unhashed = top === 'Instance' ? UNHASHED_KEYS : unhashedOfFlavor(plugin);
  return !(properties === 'Properties' && unhashed.includes(key));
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
const LONGEST = 60;

/** `undefined` when the value is not shown, empty when it is not set. */
const valueText = (path: readonly string[], value: Json | undefined): string | undefined => {
  // A volume is often called "data".
  const keys = isOfVolume(path) ? path.slice(4) : path.slice(1);
  if (keys.some((key) => REDACTED.test(key)) || path.includes('Tags')) return undefined;
  if (value === undefined || value === null) return '';
  const text = typeof value === 'object' ? '' : String(value);
  return text === '' || text.length > LONGEST || text.includes('\n') ? undefined : text;
};
