import { readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { pathToFileURL } from 'node:url';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { bundleLambdas } from '../../bin/build/bundle-lambdas.js';
import { deferSchemas } from '../../bin/build/defer-schemas.js';
import { UNUSED_CLIENTS } from '../../bin/build/omit-clients.js';
import { FUNCTION_NAMES } from '../../lib/core/deployment.js';
import { flavorRegistry } from '../../lib/flavors/index.js';
import { type Synthesized, synthesizedWith } from '../support/synthesized.js';
import { testFolder } from '../support/test-folder.js';
import { entry as sources } from './bundled-parser.js';

const EXAMPLES = new URL('../../examples/', import.meta.url);
const example = (file: string) => readFileSync(new URL(file, EXAMPLES), 'utf8');

describe('a bundled function', () => {
  // Every copy of zod calls this hook for each schema that it builds.
  const zod: { postProcessor?: () => void } = Reflect.get(globalThis, '__zod_globalConfig');
  let schemas = 0;
  let bundled: typeof sources;
  beforeAll(async () => {
    const folder = testFolder();
    await bundleLambdas(
      [{ name: 'parser', source: 'test/package/bundled-parser.ts', unusedClients: ['s3'] }],
      folder,
    );
    zod.postProcessor = () => void schemas++;
    bundled = (await import(pathToFileURL(join(folder, 'parser', 'index.mjs')).href)).entry;
  });
  afterAll(() => Reflect.deleteProperty(zod, 'postProcessor'));

  it('builds no schema at import, and each schema once, when a document needs it', () => {
    const builtBy = (file: string) => {
      const before = schemas;
      bundled.parse(example(file), file);
      return schemas - before;
    };
    expect(schemas).toBe(0);
    expect(builtBy('cattle.yaml')).toBeGreaterThan(100);
    expect(builtBy('cattle.yaml')).toBe(0);
    expect(builtBy('zookeeper.json')).toBeGreaterThan(0);
  });

  it('parses every example, valid or corrupted, as the sources do', () => {
    const spoilers = [
      (text: string) => text,
      (text: string) =>
        text.replace(/\b([A-Z]\w{3,})\w("?:)/g, (key, start, end) =>
          /^(Prop|Flav|Inst|Plug)/.test(key) ? key : start + end,
        ),
      (text: string) => text.replace(/: (\d+|true|false)\b/g, ': "$1"'),
    ];
    const outcomes = readdirSync(EXAMPLES)
      .filter((file) => /\.(?:json|yaml)$/.test(file))
      .flatMap((file) =>
        spoilers.map((spoil) => {
          const expected = sources.parse(spoil(example(file)), file);
          expect(JSON.stringify(bundled.parse(spoil(example(file)), file)), file).toBe(
            JSON.stringify(expected),
          );
          return expected.ok;
        }),
      );
    expect(new Set(outcomes)).toEqual(new Set([true, false]));
  });

  it('gives every example the user data and the config hash that the sources do', () => {
    const plugins = readdirSync(EXAMPLES)
      .filter((file) => /\.(?:json|yaml)$/.test(file))
      .flatMap((file) => {
        const expected = sources.launches(example(file), file);
        expect(bundled.launches(example(file), file), file).toEqual(expected);
        return expected.map(({ plugin }) => plugin);
      });
    expect(plugins).toEqual(expect.arrayContaining([...flavorRegistry().known]));
  });

  it('names the client that it was built without', async () => {
    await expect(bundled.readObject()).rejects.toThrow('built without the AWS SDK client s3');
  });
});

it('leaves the YAML parser out of a function that reads no document, which still warns of other user data', async () => {
  const folder = testFolder();
  const source = 'lib/config/boot-warnings.ts';
  await bundleLambdas([{ name: 'warnings', source, unusedClients: [], readsDocuments: false }], folder);
  const file = join(folder, 'warnings', 'index.mjs');
  const { userDataWarnings } = await import(pathToFileURL(file).href);
  expect(readFileSync(file).length).toBeLessThan(50_000);
  expect(userDataWarnings('#cloud-config\npackages: [nginx', true)).toEqual([]);
  expect(userDataWarnings('apt-get update', true)).toHaveLength(1);
});

it('defers a schema in every form of use, and leaves other names alone', () => {
  const code = `import * as z from "zod";
var a = z.a(), Made = a.Class, all = { a, b: { a: 1 }.a, [a]: new Made() }, same = a, plain = count();
function use() { return [all, same, plain]; }
export { use };`;
  expect(deferSchemas(code).split('\n').slice(2, 4)).toEqual([
    'var a = __defer(() => (z.a())), Made = __defer(() => ((a()).Class)), all = __defer(() => ({ a: (a()), b: { a: 1 }.a, [(a())]: new (Made())() })), same = __defer(() => ((a()))), plain = count();',
    'function use() { return [(all()), (same()), plain]; }',
  ]);
});

const IAM_PREFIXES: Readonly<Record<string, string>> = {
  sfn: 'states',
  eventbridge: 'events',
  'elastic-load-balancing-v2': 'elasticloadbalancing',
};

let stack: Synthesized | undefined;

it.each(FUNCTION_NAMES)('%s is built with the client of every service that its role may call', (name) => {
  const [queue, hook] = ['sqs:eu-west-1:000000000000:jobs', 'lambda:eu-west-1:000000000000:function:hook'];
  stack ??= synthesizedWith({
    auditBucket: true,
    chatTopic: true,
    scalingQueues: [`arn:aws:${queue}`],
    hookFunctions: [`arn:aws:${hook}`],
  });
  const allowed = stack
    .policiesOf(name)
    .filter(({ effect }) => effect === 'Allow')
    .flatMap(({ actions }) => actions.map((action) => action.split(':')[0]));
  expect(allowed.length).toBeGreaterThan(0);
  expect(UNUSED_CLIENTS[name].filter((client) => allowed.includes(IAM_PREFIXES[client] ?? client))).toEqual(
    [],
  );
});
