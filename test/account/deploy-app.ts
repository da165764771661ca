import { spawn } from 'node:child_process';
import { openSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import type { CloudFormationTemplate } from '../../lib/local/account/template-values.js';

const ROOT = fileURLToPath(new URL('../../', import.meta.url));
/** Of this release, beside what a run hears AWS with. */
export const OWN_APP = 'node --import tsx test/account/app.ts';
/** What an app synthesised is below a run's folder: of this release, and of the one before. */
export const OWN_OUTPUT = 'cdk.out';
export const BEFORE_OUTPUT = 'before.out';
const CDK = join(ROOT, 'node_modules', 'aws-cdk', 'bin', 'cdk');

export interface Deployment {
  /** How the CDK app is run, or the folder that it was synthesised into. */
  readonly app: string;
  readonly stack: string;
  /** Who does it, for a tag of the stacks. */
  readonly tags: Readonly<Record<string, string>>;
  /** Where the app is synthesised into, and where the log goes. */
  readonly folder: string;
  readonly signal: AbortSignal;
  /** What the app is told beside the name. */
  readonly context?: Readonly<Record<string, string>>;
  /** Below the folder. */
  readonly output?: string;
  /** Leaves out the checkout's cdk.json, whose feature flags a user's new app does not have. */
  readonly isNewApp?: true;
}

/** The control plane's template, once it was deployed. */
export const templateIn = (folder: string, output: string): CloudFormationTemplate =>
  JSON.parse(readFileSync(join(folder, output, 'Plane.template.json'), 'utf8'));

/** `npx cdk deploy`, as a user would. @throws with the end of its output, when it fails. */
export async function deployApp(deployment: Deployment): Promise<void> {
  const { app, stack, tags, folder, signal, context = {}, output = OWN_OUTPUT, isNewApp } = deployment;
  signal.throwIfAborted();
  const log = join(folder, 'cdk.log');
  const written = openSync(log, 'a');
  const words = [
    ...[
      'deploy',
      '--all',
      '--app',
      isNewApp ? `cd "${ROOT}" && ${app}` : app,
      '--context',
      `stackName=${stack}`,
    ],
    ...['--context', `bundles=${join(folder, 'lambdas')}`, '--concurrency', '2'],
    ...['--output', join(folder, output), '--require-approval', 'never', '--progress', 'events'],
    ...Object.entries(context).flatMap(([key, value]) => ['--context', `${key}=${value}`]),
    ...Object.entries(tags).flatMap(([key, value]) => ['--tags', `${key}=${value}`]),
  ];
  const child = spawn(process.execPath, [CDK, ...words], {
    cwd: isNewApp ? folder : ROOT,
    stdio: ['ignore', written, written],
  });
  const stop = () => void child.kill();
  signal.addEventListener('abort', stop, { once: true });
  // Ended for good before anybody removes what it was making.
  const code = await new Promise<number | null>((resolve, reject) => {
    child.on('error', reject);
    child.on('close', resolve);
  });
  signal.removeEventListener('abort', stop);
  signal.throwIfAborted();
  if (code !== 0)
    throw new Error(`cdk deploy ended with ${code}:\n${readFileSync(log, 'utf8').slice(-2000)}`);
}
