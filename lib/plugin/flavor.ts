import type { Json, JsonObject } from '../core/base/json.js';
import type { AboutInstance, FlavorDefinition, Health, Instance, Said } from './definition.js';
import { allocationOf, asObject, messageOf, NoSuchMethod, rpcHandler } from './rpc-handler.js';

/** A Lambda handler that takes a JSON-RPC request and returns the response. */
export type FlavorHandler = (event: unknown, context?: object) => Promise<object>;

/** InfraKit's codes for health. */
const NUMBERS: Readonly<Record<Health, number>> = { unknown: 0, healthy: 1, unhealthy: 2 };

/** The timeout of one instance's health check. It leaves time to respond within the ten seconds that the control plane waits. */
const EACH_MS = 8_000;

/**
 * Creates the Lambda handler of a flavor plugin, which speaks InfraKit's `Flavor` protocol.
 *
 * @example
 * import { flavor } from 'holdfast/plugin';
 *
 * export const handler = flavor<{ Path: string }>({
 *   prepare: () => ({ init: '#!/bin/sh\nsystemctl start nginx' }),
 *   async healthy({ instance, properties }) {
 *     const response = await fetch(`http://${instance.address}${properties.Path}`);
 *     return response.ok ? 'healthy' : 'unhealthy';
 *   },
 * });
 */
export const flavor = <Properties = JsonObject>(definition: FlavorDefinition<Properties>): FlavorHandler =>
  rpcHandler((method, params, context) => answerTo(definition, method, params, simulatedUp(context)));

/** The IDs of the simulated machines that are running, or `undefined` outside the local cloud. */
const simulatedUp = (context: object | undefined): readonly string[] | undefined =>
  context !== undefined && 'simulatedUp' in context && Array.isArray(context.simulatedUp)
    ? context.simulatedUp
    : undefined;

const answerTo = async <Properties>(
  definition: FlavorDefinition<Properties>,
  method: string,
  params: JsonObject,
  up: readonly string[] | undefined,
): Promise<object> => {
  const properties = (params.Properties ?? {}) as Properties;
  const about = (instance: Json | undefined) => ({ instance: instanceOf(instance), properties });
  switch (method) {
    case 'Flavor.Validate': {
      const said = await definition.validate?.({ properties, allocation: allocationOf(params.Allocation) });
      const mistakes = [said ?? []].flat().filter((it) => it !== '');
      if (mistakes.length > 0) throw new Error(mistakes.join('; '));
      return { OK: true };
    }
    case 'Flavor.Prepare':
      return { Spec: await prepared(definition, properties, params) };
    case 'Flavor.Healthy':
      return healthOf(definition, about(params.Instance), up);
    case 'Flavor.HealthyMany': {
      const instances = Array.isArray(params.Instances) ? params.Instances.map(about) : [];
      const said = instances.map(
        async (one) => [one.instance.id, await healthOf(definition, one, up)] as const,
      );
      return { Instances: Object.fromEntries(await Promise.all(said)) };
    }
    case 'Flavor.Drain':
      return { OK: await drained(definition, about(params.Instance), up) };
    default:
      throw new NoSuchMethod(method);
  }
};

const prepared = async <Properties>(
  definition: FlavorDefinition<Properties>,
  properties: Properties,
  params: JsonObject,
): Promise<JsonObject> => {
  const spec = asObject(params.Spec);
  const { LogicalID: logicalId } = spec;
  const { init = '', tags = {} } = await definition.prepare({
    properties,
    group: String(asObject(params.Index).Group ?? ''),
    allocation: allocationOf(params.Allocation),
    ...(typeof logicalId === 'string' ? { logicalId } : {}),
  });
  const inits = [typeof spec.Init === 'string' ? spec.Init : '', init].filter((it) => it !== '');
  return { ...spec, Init: inits.join('\n'), Tags: { ...asObject(spec.Tags), ...tags } };
};

/**
 * Runs one instance's health check. An exception or a timeout gives `unknown`, because it says nothing about this instance, and
 * must not affect the reports on the others.
 */
const healthOf = async <Properties>(
  definition: FlavorDefinition<Properties>,
  about: AboutInstance<Properties>,
  up: readonly string[] | undefined,
): Promise<{ readonly Health: number; readonly Reason?: string }> => {
  const ask = up === undefined ? definition.healthy : (definition.simulated?.healthy ?? modelled(up));
  try {
    const said = await within(EACH_MS, ask.call(definition, about));
    const { health, reason } = typeof said === 'string' ? { health: said, reason: undefined } : said;
    if (NUMBERS[health] === undefined)
      throw new Error(`healthy returned ${JSON.stringify(said)}: return healthy, unhealthy or unknown`);
    return { Health: NUMBERS[health], ...(reason === undefined ? {} : { Reason: reason }) };
  } catch (error) {
    return { Health: NUMBERS.unknown, Reason: messageOf(error) };
  }
};

const modelled =
  (up: readonly string[]) =>
  ({ instance }: { readonly instance: Instance }): Said =>
    up.includes(instance.id)
      ? { health: 'healthy', reason: 'its simulated machine is up' }
      : { health: 'unhealthy', reason: 'its simulated machine is down' };

const drained = async <Properties>(
  definition: FlavorDefinition<Properties>,
  about: AboutInstance<Properties>,
  up: readonly string[] | undefined,
): Promise<boolean> => {
  const drain = up === undefined ? definition.drain : definition.simulated?.drain;
  return (await drain?.call(definition, about)) !== false;
};

const within = async <T>(ms: number, work: T | Promise<T>): Promise<T> => {
  let timer: ReturnType<typeof setTimeout> | undefined;
  const late = new Promise<never>((_, reject) => {
    timer = setTimeout(() => reject(new Error(`no answer within ${ms / 1000} s`)), ms);
  });
  try {
    return await Promise.race([work, late]);
  } finally {
    clearTimeout(timer);
  }
};

const instanceOf = (given: Json | undefined): Instance => {
  const { ID, LogicalID, Tags, Properties } = asObject(given);
  const { PrivateIpAddress: address } = asObject(Properties);
  return {
    id: String(ID ?? ''),
    tags: asObject(Tags) as Instance['tags'],
    ...(typeof LogicalID === 'string' ? { logicalId: LogicalID } : {}),
    ...(typeof address === 'string' ? { address } : {}),
  };
};
