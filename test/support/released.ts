import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { fileURLToPath, pathToFileURL } from 'node:url';
import { gunzipSync } from 'node:zlib';
import type { awsRuntime } from '../../lambdas/runtime.js';
import type { TASKS } from '../../lambdas/tasks.js';
import { ENVIRONMENT_VARIABLES } from '../../lib/core/deployment.js';
import { unpackDocumentNames } from '../../lib/core/document-names.js';
import type { flavorRegistry, nodeDocuments } from '../../lib/flavors/index.js';
import type { CloudFormationTemplate } from '../../lib/local/account/template-values.js';
import type { ReleaseName } from '../released/releases.js';

/** What a deployment brings: functions, and the scripts that they run on nodes. */
export interface Release {
  readonly awsRuntime: typeof awsRuntime;
  readonly TASKS: typeof TASKS;
  readonly nodeDocuments: typeof nodeDocuments;
  readonly flavorRegistry: typeof flavorRegistry;
}

const at = (path: string): string => fileURLToPath(new URL(path, import.meta.url));

const loaded = new Map<ReleaseName, Promise<Release>>();

/** The code of a release, as `test/infra/released/keep.ts` recorded it. It needs no git history. */
export const releasedCode = (name: ReleaseName): Promise<Release> => {
  const release = loaded.get(name) ?? load(name);
  loaded.set(name, release);
  return release;
};

/** The parts of a release's template that decide whether CloudFormation updates or replaces a resource. */
export const releasedTemplate = (name: ReleaseName): CloudFormationTemplate =>
  JSON.parse(readFileSync(at(`../infra/released/${name}/template.json`), 'utf8'));

const BEFORE_PACKED_NAMES: readonly ReleaseName[] = ['0.1.0', '0.2.0', '0.3.0', '0.4.0', '0.5.0'];

/** Gives a release the names of the SSM documents as its own stack wrote them. Later releases get today's packed form. */
const withJsonDocumentNames = (release: Release): Release => ({
  ...release,
  awsRuntime: (environment, given) => {
    const { documents } = ENVIRONMENT_VARIABLES;
    const names = JSON.stringify(unpackDocumentNames(environment[documents]));
    return release.awsRuntime({ ...environment, [documents]: names }, given);
  },
});

const load = async (name: ReleaseName): Promise<Release> => {
  // Beside the packages that it imports.
  const folder = mkdtempSync(at('../../node_modules/.released-'));
  try {
    const file = join(folder, 'functions.mjs');
    writeFileSync(file, gunzipSync(readFileSync(at(`../infra/released/${name}/functions.js.gz`))));
    const release: Release = await import(pathToFileURL(file).href);
    return BEFORE_PACKED_NAMES.includes(name) ? withJsonDocumentNames(release) : release;
  } finally {
    rmSync(folder, { recursive: true });
  }
};
