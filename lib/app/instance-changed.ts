import type { GroupId } from '../core/base/ids.js';
import { instanceId } from '../core/base/ids.js';
import { groupEvent } from '../core/group/group-event.js';
import type { InstanceRecord, InstanceState, Leaving } from '../core/member/instance.js';
import { isNewState } from '../core/member/stale-reads.js';
import { transition } from '../core/member/transition.js';
import { publishEvents } from './publish-events.js';
import type { Runtime } from './runtime.js';

export type NewsRuntime = Pick<Runtime, 'bus' | 'clock' | 'failures' | 'store' | 'wakes'>;

/** A parsed EC2 event. */
export interface InstanceNews {
  readonly instance: string;
  readonly kind: 'state' | 'interruption' | 'advice';
  readonly state?: InstanceState;
  /** When the event happened, as EventBridge says. */
  readonly time: number;
}

/** EC2 interrupts a Spot Instance two minutes after its warning (EC2 User Guide, "Spot Instance interruption notices"). */
const SPOT_WARNING_MS = 120_000;

/**
 * Turns an EC2 event into a wake of the instance's group. Events are only hints: one for an unknown instance, or for a state that
 * is already recorded, is dropped without another call.
 */
export const instanceChanged = async (
  runtime: NewsRuntime,
  news: InstanceNews,
): Promise<'woken' | 'dropped'> => {
  const found = await runtime.store.findInstance(instanceId(news.instance));
  if (found === undefined) return 'dropped';
  const { group, record } = found;
  if (news.kind !== 'state') await noteLeaving(runtime, group, record, news);
  else if (!isNewState(record, news.state)) return 'dropped';
  else if (news.state !== undefined) {
    // Reads may be older than the event. The member then counts as unavailable; an event alone never terminates anything.
    const event = { state: news.state, at: news.time };
    const next = transition(record, { kind: 'ec2-event', event }, runtime.clock.now());
    if (next !== record) await runtime.store.setTold(group, record.id, event);
  }
  if (!(await runtime.store.wake(group))) return 'dropped';
  const expects = news.state === undefined ? {} : { expects: { instance: record.id, state: news.state } };
  await runtime.wakes.send({ group, ...expects, happenedAt: news.time });
  return 'woken';
};

const noteLeaving = async (
  runtime: NewsRuntime,
  group: GroupId,
  record: InstanceRecord,
  news: InstanceNews,
): Promise<void> => {
  const leaving: Leaving =
    news.kind === 'interruption'
      ? {
          kind: 'interruption',
          at: news.time + SPOT_WARNING_MS,
          reason: 'spot interruption: EC2 reclaims it in two minutes',
        }
      : { kind: 'advice', at: news.time, reason: 'rebalance recommendation: a spot interruption is likely' };
  if (record.leavingBy?.kind === 'interruption') return;
  // The first recommendation keeps its time, which says how soon after the launch it came.
  if (record.leavingBy?.kind !== leaving.kind) await runtime.store.setLeaving(group, record.id, leaving);
  const event = groupEvent(news.time, 'instance.leaving', group, leaving.reason, { instance: record.id });
  await publishEvents(runtime, [event]);
};
