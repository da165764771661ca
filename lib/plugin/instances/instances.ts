import { createHash, randomUUID } from 'node:crypto';
import type { Json, JsonObject } from '../../core/base/json.js';
import {
  type InstanceCapabilities,
  isInvokedThroughReadOnlyAlias,
  type ProvisionResult,
  type RunAnswer,
} from '../../core/spec/instance-rpc.js';
import { allocationOf, asObject, NoSuchMethod, rpcHandler } from '../rpc-handler.js';
import type { InstancesDefinition, RunResult } from './definition.js';
import { describeInstances } from './describe-instances.js';
import { nodeScript } from './node-script.js';
import { ProviderError } from './provider-error.js';

/** A Lambda handler: each event is a JSON-RPC request, and it returns the response. */
export type InstancesHandler = (event: unknown, context?: object) => Promise<object>;

const MEMBER = /^i-x[0-9a-f]{16}$/;
const COMMAND = /^[A-Za-z0-9-]{1,64}$/;
const MAX_OUTPUT_LENGTH = 24_000;

/**
 * Creates the Lambda handler of an instance plugin, which speaks InfraKit's `Instance` protocol and Holdfast's
 * extensions.
 * @throws when a required function is missing, or only one function of a pair is given.
 *
 * @example
 * import { instances, type ProviderInstance } from 'holdfast/plugin';
 * declare const api: {
 *   create(machine: object): Promise<string>;
 *   deleteIfExists(id: string): Promise<void>;
 *   list(): Promise<ProviderInstance[]>;
 * };
 *
 * export const handler = instances<{ Cores: number }>({
 *   provision: ({ name, properties, tags, init }) => api.create({ name, cores: properties.Cores, tags, init }),
 *   destroy: ({ id }) => api.deleteIfExists(id),
 *   describe: () => api.list(),
 * });
 */
export function instances<Properties = JsonObject>(
  definition: InstancesDefinition<Properties>,
): InstancesHandler {
  requireFunctions(definition);
  return rpcHandler(
    (method, params, context) => answer(definition, method, params, isReadOnly(context)),
    (error) => (error instanceof ProviderError ? { Kind: error.kind } : undefined),
  );
}

function requireFunctions<Properties>(definition: InstancesDefinition<Properties>): void {
  const has = (name: keyof typeof definition) => typeof definition[name] === 'function';
  for (const name of ['provision', 'destroy', 'describe'] as const)
    if (!has(name)) throw new Error(`instances() needs the function "${name}"`);
  if (has('find') !== has('scope')) throw new Error('instances() needs both "find" and "scope", or neither');
  if (has('run') !== has('readRun'))
    throw new Error('instances() needs both "run" and "readRun", or neither');
}

/** The time allowed for delivering a command, if the request has no `TimeoutSeconds`. */
const DELIVERY_SECONDS = 60;

const isReadOnly = (context: object | undefined): boolean =>
  context !== undefined &&
  'invokedFunctionArn' in context &&
  isInvokedThroughReadOnlyAlias(String(context.invokedFunctionArn));

async function answer<Properties>(
  definition: InstancesDefinition<Properties>,
  method: string,
  params: JsonObject,
  readOnly: boolean,
): Promise<object> {
  const requireActs = (what: string) => {
    // The error has no `Kind`, which would promise that no instance exists: an earlier call with the same token may have created
    // one.
    if (readOnly) throw new Error(`${what} is not allowed through the "reads" alias`);
  };
  switch (method) {
    case 'Instance.Capabilities':
      return capabilitiesOf(definition);
    case 'Instance.Validate': {
      const said = await definition.validate?.({
        properties: (params.Properties ?? {}) as Properties,
        ...(params.Allocation !== undefined && { allocation: allocationOf(params.Allocation) }),
      });
      const mistakes = [said ?? []].flat().filter((it) => it !== '');
      if (mistakes.length > 0) throw new Error(mistakes.join('; '));
      return { OK: true };
    }
    case 'Instance.Provision':
      requireActs(method);
      return provision(definition, params);
    case 'Instance.Destroy': {
      requireActs(method);
      const reason = asObject(params.Context).Reason === 'rolling_update' ? 'rolling_update' : 'terminate';
      await definition.destroy({ id: text('Instance', params.Instance), reason });
      return { OK: true };
    }
    case 'Instance.DescribeInstances':
      return describeInstances(definition, tagsOf(params.Tags), texts('Missing', params.Missing));
    case 'Instance.Run': {
      if (definition.run === undefined) break;
      const command = commandOf(params);
      const name = text('Document', params.Document);
      const delivery = typeof params.TimeoutSeconds === 'number' ? params.TimeoutSeconds : DELIVERY_SECONDS;
      const { acts, script, timeoutSeconds } = await nodeScript(name, asObject(params.Parameters), delivery);
      if (acts) requireActs(`the document ${name}`);
      await onEach(params, (id) => definition.run?.({ id, command, script, timeoutSeconds }));
      return { OK: true };
    }
    case 'Instance.ReadRun': {
      if (definition.readRun === undefined) break;
      const command = commandOf(params);
      const results = await onEach(params, (id) => definition.readRun?.({ id, command }));
      const answers = results.flatMap(([id, result]) =>
        result === undefined ? [] : [[id, answerOf(result)]],
      );
      return { Answers: Object.fromEntries(answers) };
    }
  }
  throw new NoSuchMethod(method);
}

