import { UnansweredError, UnusableInstanceListError } from '../../core/base/errors.js';
import type { GroupId, InstanceId, Instant } from '../../core/base/ids.js';
import type { JsonObject } from '../../core/base/json.js';
import type { InstanceRecord } from '../../core/member/instance.js';
import {
  ownPluginInstances,
  type PluginInstance,
  parsePluginListing,
} from '../../core/member/plugin-listing.js';
import { STACK_TAG } from '../../core/member/tags.js';
import type { InstanceMethod, InstanceRpc } from '../../core/spec/instance-rpc.js';
import { isInconclusiveError } from '../health/start-command.js';
import type { Runtime } from '../runtime.js';

/** One answer of a plugin about all instances of this control plane. */
export interface PluginListing {
  readonly at: Instant;
  readonly instances: readonly PluginInstance[];
  /** The plugin's IDs of instances that it has confirmed not to exist. */
  readonly gone: ReadonlySet<string>;
  readonly scope: string | undefined;
  /** The stored records of the group's members, as read just before this listing. */
  readonly records: readonly InstanceRecord[];
}

/** A client for one instance plugin that remembers its last listing. It lasts for one reconcile pass, API request or sweep. */
export interface PluginSession {
  readonly plugin: string;
  call<Method extends InstanceMethod>(
    method: Method,
    params: InstanceRpc[Method]['params'],
  ): Promise<JsonObject>;
  /** Lists the instances, and has the plugin look up `missing`. @throws {UnusableInstanceListError} for anything but a usable list. */
  list(missing?: readonly string[]): Promise<PluginListing>;
  /**
   * Returns the last listing if it is at most two seconds old, and otherwise a new one, so that an observation and its health
   * checks share one call.
   */
  recent(): Promise<PluginListing>;
  /** The last list, however old. */
  last(): PluginListing | undefined;
}

export interface PluginSessionOptions {
  /**
   * The group whose member records the session reads. They tell its members from duplicate instances, and name the provider scope
   * that a listing must come from.
   */
  readonly group?: GroupId;
  /** No call starts after this time. */
  readonly until?: Instant;
}

const RECENT_MS = 2_000;

export const createInstancePluginSession = (
  { instancePlugins, store, clock, stack }: Pick<Runtime, 'instancePlugins' | 'store' | 'clock' | 'stack'>,
  plugin: string,
  { group, until = Number.POSITIVE_INFINITY }: PluginSessionOptions,
): PluginSession => {
  let last: PluginListing | undefined;
  let changedAt = Number.NEGATIVE_INFINITY;
  const call: PluginSession['call'] = async (method, params) => {
    if (clock.now() >= until) throw new UnansweredError(`${plugin} has used up its time`);
    if (method === 'Instance.Provision' || method === 'Instance.Destroy') changedAt = clock.now();
    return instancePlugins.call(plugin, method, params);
  };
  const list: PluginSession['list'] = async (missing = []) => {
    const records = group === undefined ? [] : await store.instances(group);
    const params = { Tags: { [STACK_TAG]: stack }, ...(missing.length === 0 ? {} : { Missing: missing }) };
    const answer = await call('Instance.DescribeInstances', { ...params, Properties: false }).catch(
      (error: Error) => {
        if (!isInconclusiveError(error)) throw error;
        throw new UnusableInstanceListError(`${plugin} cannot list its instances: ${error.message}`, {
          cause: error,
        });
      },
    );
    const listing = parsePluginListing(answer);
    if (typeof listing === 'string')
      throw new UnusableInstanceListError(`${plugin} answered with ${listing}`);
    requireScope(plugin, listing.scope, records);
    const instances = ownPluginInstances(listing, { plugin, stack }, pluginIdsByInstance(records));
    last = { at: clock.now(), instances, gone: listing.gone, scope: listing.scope, records };
    return last;
  };
  return {
    plugin,
    call,
    list,
    recent: async () =>
      last !== undefined && last.at > changedAt && clock.now() - last.at <= RECENT_MS ? last : list(),
    last: () => last,
  };
};

/** The plugin's IDs of these instances. */
export const pluginIdsByInstance = (
  instances: readonly Pick<InstanceRecord, 'id' | 'provider'>[],
): ReadonlyMap<InstanceId, string> =>
  new Map(instances.flatMap(({ id, provider }) => (provider === undefined ? [] : [[id, provider.id]])));

/**
 * Refuses a listing from another provider scope, such as a server or an account, than the one in which the members were launched. A
 * plugin that points at the wrong scope would report every member as gone.
 */
const requireScope = (
  plugin: string,
  scope: string | undefined,
  records: readonly InstanceRecord[],
): void => {
  const scopes = records.flatMap(({ goneAt, provider }) => (goneAt === undefined && provider?.scope) || []);
  const other = scopes.find((known) => known !== scope);
  if (other === undefined) return;
  const scopeText = scope === undefined ? 'names no scope' : `looks at "${scope}"`;
  throw new UnusableInstanceListError(`${plugin} ${scopeText}, but the members were launched in "${other}"`);
};
