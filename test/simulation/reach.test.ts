import { describe, expect, it } from 'vitest';
import { API_HANDLERS } from '../../lib/app/api/methods.js';
import { READ_ONLY_METHODS } from '../../lib/app/api-access.js';
import { groupLeafKeys, rawJsonSchema } from '../../lib/config/document-schema.js';
import { leafKeys } from '../../lib/config/reference/leaf-keys.js';
import { specParser } from '../../lib/config/spec-parser.js';
import { isJsonObject, type Json } from '../../lib/core/base/json.js';
import { flavorRegistry, flavorSchemas } from '../../lib/flavors/index.js';
import { requestOf } from './generators/request-of.js';
import { SERIES, type Series } from './generators/series.js';
import { hasQuorum, specOf, uploadedProperties } from './generators/spec-of.js';
import type { Command, Step, Upload } from './generators/story.js';
import { SENT_WHILE_PLAYED, UNREACHED } from './generators/unreached.js';

const SEEDS = 300;
const parser = specParser(flavorRegistry());

/** A flavor is `flavor:NAME`, and each of its keys `flavor:NAME.KEY`. */
const ALL: readonly string[] = [
  ...groupLeafKeys(flavorSchemas).filter((key) => !key.startsWith('Flavor.')),
  ...flavorSchemas.flatMap(({ names: [name], properties }) => [
    `flavor:${name}`,
    ...(name === 'combo' ? [] : leafKeys(rawJsonSchema(properties), `flavor:${name}`)),
  ]),
  ...Object.keys(API_HANDLERS).filter((method) => !READ_ONLY_METHODS.some((it) => it === method)),
];

/** The path of every value in a document. */
const pathsOf = (value: Json | undefined, path = ''): readonly string[] => {
  if (Array.isArray(value)) return [path, ...value.flatMap((item) => pathsOf(item, path))];
  if (!isJsonObject(value)) return [path];
  if (path === 'Flavor' || path === 'flavor:combo')
    return pathsOf(value.Properties, `flavor:${value.Plugin}`);
  const below = (key: string) =>
    path.endsWith('.Volumes') ? `${path}.<name>` : path ? `${path}.${key}` : key;
  return [path, ...Object.entries(value).flatMap(([key, inner]) => pathsOf(inner, below(key)))];
};

const documentsOf = (step: Step): readonly Json[] => {
  if (step.do === 'upload') return [uploadedProperties(step)];
  if (step.do !== 'commit') return [];
  return [step, step.along ?? []].flat().map((it) => specOf(step.plane, it.group, it.wanted).Properties);
};

/** `requestOf` has no request for what is not a command. */
const methodOf = (step: Step): string | undefined =>
  requestOf(step as Exclude<Command, Upload>, () => 'i-1')?.method;

const stepsOf = (series: Series, length = SEEDS): readonly Step[] =>
  Array.from({ length }, (_, index) => SERIES[series](index + 1).steps).flat();

const refusalOf = (document: Json): string | undefined => {
  const parsed = parser.group('group', document);
  return parsed.ok ? undefined : JSON.stringify(parsed.issues);
};

/** What the stories send. A document counts only if the parser accepts it. */
const reached = (): ReadonlySet<string> => {
  const found = new Set<string | undefined>(SENT_WHILE_PLAYED);
  for (const step of (Object.keys(SERIES) as Series[]).flatMap((series) => stepsOf(series))) {
    found.add(methodOf(step));
    for (const document of documentsOf(step)) {
      const paths = pathsOf(document).filter((path) => !found.has(path));
      if (paths.length > 0 && refusalOf(document) === undefined) for (const path of paths) found.add(path);
    }
  }
  return new Set(ALL.filter((name) => found.has(name)));
};

const covers = (exception: string, name: string): boolean =>
  name === exception || name.startsWith(`${exception}.`);

describe('the stories of the simulation', () => {
  const sent = reached();
  const exceptions = UNREACHED.flatMap(({ names }) => names);

  it('send every key, flavor and writing method that has no exception', () => {
    const missing = ALL.filter((name) => !sent.has(name) && !exceptions.some((it) => covers(it, name)));
    expect(missing, 'add these to a scene in generators/keys, or to generators/unreached.ts').toEqual([]);
  });

  it('have no exception for something that they send, or that no longer exists', () => {
    const needless = exceptions.filter((exception) => {
      const covered = ALL.filter((name) => covers(exception, name));
      return covered.length === 0 || covered.some((name) => sent.has(name));
    });
    expect(needless).toEqual([]);
  });

  it.each(['plain', 'keys'] as const)(
    'give cattle and clusters a short and a long UnhealthyTimeout in `%s`',
    (series) => {
      const sent = stepsOf(series).flatMap((step) =>
        'wanted' in step
          ? `${hasQuorum(step.wanted) ? 'cluster' : step.wanted.kind} ${step.wanted.repair?.UnhealthyTimeout}`
          : [],
      );
      for (const kind of ['cattle', 'cluster'])
        for (const unit of ['s', 'm'])
          expect([...new Set(sent)].join()).toMatch(new RegExp(`${kind} \\d+${unit}`));
    },
  );

  it('begin with valid documents in the series `keys`', () => {
    const documents = stepsOf('keys', 1_000)
      .filter((step) => 'isValid' in step)
      .flatMap(documentsOf);
    expect([...new Set(documents.flatMap((document) => refusalOf(document) ?? []))]).toEqual([]);
  });
});
