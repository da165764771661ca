/** Takes snapshots of the volumes of pets that have no instance. Nothing writes to those, so they are consistent with each other. */

import { contentHash } from '../../../core/base/content-hash.js';
import type { Instant } from '../../../core/base/ids.js';
import { FAR_FUTURE } from '../../../core/group/group-record.js';
import { isLiveMember, MAX_READ_LAG_MS } from '../../../core/member/instance.js';
import { isTransientSnapshotFailure } from '../../../core/member/member-snapshots.js';
import { truncateText } from '../../../core/text/issue-path.js';
import {
  type DetachedSet,
  detachedSetDueAt,
  detachedSince,
  type PetSnapshotFacts,
  petSnapshotFacts,
  snapshotRequestProgress,
} from '../../../core/volumes/snapshot-requests.js';
import {
  SET_GAP_MS,
  SNAPSHOT_REQUEST_TTL_MS,
  type SnapshotSetRequest,
} from '../../../core/volumes/snapshot-schedule.js';
import { snapshotSetName } from '../../../core/volumes/snapshots.js';
import type { VolumeRecord } from '../../../core/volumes/volume.js';
import type { TakeSnapshotsOutcome } from '../../../ports/snapshots.js';
import { hasTimeBeforeDeadline, type PassState, publishPassEvent } from '../pass-state.js';
import { undefinedIfAwsCallFails } from '../unless-call-fails.js';
import {
  activeSnapshotPolicy,
  LONGEST_SNAPSHOT_FAILURE,
  type SetSearch,
  SNAPSHOT_CALL_MS,
} from './member-sets.js';

/** The delay before a refused call is repeated. It is below `FAILURE_SERIES_TTL_MS`, so that `holdfast status` names a denial. */
const RETRY_MS = 3 * 60_000;

const factsOf = (
  state: PassState,
  slot: string | undefined,
  sets: readonly DetachedSet[],
): PetSnapshotFacts =>
  petSnapshotFacts(slot, { members: state.records, group: state.group, revision: state.revision, sets });

const unexpiredRequests = ({ group, runtime }: PassState): readonly SnapshotSetRequest[] =>
  (group.setRequests ?? []).filter(({ at }) => runtime.clock.now() < at + SNAPSHOT_REQUEST_TTL_MS);

/** Returns the oldest of the users' requests that this pet has yet to serve. */
export const openRequestOf = (
  state: PassState,
  pet: string | undefined,
  sets: readonly DetachedSet[],
): SnapshotSetRequest | undefined =>
  unexpiredRequests(state).find(
    (it) =>
      (it.slot ?? pet) === pet && snapshotRequestProgress(it, factsOf(state, pet, sets)).kind === 'open',
  );

/** Returns the declared pets that have volumes, and no live instance. */
const petsWithoutInstance = ({ group, records, revision }: PassState): readonly string[] => {
  const { allocation } = revision.spec;
  if (allocation.kind === 'size' || revision.volumes === undefined) return [];
  const live = new Set(records.filter(isLiveMember).map(({ logicalId }) => logicalId));
  const withVolumes = new Set(group.volumes?.map(({ slot }) => slot));
  return allocation.logicalIds.filter((slot) => withVolumes.has(slot) && !live.has(slot));
};

/** Reads the stored sets, unless this pass can take none, as in an ordinary replacement. */
export const loadDetachedSets = async (state: PassState): Promise<readonly DetachedSet[]> => {
  const { runtime, group, revision } = state;
  const isDue = (slot: string) =>
    (detachedSetDueAt(factsOf(state, slot, [])) ?? FAR_FUTURE) <= runtime.clock.now();
  const isNeeded =
    (revision.volumes !== undefined && unexpiredRequests(state).length > 0) ||
    (activeSnapshotPolicy(state) !== undefined && petsWithoutInstance(state).some(isDue));
  return isNeeded ? runtime.store.detachedSets(group.id) : [];
};

/** Returns the set that a pet without an instance needs next, and when its calls are due. */
const nextSetOf = (
  state: PassState,
  slot: string,
  sets: readonly DetachedSet[],
): { readonly set: DetachedSet; readonly at: Instant; readonly isInDoubt: boolean } | undefined => {
  const facts = factsOf(state, slot, sets);
  const request = openRequestOf(state, slot, sets);
  const dueAt = request?.at ?? (activeSnapshotPolicy(state) && detachedSetDueAt(facts));
  if (dueAt === undefined) return undefined;
  const name =
    request?.set ??
    snapshotSetName(
      'replacement',
      contentHash([state.group.id, slot, detachedSince(facts) ?? 0]).slice(0, 12),
    );
  const { detached: last } = facts;
  const isRepeated = last?.name === name;
  const pause = isRepeated && last.failure !== undefined ? RETRY_MS : SET_GAP_MS;
  return {
    set: isRepeated ? last : { slot, name, triedAt: 0, request: request?.at, ids: [] },
    at: Math.max(dueAt, (last?.triedAt ?? 0) + pause),
    isInDoubt: isRepeated && last.failure === undefined,
  };
};

