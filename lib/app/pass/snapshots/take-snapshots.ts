import type { InstanceId, Instant } from '../../../core/base/ids.js';
import { freezeInForce } from '../../../core/group/freeze.js';
import { FAR_FUTURE } from '../../../core/group/group-record.js';
import type { InstanceRecord } from '../../../core/member/instance.js';
import type { Plan } from '../../../core/plan.js';
import {
  canSnapshot,
  type DueSnapshotSet,
  firstSnapshotDueAt,
  nextSnapshotListingAt,
  nextSnapshotSet,
  SNAPSHOT_FRESH_MS,
  SNAPSHOT_REQUEST_TTL_MS,
  snapshotsAfterListing,
} from '../../../core/volumes/snapshot-schedule.js';
import { expiredSnapshots, type SnapshotDescription } from '../../../core/volumes/snapshots.js';
import { hasTimeBeforeDeadline, type PassState, publishPassEvent } from '../pass-state.js';
import { undefinedIfAwsCallFails } from '../unless-call-fails.js';
import {
  activeSnapshotPolicy,
  requestSnapshotSet,
  SNAPSHOT_CALL_MS,
  saveMemberSnapshotState,
} from './member-sets.js';

const MAX_SETS = 20;
/**
 * The age at which a pending set of snapshots is first polled. Hardly any completes sooner, so the reconcile passes right after a
 * launch need no such call.
 */
const FIRST_LISTING_MS = 10_000;
/** The delay before taking the snapshots that a reconcile pass had to skip because of its limit or its deadline. */
const NEXT_SETS_MS = 15_000;

/**
 * The interval at which a failed deletion of expired snapshots is retried. It is below `FAILURE_SERIES_TTL_MS`, so that `holdfast
 * status` keeps showing the failing call.
 */
const EXPIRY_RETRY_MS = 3 * 60_000;

/** A policy may hold single snapshots, so an expiry ends only after this many denials. */
const MAX_DENIALS = 10;

const wasDenied = ({ runtime }: PassState, call: string): boolean =>
  runtime.failures.soFar().some(({ action, kind }) => action === call && kind === 'denied');

const takesSets = ({ group, runtime }: PassState): boolean => group.watch === 'watched' && !runtime.observes;

const awaitedBy = ({ waits }: Plan): ReadonlySet<InstanceId> =>
  new Set(waits.flatMap(({ reason, work }) => (reason === 'snapshot' && work.instances) || []));

