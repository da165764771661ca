import type { GroupId, InstanceId, LogicalId } from '../core/base/ids.js';
import type { Json } from '../core/base/json.js';
import type { HealthReport } from '../core/member/instance.js';
import type { Allocation, PluginSpec } from '../core/spec/group-spec.js';

/** An instance as InfraKit describes it to a flavor. */
export interface PluginInstance {
  readonly ID: InstanceId;
  readonly LogicalID?: LogicalId;
  readonly Tags: Readonly<Record<string, string>>;
  /** The keys are named as in EC2's API. */
  readonly Properties: { readonly PrivateIpAddress?: string };
}

/** The input of `Flavor.Prepare`, which builds the boot script for one logical ID, or for all instances of a group with a `Size`. */
export interface FlavorPrepareInput {
  readonly group: GroupId;
  readonly allocation: Allocation;
  readonly slot?: LogicalId | undefined;
  /** The instance plugin's properties, as the user wrote them. */
  readonly instance: Json;
}

/**
 * Calls flavor plugins, which speak InfraKit's `Flavor` protocol. Only plugins that were named at deployment are
 * called. A call is limited in time and size, and is not retried, because a function that times out keeps running.
 * @throws {NotFoundError} the plugin or its function does not exist.
 * @throws {RefusedError} the plugin answered with an error, or may not be invoked.
 * @throws {ThrottledError} {UnansweredError} the call was throttled, timed out, crashed or gave a malformed answer.
 */
export interface FlavorPlugins {
  /** The plugins' names, sorted. */
  readonly names: readonly string[];
  validate(flavor: PluginSpec, allocation: Allocation): Promise<void>;
  /** Returns the boot script, and the tags that the plugin adds. */
  prepare(
    flavor: PluginSpec,
    what: FlavorPrepareInput,
  ): Promise<{ readonly init: string; readonly tags: Readonly<Record<string, string>> }>;
  /** Returns reports only for the instances that the plugin's answer covers. */
  healthy(
    flavor: PluginSpec,
    instances: readonly PluginInstance[],
  ): Promise<ReadonlyMap<InstanceId, HealthReport>>;
  /** Returns whether the drain is complete. If not, the caller repeats the call. */
  drain(flavor: PluginSpec, instance: PluginInstance): Promise<boolean>;
}
