import { type EventName, type GroupEvent, groupEvent } from '../../../core/group/group-event.js';
import type { Plan } from '../../../core/plan.js';
import {
  isRolloutRunning,
  type Rollout,
  type RolloutStatus,
  rolloutFailureOf,
} from '../../../core/rollout.js';
import { containsMessage } from '../../../core/text/repeats.js';
import { publishEvents } from '../../publish-events.js';
import { type PassState, saveGroupRecord } from '../pass-state.js';

/**
 * Stores the plan's decision about the rollout and publishes its events, before any resulting order is written. A finished rollout
 * is also stored as an item of its own.
 * @throws {ConflictError} when a user's command came in between.
 */
export const saveRollout = async (state: PassState, plan: Plan): Promise<void> => {
  const before = state.group.rollout;
  const { rollout, superseded } = plan;
  if (rollout === undefined || isSame(before, rollout)) return;
  const { store, clock, metrics } = state.runtime;
  const now = clock.now();
  if (superseded !== undefined) await store.putRollout(state.group.id, superseded);
  if (isOver(rollout) && rollout.status !== before?.status) await store.putRollout(state.group.id, rollout);
  await saveGroupRecord(state, { rollout }, true);
  const events = [
    ...(superseded === undefined ? [] : [eventOf(state, 'rollout.superseded', superseded, now)]),
    ...rolloutEvents(state, before, rollout, now),
  ];
  await publishEvents(state.runtime, events);
  if (isOver(rollout) && before?.endedAt === undefined)
    metrics.publish(
      [
        { name: 'RolloutSeconds', value: Math.round((now - rollout.startedAt) / 1000), unit: 'Seconds' },
        { name: 'InstancesReplaced', value: rollout.replaced, unit: 'Count' },
      ],
      now,
    );
};

const isOver = (rollout: Rollout): boolean => rollout.endedAt !== undefined;

/**
 * Whether the rollout is unchanged, apart from the fields that change with every pass, such as the wait and the next heartbeat: the
 * pass's last write stores them.
 */
const isSame = (before: Rollout | undefined, after: Rollout): boolean =>
  before !== undefined &&
  JSON.stringify(withoutVolatileFields(before)) === JSON.stringify(withoutVolatileFields(after));

const withoutVolatileFields = ({
  waitsFor: _,
  until: __,
  beatBy: ___,
  told: ____,
  boot: _____,
  ...rest
}: Rollout) => rest;

const ROLLOUT_STATUS_EVENTS: Readonly<Record<RolloutStatus, EventName>> = {
  running: 'rollout.started',
  paused: 'rollout.paused',
  succeeded: 'rollout.succeeded',
  failed: 'rollout.failed',
  'rolling-back': 'rollout.rolling-back',
  'rolled-back': 'rollout.rolled-back',
  superseded: 'rollout.superseded',
  stopped: 'rollout.stopped',
};

const rolloutEvents = (
  state: PassState,
  before: Rollout | undefined,
  rollout: Rollout,
  now: number,
): readonly GroupEvent[] => {
  if (before?.id !== rollout.id || before.status !== rollout.status)
    return [eventOf(state, ROLLOUT_STATUS_EVENTS[rollout.status], rollout, now)];
  const moved = before.phase !== rollout.phase || before.replaced !== rollout.replaced;
  const failed = before.failures !== rollout.failures;
  return moved || failed ? [eventOf(state, 'rollout.progressed', rollout, now)] : [];
};

const eventOf = (state: PassState, name: EventName, rollout: Rollout, now: number): GroupEvent => {
  const { from, to, replaced, total, failures, phase, reason } = rollout;
  const failed = failures > 0 ? `, ${failures} failed` : '';
  const where = isRolloutRunning(rollout) ? `, ${phase}` : '';
  const why = name === 'rollout.progressed' ? '' : `: ${reason}`;
  const failure =
    name === 'rollout.paused' || name === 'rollout.failed' ? rolloutFailureOf(rollout) : undefined;
  const cause =
    failure === undefined || containsMessage(reason, failure.why) ? '' : `; rollout failed: ${failure.why}`;
  const words = `revision ${from} to ${to}: ${replaced} of ${total} done${failed}${where}${why}${cause}`;
  return groupEvent(now, name, state.group.id, words, { what: `rollout-${rollout.number}` });
};