function capabilitiesOf<Properties>(definition: InstancesDefinition<Properties>): InstanceCapabilities {
  const { uniqueNames, address, nodeFile, fastCommands, provisionSeconds, initBytes } =
    definition.promises ?? {};
  return {
    Token: uniqueNames === true,
    Ends: definition.find !== undefined,
    Address: address === true,
    Node: nodeFile === true,
    ...(definition.run !== undefined && { Run: fastCommands === true ? 'all' : 'acts' }),
    ...(provisionSeconds !== undefined && { ProvisionSeconds: provisionSeconds }),
    ...(initBytes !== undefined && { InitBytes: initBytes }),
  };
}

async function provision<Properties>(
  definition: InstancesDefinition<Properties>,
  params: JsonObject,
): Promise<ProvisionResult> {
  const { Properties: properties, Tags, Init, LogicalID } = asObject(params.Spec);
  const id = await definition.provision({
    name: nameOf(params),
    properties: (properties ?? {}) as Properties,
    tags: tagsOf(Tags),
    init: typeof Init === 'string' ? Init : '',
    ...(typeof LogicalID === 'string' && { logicalId: LogicalID }),
  });
  if (typeof id !== 'string' || id === '')
    throw new Error(`provision must return the instance's ID as a string, not ${JSON.stringify(id)}`);
  return { ID: id };
}

/**
 * Returns the instance's name: `i-x` and 16 hexadecimal digits, a fixed form because providers put it into paths and host names.
 * The name is `Member`, or a hash of `Token`, or random, because InfraKit itself sends neither key.
 */
function nameOf({ Member, Token }: JsonObject): string {
  if (Member === undefined) {
    const token = Token === undefined ? randomUUID() : text('Token', Token);
    return `i-x${createHash('sha256').update(token).digest('hex').slice(0, 16)}`;
  }
  if (typeof Member === 'string' && MEMBER.test(Member)) return Member;
  throw new Error('Member must be "i-x" and 16 hexadecimal digits');
}

/** Calls a function for each instance of a request. A failure drops that instance, and fails the request only if all fail. */
async function onEach<T>(
  params: JsonObject,
  call: (id: string) => T | Promise<T>,
): Promise<readonly (readonly [string, T])[]> {
  const ids = texts('Instances', params.Instances);
  const outcomes = await Promise.allSettled(ids.map(async (id) => [id, await call(id)] as const));
  const results = outcomes.flatMap((it) => (it.status === 'fulfilled' ? [it.value] : []));
  const [first] = outcomes;
  if (results.length === 0 && first?.status === 'rejected') throw first.reason;
  return results;
}

function answerOf(result: RunResult): RunAnswer {
  switch (result.state) {
    case 'running':
      return { State: 'running' };
    case 'done':
      return {
        State: 'done',
        ExitCode: result.exitCode,
        Stdout: result.stdout.slice(0, MAX_OUTPUT_LENGTH),
        Stderr: result.stderr.slice(0, MAX_OUTPUT_LENGTH),
      };
    case 'failed':
      return { State: 'failed', Reason: result.reason, ...(result.undelivered && { Undelivered: true }) };
    default:
      throw new Error('readRun must return a state of running, done or failed');
  }
}

function text(key: string, value: Json | undefined): string {
  if (typeof value === 'string' && value !== '') return value;
  throw new Error(`${key} must be a string that is not empty`);
}

function texts(key: string, value: Json | undefined): readonly string[] {
  const list = value ?? [];
  if (!Array.isArray(list)) throw new Error(`${key} must be a list of strings`);
  return list.map((it) => text(`each of ${key}`, it));
}

function commandOf({ Command }: JsonObject): string {
  if (typeof Command === 'string' && COMMAND.test(Command)) return Command;
  throw new Error('Command must be 1 to 64 letters, digits and hyphens');
}

const tagsOf = (given: Json | undefined): Readonly<Record<string, string>> =>
  Object.fromEntries(Object.entries(asObject(given)).map(([key, value]) => [key, String(value)]));
