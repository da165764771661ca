import type { InstanceId, Instant } from '../../../core/base/ids.js';
import { FAR_FUTURE } from '../../../core/group/group-record.js';
import type { InstanceRecord } from '../../../core/member/instance.js';
import { isTransientSnapshotFailure } from '../../../core/member/member-snapshots.js';
import type { Plan } from '../../../core/plan.js';
import { isRolloutRunning } from '../../../core/rollout.js';
import type { DetachedSet } from '../../../core/volumes/snapshot-requests.js';
import {
  canSnapshot,
  type DueSnapshotSet,
  firstSnapshotDueAt,
  nextSnapshotListingAt,
  nextSnapshotSet,
  SNAPSHOT_FRESH_MS,
  snapshotsAfterListing,
} from '../../../core/volumes/snapshot-schedule.js';
import { petOfSnapshot } from '../../../core/volumes/snapshots.js';
import type { TakeSnapshotsOutcome } from '../../../ports/snapshots.js';
import { hasTimeBeforeDeadline, type PassState, publishPassEvent } from '../pass-state.js';
import { undefinedIfAwsCallFails } from '../unless-call-fails.js';
import { loadDetachedSets, openRequestOf, takeDetachedSets } from './detached-sets.js';
import { expireSnapshots, nextSnapshotExpiryAt } from './expire-snapshots.js';
import {
  activeSnapshotPolicy,
  newSetSearch,
  requestSnapshotSet,
  type SetSearch,
  SNAPSHOT_CALL_MS,
  saveMemberSnapshotState,
} from './member-sets.js';

const MAX_SETS = 20;
/**
 * The age at which a pending set of snapshots is first polled. Hardly any completes sooner, so the reconcile passes right after a
 * launch need no such call.
 */
const FIRST_POLL_MS = 10_000;
/** The delay before taking the snapshots that a reconcile pass had to skip because of its limit or its deadline. */
const NEXT_SETS_MS = 15_000;

const takesSets = ({ group, runtime }: PassState): boolean => group.watch === 'watched' && !runtime.observes;

/**
 * Returns the members whose removal needs a set: those that wait for one, and the pet that a rollout replaces next. That pet's set
 * is taken in advance, once, so that the waits of a rollout do not add up.
 */
const awaitedBy = ({ group: { rollout }, records }: PassState, { waits }: Plan): ReadonlySet<InstanceId> => {
  const awaited = waits.flatMap(({ reason, work }) => (reason === 'snapshot' && work.instances) || []);
  if (!isRolloutRunning(rollout)) return new Set(awaited);
  const queued = waits.find(
    ({ reason, work }) => work.cause === 'rollout' && (reason === 'budget' || reason === 'pace'),
  );
  const next = queued?.work.instances?.[0];
  const { losesData, readyAt = 0 } = records.find(({ id }) => id === next)?.snapshots ?? {};
  return new Set(
    next !== undefined && losesData && readyAt < rollout.startedAt ? [...awaited, next] : awaited,
  );
};

/** Returns the next snapshot set of each member. The sets that a user or a removal waits for come first. */
const nextSets = (
  state: PassState,
  plan: Plan,
  detached?: readonly DetachedSet[],
): readonly (DueSnapshotSet & { readonly member: InstanceRecord })[] => {
  const now = state.runtime.clock.now();
  const [policy, awaited] = [activeSnapshotPolicy(state), awaitedBy(state, plan)];
  return state.records
    .filter(canSnapshot)
    .flatMap((member) => {
      // A wait for a snapshot is ignored if this pass has just seen one complete, because the plan was made before that.
      const isAwaited = awaited.has(member.id) && now >= (member.snapshots?.readyAt ?? 0) + SNAPSHOT_FRESH_MS;
      const request = detached && openRequestOf(state, member.logicalId, detached);
      const set = nextSnapshotSet(member, { policy, request, isAwaited });
      return set ? { ...set, member } : [];
    })
    .sort((a, b) => Number(a.reason === 'scheduled') - Number(b.reason === 'scheduled') || a.at - b.at);
};

/**
 * Polls pending snapshots, takes those that are due, and deletes expired ones. It runs after the plan's actions, so that a call
 * that hangs delays no repair.
 */
export const takeAndExpireSnapshots = async (state: PassState, plan: Plan): Promise<void> => {
  if (!takesSets(state)) return;
  const wasFailing = state.records.some(({ snapshots }) => snapshots?.expiryAt !== undefined);
  await undefinedIfAwsCallFails(state, followPending(state));
  const [detached, search] = [await loadDetachedSets(state), newSetSearch(state)];
  const mayGoOn = await takeMemberSets(state, nextSets(state, plan, detached), search);
  const now = state.runtime.clock.now();
  for (const { at, request } of nextSets(state, plan, detached))
    if (request !== undefined)
      state.retryAt = Math.min(state.retryAt ?? FAR_FUTURE, at > now ? at : now + NEXT_SETS_MS);
  await takeDetachedSets(state, detached, search, { mayCall: mayGoOn });
  // A pass that is due again at once leaves the listing to that one, because a removal may be waiting.
  if (
    mayGoOn &&
    !plan.waits.some(({ reason }) => reason === 'snapshot' && (state.retryAt ?? FAR_FUTURE) <= now)
  )
    await expireSnapshots(state, { wasFailing });
};

