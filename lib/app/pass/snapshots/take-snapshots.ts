import type { InstanceId, Instant } from '../../../core/base/ids.js';
import { freezeInForce } from '../../../core/group/freeze.js';
import { FAR_AWAY } from '../../../core/group/group-record.js';
import type { InstanceRecord } from '../../../core/member/instance.js';
import type { Plan } from '../../../core/plan.js';
import {
  afterListing,
  canSnapshot,
  type DueSet,
  firstSetAt,
  listingAt,
  nextSet,
  SET_READY_MS,
  SET_REQUEST_MS,
} from '../../../core/volumes/snapshot-schedule.js';
import { expiredSnapshots, type SnapshotDescription } from '../../../core/volumes/snapshots.js';
import { hasTimeFor, type PassState, publishEvent } from '../pass-state.js';
import { unlessCallFails } from '../unless-call-fails.js';
import { requestSet, SNAPSHOT_CALL_MS, saveSnapshots, snapshotPolicy } from './member-sets.js';

const MAX_SETS = 20;
/** Hardly any set completes sooner, so the passes that follow a launch list none. */
const FIRST_LISTING_MS = 10_000;
/** The delay before the sets that a pass had no room or time for. */
const NEXT_SETS_MS = 15_000;

const takesSets = ({ group, runtime }: PassState): boolean => group.watch === 'watched' && !runtime.observes;

const awaitedBy = ({ waits }: Plan): ReadonlySet<InstanceId> =>
  new Set(waits.flatMap(({ reason, work }) => (reason === 'snapshot' && work.instances) || []));

/** The next set of each member. A user or a removal waits for the first ones. */
const nextSets = (
  state: PassState,
  plan: Plan,
): readonly (DueSet & { readonly member: InstanceRecord })[] => {
  const now = state.runtime.clock.now();
  const requests = (state.group.setRequests ?? []).filter(({ at }) => now < at + SET_REQUEST_MS);
  const [policy, awaited] = [snapshotPolicy(state), awaitedBy(plan)];
  return state.records
    .filter(canSnapshot)
    .flatMap((member) => {
      // The plan is older than a set that this pass has seen completed.
      const isAwaited = awaited.has(member.id) && now >= (member.snapshots?.readyAt ?? 0) + SET_READY_MS;
      const set = nextSet(member, { policy, requests, isAwaited });
      return set ? { ...set, member } : [];
    })
    .sort((a, b) => Number(a.reason === 'scheduled') - Number(b.reason === 'scheduled') || a.at - b.at);
};

/** Follows the pending sets, takes those that are due, and expires old ones. It follows the plan, so a call that hangs delays no repair. */
export const takeSnapshots = async (state: PassState, plan: Plan): Promise<void> => {
  if (!takesSets(state)) return;
  const expired = (await unlessCallFails(state, followPending(state))) ?? [];
  const now = state.runtime.clock.now();
  const due = nextSets(state, plan).filter(({ at }) => at <= now);
  for (const { member, ...set } of due.slice(0, MAX_SETS))
    if (!hasTimeFor(state, SNAPSHOT_CALL_MS) || !(await takeSet(state, member, set))) return;
  await deleteExpired(state, expired);
};

/** @returns `false` if EC2 throttles or does not answer. */
const takeSet = async (
  state: PassState,
  member: InstanceRecord,
  { reason, request }: DueSet,
): Promise<boolean> => {
  const { id, logicalId, snapshots: { pending = [], failure: known } = {} } = member;
  const at = state.runtime.clock.now();
  await saveSnapshots(state, id, { triedAt: at });
  const answer = await requestSet(state, member, reason, request?.set);
  if (answer.kind === 'taken') {
    const { ids } = answer;
    await saveSnapshots(state, id, {
      pending: [...pending, { at, reason, ids }],
      ...(request && { manual: { at: request.at } }),
    });
    if (reason !== 'scheduled')
      await publishEvent(state, 'snapshot.taken', `${reason} set of ${logicalId}: ${ids.join(', ')}`, {
        instance: id,
      });
    return true;
  }
  const failure = answer.reason;
  const isTransient = answer.kind === 'later' || undefined;
  await saveSnapshots(
    state,
    id,
    request ? { manual: { at: request.at, failure } } : { failure, isTransient },
  );
  if (request !== undefined || known === undefined)
    await publishEvent(state, 'snapshot.failed', `${reason} set of ${logicalId}: ${failure}`, {
      instance: id,
    });
  return answer.kind === 'refused';
};

