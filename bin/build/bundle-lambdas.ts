import { basename, dirname, join } from 'node:path';
import { build, type Plugin } from 'esbuild';
import { COMMON, REQUIRE } from './build-entry.js';
import { deferSchemas } from './defer-schemas.js';
import { inlineBootScripts, packBootScripts } from './inline-shell.js';
import { lambdaCredentials } from './lambda-credentials.js';
import { omitClients, omitCloudConfigCheck } from './omit-clients.js';
import { slimBundle } from './slim-bundle.js';
import { writeNotices } from './write-notices.js';

export interface LambdaSource {
  readonly name: string;
  /** The entry file, relative to the checkout. */
  readonly source: string;
  readonly unusedClients: readonly string[];
  /** Whether it accepts users' documents, and so must warn of invalid cloud-config. @default true */
  readonly readsDocuments?: boolean;
}

/**
 * Writes `<into>/<name>/index.mjs` for each function, in two steps. The first bundles our own code and keeps the names of its
 * functions for stack traces. The second adds the packages, whose names would cost a twentieth of a bundle, and minifies.
 */
export async function bundleLambdas(lambdas: readonly LambdaSource[], into: string): Promise<void> {
  const { outputFiles = [] } = await build({
    ...COMMON,
    entryPoints: Object.fromEntries(lambdas.map(({ name, source }) => [`${name}/index`, source])),
    outdir: into,
    write: false,
    metafile: false,
    packages: 'external',
    keepNames: true,
    plugins: [inlineBootScripts],
  });
  const own = new Map(outputFiles.map(({ path, text }) => [basename(dirname(path)), text]));
  const prepared = new Map(
    lambdas.map(({ name, unusedClients, readsDocuments = true }) => {
      const code = omitClients(own.get(name) ?? '', unusedClients);
      return [name, packBootScripts(deferSchemas(readsDocuments ? code : omitCloudConfigCheck(code)))];
    }),
  );
  // In one build the SDK is parsed once, which is most of the work.
  const { metafile } = await build({
    ...COMMON,
    entryPoints: Object.fromEntries(lambdas.map(({ name }) => [`${name}/index`, name])),
    outdir: into,
    outExtension: { '.js': '.mjs' },
    banner: { js: REQUIRE },
    minify: true,
    mainFields: ['module', 'main'],
    legalComments: 'none',
    plugins: [entries(prepared), lambdaCredentials, slimBundle],
  });
  for (const [file, output] of Object.entries(metafile?.outputs ?? {}))
    writeNotices(join(into, basename(dirname(file))), [output]);
}

const entries = (code: ReadonlyMap<string, string>): Plugin => ({
  name: 'own-code',
  setup({ onResolve, onLoad, initialOptions }) {
    const filter = new RegExp(`^(?:${[...code.keys()].join('|')})$`);
    onResolve({ filter }, ({ path, kind }) =>
      kind === 'entry-point' ? { path, namespace: 'own' } : undefined,
    );
    onLoad({ filter, namespace: 'own' }, ({ path }) => ({
      contents: code.get(path) ?? '',
      resolveDir: initialOptions.absWorkingDir ?? '',
    }));
  },
});
