import type { Instant } from '../../../core/base/ids.js';
import { freezeInForce } from '../../../core/group/freeze.js';
import { FAR_FUTURE } from '../../../core/group/group-record.js';
import type { InstanceRecord } from '../../../core/member/instance.js';
import { expiredSnapshots, type SnapshotDescription } from '../../../core/volumes/snapshots.js';
import { ListingCutError } from '../../../ports/listings.js';
import { applyMemberEvents, hasTimeBeforeDeadline, type PassState, publishPassEvent } from '../pass-state.js';
import { undefinedIfAwsCallFails } from '../unless-call-fails.js';
import { activeSnapshotPolicy, SNAPSHOT_CALL_MS, SNAPSHOT_LISTING_MS } from './member-sets.js';

/**
 * The interval at which a failed deletion of expired snapshots is retried. It is below `FAILURE_SERIES_TTL_MS`, so that `holdfast
 * status` keeps showing the failing call.
 */
const EXPIRY_RETRY_MS = 3 * 60_000;
/** The pause between two parts of a listing that is too long for one pass. */
const LISTING_PAUSE_MS = 20_000;

/** A policy may hold single snapshots, so an expiry ends only after this many denials. */
const MAX_DENIALS = 10;

const scheduleExpiry = (state: PassState, at: (member: InstanceRecord) => Instant | undefined) =>
  applyMemberEvents(
    state,
    (it) => it.snapshots?.expiryAt !== undefined && { kind: 'snapshots', change: { expiryAt: at(it) } },
  );

const mayExpire = (state: PassState): boolean =>
  activeSnapshotPolicy(state) !== undefined &&
  !freezeInForce(state.group, state.runtime.clock.now()) &&
  !state.group.restores?.length;

/**
 * Deletes the expired snapshots of the pets whose scheduled set has completed, from one listing for the whole group. After a failed
 * deletion only one member retries, which is enough for `holdfast status` to show the failing call. The other members catch up when
 * their next snapshots complete.
 */
export const expireSnapshots = async (
  state: PassState,
  { wasFailing }: { readonly wasFailing: boolean },
): Promise<void> => {
  const { runtime, group } = state;
  const now = runtime.clock.now();
  const expiring = state.records.filter(({ snapshots }) => snapshots?.expiryAt !== undefined);
  if (!expiring.some(({ snapshots }) => (snapshots?.expiryAt ?? FAR_FUTURE) <= now)) return;
  if (!mayExpire(state)) return scheduleExpiry(state, () => undefined);
  if (!hasTimeBeforeDeadline(state, SNAPSHOT_CALL_MS)) return;
  const listing = runtime.snapshots
    .ofSets(group.id, { occasion: 'expiry', forMs: SNAPSHOT_LISTING_MS })
    .catch((error: unknown) => (error instanceof ListingCutError ? ('cut' as const) : Promise.reject(error)));
  const listed = await undefinedIfAwsCallFails(state, listing);
  if (listed === undefined || listed === 'cut') {
    const again = runtime.clock.now() + (listed === 'cut' ? LISTING_PAUSE_MS : EXPIRY_RETRY_MS);
    return scheduleExpiry(state, () => again);
  }
  let failed: InstanceRecord | undefined;
  for (const member of expiring) {
    const outcome = await deleteExpired(state, member.logicalId ?? '', listed, { wasFailing });
    if (outcome === 'failed' || outcome === 'denied') failed = member;
    if (outcome === 'failed' || outcome === 'stopped') break;
  }
  const again = runtime.clock.now() + EXPIRY_RETRY_MS;
  await scheduleExpiry(state, ({ id }) => (id === failed?.id ? again : undefined));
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
  if (!policy) return 'stopped';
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
    if (answer.kind === 'deleted') {
      runtime.log.info('a snapshot has expired', { group: group.id, snapshot: id });
      deleted.add(id);
      continue;
    }
    if (answer.kind === 'later') return 'failed';
    const isDenied = answer.kind === 'denied';
    if (!isDenied || (!wasFailing && denials === 0))
      await publishPassEvent(state, 'snapshot.failed', `${id} has expired, but stays: ${answer.reason}`, {
        what: id,
      });
    if (isDenied) denials += 1;
    staying.add(id);
  }
  return denials > 0 ? 'denied' : 'done';
};

/** Returns when the next expiry is due. */
export const nextSnapshotExpiryAt = ({ records }: PassState, now: Instant): Instant =>
  Math.min(
    ...records.map(({ snapshots: { expiryAt = FAR_FUTURE } = {} }) =>
      expiryAt > now ? expiryAt : now + LISTING_PAUSE_MS,
    ),
  );
