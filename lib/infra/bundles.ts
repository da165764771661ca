import { existsSync, readFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { type FunctionName, STATE_MACHINE_SETTINGS, type StateMachineName } from '../core/deployment.js';

/** Searches upwards for package.json, because a checkout and the built package have different layouts. */
function packageRoot(from: string): string {
  let folder = from;
  while (!existsSync(join(folder, 'package.json'))) {
    const parent = dirname(folder);
    if (parent === folder)
      throw new Error(`no package.json above ${from}: the installation of holdfast is incomplete`);
    folder = parent;
  }
  return folder;
}

const ROOT = packageRoot(dirname(fileURLToPath(import.meta.url)));

/** Where `npm run build` puts the lambdas, in a checkout and in the package alike. */
export const LAMBDA_BUNDLES_FOLDER = join(ROOT, 'dist', 'lambdas');

/** The path of a state machine's definition. */
export const stateMachineDefinitionPath = (name: StateMachineName): string =>
  join(ROOT, 'statemachines', STATE_MACHINE_SETTINGS[name].file);

/** The path of a file in the package's `examples`. */
export const examplePath = (file: string): string => join(ROOT, 'examples', file);

/** The handlers of custom resources, which CloudFormation invokes. */
export const CUSTOM_RESOURCE_LAMBDAS = ['remove-alarms', 'group-resource'] as const;

export type LambdaName = FunctionName | (typeof CUSTOM_RESOURCE_LAMBDAS)[number];

/** The folder of one built lambda. */
export function lambdaBundlePath(name: LambdaName, bundles: string = LAMBDA_BUNDLES_FOLDER): string {
  const folder = join(bundles, name);
  if (!existsSync(join(folder, 'index.mjs'))) {
    throw new Error(`no bundle of lambda "${name}" in ${bundles}: run npm run build first`);
  }
  return folder;
}

/** A Systems Manager document, built from a flavor's script. */
export interface BuiltDocument {
  readonly name: string;
  /** A `look` document only reads, and an `act` document may change a node. */
  readonly kind: 'look' | 'act';
  readonly content: DocumentContent;
}

/** The part of a document that the constructs change. */
export interface DocumentContent {
  readonly mainSteps: readonly { readonly inputs: { readonly runCommand: readonly string[] } }[];
}

/** `npm run build` writes the documents to this file, beside the lambdas. */
export const DOCUMENTS_FILE = 'documents.json';

/** The documents of all flavors. */
export function readBuiltDocuments(bundles: string = LAMBDA_BUNDLES_FOLDER): readonly BuiltDocument[] {
  const file = join(bundles, DOCUMENTS_FILE);
  if (!existsSync(file)) throw new Error(`no ${DOCUMENTS_FILE} in ${bundles}: run npm run build first`);
  return JSON.parse(readFileSync(file, 'utf8'));
}