/** Records the sets that have ended, also those of terminated members. @returns the snapshots that a completed scheduled set lets expire. */
const followPending = async (state: PassState): Promise<readonly SnapshotDescription[]> => {
  const { runtime, group } = state;
  const isOld = ({ at }: { readonly at: Instant }) => runtime.clock.now() - at >= FIRST_LISTING_MS;
  const open = state.records.filter(({ snapshots }) => snapshots?.pending?.some(isOld));
  if (open.length === 0 || !hasTimeFor(state, SNAPSHOT_CALL_MS)) return [];
  const slots = [...new Set(open.map(({ logicalId = '' }) => logicalId))];
  const listed = await runtime.snapshots.ofSets(group.id, { slots });
  const now = runtime.clock.now();
  const renewed = new Set<string>();
  for (const { id, logicalId = '', snapshots: before = {} } of open) {
    const after = afterListing(before, listed, now);
    await saveSnapshots(state, id, after);
    if (after.readyAt !== before.readyAt) state.retryAt = now;
    if (after.scheduledAt !== before.scheduledAt) renewed.add(logicalId);
    if (after.failure !== undefined && before.failure === undefined)
      await publishEvent(state, 'snapshot.failed', `a set of ${logicalId}: ${after.failure}`, {
        instance: id,
      });
  }
  const policy = snapshotPolicy(state);
  return [...renewed].flatMap((slot) => (policy ? expiredSnapshots(policy, slot, listed) : []));
};

/** The next completed set finds whatever is left, so a deletion is never retried. A user's command ends the deletions at once. */
const deleteExpired = async (state: PassState, expired: readonly SnapshotDescription[]): Promise<void> => {
  const { group, revision, runtime } = state;
  if (freezeInForce(group, runtime.clock.now()) || group.restores?.length) return;
  // A new pet of the group needs the snapshot that its document names.
  for (const { id } of expired.filter(
    (it) => !revision.volumes?.some(({ snapshot }) => snapshot === it.id),
  )) {
    if (!hasTimeFor(state, SNAPSHOT_CALL_MS)) return;
    if ((await runtime.store.read(group.id))?.intent !== group.intent) return;
    const answer = await runtime.snapshots.remove(id);
    if (answer.kind === 'taken')
      runtime.log.info('a snapshot has expired', { group: group.id, snapshot: id });
    else if (answer.kind === 'later') return;
    else
      await publishEvent(state, 'snapshot.failed', `${id} has expired, but stays: ${answer.reason}`, {
        what: id,
      });
  }
};

/** When a set is due, or a pending one has to be listed again. */
export const snapshotLookAt = (state: PassState, plan: Plan, now: Instant): Instant => {
  if (!takesSets(state)) return FAR_AWAY;
  const awaited = awaitedBy(plan);
  const firsts = snapshotPolicy(state)
    ? state.records.filter((it) => canSnapshot(it) && it.snapshots?.since === undefined).map(firstSetAt)
    : [];
  const listings = state.records.flatMap(({ id, snapshots }) =>
    (snapshots?.pending ?? []).map((set) => listingAt(set, awaited.has(id), now)),
  );
  const sets = [...firsts, ...nextSets(state, plan).map(({ at }) => at)];
  return Math.min(FAR_AWAY, ...listings, ...sets.map((at) => (at > now ? at : now + NEXT_SETS_MS)));
};
