import type { InstanceId } from '../../../core/base/ids.js';
import { freezeInForce } from '../../../core/group/freeze.js';
import { groupEvent } from '../../../core/group/group-event.js';
import { type ForcedShutdownMode, forcedShutdownFor } from '../../../core/member/overdue-shutdown.js';
import { publishEvents } from '../../publish-events.js';
import { memberDrainSteps } from '../drain/drain-task.js';
import { applyMemberEvents, hasTimeBeforeDeadline, type PassState } from '../pass-state.js';
import { TERMINATE_CALL_MS } from './terminate.js';

const FORCED_TERMINATION_REASONS: Readonly<Record<ForcedShutdownMode, string>> = {
  'power-off': 'its power is cut, because it showed no sign of life and has not shut down within a minute',
  force: 'its termination is forced, because its successor waits for it',
};

/**
 * Forces the termination of failed pets whose shutdown is overdue. No request is stored first, because the calls are idempotent,
 * and any reconcile pass can derive them from the members' records.
 */
export const forceOverdueTerminations = async (state: PassState): Promise<void> => {
  const { group, records, runtime } = state;
  const now = runtime.clock.now();
  if (group.watch !== 'watched' || freezeInForce(group, now) !== undefined) return;
  const due: Record<ForcedShutdownMode, InstanceId[]> = { 'power-off': [], force: [] };
  for (const member of records) {
    const haste = forcedShutdownFor(
      member,
      state,
      () => memberDrainSteps(state, { instance: member.id }).length > 0,
      now,
    );
    if (haste !== undefined) due[haste].push(member.id);
  }
  const unskipped = await terminateAgain(state, due['power-off'], 'power-off');
  const refused = await terminateAgain(state, [...unskipped, ...due.force], 'force');
  await markForced(state, refused);
};

/**
 * Repeats the termination, with force or by cutting the power.
 * @returns the instances for which EC2 has refused the call. The next pass repeats a throttled or unanswered one.
 */
const terminateAgain = async (
  state: PassState,
  ids: readonly InstanceId[],
  haste: ForcedShutdownMode,
): Promise<readonly InstanceId[]> => {
  if (ids.length === 0 || !hasTimeBeforeDeadline(state, TERMINATE_CALL_MS)) return [];
  const { runtime, group } = state;
  const outcomes = await runtime.instances.terminate(ids, undefined, haste);
  const accepted = outcomes.flatMap(({ id, kind }) => (kind === 'ending' ? id : []));
  const now = runtime.clock.now();
  await publishEvents(
    runtime,
    accepted.map((instance) =>
      groupEvent(now, 'instance.forced', group.id, FORCED_TERMINATION_REASONS[haste], { instance }),
    ),
  );
  await markForced(state, accepted);
  return outcomes.flatMap(({ id, kind }) => (kind === 'blocked' ? id : []));
};

const markForced = async (state: PassState, ids: readonly InstanceId[]): Promise<void> => {
  if (ids.length > 0)
    await applyMemberEvents(state, ({ id }) => ids.includes(id) && { kind: 'termination-forced' });
};
