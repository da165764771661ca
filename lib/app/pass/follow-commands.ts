import { ConflictError } from '../../core/base/errors.js';
import { activeEvacuations, areSameEvacuations } from '../../core/group/evacuation.js';
import { groupEvent } from '../../core/group/group-event.js';
import type { GroupRecord } from '../../core/group/group-record.js';
import type { FleetRecord } from '../../ports/group-store.js';
import { loadRevision } from '../load-revision.js';
import { publishEvents } from '../publish-events.js';
import type { Runtime } from '../runtime.js';
import { readRolloutAlarms, readScalingInputs } from './look/read-loads.js';
import type { PassState } from './pass-state.js';

/**
 * Reloads the pass's revision if a commit has changed it, and reads that revision's load sources and alarms, which may be different
 * ones.
 */
export const reloadRevision = async (state: PassState): Promise<void> => {
  const { group, revision } = state;
  if (revision.specHash === group.specHash && revision.number === group.revision) return;
  const next = await loadRevision(state.runtime, group);
  // The instance plugin differs only if the group was destroyed and created again. The pass must end, because its runtime calls the
  // earlier plugin.
  if (next.spec.instance.plugin !== revision.spec.instance.plugin)
    throw new ConflictError('the instance plugin has changed');
  state.revision = next;
  state.alarms = await readRolloutAlarms(state);
  await readScalingInputs(state);
};

/** Runs the work, and repeats it with the reread group if a user's command during the pass has made its writes fail. */
export const retryOnUserCommand = async <T>(state: PassState, work: () => Promise<T>): Promise<T> => {
  for (let tries = 0; ; tries += 1) {
    try {
      return await work();
    } catch (error) {
      if (!(error instanceof ConflictError) || tries >= 3) throw error;
      const current = await state.runtime.store.read(state.group.id);
      if (current === undefined || current.fence !== state.group.fence) throw error;
      state.group = current;
      await reloadRevision(state);
    }
  }
};

/**
 * Rereads the group, so that a reconcile pass stops making calls once a user's command has changed the group.
 * @throws {ConflictError} when a user has issued a command since the last read, or the lease was lost.
 */
export const requireNoNewUserCommand = async (state: PassState): Promise<void> => {
  const current = await state.runtime.store.read(state.group.id);
  if (current === undefined || current.fence !== state.group.fence)
    throw new ConflictError('the lease was lost');
  if (current.intent !== state.group.intent) throw new ConflictError('a user command arrived meanwhile');
  state.group = current;
};

/**
 * Copies the fleet's freeze and zone evacuations to the group, in case its commit missed them or a command crashed before reaching
 * it. Also publishes the event for an evacuation that has ended.
 */
export const copyFleetSettings = async (
  runtime: Runtime,
  group: GroupRecord,
  { freeze, evacuations }: FleetRecord,
): Promise<GroupRecord> => {
  const before = group.evacuations ?? [];
  const inForce = activeEvacuations(evacuations, runtime.clock.now());
  const isFrozenSo = freeze?.since === group.fleetFreeze?.since;
  const leavesSo = areSameEvacuations(before, inForce);
  if (isFrozenSo && leavesSo) return group;
  const over = before.filter(({ zone }) => !inForce.some((other) => other.zone === zone));
  if (group.watch === 'watched')
    await publishEvents(
      runtime,
      over.map(({ zone, at, until, reason }) =>
        groupEvent(until, 'zone.reopened', group.id, `${zone} is not evacuated any more (${reason})`, {
          what: `zone-${zone}-${at}`,
        }),
      ),
    );
  const { fence, intent } = group;
  const change = {
    ...(isFrozenSo ? {} : { fleetFreeze: freeze }),
    ...(leavesSo ? {} : { evacuations: inForce.length === 0 ? undefined : inForce }),
  };
  return runtime.store.update(group.id, change, { fence, intent });
};
