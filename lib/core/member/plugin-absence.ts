import type { InstanceId } from '../base/ids.js';
import type { GroupRecord } from '../group/group-record.js';
import type { PluginCapabilities } from '../spec/capabilities.js';
import type { InstanceDescription, InstanceRecord } from './instance.js';
import { hasIdDerivedFromLaunchToken } from './plugin-listing.js';

/**
 * Returns the members that an instance plugin no longer lists, and whose absence counts as evidence of termination
 * (docs/reference/instance-plugins.md#guarantees). That holds if a user has given the member up. For a plugin that cannot confirm
 * terminations, it also holds if the plugin accepted our `Destroy`, or lists another member of this control plane.
 */
export const confirmedAbsentMembers = (
  { orders, destroying }: Pick<GroupRecord, 'orders' | 'destroying'>,
  { ends }: Pick<PluginCapabilities, 'ends'>,
  unlisted: readonly InstanceRecord[],
  fleet: readonly InstanceDescription[],
): ReadonlySet<InstanceId> => {
  const givenUp = new Set(destroying.filter(({ absent }) => absent).map(({ instance }) => instance));
  const accepted = new Set(
    orders.flatMap((order) => (order.kind === 'destroy' && order.accepted ? order.instance : [])),
  );
  const hasWitness = fleet.some(hasIdDerivedFromLaunchToken);
  const counts = (id: InstanceId) => givenUp.has(id) || (!ends && (accepted.has(id) || hasWitness));
  return new Set(unlisted.map(({ id }) => id).filter(counts));
};

/** Listed instances that share the identity of a member, without being one. */
export interface DuplicateInstances {
  /** The instances that Holdfast has terminated, and that the plugin lists again. */
  readonly returned: readonly InstanceDescription[];
  /** A second instance of one launch order, or one that the plugin had reported gone. Draining it could remove the real member. */
  readonly twins: readonly InstanceDescription[];
}

export const findDuplicateInstances = (
  listed: readonly InstanceDescription[],
  records: readonly InstanceRecord[],
): DuplicateInstances => {
  const gone = new Map(records.filter(({ goneAt }) => goneAt !== undefined).map((it) => [it.id, it]));
  const launched = listed.filter(({ provider, token }) => provider !== undefined && token !== undefined);
  const returned = launched.filter(({ id }) => gone.get(id)?.destroyedByUs);
  const isTwin = (one: InstanceDescription) =>
    !hasIdDerivedFromLaunchToken(one) ||
    (gone.get(one.id)?.state === 'terminated' && !returned.includes(one));
  return { returned, twins: launched.filter(isTwin) };
};
