import { RefusedError } from '../../core/base/errors.js';
import type { Instant } from '../../core/base/ids.js';
import { type GroupEvent, groupEvent } from '../../core/group/group-event.js';
import { restoreSavedVolumeState } from '../../core/group/unwatch-memory.js';
import {
  type InstanceDescription,
  type InstanceRecord,
  isLiveState,
  MAX_READ_LAG_MS,
} from '../../core/member/instance.js';
import { logicalIdOfInstance } from '../../core/member/place-of.js';
import { BOOTSTRAP_CONFIG_HASH, GROUP_TAG, STACK_TAG } from '../../core/member/tags.js';
import { newMemberRecord } from '../../core/member/transition.js';
import { publishEvents } from '../publish-events.js';
import { type PassState, publishPassEvent, saveGroupRecord, saveMemberRecords } from './pass-state.js';

/**
 * Tags and records the instances that the last commit chose for adoption. If EC2's listing lags and omits one, it is retried for
 * five minutes, during which reconcile passes do nothing else.
 */
export const adoptChosenInstances = async (state: PassState): Promise<void> => {
  const { watch } = state.group;
  if (state.group.adopting.length === 0 || (watch !== 'watched' && watch !== 'destroying')) return;
  const { clock, instances, observes } = state.runtime;
  const seen = observes ? await instances.byIds(state.group.adopting) : await tagAsOurs(state);
  if (state.group.adopting.length === 0) return;
  const { adopting, id } = state.group;
  const now = clock.now();
  // Before a group's first reconcile pass, only the records of this adoption are valid. Any other record is left over from an
  // earlier group whose DynamoDB item was deleted.
  const isOwn = ({ adoptedUnder }: InstanceRecord) =>
    state.group.status.revision !== undefined ||
    (adoptedUnder !== undefined && adoptedUnder <= state.group.revision);
  const known = new Set((await state.runtime.store.instances(id)).filter(isOwn).map((record) => record.id));
  const found = seen
    .filter(({ id }) => !known.has(id))
    .map((instance) => adoptedRecord(state, instance, now));
  const records = found.filter((record) => isLiveState(record.state));
  await saveMemberRecords(state, [...records, ...found.filter(holdsPlace)]);
  await publishEvents(
    state.runtime,
    records.map((record) => adoptedEvent(state, record, now)),
  );
  // In observe-only mode the instances stay listed for adoption, so that they are tagged once the control plane may write.
  if (observes) return;
  const since = state.group.adoptingSince ?? now;
  const unseen = adopting.filter((instance) => !seen.some((shown) => shown.id === instance));
  const left = now - since < MAX_READ_LAG_MS ? unseen : [];
  await saveGroupRecord(state, { adopting: left, adoptingSince: left.length > 0 ? since : undefined }, true);
};

/** Whether an instance that is shutting down still occupies a pet's logical ID, which is free only once the instance is terminated. */
const holdsPlace = ({ state, logicalId }: InstanceRecord): boolean =>
  state === 'shutting-down' && logicalId !== undefined;

/**
 * Adds this control plane's tag to the instances to adopt. If one has another owner by now, the rest are still adopted.
 * @returns the instances that the tagging call saw. A second read could show more, which would not be tagged.
 */
const tagAsOurs = async (state: PassState): Promise<readonly InstanceDescription[]> => {
  const { adopting, id } = state.group;
  const { instances, stack } = state.runtime;
  try {
    return await instances.adopt(adopting, state.revision.spec.configHash);
  } catch (error) {
    if (!(error instanceof RefusedError)) throw error;
    await publishPassEvent(state, 'group.refused', error.message, { what: 'adoption' });
    const lost = (await instances.byIds(adopting)).filter(
      ({ tags }) => tags[GROUP_TAG] !== id || (tags[STACK_TAG] !== undefined && tags[STACK_TAG] !== stack),
    );
    // If no instance has another owner, the refusal means a missing permission. The pass fails, so that it does not launch
    // duplicates of the instances to adopt.
    if (lost.length === 0) throw error;
    return keepOthers(state, lost);
  }
};

const keepOthers = async (
  state: PassState,
  lost: readonly InstanceDescription[],
): Promise<readonly InstanceDescription[]> => {
  const left = state.group.adopting.filter((chosen) => !lost.some((instance) => instance.id === chosen));
  await saveGroupRecord(
    state,
    { adopting: left, adoptingSince: left.length > 0 ? state.group.adoptingSince : undefined },
    true,
  );
  return left.length > 0 ? tagAsOurs(state) : [];
};

const adoptedEvent = ({ group, runtime }: PassState, { id }: InstanceRecord, now: Instant): GroupEvent =>
  runtime.observes
    ? groupEvent(now, 'group.observed', group.id, 'would tag it as a member', { instance: id })
    : groupEvent(now, 'instance.adopted', group.id, 'had the group’s tag and no other owner', {
        instance: id,
      });

/** Returns the record of an adopted instance. An instance with InfraKit's config hash `bootstrap` counts as up to date. */
const adoptedRecord = (state: PassState, instance: InstanceDescription, now: number): InstanceRecord => {
  const tagged = restoreSavedVolumeState(state.group, newMemberRecord(instance, 'adopted', now), now);
  const { allocation, configHash } = state.revision.spec;
  const record = {
    ...tagged,
    ...(tagged.configHash === BOOTSTRAP_CONFIG_HASH ? { configHash } : {}),
    adoptedUnder: state.group.revision,
  };
  const slot = allocation.kind === 'size' ? undefined : logicalIdOfInstance(instance, allocation.logicalIds);
  return slot === undefined ? record : { ...record, logicalId: slot };
};
