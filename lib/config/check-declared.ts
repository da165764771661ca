import { issueText } from '../core/base/issue.js';
import type { Json } from '../core/base/json.js';
import { type DocumentPath, pathText } from '../core/text/issue-path.js';
import type { DocumentMistake } from '../core/text/schema-issues.js';
import type { FlavorRegistry } from '../ports/flavor.js';
import { MAX_NESTING_DEPTH } from './limits.js';
import { type GroupParseOutcome, parseGroupWithMistakes } from './parse-group.js';
import {
  BASIC_TOKEN_SAMPLES,
  MAX_SAMPLE_LIST_LENGTH,
  type TokenSamples,
  type UnresolvedToken,
  variedTokenSamples,
} from './token-samples.js';

/** A group that is declared in code. */
export interface DeclaredGroup {
  readonly id: string;
  readonly properties: unknown;
}

/** Returns the literal text around the CDK tokens in a value, or `undefined` if the value has no token. */
type LiteralParts = (value: unknown) => UnresolvedToken['literals'] | undefined;

/**
 * Validates a group that contains unresolved CDK tokens, such as the ID of a subnet that does not exist yet. It substitutes several
 * sample values for them, and reports only the errors and warnings that occur with every sample.
 */
export const validateDeclaredGroup = (
  { id, properties }: DeclaredGroup,
  flavors: FlavorRegistry,
  literalParts: LiteralParts,
): { readonly mistakes: readonly string[]; readonly warnings: readonly string[] } => {
  const unknown: Unknown[] = [];
  const found = find(properties, literalParts, [], unknown);
  const outcomes = new Map<string, GroupParseOutcome>();
  const examine = (values: readonly Json[]): GroupParseOutcome => {
    const key = JSON.stringify(values);
    const chosen = new Map(unknown.map((it, index) => [it, values[index]]));
    const outcome = outcomes.get(key) ?? parseGroupWithMistakes(id, standIn(found, chosen), flavors);
    outcomes.set(key, outcome);
    return outcome;
  };
  const { Allocation, Scaling } = Object(found);
  const varied = variedTokenSamples([Allocation?.Size, Scaling?.Min, Scaling?.Max].filter(Number.isInteger));
  const mistakes = common([...BASIC_TOKEN_SAMPLES, ...varied], (samples) =>
    trial(samples, unknown, examine).mistakes.map(({ path, message }) =>
      issueText({ path: placeOf(id, path), message }),
    ),
  );
  return { mistakes, warnings: common(varied, (samples) => trial(samples, unknown, examine).warnings) };
};

/**
 * Returns the messages that occur with every set of sample values; a set for which `messagesOf` returns `undefined` is skipped.
 * Byte counts are ignored in the comparison, so a script that is always too long is reported.
 */
const common = (
  trials: readonly TokenSamples[],
  messagesOf: (samples: TokenSamples) => readonly string[] | undefined,
): readonly string[] => {
  const gist = (message: string) => message.replace(/(?<=bytes, not )\d+(?:; remove \d+)?/, '');
  let kept: readonly string[] | undefined;
  for (const samples of trials) {
    const messages = messagesOf(samples);
    if (messages === undefined) continue;
    const gists = new Set(messages.map(gist));
    kept = (kept ?? messages).filter((it) => gists.has(gist(it)));
    if (kept.length === 0) break;
  }
  return [...new Set(kept)];
};

/**
 * Validates the group with one set of sample values, and tries the next sample for each token whose sample causes an error. Only a
 * valid group has `warnings`.
 */
