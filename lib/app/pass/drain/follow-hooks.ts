import type { Instant } from '../../../core/base/ids.js';
import { type GroupEvent, groupEvent } from '../../../core/group/group-event.js';
import {
  answerToHookWait,
  type BegunHookWait,
  beforeEndHookTimesOutAt,
  DRAIN_BEFORE_INTERRUPTION_MS,
  hasHookWaitBegun,
  hookTimesOutAt,
  interruptionAt,
  isHookWaitOpen,
} from '../../../core/member/hooks.js';
import type { HookWait } from '../../../core/member/instance.js';
import { type InstanceRecord, isLiveMember } from '../../../core/member/instance.js';
import type { DrainOrder } from '../../../core/order.js';
import { deliverHookEvents, isHookDeliveryUnchanged, needsHookDelivery } from '../../ask-hook.js';
import { type PassState, saveGroupRecord } from '../pass-state.js';
import { currentDrainStep } from './drain-task.js';
import { markForRetentionAfterFailedHook } from './retain.js';

/**
 * Starts or finishes the `BeforeEnd` hook of a drain, and returns the updated drain request. The start time is stored before the
 * hook is invoked, so a later reconcile pass does not restart the timeout. A failed or unanswered hook is recorded, and the drain
 * continues.
 */
export const advanceBeforeEndHook = (state: PassState, order: DrainOrder): DrainOrder => {
  const { hook } = order;
  if (hook === undefined || hook.over !== undefined) return order;
  const now = state.runtime.clock.now();
  const outcome = outcomeOf(state, order, hook, now);
  if (outcome === undefined) return hook.at === undefined ? { ...order, hook: { ...hook, at: now } } : order;
  const { over } = outcome;
  // The time spent on the hook does not shorten the flavor's drain.
  const drainEnd = now + state.revision.spec.updating.drainTimeoutSeconds * 1000;
  const { brief: _, ...rest } = order;
  const after = {
    ...rest,
    hook: { ...hook, over },
    deadline: Math.min(drainEnd, interruptionAt(memberOf(state, order)) ?? drainEnd),
    reason: `${order.reason}; BeforeEnd ${over}`,
  };
  return outcome.failed ? markForRetentionAfterFailedHook(state, after) : after;
};

const memberOf = ({ records }: PassState, { instance }: DrainOrder): InstanceRecord | undefined =>
  records.find(({ id }) => id === instance);

/** Why the wait for the hook is over; `undefined` while it continues. */
const outcomeOf = (
  state: PassState,
  order: DrainOrder,
  hook: HookWait,
  now: Instant,
): { readonly over: string; readonly failed?: true } | undefined => {
  const member = memberOf(state, order);
  if (state.group.skipsHooks) return { over: 'skipped by a user' };
  if (state.revision.spec.hooks?.beforeEnd === undefined) return { over: 'is not declared any more' };
  if (member === undefined || !isLiveMember(member) || member.state !== 'running')
    return { over: 'skipped: it does not run' };
  const answer = answerToHookWait(hook, member.endAnswer);
  const words = answer?.reason === undefined ? '' : `: ${answer.reason}`;
  if (answer?.result === 'done') return { over: `done${words}` };
  if (answer?.result === 'fail') return { over: `failed${words}`, failed: true };
  if (hasHookWaitBegun(hook) && now >= hookTimesOutAt(hook, member.endAnswer))
    return { over: 'was not answered in time', failed: true };
  const taken = interruptionAt(member);
  const left = currentDrainStep(state, order) === undefined ? 0 : DRAIN_BEFORE_INTERRUPTION_MS;
  return taken !== undefined && now >= taken - left
    ? { over: 'was not answered before EC2 reclaims it' }
    : undefined;
};

/**
 * Returns the event for a `BeforeEnd` wait that has just ended. It tells a hook handler that is still working that its answer is no
 * longer needed.
 */
export const beforeEndHookEndedEvents = (
  state: PassState,
  before: DrainOrder,
  after: DrainOrder,
): readonly GroupEvent[] => {
  const { hook, instance, id } = after;
  if (hook?.over === undefined || before.hook?.over !== undefined) return [];
  const now = state.runtime.clock.now();
  const event = groupEvent(now, 'instance.waited', state.group.id, `BeforeEnd ${hook.over}`, {
    instance,
    what: id,
  });
  const { by } = answerToHookWait(hook, memberOf(state, after)?.endAnswer) ?? {};
  return [by === undefined ? event : { ...event, by }];
};

/** Invokes the hooks that have not been invoked yet. If the pass crashes before recording that, the next one invokes them again. */
export const invokeBeforeEndHooks = async (state: PassState): Promise<void> => {
  const { group, runtime, revision } = state;
  const named = revision.spec.hooks?.beforeEnd?.function;
  const waiting = group.orders.flatMap((order) =>
    order.kind === 'drain' && isHookWaitOpen(order.hook) && needsHookDelivery(order.hook, named)
      ? [{ order, wait: order.hook }]
      : [],
  );
  if (waiting.length === 0) return;
  const delivered = await deliverHookEvents(
    runtime,
    waiting.map(({ order, wait }) => ({ event: waitingEvent(state, order, wait), wait, function: named })),
  );
  const hooks = new Map(waiting.map(({ order }, index) => [order.id, delivered[index]]));
  if (waiting.every(({ wait }, index) => isHookDeliveryUnchanged(wait, delivered[index]))) return;
  const orders = group.orders.map((order) => {
    const hook = hooks.get(order.id);
    return order.kind === 'drain' && hook !== undefined ? { ...order, hook } : order;
  });
  await saveGroupRecord(state, { orders }, false);
};

const waitingEvent = (state: PassState, order: DrainOrder, hook: BegunHookWait): GroupEvent => {
  const until = beforeEndHookTimesOutAt(hook, memberOf(state, order));
  const reason = `BeforeEnd waits for an answer until ${new Date(until).toISOString()}`;
  return {
    ...groupEvent(hook.at, 'instance.waiting', state.group.id, reason, {
      instance: order.instance,
      what: order.id,
    }),
    asks: { hook: 'BeforeEnd', token: hook.token, until },
  };
};