/** Returns the next snapshot set of each member. The sets that a user or a removal waits for come first. */
const nextSets = (
  state: PassState,
  plan: Plan,
): readonly (DueSnapshotSet & { readonly member: InstanceRecord })[] => {
  const now = state.runtime.clock.now();
  const requests = (state.group.setRequests ?? []).filter(({ at }) => now < at + SNAPSHOT_REQUEST_TTL_MS);
  const [policy, awaited] = [activeSnapshotPolicy(state), awaitedBy(plan)];
  return state.records
    .filter(canSnapshot)
    .flatMap((member) => {
      // A wait for a snapshot is ignored if this pass has just seen one complete, because the plan was made before that.
      const isAwaited = awaited.has(member.id) && now >= (member.snapshots?.readyAt ?? 0) + SNAPSHOT_FRESH_MS;
      const set = nextSnapshotSet(member, { policy, requests, isAwaited });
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
  const listing = await undefinedIfAwsCallFails(state, followPending(state));
  const now = state.runtime.clock.now();
  const due = nextSets(state, plan).filter(({ at }) => at <= now);
  for (const { member, ...set } of due.slice(0, MAX_SETS))
    if (!hasTimeBeforeDeadline(state, SNAPSHOT_CALL_MS) || !(await takeSet(state, member, set))) return;
  if (listing !== undefined) await expireSets(state, listing);
};

/**
 * Requests one snapshot set and records the answer.
 * @returns `false` if EC2 throttles or does not answer.
 */
const takeSet = async (
  state: PassState,
  member: InstanceRecord,
  { reason, request }: DueSnapshotSet,
): Promise<boolean> => {
  const { id, logicalId, snapshots: { pending = [], failure: known } = {} } = member;
  const at = state.runtime.clock.now();
  await saveMemberSnapshotState(state, id, { triedAt: at });
  const answer = await requestSnapshotSet(state, member, reason, request?.set);
  if (answer.kind === 'taken') {
    const { ids } = answer;
    const hadCallFailed = member.snapshots?.deniedSince !== undefined || member.snapshots?.isTransient;
    await saveMemberSnapshotState(state, id, {
      pending: [...pending, { at, reason, ids }],
      // An accepted call ends a denial, a throttle or a silence. Any other failure stays until a set has completed.
      ...(hadCallFailed && { failure: undefined, isTransient: undefined, deniedSince: undefined }),
      ...(request && { manual: { at: request.at } }),
    });
    if (reason !== 'scheduled')
      await publishPassEvent(state, 'snapshot.taken', `${reason} set of ${logicalId}: ${ids.join(', ')}`, {
        instance: id,
      });
    return true;
  }
  const failure = answer.reason;
  const isTransient = answer.kind === 'later' || undefined;
  const isDenied = !isTransient && wasDenied(state, 'ec2:CreateSnapshots');
  const deniedSince = isDenied ? (member.snapshots?.deniedSince ?? at) : undefined;
  await saveMemberSnapshotState(
    state,
    id,
    request ? { manual: { at: request.at, failure } } : { failure, isTransient, deniedSince },
  );
  if (request !== undefined || known === undefined)
    await publishPassEvent(state, 'snapshot.failed', `${reason} set of ${logicalId}: ${failure}`, {
      instance: id,
    });
  return answer.kind === 'refused';
};

/** The result of listing a group's snapshots, with the members whose old snapshots must now be checked for expiry. */
interface Listing {
  readonly listed: readonly SnapshotDescription[];
  readonly expiring: readonly InstanceRecord[];
}

/**
 * Polls pending sets of snapshots, including those of terminated members, and records those that have completed or failed. When a
 * scheduled set completes, its pet's old snapshots become due for expiry.
 */
const followPending = async (state: PassState): Promise<Listing | undefined> => {
  const { runtime, group } = state;
  const isOld = ({ at }: { readonly at: Instant }) => runtime.clock.now() - at >= FIRST_LISTING_MS;
  const repeated = state.records.filter(
    (it) => (it.snapshots?.expiryAt ?? FAR_FUTURE) <= runtime.clock.now(),
  );
  const open = state.records.filter((it) => it.snapshots?.pending?.some(isOld) || repeated.includes(it));
  if (open.length === 0 || !hasTimeBeforeDeadline(state, SNAPSHOT_CALL_MS)) return undefined;
  const slots = [...new Set(open.map(({ logicalId = '' }) => logicalId))];
  const listed = await runtime.snapshots.ofSets(group.id, { slots });
  const now = runtime.clock.now();
  const expiring: InstanceRecord[] = [];
  for (const member of open) {
    const { id, logicalId = '', snapshots: before = {} } = member;
    const after = snapshotsAfterListing(before, listed, now);
    await saveMemberSnapshotState(state, id, after);
    if (after.readyAt !== before.readyAt) state.retryAt = now;
    if (after.scheduledAt !== before.scheduledAt || repeated.includes(member)) expiring.push(member);
    if (after.failure !== undefined && before.failure === undefined)
      await publishPassEvent(state, 'snapshot.failed', `a set of ${logicalId}: ${after.failure}`, {
        instance: id,
      });
  }
  return { listed, expiring };
};

/**
 * Deletes the members' expired snapshots. After a failure only one member retries, which is enough for `holdfast status` to show
 * the failing call. The other members catch up when their next snapshots complete.
 */
const expireSets = async (state: PassState, { listed, expiring }: Listing): Promise<void> => {
  const wasFailing = state.records.some(({ snapshots }) => snapshots?.expiryAt !== undefined);
  let failed: InstanceRecord | undefined;
  for (const member of expiring) {
    const outcome = await deleteExpired(state, member.logicalId ?? '', listed, { wasFailing });
    if (outcome === 'failed' || outcome === 'denied') failed = member;
    if (outcome === 'failed' || outcome === 'stopped') break;
  }
  if (expiring.length === 0) return;
  const expiryAt = state.runtime.clock.now() + EXPIRY_RETRY_MS;
  for (const { id, snapshots } of state.records)
    if (id === failed?.id || snapshots?.expiryAt !== undefined)
      await saveMemberSnapshotState(state, id, { expiryAt: id === failed?.id ? expiryAt : undefined });
};

/** Deletes one pet's expired snapshots, and stops as soon as a user's command has changed the group. */
const deleteExpired = async (
  state: PassState,
  slot: string,
  listed: readonly SnapshotDescription[],
  { wasFailing }: { readonly wasFailing: boolean },
): Promise<'done' | 'denied' | 'stopped' | 'failed'> => {
  const { group, revision, runtime } = state;
  const policy = activeSnapshotPolicy(state);
  if (!policy || freezeInForce(group, runtime.clock.now()) || group.restores?.length) return 'stopped';
  // Snapshots that the spec names are kept, because a new pet needs them. They are excluded up front, so that they do not count
  // towards the limit on deletions.
  const staying = new Set(revision.volumes?.flatMap(({ snapshot }) => snapshot ?? []));
  const deleted = new Set<string>();
  let denials = 0;
  while (denials < MAX_DENIALS) {
    const expired = expiredSnapshots(policy, slot, listed, staying);
    const id = expired.find((it) => !deleted.has(it.id))?.id;
    if (id === undefined) break;
    if (!hasTimeBeforeDeadline(state, SNAPSHOT_CALL_MS)) return 'stopped';
    if ((await runtime.store.read(group.id))?.intent !== group.intent) return 'stopped';
    const answer = await runtime.snapshots.remove(id);
    if (answer.kind === 'taken') {
      runtime.log.info('a snapshot has expired', { group: group.id, snapshot: id });
      deleted.add(id);
      continue;
    }
    if (answer.kind === 'later') return 'failed';
    const isDenied = wasDenied(state, 'ec2:DeleteSnapshot');
    if (!isDenied || (!wasFailing && denials === 0))
      await publishPassEvent(state, 'snapshot.failed', `${id} has expired, but stays: ${answer.reason}`, {
        what: id,
      });
    if (isDenied) denials += 1;
    staying.add(id);
  }
  return denials > 0 ? 'denied' : 'done';
};

/** Returns when a snapshot set is due, or a pending one has to be listed again. */
export const nextReconcileTimeForSnapshots = (state: PassState, plan: Plan, now: Instant): Instant => {
  if (!takesSets(state)) return FAR_FUTURE;
  const awaited = awaitedBy(plan);
  const firsts = activeSnapshotPolicy(state)
    ? state.records
        .filter((it) => canSnapshot(it) && it.snapshots?.since === undefined)
        .map(firstSnapshotDueAt)
    : [];
  const listings = state.records.flatMap(({ id, snapshots }) =>
    (snapshots?.pending ?? []).map((set) => nextSnapshotListingAt(set, awaited.has(id), now)),
  );
  const expiries = state.records.flatMap(({ snapshots }) => snapshots?.expiryAt ?? []);
  const sets = [...firsts, ...nextSets(state, plan).map(({ at }) => at)];
  const repeats = expiries.map((at) => (at > now ? at : now + EXPIRY_RETRY_MS));
  return Math.min(
    FAR_FUTURE,
    ...listings,
    ...repeats,
    ...sets.map((at) => (at > now ? at : now + NEXT_SETS_MS)),
  );
};
