import { readFileSync } from 'node:fs';
import {
  API_ALIASES,
  configTrigger,
  EMERGENCY_ALIAS,
  ENVIRONMENT_VARIABLES,
  FUNCTION_NAMES,
  FUNCTION_SETTINGS,
  type FunctionName,
  HOOKS_ALIAS,
  INSTANCE_TRIGGERS,
  integrationArns,
  RECONCILE_CONCURRENCY,
  rolloutExecutionTrigger,
  STATE_MACHINE_SETTINGS,
  STATE_MACHINES,
  type StateMachineName,
  SWEEP_PERIOD_SECONDS,
  TEAM_ALIAS_PREFIX,
  TEMPLATE_ALIAS,
  WAKE_QUEUE_MAX_RECEIVE_COUNT,
  WAKE_VISIBILITY_SECONDS,
} from '../core/deployment.js';
import { PLUGIN_ALIASES } from '../core/spec/instance-rpc.js';
import type { NodeDocument } from '../ports/flavor.js';
import type { LambdaHandler } from './lambda/invoke-function.js';
import type { LocalCloud } from './local-cloud.js';
import { localArnOf } from './place.js';
import { prependKmsKeyToDocumentScript } from './ssm/secrets-key.js';
import { stateMachineArn } from './states/local-states.js';

/** One control plane in the local cloud: the names that its functions read from their environment. */
export interface LocalControlPlane {
  readonly environment: Readonly<Record<string, string>>;
  readonly bucket: string;
  readonly wakeQueue: string;
  /** The name of a function in this cloud; several control planes live side by side. */
  functionName(name: FunctionName): string;
}

/** Creates a function's handler once the resource names are known. `principal` is the function's role. */
export type FunctionHandlerFactory = (
  name: FunctionName,
  principal: string,
  environment: LocalControlPlane['environment'],
) => LambdaHandler;

/**
 * Deploys a control plane into the local cloud, as `lib/infra` does on AWS. It runs at each start, and reuses persisted
 * resources. `plugins` and `instancePlugins` are the handlers of flavor and instance plugins.
 */
