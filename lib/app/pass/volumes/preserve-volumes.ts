import { isTransientError } from '../../../core/base/errors.js';
import type { InstanceId } from '../../../core/base/ids.js';
import { type DiskMapping, isLiveMember } from '../../../core/member/instance.js';
import { truncateText } from '../../../core/text/issue-path.js';
import {
  deletedOnTerminationText,
  mappingsDeletedOnTermination,
} from '../../../core/volumes/delete-on-termination.js';
import { hasTimeBeforeDeadline, type PassState, publishPassEvent, saveGroupRecord } from '../pass-state.js';
import { undefinedIfAwsCallFails } from '../unless-call-fails.js';

const PRESERVE_CALL_MS = 15_000;
const LONGEST_ERROR = 300;

/**
 * Returns the group's volumes that EC2 would delete with this instance. Both the recorded and the tagged volumes are checked,
 * because a volume may have lost its tags, or not be recorded yet.
 */
export const volumesDeletedWithInstance = (
  { attached, group, volumes = [] }: PassState,
  instance: InstanceId,
): readonly DiskMapping[] =>
  mappingsDeletedOnTermination(attached?.get(instance), [...(group.volumes ?? []), ...volumes]);

/** Clears `DeleteOnTermination` of the members' volumes, also under a freeze, because EC2 or a user may terminate an instance at any time. */
export const disableDeleteOnTermination = async (state: PassState): Promise<void> => {
  const { group, records, runtime } = state;
  if (runtime.observes || (group.watch !== 'watched' && group.watch !== 'destroying')) return;
  for (const { id } of records.filter((it) => isLiveMember(it) && !it.untagged))
    for (const mapping of volumesDeletedWithInstance(state, id))
      if (hasTimeBeforeDeadline(state, PRESERVE_CALL_MS))
        await undefinedIfAwsCallFails(state, clearDeleteOnTermination(state, id, mapping));
};

const clearDeleteOnTermination = async (
  state: PassState,
  instance: InstanceId,
  mapping: DiskMapping,
): Promise<void> => {
  try {
    await state.runtime.volumes.preserve(instance, mapping);
  } catch (error) {
    const call = state.runtime.failures.callOf(error);
    if (call !== undefined && !isTransientError(error))
      await blockTermination(state, instance, mapping, call.message);
    throw error;
  }
  const reason = `${mapping.volume} (DeleteOnTermination is cleared, so the volume outlives ${instance})`;
  await publishPassEvent(state, 'volume.changed', reason, { what: mapping.volume, instance });
};

/** Marks the instance's pending termination, if it has one, as blocked until an operator acts. */
const blockTermination = async (
  state: PassState,
  instance: InstanceId,
  mapping: DiskMapping,
  error: string,
): Promise<void> => {
  const { orders } = state.group;
  const order = orders.find((it) => it.kind === 'destroy' && it.instance === instance);
  if (
    order?.kind !== 'destroy' ||
    volumesDeletedWithInstance(state, instance).some((it) => it.device === order.deletesDevice)
  )
    return;
  const blocked = `${deletedOnTerminationText(instance, mapping)}, and Holdfast cannot clear that: ${truncateText(error, LONGEST_ERROR)}`;
  await publishPassEvent(state, 'instance.blocked', blocked, { instance, what: order.id });
  const marked = { ...order, blocked, deletesDevice: mapping.device };
  await saveGroupRecord(state, { orders: orders.map((it) => (it === order ? marked : it)) }, false);
};
