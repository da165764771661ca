/** Builds `dist`: the lambdas, the template, the CLI, the console's page, the library and its declarations. `npm run build`; also before every synth. */

import { execFileSync } from 'node:child_process';
import { existsSync, mkdirSync, readdirSync, rmSync, statSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { fileURLToPath, pathToFileURL } from 'node:url';
import { FUNCTION_NAMES } from '../../lib/core/deployment.js';
import { CUSTOM_RESOURCE_LAMBDAS, DOCUMENTS_FILE } from '../../lib/infra/bundles.js';
import { buildCommonJsEntry, buildEntry } from './build-entry.js';
import { buildModuleFiles } from './build-module-files.js';
import { buildPage } from './build-page.js';
import { buildTemplate } from './build-template.js';
import { builtDocuments } from './built-documents.js';
import { bundleLambdas } from './bundle-lambdas.js';
import { loadBundles } from './load-bundles.js';
import { DOCUMENT_READERS, UNUSED_CLIENTS } from './omit-clients.js';
import { writeNotices } from './write-notices.js';

const ROOT = dirname(dirname(dirname(fileURLToPath(import.meta.url))));
const DIST = join(ROOT, 'dist');

/** A cold start reads the whole bundle. The bench and the tests of the package hold each function below this size. */
export const MAX_LAMBDA_BYTES = 2_000_000;

export interface Bundle {
  readonly name: string;
  readonly bytes: number;
}

/** Bytes of what was built, without source maps. */
const sizeOf = (outputs: Readonly<Record<string, { readonly bytes: number }>> | undefined): number =>
  Object.entries(outputs ?? {}).reduce(
    (sum, [file, it]) => (file.endsWith('.map') ? sum : sum + it.bytes),
    0,
  );

const LAMBDAS = [...FUNCTION_NAMES, ...CUSTOM_RESOURCE_LAMBDAS];

/**
 * Bundles every function with all that it needs, and writes the documents that they send. The AWS SDK goes in: what was
 * tested is what runs.
 */
export async function buildLambdas(into: string = join(DIST, 'lambdas')): Promise<readonly Bundle[]> {
  const missing = LAMBDAS.filter((name) => !existsSync(join(ROOT, 'lambdas', `${name}.ts`)));
  if (missing.length > 0) {
    throw new Error(`no source of lambda ${missing.map((it) => `"lambdas/${it}.ts"`).join(', ')}`);
  }
  rmSync(into, { recursive: true, force: true });
  mkdirSync(into, { recursive: true });
  writeFileSync(join(into, DOCUMENTS_FILE), `${JSON.stringify(builtDocuments(), undefined, 2)}\n`);
  const unused: Readonly<Record<string, readonly string[]>> = UNUSED_CLIENTS;
  await bundleLambdas(
    LAMBDAS.map((name) => ({
      name,
      source: join('lambdas', `${name}.ts`),
      unusedClients: unused[name] ?? [],
      readsDocuments: DOCUMENT_READERS.includes(name),
    })),
    into,
  );
  loadBundles(LAMBDAS.map((name) => join(into, name, 'index.mjs')));
  return LAMBDAS.map((name) => ({ name, bytes: statSync(join(into, name, 'index.mjs')).size }));
}

/** The CLI and the library, whose packages npm installs beside them. */
async function buildPackage(): Promise<readonly Bundle[]> {
  const entries = [
    { name: 'bin/main', source: 'bin/main.ts' },
    { name: 'lib/index', source: 'lib/index.ts' },
    { name: 'lib/plugin/index', source: 'lib/plugin/index.ts' },
  ];
  const bundles = await Promise.all(
    entries.map(async ({ name, source }) => {
      const outdir = join(DIST, dirname(name));
      rmSync(outdir, { recursive: true, force: true });
      const built = await buildEntry(source, outdir);
      const commonJs = source.startsWith('lib/') ? await buildCommonJsEntry(source, outdir) : undefined;
      const outputs = { ...built.metafile?.outputs, ...commonJs?.metafile?.outputs };
      writeNotices(outdir, Object.values(outputs));
      return { name, bytes: sizeOf(built.metafile?.outputs), files: Object.keys(outputs) };
    }),
  );
  loadBundles(bundles.flatMap(({ files }) => files.map((file) => join(ROOT, file))));
  return bundles;
}

function buildDeclarations(): void {
  rmSync(join(DIST, 'types'), { recursive: true, force: true });
  const tsc = join(ROOT, 'node_modules', 'typescript', 'bin', 'tsc');
  execFileSync(process.execPath, [tsc, '-p', 'tsconfig.build.json'], { cwd: ROOT, stdio: 'inherit' });
}

/** Everything that `npm pack` takes along. */
export async function buildAll(): Promise<readonly Bundle[]> {
  const bundles = [...(await buildLambdas()), ...(await buildPackage())];
  const template = join(DIST, 'holdfast.template.json');
  buildTemplate(template);
  buildModuleFiles(template, join(DIST, 'terraform'));
  const { scriptBytes } = await buildPage();
  buildDeclarations();
  return [...bundles, { name: 'console, gzipped', bytes: scriptBytes }];
}

if (process.argv[1] && import.meta.url === pathToFileURL(process.argv[1]).href) {
  const bundles = await buildAll();
  const width = Math.max(...bundles.map((it) => it.name.length));
  for (const { name, bytes } of bundles) {
    console.log(`${name.padEnd(width)}  ${String(Math.ceil(bytes / 1024)).padStart(5)} KB`);
  }
  console.log(`in dist: ${readdirSync(DIST).sort().join(', ')}`);
}
