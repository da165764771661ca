import type { LambdaClient } from '@aws-sdk/client-lambda';
import { NotFoundError, RefusedError } from '../../core/base/errors.js';
import type { InstanceId } from '../../core/base/ids.js';
import { forEachConcurrently, splitIntoChunks } from '../../core/base/in-flight.js';
import { isJsonObject, type Json, type JsonObject } from '../../core/base/json.js';
import type { HealthReport } from '../../core/member/instance.js';
import {
  type FlavorMethod,
  NoSuchMethodError,
  parseHealthAnswer,
  parsePreparedSpec,
  rpcResult,
  type SpecToPrepare,
} from '../../core/spec/flavor-rpc.js';
import type { Allocation, PluginSpec } from '../../core/spec/group-spec.js';
import type { FlavorPlugins, PluginInstance } from '../../ports/flavor-plugins.js';
import { invokePlugin, type PluginCallLimits } from './invoke-plugin.js';

/** The timeout of each method. */
const FLAVOR_METHOD_TIMEOUTS_MS: Readonly<Record<FlavorMethod, number>> = {
  'Flavor.Validate': 5_000,
  'Flavor.Prepare': 10_000,
  'Flavor.Healthy': 10_000,
  'Flavor.HealthyMany': 10_000,
  'Flavor.Drain': 10_000,
};

/** The maximum size of a response. A 16 KB boot script, or a thousand health reports, needs much less. */
const MAX_FLAVOR_RESPONSE_BYTES = 500_000;

/** Instances per request, which keeps it far below Lambda's 6 MB. */
const MAX_INSTANCES_PER_REQUEST = 1_000;

/**
 * The number of concurrent health checks for a plugin that lacks the batch method `HealthyMany`, and so is called once for each
 * instance.
 */
const AT_ONCE = 10;

export interface FlavorPluginOptions {
  /** The client must not retry, because the function may still be running. */
  readonly client: LambdaClient;
  /** The function ARNs, by plugin name. */
  readonly functions: Readonly<Record<string, string>>;
  /** Overrides the timeouts in tests. */
  readonly mostMs?: Partial<typeof FLAVOR_METHOD_TIMEOUTS_MS>;
}

/** Calls flavor plugins that are Lambda functions. Each invocation is one JSON-RPC request. */
export const lambdaFlavorPlugins = ({ client, functions, mostMs }: FlavorPluginOptions): FlavorPlugins => {
  const names = Object.keys(functions).sort();
  /** The plugins that lack `HealthyMany`, remembered for the life of the process. */
  const oneByOne = new Set<string>();

  const limitOf = (method: FlavorMethod): PluginCallLimits => {
    const ms = mostMs?.[method] ?? FLAVOR_METHOD_TIMEOUTS_MS[method];
    return { ms, signal: AbortSignal.timeout(ms), bytes: MAX_FLAVOR_RESPONSE_BYTES };
  };

  const call = async (
    plugin: string,
    method: FlavorMethod,
    params: JsonObject,
    limit = limitOf(method),
  ): Promise<JsonObject> => {
    const arn = Object.hasOwn(functions, plugin) ? functions[plugin] : undefined;
    if (arn === undefined) throw new NotFoundError(`this control plane has no flavor "${plugin}"`);
    const request = { jsonrpc: '2.0', id: 1, method, params: { Type: '', ...params } };
    return rpcResult(plugin, await invokePlugin(client, plugin, arn, request, limit));
  };

  /** Calls `Flavor.Healthy` for each instance. All calls share one timeout, and the failure of one does not affect the others. */
  const askEach = async (flavor: PluginSpec, instances: readonly PluginInstance[]) => {
    const limit = limitOf('Flavor.Healthy');
    const reports = new Map<InstanceId, HealthReport>();
    await forEachConcurrently(AT_ONCE, instances, async (instance) => {
      const params = { Properties: flavor.properties, Instance: json(instance) };
      const report = await call(flavor.plugin, 'Flavor.Healthy', params, limit)
        .then((said) => parseHealthAnswer(flavor.plugin, said))
        .catch(
          (error: Error): HealthReport => ({ health: 'unknown', reason: error.message, unanswered: true }),
        );
      if (report !== undefined) reports.set(instance.ID, report);
    });
    return reports;
  };

  const askMany = async (flavor: PluginSpec, instances: readonly PluginInstance[]) => {
    const params = { Properties: flavor.properties, Instances: instances.map(json) };
    const { Instances: said } = await call(flavor.plugin, 'Flavor.HealthyMany', params);
    return new Map(
      instances.flatMap(({ ID }): [InstanceId, HealthReport][] => {
        const own = isJsonObject(said) && Object.hasOwn(said, ID) ? said[ID] : undefined;
        const report = parseHealthAnswer(flavor.plugin, own);
        return report === undefined ? [] : [[ID, report]];
      }),
    );
  };

  return {
    names,

    validate: async ({ plugin, properties }, allocation) => {
      const params = { Properties: properties, Allocation: allocationOf(allocation) };
      const { OK } = await call(plugin, 'Flavor.Validate', params);
      if (OK !== true) throw new RefusedError('it does not accept these properties, and gives no reason');
    },

    prepare: async ({ plugin, properties }, { group, allocation, slot, instance }) => {
      const given: SpecToPrepare = {
        Properties: instance,
        Tags: tagsOf(instance),
        Init: '',
        ...(slot === undefined ? {} : { LogicalID: slot }),
      };
      const places = allocation.kind === 'logicalIds' ? allocation.logicalIds : [];
      const result = await call(plugin, 'Flavor.Prepare', {
        Properties: properties,
        Spec: { ...given },
        Allocation: allocationOf(allocation),
        Index: { Group: group, Sequence: slot === undefined ? 0 : places.indexOf(slot) },
      });
      return parsePreparedSpec(plugin, result, given);
    },

    healthy: async (flavor, instances) => {
      const reports = new Map<InstanceId, HealthReport>();
      for (const some of splitIntoChunks(instances, MAX_INSTANCES_PER_REQUEST)) {
        const said = await (oneByOne.has(flavor.plugin) ? askEach : askMany)(flavor, some).catch((error) => {
          if (!(error instanceof NoSuchMethodError) || oneByOne.has(flavor.plugin)) throw error;
          oneByOne.add(flavor.plugin);
          return askEach(flavor, some);
        });
        for (const [id, report] of said) reports.set(id, report);
      }
      return reports;
    },

    drain: async ({ plugin, properties }, instance) =>
      (await call(plugin, 'Flavor.Drain', { Properties: properties, Instance: json(instance) })).OK === true,
  };
};

const json = ({ Properties, ...rest }: PluginInstance): JsonObject => ({
  ...rest,
  Properties: { ...Properties },
});

const allocationOf = (allocation: Allocation): Json =>
  allocation.kind === 'size' ? { Size: allocation.size } : { LogicalIDs: allocation.logicalIds };

const tagsOf = (instance: Json): Readonly<Record<string, string>> => {
  const tags = isJsonObject(instance) && isJsonObject(instance.Tags) ? instance.Tags : {};
  return Object.fromEntries(Object.entries(tags).map(([key, value]) => [key, String(value)]));
};
