import type { GroupId } from '../core/base/ids.js';
import { instanceId } from '../core/base/ids.js';
import { groupEvent } from '../core/group/group-event.js';
import type { InstanceRecord, InstanceState, SpotNotice } from '../core/member/instance.js';
import { isActionableStateChange } from '../core/member/stale-reads.js';
import { applyMemberEvent } from '../core/member/transition.js';
import { publishEvents } from './publish-events.js';
import type { Runtime } from './runtime.js';

export type InstanceEventRuntime = Pick<Runtime, 'bus' | 'clock' | 'failures' | 'store' | 'wakes'>;

/** A parsed EC2 event. */
export interface Ec2InstanceEvent {
  readonly instance: string;
  readonly kind: 'state' | 'interruption' | 'advice';
  readonly state?: InstanceState;
  /** When the event happened, as EventBridge says. */
  readonly time: number;
}

/** EC2 interrupts a Spot Instance two minutes after its warning (EC2 User Guide, "Spot Instance interruption notices"). */
const SPOT_WARNING_MS = 120_000;

/**
 * Handles an EC2 event by requesting a reconcile pass for the instance's group. An event for an unknown instance, or for a state
 * that is already recorded, is dropped without a further call.
 */
export const handleInstanceEvent = async (
  runtime: InstanceEventRuntime,
  ec2Event: Ec2InstanceEvent,
): Promise<'woken' | 'dropped'> => {
  const found = await runtime.store.findInstance(instanceId(ec2Event.instance));
  if (found === undefined) return 'dropped';
  const { group, record } = found;
  if (ec2Event.kind !== 'state') await recordSpotNotice(runtime, group, record, ec2Event);
  else if (!isActionableStateChange(record, ec2Event.state)) return 'dropped';
  else if (ec2Event.state !== undefined) {
    // The event's state is stored, because EC2's reads may lag behind it. The member then counts as unavailable, but an event alone
    // never causes a termination.
    const event = { state: ec2Event.state, at: ec2Event.time };
    const next = applyMemberEvent(record, { kind: 'ec2-event', event }, runtime.clock.now());
    if (next !== record) await runtime.store.setTold(group, record.id, event);
  }
  if (!(await runtime.store.wake(group))) return 'dropped';
  const expects =
    ec2Event.state === undefined ? {} : { expects: { instance: record.id, state: ec2Event.state } };
  await runtime.wakes.send({ group, ...expects, happenedAt: ec2Event.time });
  return 'woken';
};

const recordSpotNotice = async (
  runtime: InstanceEventRuntime,
  group: GroupId,
  record: InstanceRecord,
  ec2Event: Ec2InstanceEvent,
): Promise<void> => {
  const leaving: SpotNotice =
    ec2Event.kind === 'interruption'
      ? {
          kind: 'interruption',
          at: ec2Event.time + SPOT_WARNING_MS,
          reason: 'spot interruption: EC2 reclaims it in two minutes',
        }
      : {
          kind: 'advice',
          at: ec2Event.time,
          reason: 'rebalance recommendation: a spot interruption is likely',
        };
  if (record.leavingBy?.kind === 'interruption') return;
  // A repeated rebalance recommendation is not stored, so that the time of the first shows how soon after the launch it came.
  if (record.leavingBy?.kind !== leaving.kind) await runtime.store.setLeaving(group, record.id, leaving);
  const event = groupEvent(ec2Event.time, 'instance.leaving', group, leaving.reason, { instance: record.id });
  await publishEvents(runtime, [event]);
};
