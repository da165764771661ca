import { HoldfastError } from '../core/base/errors.js';
import { mapConcurrently } from '../core/base/in-flight.js';
import type { GroupEvent } from '../core/group/group-event.js';
import { eventDetail } from '../core/group/group-event.js';
import type { HookWait } from '../core/member/instance.js';
import { publishEvents } from './publish-events.js';
import type { Runtime } from './runtime.js';

export type HookDeliveryRuntime = Pick<Runtime, 'bus' | 'hookFunctions' | 'stack' | 'store'>;

/**
 * One notification about a lifecycle hook: the instance's wait for the hook, the event to publish, and the user's function to
 * invoke, if any.
 */
export interface HookDelivery {
  readonly event: GroupEvent;
  readonly wait: HookWait;
  readonly function?: string | undefined;
}

const HOOK_DELIVERIES_AT_ONCE = 10;

/** Whether a lifecycle hook's event still has to be published, or its function still has to be invoked. */
export const needsHookDelivery = (wait: HookWait, function_: string | undefined): boolean =>
  !wait.asked || (function_ !== undefined && !wait.called);

/** Whether a delivery attempt left the hook wait unchanged, so that nothing needs to be stored. */
export const isHookDeliveryUnchanged = (before: HookWait, after: HookWait | undefined): boolean =>
  after === undefined ||
  (before.asked === after.asked && before.called === after.called && before.trouble === after.trouble);

/**
 * Publishes each hook's event, then invokes its function with the same event. The next pass retries a failed delivery; other
 * callers may answer meanwhile. @returns the updated waits, in order.
 */
export const deliverHookEvents = async (
  runtime: HookDeliveryRuntime,
  deliveries: readonly HookDelivery[],
): Promise<readonly HookWait[]> => {
  const lost = await publishEvents(
    runtime,
    deliveries.filter(({ wait }) => !wait.asked).map(({ event }) => event),
  );
  const undelivered = new Set(lost.map(({ asks }) => asks?.token));
  return mapConcurrently(HOOK_DELIVERIES_AT_ONCE, deliveries, async ({ event, wait, function: named }) => {
    const { trouble: _, ...known } = wait;
    const published = undelivered.has(wait.token)
      ? { ...known, trouble: 'EventBridge did not accept the hook event' }
      : { ...known, asked: true as const };
    if (named === undefined || wait.called) return published;
    try {
      const detail = eventDetail(runtime.stack, event);
      await runtime.hookFunctions.ask(named, { source: 'holdfast', 'detail-type': event.event, detail });
      return { ...published, called: true as const };
    } catch (error) {
      if (!(error instanceof HoldfastError)) throw error;
      return { ...published, trouble: error.message };
    }
  });
};
