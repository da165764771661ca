import { isJsonObject, type Json, type JsonObject } from '../core/base/json.js';
import { type DocumentPath, pathText, truncateText } from '../core/text/issue-path.js';
import type { SpecChanges } from './protocol.js';

/** The page lists this many changes; its comparison of two revisions shows all. */
const MAX_LISTED_SPEC_CHANGES = 8;
const MAX_EXCERPT_LENGTH = 80;
/** The characters that are kept before the first difference of two long values. */
const CONTEXT = 20;

interface Difference {
  readonly path: DocumentPath;
  readonly before: Json | undefined;
  readonly after: Json | undefined;
}

/** The values that differ between two specs, by path. A key that is `null` counts as not set. */
export const specChanges = (before: Json, after: Json): SpecChanges => {
  const all = differences(before, after, []);
  return {
    listed: all.slice(0, MAX_LISTED_SPEC_CHANGES).map(changeOf),
    more: Math.max(0, all.length - MAX_LISTED_SPEC_CHANGES),
  };
};

const differences = (
  before: Json | undefined,
  after: Json | undefined,
  path: DocumentPath,
): readonly Difference[] => {
  if (before === after) return [];
  if (Array.isArray(before) && Array.isArray(after)) return listDifferences(before, after, path);
  const [old, now] = [objectOf(before), objectOf(after)];
  if (old === undefined || now === undefined) return [{ path, before, after }];
  return [...new Set([...Object.keys(old), ...Object.keys(now)])]
    .sort()
    .flatMap((key) => differences(ownValue(old, key), ownValue(now, key), [...path, key]));
};

const objectOf = (value: Json | undefined): JsonObject | undefined =>
  value === undefined ? {} : isJsonObject(value) ? value : undefined;

/** Reads an object's own property. Users choose keys, such as those of tags, so `constructor` must not be read from the prototype. */
const ownValue = (object: JsonObject, key: string): Json | undefined =>
  Object.hasOwn(object, key) ? (object[key] ?? undefined) : undefined;

/** Skips the items that both lists end with, so that one inserted item is one change. */
const listDifferences = (
  before: readonly Json[],
  after: readonly Json[],
  path: DocumentPath,
): readonly Difference[] => {
  const shortest = Math.min(before.length, after.length);
  let tail = 0;
  while (tail < shortest && JSON.stringify(before.at(-1 - tail)) === JSON.stringify(after.at(-1 - tail)))
    tail += 1;
  const [old, now] = [before.slice(0, before.length - tail), after.slice(0, after.length - tail)];
  return Array.from({ length: Math.max(old.length, now.length) }).flatMap((_, index) =>
    differences(old[index], now[index], [...path, index]),
  );
};

const changeOf = ({ path, before, after }: Difference): SpecChanges['listed'][number] => {
  // Quotes appear only where they are the difference: 3 and "3".
  const needsQuotes = before !== undefined && after !== undefined && typeof before !== typeof after;
  const [old, now] = [before, after].map((value) =>
    typeof value === 'string' && value.trim() !== '' && !needsQuotes ? value : JSON.stringify(value),
  );
  const start = startOfExcerpt(old ?? '', now ?? '');
  const excerpt = (text: string) =>
    truncateText(start === 0 ? text : `…${text.slice(start)}`, MAX_EXCERPT_LENGTH);
  return {
    path: pathText(path),
    ...(old === undefined ? {} : { before: excerpt(old) }),
    ...(now === undefined ? {} : { after: excerpt(now) }),
  };
};

const startOfExcerpt = (a: string, b: string): number => {
  if (Math.max(a.length, b.length) <= MAX_EXCERPT_LENGTH) return 0;
  let shared = 0;
  while (shared < a.length && a[shared] === b[shared]) shared += 1;
  return Math.max(0, shared - CONTEXT);
};