export const deployLocalControlPlane = async (
  cloud: LocalCloud,
  stack: string,
  make: FunctionHandlerFactory,
  documents: readonly NodeDocument[] = [],
  teams: readonly string[] = [],
  plugins: Readonly<Record<string, LambdaHandler>> = {},
  instancePlugins: Readonly<Record<string, LambdaHandler>> = {},
): Promise<LocalControlPlane> => {
  const named = (what: string): string => `${stack}-${what}`;
  const [bucket, wakeQueue, deadLetters] = [
    named('config').toLowerCase(),
    named('wakes'),
    named('wakes-dead'),
  ];
  const table = named('groups');
  await cloud.dynamo.createTable(table);
  cloud.createBucket(bucket);
  cloud.createQueue(deadLetters);
  const url = cloud.createQueue(wakeQueue, {
    visibilityTimeoutSeconds: WAKE_VISIBILITY_SECONDS,
    redrive: { deadLetterQueue: deadLetters, maxReceiveCount: WAKE_QUEUE_MAX_RECEIVE_COUNT },
  });
  const secretsKey = localArnOf('kms', `key/${named('secrets')}`);
  const environment = {
    [ENVIRONMENT_VARIABLES.stack]: stack,
    [ENVIRONMENT_VARIABLES.table]: table,
    [ENVIRONMENT_VARIABLES.bucket]: bucket,
    [ENVIRONMENT_VARIABLES.wakeQueue]: url,
    [ENVIRONMENT_VARIABLES.reconcile]: named('reconcile'),
    [ENVIRONMENT_VARIABLES.topic]: cloud.createTopic(named('alarms')),
    [ENVIRONMENT_VARIABLES.secretsKey]: secretsKey,
    [ENVIRONMENT_VARIABLES.cliCommand]: 'holdfast',
    [ENVIRONMENT_VARIABLES.rollingUpdate]: stateMachineArn(named('rolling-update')),
    [ENVIRONMENT_VARIABLES.documents]: JSON.stringify(
      Object.fromEntries(documents.map(({ name }) => [name, named(name)])),
    ),
    [ENVIRONMENT_VARIABLES.plugins]: JSON.stringify(
      Object.fromEntries(
        Object.keys(plugins).map((name) => [
          name,
          localArnOf('lambda', `function:${named(functionOf(name))}`),
        ]),
      ),
    ),
  };
  for (const [name, handler] of Object.entries(plugins))
    cloud.registerFunction(named(functionOf(name)), handler, { timeoutSeconds: PLUGIN_SECONDS });
  const providers = Object.entries(instancePlugins).map(([name, handler], index) => {
    const functionName = named(`instances-${index}`);
    cloud.registerFunction(functionName, handler, { timeoutSeconds: 900, aliases: PLUGIN_ALIASES });
    return [name, localArnOf('lambda', `function:${functionName}`)];
  });
  const providersOf = (caller: FunctionName) => {
    const arns = providers.map(([name, arn]) => [
      name,
      `${arn}:${caller === 'reconcile' ? 'acts' : 'reads'}`,
    ]);
    return { [ENVIRONMENT_VARIABLES.instancePlugins]: JSON.stringify(Object.fromEntries(arns)) };
  };
  for (const document of documents)
    cloud.ssm.putDocument(named(document.name), prependKmsKeyToDocumentScript(document, secretsKey));
  for (const name of FUNCTION_NAMES) {
    const { timeoutSeconds, memoryMegabytes } = FUNCTION_SETTINGS[name];
    const principal = named(name);
    cloud.registerFunction(principal, make(name, principal, { ...environment, ...providersOf(name) }), {
      timeoutSeconds,
      memoryMegabytes,
      ...(name === 'group-api'
        ? {
            aliases: [
              ...[...API_ALIASES, HOOKS_ALIAS, TEMPLATE_ALIAS, EMERGENCY_ALIAS],
              ...teams.flatMap((team) => [`${TEAM_ALIAS_PREFIX}${team}`, `${TEMPLATE_ALIAS}-${team}`]),
            ],
          }
        : {}),
    });
  }
  for (const name of STATE_MACHINES) {
    cloud.states.putStateMachine({
      name: named(name),
      role: named(name),
      definition: substitutedDefinition(name, named),
    });
  }
  for (const trigger of [...INSTANCE_TRIGGERS, configTrigger(bucket), rolloutExecutionTrigger(stack)]) {
    cloud.addRule({
      name: named(trigger.name),
      pattern: trigger.pattern,
      targets: [{ kind: 'function', name: named(trigger.target) }],
    });
  }
  cloud.addSchedule({
    name: named('sweep'),
    expression: `rate(${SWEEP_PERIOD_SECONDS / 60} minute)`,
    targets: [{ kind: 'function', name: named('sweep') }],
  });
  cloud.mapQueue(wakeQueue, named('reconcile'), RECONCILE_CONCURRENCY);
  return { environment, bucket, wakeQueue, functionName: named };
};

/** The timeout of a flavor plugin's function. */
const PLUGIN_SECONDS = 10;

const functionOf = (plugin: string): string => `flavor-${plugin.replace('/', '-')}`;

/** A state machine's definition, or the given text, with CloudFormation's substitutions for `${…}`. */
export function substitutedDefinition(
  machine: StateMachineName,
  named: (what: string) => string,
  given?: string,
): string {
  const { file, functions, machines } = STATE_MACHINE_SETTINGS[machine];
  const text = given ?? readFileSync(new URL(`../../statemachines/${file}`, import.meta.url), 'utf8');
  const values = new Map([
    ...Object.entries(integrationArns(machine, 'aws')),
    ...Object.entries(functions).map(
      ([key, name]) => [key, localArnOf('lambda', `function:${named(name)}`)] as const,
    ),
    ...Object.entries(machines).map(([key, name]) => [key, stateMachineArn(named(name))] as const),
  ]);
  return text.replace(/\$\{(\w+)\}/g, (substitution, key: string) => values.get(key) ?? substitution);
}
