/** The CDK app of the stack of our own: builds the lambdas, then synthesizes under cdk-nag. */
import { App, Validations } from 'aws-cdk-lib';
import { AwsSolutionsChecks } from 'cdk-nag';
import { HoldfastStack } from '../lib/infra/holdfast-stack.js';
import { buildLambdas } from './build/build.js';

await buildLambdas();

const app = new App();
Validations.of(app).addPlugins(new AwsSolutionsChecks(app));

const text = (key: string): string | undefined => {
  const value: unknown = app.node.tryGetContext(key);
  return typeof value === 'string' && value !== '' ? value : undefined;
};
/** A list in `cdk.json`, or values with commas between them after `-c`. */
const list = (key: string): readonly string[] =>
  String(app.node.tryGetContext(key) ?? '')
    .split(/[\s,]+/)
    .filter(Boolean);
const stackName = text('stackName');
const memory: unknown = app.node.tryGetContext('commitMemorySize');
if (memory !== undefined && !/^\d+$/.test(String(memory)))
  throw new Error(`commitMemorySize is "${memory}": give a number of megabytes, such as 1024`);

new HoldfastStack(app, 'Holdfast', {
  ...(stackName ? { stackName } : {}),
  volumeKeyArns: list('volumeKeys'),
  controlPlane: {
    dashboard: text('dashboard') === 'true',
    ...(memory === undefined ? {} : { commitMemorySize: Number(memory) }),
  },
});
app.synth();