/** @returns `false` if the pass has no time left, or EC2 throttles or does not answer. */
const takeMemberSets = async (
  state: PassState,
  sets: ReturnType<typeof nextSets>,
  search: SetSearch,
): Promise<boolean> => {
  const now = state.runtime.clock.now();
  for (const { member, ...set } of sets.filter(({ at }) => at <= now).slice(0, MAX_SETS))
    if (!hasTimeBeforeDeadline(state, SNAPSHOT_CALL_MS) || !(await takeSet(state, member, set, search)))
      return false;
  return true;
};

/**
 * Requests one snapshot set and records the answer. A user's request stays open while its call is throttled or unanswered, and the
 * call is repeated only if EC2 does not list its set.
 * @returns `false` if EC2 throttles or does not answer.
 */
const takeSet = async (
  state: PassState,
  member: InstanceRecord,
  set: DueSnapshotSet,
  search: SetSearch,
): Promise<boolean> => {
  const { id, logicalId, snapshots: { triedAt = 0 } = {} } = member;
  const { reason, request } = set;
  if (request !== undefined && triedAt >= request.at) {
    const listed = await search(request.set);
    if (listed === undefined) return false;
    const ids = listed.filter((it) => petOfSnapshot(it) === logicalId).map((it) => it.id);
    if (ids.length > 0) return recordAnswer(state, member, { ...set, at: triedAt }, { kind: 'taken', ids });
    if (!hasTimeBeforeDeadline(state, SNAPSHOT_CALL_MS)) return false;
  }
  const at = state.runtime.clock.now();
  await saveMemberSnapshotState(state, id, { triedAt: at });
  return recordAnswer(
    state,
    member,
    { ...set, at },
    await requestSnapshotSet(state, member, reason, request?.set),
  );
};

const recordAnswer = async (
  state: PassState,
  { id, logicalId, snapshots: { pending = [], failed: known } = {} }: InstanceRecord,
  { reason, request, at }: DueSnapshotSet,
  answer: TakeSnapshotsOutcome,
): Promise<boolean> => {
  const about = { instance: id };
  if (answer.kind === 'taken') {
    const { ids } = answer;
    await saveMemberSnapshotState(state, id, {
      pending: [...pending, { at, reason, ids }],
      // An accepted call ends a denial, a throttle or a silence. Any other failure stays until a set has completed.
      ...(known?.kind !== 'refused' && { failed: undefined }),
      ...(request && { manual: { at: request.at, ids } }),
    });
    if (reason !== 'scheduled')
      await publishPassEvent(
        state,
        'snapshot.taken',
        `${reason} set of ${logicalId}: ${ids.join(', ')}`,
        about,
      );
    return true;
  }
  const { kind } = answer;
  if (request !== undefined && isTransientSnapshotFailure(answer)) return kind !== 'later';
  await saveMemberSnapshotState(
    state,
    id,
    request
      ? { manual: { at: request.at, failure: answer.reason } }
      : { failed: { ...answer, since: known?.kind === kind ? known.since : at } },
  );
  if (request !== undefined || known === undefined)
    await publishPassEvent(
      state,
      'snapshot.failed',
      `${reason} set of ${logicalId}: ${answer.reason}`,
      about,
    );
  return kind !== 'later';
};

/**
 * Polls pending sets of snapshots by their IDs, including those of terminated members, and records those that have completed or
 * failed.
 */
const followPending = async (state: PassState): Promise<void> => {
  const { runtime, group } = state;
  const isOld = ({ at }: { readonly at: Instant }) => runtime.clock.now() - at >= FIRST_POLL_MS;
  const open = state.records.filter((it) => it.snapshots?.pending?.some(isOld));
  if (open.length === 0 || !hasTimeBeforeDeadline(state, SNAPSHOT_CALL_MS)) return;
  const ids = open.flatMap(({ snapshots }) => snapshots?.pending ?? []).flatMap((set) => set.ids);
  const listed = await runtime.snapshots.byIds(group.id, ids);
  const now = runtime.clock.now();
  for (const { id, logicalId = '', snapshots: before = {} } of open) {
    const after = snapshotsAfterListing(before, listed, now);
    await saveMemberSnapshotState(state, id, after);
    if (after.readyAt !== before.readyAt) state.retryAt = now;
    if (after.failed !== undefined && before.failed === undefined)
      await publishPassEvent(state, 'snapshot.failed', `a set of ${logicalId}: ${after.failed.reason}`, {
        instance: id,
      });
  }
};

/** Returns when a snapshot set or an expiry is due, or a pending set has to be polled again. */
export const nextReconcileTimeForSnapshots = (state: PassState, plan: Plan, now: Instant): Instant => {
  if (!takesSets(state)) return FAR_FUTURE;
  const awaited = awaitedBy(state, plan);
  const firsts = activeSnapshotPolicy(state)
    ? state.records
        .filter((it) => canSnapshot(it) && it.snapshots?.since === undefined)
        .map(firstSnapshotDueAt)
    : [];
  const polls = state.records.flatMap(({ id, snapshots }) =>
    (snapshots?.pending ?? []).map((set) => nextSnapshotListingAt(set, awaited.has(id), now)),
  );
  const sets = [...firsts, ...nextSets(state, plan).map(({ at }) => at)];
  return Math.min(
    FAR_FUTURE,
    ...polls,
    nextSnapshotExpiryAt(state, now),
    ...sets.map((at) => (at > now ? at : now + NEXT_SETS_MS)),
  );
};
