import { Annotations } from 'aws-cdk-lib';
import type { CfnFunction, Function as LambdaFunction } from 'aws-cdk-lib/aws-lambda';
import { ENVIRONMENT_VARIABLES } from '../../core/deployment.js';
import { beforeSynth } from '../before-synth.js';
import { type LengthBound, replaceTokensWithSizedText } from '../deployed-value.js';

/**
 * Lambda's limit on a function's environment (Lambda Developer Guide, "Lambda quotas"). It measures the variables as JSON, with
 * quotes and escapes: its refusal prints that text (github-aws-runners/terraform-aws-github-runner, issue 3594).
 */
const MAX_ENVIRONMENT_BYTES = 4_096;

const REMEDIES: Readonly<Record<string, string>> = {
  [ENVIRONMENT_VARIABLES.documents]:
    "shorten the stack's name or the IDs of the constructs around the control plane",
  [ENVIRONMENT_VARIABLES.teams]: 'let teams share a grant, or use patterns and fewer nodeRoles',
  [ENVIRONMENT_VARIABLES.signers]: 'name fewer signers; Ed25519 keys are the shortest',
  [ENVIRONMENT_VARIABLES.plugins]: 'name fewer plugins',
  [ENVIRONMENT_VARIABLES.instancePlugins]: 'name fewer instancePlugins',
};

const bytesOf = (value: unknown): number => Buffer.byteLength(JSON.stringify(value));

const variablesOf = (handler: LambdaFunction, bound: LengthBound): object => {
  const resource = handler.node.defaultChild as CfnFunction;
  return Object(replaceTokensWithSizedText(resource, resource.environment, bound)).variables ?? {};
};

/** Adds a variable that the function can do without, unless its environment might then exceed Lambda's limit. */
export function addEnvironmentIfItFits(handler: LambdaFunction, key: string, value: string): void {
  beforeSynth(handler, `Optional${key}`, () => {
    const longest = replaceTokensWithSizedText(handler.node.defaultChild as CfnFunction, value, 'longest');
    if (bytesOf({ ...variablesOf(handler, 'longest'), [key]: longest }) <= MAX_ENVIRONMENT_BYTES)
      handler.addEnvironment(key, value);
  });
}

/** Measures a function's environment at synth. It refuses one that cannot fit, and warns if that depends on the deployment. */
export function fitEnvironmentToQuota(handler: LambdaFunction, name: string): void {
  const excess = (bound: LengthBound, verb: string): string[] => {
    const all = variablesOf(handler, bound);
    if (bytesOf(all) <= MAX_ENVIRONMENT_BYTES) return [];
    const largest = Object.entries(all)
      .sort(([, one], [, other]) => bytesOf(other) - bytesOf(one))
      .filter(([key], index) => index === 0 || key in REMEDIES)
      .map(([key, value]) => `${key} has ${bytesOf(value)}: ${REMEDIES[key] ?? 'shorten it'}`);
    return [
      `the environment of function ${name} ${verb} ${bytesOf(all)} bytes, and Lambda allows ${MAX_ENVIRONMENT_BYTES}. ${largest.join('. ')}`,
    ];
  };
  beforeSynth(handler, 'EnvironmentSize', () => {
    for (const warning of excess('longest', 'depends on the deployment: it may have'))
      Annotations.of(handler).addWarningV2('holdfast:environmentSize', warning);
  });
  handler.node.addValidation({ validate: () => excess('shortest', 'has') });
}
