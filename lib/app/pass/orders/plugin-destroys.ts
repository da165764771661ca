import { isTransientError } from '../../../core/base/errors.js';
import type { InstanceId, Instant } from '../../../core/base/ids.js';
import { freezeInForce } from '../../../core/group/freeze.js';
import { memberIdOfOrderToken } from '../../../core/member/plugin-listing.js';
import type { DestroyContext, DestroyOrder } from '../../../core/order.js';
import type { PluginCapabilities } from '../../../core/spec/capabilities.js';
import type { TerminateOutcome } from '../../../ports/instance-provider.js';
import { hasTimeBeforeDeadline, type PassState, publishPassEvent, saveGroupRecord } from '../pass-state.js';

/** The time that a pass needs for `Destroy` calls: they start within four seconds, and each may take twenty. */
const DESTROY_CALLS_MS = 25_000;
/** An accepted `Destroy` is repeated at this interval while the instance is listed. */
const REPEAT_MS = 60_000;

/**
 * Sends stored termination requests to an instance plugin. A request stays pending until a later listing shows that the instance is
 * gone, so an instance that the plugin fails to destroy still counts against the group's size.
 */
export const destroyByPlugin = async (
  state: PassState,
  orders: readonly DestroyOrder[],
  capabilities: PluginCapabilities,
): Promise<void> => {
  const now = state.runtime.clock.now();
  // An instance whose launch request is still pending is not destroyed yet. A repeated launch call would create a second instance,
  // because its token deduplicates only while the first exists.
  const launching = new Set(
    state.group.orders.flatMap(({ kind, id }) => (kind === 'launch' ? memberIdOfOrderToken(id) : [])),
  );
  const due = orders.filter(
    ({ instance, accepted }) =>
      !launching.has(instance) && (accepted === undefined || now >= accepted.last + REPEAT_MS),
  );
  const changed = new Map<string, DestroyOrder>();
  for (const context of new Set(due.map((order) => order.context))) {
    const some = due.filter((order) => order.context === context);
    const ids = some.map(({ instance }) => instance);
    const outcomes = new Map((await terminateByPlugin(state, ids, context)).map((it) => [it.id, it]));
    for (const order of some) {
      const next = orderAfterDestroyAnswer(state, order, outcomes.get(order.instance), capabilities, now);
      if (next === order) continue;
      changed.set(order.id, next);
      if (next.blocked !== undefined && next.blocked !== order.blocked)
        await publishPassEvent(state, 'instance.blocked', next.blocked, {
          instance: order.instance,
          what: order.id,
        });
    }
  }
  if (changed.size === 0) return;
  await saveGroupRecord(
    state,
    { orders: state.group.orders.map((order) => changed.get(order.id) ?? order) },
    false,
  );
};

const orderAfterDestroyAnswer = (
  { revision }: PassState,
  order: DestroyOrder,
  outcome: TerminateOutcome | undefined,
  { provisionSeconds }: PluginCapabilities,
  now: Instant,
): DestroyOrder => {
  if (outcome?.kind === 'blocked')
    return outcome.reason === order.blocked ? order : { ...order, blocked: outcome.reason };
  if (outcome?.kind !== 'accepted') return order;
  const { blocked: _, ...rest } = order;
  const first = order.accepted?.first ?? now;
  const isOverdue = now - first >= provisionSeconds * 1000;
  const blocked = `${revision.spec.instance.plugin} accepted Destroy at ${new Date(first).toISOString()}, but has not terminated it`;
  return { ...rest, accepted: { first, last: now }, ...(isOverdue ? { blocked } : {}) };
};

/**
 * Destroys instances again that Holdfast has already terminated, and that the plugin lists once more. Their records show that the
 * termination was requested.
 */
export const destroyReappearedInstances = async (state: PassState): Promise<void> => {
  const ids = (state.duplicates?.returned ?? []).map(({ id }) => id);
  if (ids.length > 0 && !freezeInForce(state.group, state.runtime.clock.now()))
    await terminateByPlugin(state, ids, 'terminate');
};

const terminateByPlugin = async (
  state: PassState,
  ids: readonly InstanceId[],
  context: DestroyContext,
): Promise<readonly TerminateOutcome[]> => {
  if (!hasTimeBeforeDeadline(state, DESTROY_CALLS_MS)) return [];
  return state.runtime.instances.terminate(ids, context).catch((error: unknown) => {
    if (isTransientError(error)) return [];
    throw error;
  });
};
