import type { Instant } from '../../../core/base/ids.js';
import type { GroupStatus } from '../../../core/group/group-status.js';
import { isHookWaitOpen } from '../../../core/member/hooks.js';
import { downPetsText } from '../../../core/plan/report/down-pets.js';
import type { Plan } from '../../../core/plan.js';
import { rolloutAlarmObstacle } from '../../../core/rollout/rollout-trouble.js';
import { isRolloutRunning, type Rollout } from '../../../core/rollout.js';
import { nextRolloutProgress, type RolloutObstacle } from '../../../core/state/rollout-progress.js';
import { rolloutStatusFields } from '../../../core/state/rollout-state.js';
import type { PassState } from '../pass-state.js';
import { memberMovingShardsForRollout } from '../report/shard-problems.js';

/** The part of the status that describes the rollout, with its progress and its obstacle. */
export const rolloutStatus = (
  state: PassState,
  plan: Plan,
  now: Instant,
): Pick<GroupStatus, 'rollout' | 'rolledBack' | 'rolloutProgress'> => {
  const { revision, records } = state;
  const group = { ...state.group, status: { ...state.group.status, downPets: plan.downPets } };
  const { rollout } = plan;
  if (!isRolloutRunning(rollout)) return rolloutStatusFields(group, rollout, undefined, now);
  const alarm = rolloutAlarmObstacle(rollout, revision.spec.updating.alarms, state.alarms);
  const isMoving = alarm === undefined && memberMovingShardsForRollout(state) !== undefined;
  const { obstacle: known, ...reached } = nextRolloutProgress(
    group,
    rollout,
    revision.spec,
    records,
    now,
    isMoving,
  );
  const obstacle =
    alarm ?? drainObstacle(state, known) ?? waitObstacle(state, plan) ?? failureObstacle(rollout);
  const progress = { ...reached, ...(obstacle && { obstacle }) };
  const found = rolloutStatusFields(group, rollout, progress, now);
  const down = downPetsText(plan.downPets ?? []);
  return {
    ...found,
    ...(down &&
      found.rollout?.why && { rollout: { ...found.rollout, why: `${found.rollout.why}; ${down}` } }),
    rolloutProgress: progress,
  };
};

/**
 * Returns how a drain is holding up the rollout. While drains are retried, the previous obstacle is kept, because a new attempt has
 * no error yet.
 */
const drainObstacle = (
  { group, refusedMembers }: PassState,
  known: RolloutObstacle | undefined,
): RolloutObstacle | undefined => {
  const drains = group.orders.filter((order) => order.kind === 'drain');
  for (const { unstarted, instance } of drains)
    if (unstarted !== undefined)
      return { stuckOn: unstarted.clock ? 'clock' : 'agent', resource: instance, why: unstarted.reason };
  const [refused] = refusedMembers ?? [];
  const isAboutCommands = known?.stuckOn === 'clock' || known?.stuckOn === 'agent';
  if (refused !== undefined)
    return isAboutCommands ? known : { stuckOn: 'drain', resource: refused[0], why: refused[1] };
  if (drains.length > 0 && (isAboutCommands || known?.stuckOn === 'drain')) return known;
  const hooked = drains.find(({ hook }) => isHookWaitOpen(hook));
  return hooked && { stuckOn: 'hook', resource: hooked.instance };
};

const waitObstacle = ({ records }: PassState, { waits }: Plan): RolloutObstacle | undefined => {
  const own = waits.filter(({ work }) => work.cause === 'rollout');
  const memberOf = (reason: string) => own.find((it) => it.reason === reason)?.work.instances?.[0];
  if (memberOf('quorum') !== undefined) return { stuckOn: 'quorum' };
  const [guarded, bound] = [memberOf('protection'), memberOf('zone')];
  if (guarded !== undefined) return { stuckOn: 'protection', resource: guarded };
  const zone = records.find(({ id }) => id === bound)?.zone;
  return zone === undefined ? undefined : { stuckOn: 'evacuation', resource: zone };
};

const failureObstacle = ({ failures, lastFailure }: Rollout): RolloutObstacle | undefined =>
  failures > 0 && lastFailure !== undefined
    ? {
        stuckOn: (lastFailure.agent && 'agent') || (lastFailure.drain ? 'drain' : 'failures'),
        resource: lastFailure.instance,
        why: lastFailure.why,
      }
    : undefined;
