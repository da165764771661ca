/** Runs the production page's app as a CDK app, with this checkout as the package `holdfast`. */
import { writeFileSync } from 'node:fs';
import { pathToFileURL } from 'node:url';
import { App } from 'aws-cdk-lib';
import { buildLambdas } from '../../bin/build/build.js';
import { productionSource } from './production-source.js';

const { node } = new App({ autoSynth: false });
const bundles = String(node.getContext('bundles'));
await buildLambdas(bundles);
const stack = String(node.getContext('stackName'));
const source = productionSource({ ...JSON.parse(node.getContext('place')), stack, bundles });
// A module outside the checkout can import only absolute URLs.
const located = source.replace(/ from '([^']+)';$/gm, (_, name: string) => {
  const url =
    name === 'holdfast' ? new URL('../../lib/index.ts', import.meta.url) : import.meta.resolve(name);
  return ` from ${JSON.stringify(url)};`;
});
// The CDK prints a stack trace for a failed resource, and a data: URL in it would bury the reason.
const file = `${bundles}-app.mjs`;
writeFileSync(file, located);
await import(pathToFileURL(file).href);
