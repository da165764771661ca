import type { GroupId, InstanceId, Instant } from '../../core/base/ids.js';
import { forEachConcurrently, mapConcurrently } from '../../core/base/in-flight.js';
import { freezeInForce } from '../../core/group/freeze.js';
import { type GroupEvent, groupEvent } from '../../core/group/group-event.js';
import {
  answerToHookWait,
  type BegunHookWait,
  hasHookWaitBegun,
  hookTimesOutAt,
  isHookWaitOpen,
  serviceHookHealthReport,
  serviceHookState,
} from '../../core/member/hooks.js';
import type { HealthReport, InstanceRecord } from '../../core/member/instance.js';
import { terminatingInstances } from '../../core/order.js';
import type { Revision } from '../../core/spec/group-spec.js';
import {
  deliverHookEvents,
  type HookDeliveryRuntime,
  isHookDeliveryUnchanged,
  needsHookDelivery,
} from '../ask-hook.js';
import { publishEvents } from '../publish-events.js';
import type { Runtime } from '../runtime.js';
import { isPetBlockedByFreeze } from './kept-out.js';
import type { TargetGroupReadings } from './read-target-groups.js';

type HookRuntime = HookDeliveryRuntime & Pick<Runtime, 'random'>;

/** The maximum number of instance records whose lifecycle hook state is written concurrently. */
const HOOK_WRITES_AT_ONCE = 25;

const HOOK_FROZEN_REPORT: HealthReport = {
  health: 'unknown',
  reason: 'its hook BeforeService starts after the thaw',
  unanswered: true,
};

/**
 * Keeps members out of service until their `BeforeService` hook completes: it is invoked when the flavor first reports a member
 * healthy, and the member's health is unknown meanwhile. Reconcile passes and rollout checks both call this, so the wait is stored
 * conditionally first, and only one of them invokes the hook. No hook starts for a pet that a freeze keeps out of service.
 */
export const applyBeforeServiceHook = async (
  runtime: HookRuntime,
  revision: Revision,
  records: readonly InstanceRecord[],
  given: ReadonlyMap<InstanceId, HealthReport>,
  readings: TargetGroupReadings,
  now: Instant,
): Promise<ReadonlyMap<InstanceId, HealthReport>> => {
  const hook = revision.spec.hooks?.beforeService;
  const healthy = records.filter(({ id }) => given.get(id)?.health === 'healthy');
  if (hook === undefined || healthy.length === 0) return given;
  const group = revision.spec.id;
  const stands = healthy.map((record) => ({ record, stand: serviceHookState(hook, record, now) }));
  const undelivered = stands.filter(
    ({ record, stand }) =>
      stand.kind === 'unasked' || (stand.kind === 'waiting' && needsInvoking(record, hook.function)),
  );
  const frozen = new Set<InstanceId>();
  if (undelivered.length > 0) {
    const stored = await runtime.store.read(group);
    // No member enters service while the group is not watched.
    const ending = stored?.watch === 'watched' ? terminatingInstances(stored.orders) : undefined;
    if (stored !== undefined && freezeInForce(stored, now) !== undefined)
      for (const { record, stand } of undelivered)
        if (
          stand.kind === 'unasked' &&
          record.logicalId !== undefined &&
          isPetBlockedByFreeze(stored, revision, record, readings)
        )
          frozen.add(record.id);
    const { timeoutSeconds } = hook;
    const begun = await mapConcurrently(HOOK_WRITES_AT_ONCE, undelivered, async ({ record }) => {
      if (ending === undefined || ending.has(record.id) || frozen.has(record.id)) return [];
      if (hasHookWaitBegun(record.serviceWait)) return [{ record, wait: record.serviceWait }];
      const wait: BegunHookWait = { token: runtime.random.id(), timeoutSeconds, at: now };
      return (await runtime.store.putHook(group, record.id, 'serviceWait', wait, undefined))
        ? [{ record, wait }]
        : [];
    });
    await invokeHooks(runtime, group, begun.flat(), hook.function);
  }
  const over = stands.flatMap(({ record, stand }) =>
    isHookWaitOpen(record.serviceWait) && (stand.kind === 'open' || stand.kind === 'failed') ? [record] : [],
  );
  await endWaits(runtime, group, over, now);
  const reports = new Map(given);
  for (const { record, stand } of stands) {
    const against = frozen.has(record.id) ? HOOK_FROZEN_REPORT : serviceHookHealthReport(stand);
    if (against !== undefined) reports.set(record.id, { ...given.get(record.id), ...against });
  }
  return reports;
};

/**
 * Whether the member's wait for the hook is stored, but its event or function call is still due, because a process crashed in
 * between or the call failed.
 */
const needsInvoking = ({ serviceWait }: InstanceRecord, named: string | undefined): boolean =>
  isHookWaitOpen(serviceWait) && needsHookDelivery(serviceWait, named);

interface MemberHookWait {
  readonly record: InstanceRecord;
  readonly wait: BegunHookWait;
}

const invokeHooks = async (
  runtime: HookRuntime,
  group: GroupId,
  begun: readonly MemberHookWait[],
  named: string | undefined,
): Promise<void> => {
  const deliveries = begun.map(({ record, wait }) => {
    const until = hookTimesOutAt(wait, record.serviceAnswer);
    const reason = `BeforeService waits for an answer until ${new Date(until).toISOString()}`;
    const event: GroupEvent = {
      ...groupEvent(wait.at, 'instance.waiting', group, reason, { instance: record.id }),
      asks: { hook: 'BeforeService', token: wait.token, until },
    };
    return { event, wait, function: named };
  });
  const delivered = await deliverHookEvents(runtime, deliveries);
  await forEachConcurrently(HOOK_WRITES_AT_ONCE, [...begun.entries()], async ([index, { record, wait }]) => {
    const next = delivered[index];
    if (next !== undefined && !isHookDeliveryUnchanged(wait, next))
      await runtime.store.putHook(group, record.id, 'serviceWait', next, wait);
  });
};

/**
 * Publishes and stores the end of these members' waits for `BeforeService`. The event tells a hook handler that is still working
 * that its answer is no longer needed.
 */
const endWaits = async (
  runtime: HookRuntime,
  group: GroupId,
  over: readonly InstanceRecord[],
  now: Instant,
): Promise<void> => {
  const ended = over.flatMap((record) => {
    const { serviceWait: wait, serviceAnswer } = record;
    if (wait === undefined) return [];
    const answer = answerToHookWait(wait, serviceAnswer);
    const words = answer?.reason === undefined ? '' : `: ${answer.reason}`;
    const how =
      answer === undefined || answer.result === 'more'
        ? 'was not answered in time'
        : `${answer.result === 'done' ? 'done' : 'failed'}${words}`;
    return [{ record, wait, how, by: answer?.by }];
  });
  await publishEvents(
    runtime,
    ended.map(({ record, how, by }) => ({
      ...groupEvent(now, 'instance.waited', group, `BeforeService ${how}`, { instance: record.id }),
      ...(by === undefined ? {} : { by }),
    })),
  );
  await mapConcurrently(HOOK_WRITES_AT_ONCE, ended, ({ record, wait, how }) =>
    runtime.store.putHook(group, record.id, 'serviceWait', { ...wait, over: how }, wait),
  );
};
