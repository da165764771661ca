import { readFileSync } from 'node:fs';
import { createRequire } from 'node:module';
import { dirname, join } from 'node:path';
import { runInThisContext } from 'node:vm';
import * as cdk from 'aws-cdk-lib';
import type { Construct } from 'constructs';
import { transformSync } from 'esbuild';
import * as holdfast from '../../lib/index.js';
import { fakeBundles } from './synthesized.js';
import { testFolder } from './test-folder.js';

const installed = createRequire(import.meta.url);

/**
 * Runs a user's CDK app in this process, as `cdk synth` would in the app's folder, with empty functions.
 * @param outdir receives the templates.
 * @param prepare changes the app before the user's code runs.
 */
export function runCdkApp(file: string, outdir = testFolder(), prepare?: (app: cdk.App) => void): cdk.App {
  const app = new cdk.App({ outdir, treeMetadata: false });
  prepare?.(app);
  const modules: Readonly<Record<string, unknown>> = {
    'aws-cdk-lib': { ...cdk, App: new Proxy(cdk.App, { construct: () => app }) },
    'node:fs': { readFileSync: (path: string) => readFileSync(join(dirname(file), path), 'utf8') },
    holdfast: {
      ...holdfast,
      ControlPlane: class extends holdfast.ControlPlane {
        constructor(scope: Construct, id: string, props?: holdfast.ControlPlaneProps) {
          super(scope, id, { ...props, bundles: fakeBundles() });
        }
      },
    },
  };
  const { code } = transformSync(readFileSync(file, 'utf8'), { loader: 'ts', format: 'cjs' });
  runInThisContext(`(require, module) => {${code}\n}`, file)(
    (name: string) => modules[name] ?? installed(name),
    {},
  );
  app.synth();
  return app;
}