const trial = (
  samples: TokenSamples,
  unknown: readonly Unknown[],
  examine: (values: readonly Json[]) => GroupParseOutcome,
): { readonly mistakes: readonly DocumentMistake[]; readonly warnings?: readonly string[] } => {
  const searches = unknown.map((it): Search => ({ path: it.path, left: candidatesOf(it, samples) }));
  for (;;) {
    const outcome = examine(searches.map(({ left }) => left[0] ?? null));
    if (outcome.ok) return { mistakes: [], warnings: outcome.warnings };
    const mistakes = [
      ...outcome.idMistakes.map((message) => ({ path: ['ID'], message })),
      ...outcome.mistakes,
    ];
    const about = (it: Search) => mistakes.filter(({ path }) => isWithin(path, it.path));
    for (const it of searches) it.always = it.always === undefined ? about(it) : inBoth(it.always, about(it));
    const doubted = searches.filter((it) => it.left.length > 1 && about(it).length > 0);
    for (const it of doubted) it.left.shift();
    if (doubted.length > 0) continue;
    const beside = mistakes.filter(({ path }) => !unknown.some((it) => isWithin(path, it.path)));
    return { mistakes: [...beside, ...searches.flatMap(({ always = [] }) => always)] };
  }
};

interface Unknown extends UnresolvedToken {
  readonly path: DocumentPath;
  readonly isList: boolean;
}

interface Search {
  readonly path: DocumentPath;
  /** The sample value that is being tried for this token, followed by the samples not tried yet. */
  readonly left: Json[];
  /** The errors that every sample caused, which therefore do not depend on the value. */
  always?: readonly DocumentMistake[];
}

const candidatesOf = (value: Unknown, samples: TokenSamples): Json[] => {
  if (!value.isList) return [...samples.of(value)];
  const items = Array.from({ length: samples.listLength }, (_, offset) =>
    samples.of({ ...value, number: value.number + offset }),
  );
  return samples.of(value).map((_, index) => items.map((item) => item[index] ?? null));
};

const find = (
  value: unknown,
  literalParts: LiteralParts,
  path: DocumentPath,
  unknown: Unknown[],
): unknown => {
  const literals = literalParts(value);
  if (literals !== undefined) {
    const place = {
      path,
      number: unknown.length * MAX_SAMPLE_LIST_LENGTH,
      isList: Array.isArray(value),
      literals,
    };
    unknown.push(place);
    return place;
  }
  if (path.length > MAX_NESTING_DEPTH) return value;
  if (Array.isArray(value)) {
    return value.map((item: unknown, index) => find(item, literalParts, [...path, index], unknown));
  }
  if (!isPlainObject(value)) return value;
  return Object.fromEntries(
    Object.entries(value).map(([key, item]) => [key, find(item, literalParts, [...path, key], unknown)]),
  );
};

const standIn = (value: unknown, chosen: ReadonlyMap<unknown, unknown>): unknown => {
  if (chosen.has(value)) return chosen.get(value);
  if (Array.isArray(value)) return value.map((item) => standIn(item, chosen));
  if (!isPlainObject(value)) return value;
  return Object.fromEntries(Object.entries(value).map(([key, item]) => [key, standIn(item, chosen)]));
};

/**
 * Whether a value is a plain object. Other objects, such as constructs, are no part of a document and may refer to themselves. A
 * plain object may have the `Object.prototype` of another realm, as a result of `structuredClone` has under Jest.
 */
export const isPlainObject = (value: unknown): value is Readonly<Record<string, unknown>> =>
  typeof value === 'object' &&
  value !== null &&
  Object.getPrototypeOf(Object.getPrototypeOf(value) ?? value) === null;

const inBoth = (
  some: readonly DocumentMistake[],
  others: readonly DocumentMistake[],
): readonly DocumentMistake[] =>
  some.filter((it) =>
    others.some((other) => other.message === it.message && pathText(other.path) === pathText(it.path)),
  );

const isWithin = (path: DocumentPath, place: DocumentPath): boolean =>
  place.every((part, index) => path[index] === part);

/** Returns the path of a mistake in the main document format, so that an error reads the same everywhere. */
const placeOf = (id: string, path: DocumentPath): string =>
  path[0] === 'ID' ? pathText(['groups', id]) : pathText(['groups', id, 'Properties', ...path]);