/** Takes the sets that are due, and schedules a pass for the others. No launch waits for them. */
export const takeDetachedSets = async (
  state: PassState,
  stored: readonly DetachedSet[],
  search: SetSearch,
  { mayCall }: { readonly mayCall: boolean },
): Promise<void> => {
  const { runtime, group, revision } = state;
  const { allocation } = revision.spec;
  const declared: ReadonlySet<string> = new Set(allocation.kind === 'size' ? [] : allocation.logicalIds);
  let sets = stored.filter(({ slot }) => declared.has(slot));
  const save = (set: DetachedSet) => {
    sets = [...sets.filter(({ slot }) => slot !== set.slot), set];
    return runtime.store.putDetachedSets(group.id, sets);
  };
  let canGoOn = mayCall;
  for (const slot of petsWithoutInstance(state)) {
    const due = nextSetOf(state, slot, sets);
    const { volumes } = factsOf(state, slot, sets);
    canGoOn &&= hasTimeBeforeDeadline(state, SNAPSHOT_CALL_MS);
    if (canGoOn && due !== undefined && due.at <= runtime.clock.now() && areAtRest(state, volumes))
      canGoOn = await takeSet(state, due.set, volumes, {
        save,
        search: due.isInDoubt ? search : async () => [],
      });
    const next = nextSetOf(state, slot, sets)?.at;
    const now = runtime.clock.now();
    if (next !== undefined)
      state.retryAt = Math.min(
        state.retryAt ?? FAR_FUTURE,
        next > now ? next : now + pollDelayMs(now - next),
      );
  }
};

/** Returns the delay before an overdue set is looked at again. It grows, because a volume can stay attached for days. */
const pollDelayMs = (overdueMs: number): number => Math.min(RETRY_MS, Math.max(SET_GAP_MS, overdueMs / 4));

/** Whether separate snapshots of these volumes are consistent. An instance that is shutting down may still write to them. */
const areAtRest = ({ volumes: seen }: PassState, volumes: readonly VolumeRecord[]): boolean =>
  seen !== undefined &&
  (volumes.length === 1 ||
    !seen.some(({ id, state }) => state === 'in-use' && volumes.some((it) => it.id === id)));

/**
 * Takes a snapshot of each volume that has none in this set yet.
 * @returns `false` if EC2 throttles or does not answer.
 */
const takeSet = async (
  state: PassState,
  before: DetachedSet,
  volumes: readonly VolumeRecord[],
  { save, search }: { readonly save: (set: DetachedSet) => Promise<void>; readonly search: SetSearch },
): Promise<boolean> => {
  const { slot, name } = before;
  const listed = await search(name);
  if (listed === undefined) return false;
  const known = await undefinedIfAwsCallFails(
    state,
    state.runtime.snapshots.byIds(state.group.id, before.ids),
  );
  // A snapshot that EC2 has accepted but does not show yet would be taken twice.
  if (known?.length !== before.ids.length && state.runtime.clock.now() < before.triedAt + MAX_READ_LAG_MS)
    return false;
  const set = { ...before, triedAt: state.runtime.clock.now(), failure: undefined };
  await save(set);
  const ids: string[] = [];
  const what = `${name.split('/')[0]} set of ${slot}, which has no instance`;
  for (const volume of volumes) {
    const taken = [...(known ?? []), ...listed].find((it) => it.volume === volume.id);
    const answer = taken
      ? ({ kind: 'taken', ids: [taken.id] } as const)
      : await requestSnapshot(state, set, volume);
    if (answer.kind === 'taken') {
      ids.push(...answer.ids);
      continue;
    }
    const failure = isTransientSnapshotFailure(answer)
      ? undefined
      : truncateText(answer.reason, LONGEST_SNAPSHOT_FAILURE);
    await save({ ...set, ids, failure });
    if (failure !== undefined && before.failure === undefined)
      await publishPassEvent(state, 'snapshot.failed', `${what}: ${failure}`, { what: `${name}-${slot}` });
    return answer.kind !== 'later';
  }
  await save({ ...set, ids, isTaken: true });
  await publishPassEvent(state, 'snapshot.taken', `${what}: ${ids.join(', ')}`, { what: `${name}-${slot}` });
  return true;
};

const requestSnapshot = async (
  state: PassState,
  { slot, name }: DetachedSet,
  { id, at }: VolumeRecord,
): Promise<TakeSnapshotsOutcome> => {
  const { runtime, group } = state;
  const volume = state.volumes?.find((it) => it.id === id);
  if (!hasTimeBeforeDeadline(state, SNAPSHOT_CALL_MS))
    return { kind: 'later', reason: 'the pass has no time left' };
  if (volume !== undefined) return runtime.snapshots.takeOfVolume({ group: group.id, slot, name, volume });
  const kind = runtime.clock.now() < at + MAX_READ_LAG_MS ? 'busy' : 'refused';
  return { kind, reason: `${id} has lost its tags or no longer exists` };
};
