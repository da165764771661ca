/** Finds the snapshot that `status` offers for a volume which a pet cannot use. */

import type { Cause } from '../../../core/problem/cause.js';
import { allFindings } from '../../../core/problem/lasting-problems.js';
import { volumesTaggedFor } from '../../../core/volumes/volume.js';
import { ListingCutError } from '../../../ports/listings.js';
import type { PassState } from '../pass-state.js';
import { SNAPSHOT_LISTING_MS } from '../snapshots/member-sets.js';
import { undefinedIfAwsCallFails } from '../unless-call-fails.js';

/** A listing can take minutes in a large account, so the problem keeps its result for this long. */
const LIST_AGAIN_MS = 15 * 60_000;

type VolumeCause = Cause<'volume-lost' | 'volume-conflict'>;

/**
 * Adds the newest completed snapshot of a volume that is lost, or stranded in another zone. A cluster's member gets none, because it
 * cannot be restored alone. A listing that fails or is cut adds nothing, and the advice then says where to look.
 */
export const addNewestSnapshotToCause = async <Given extends VolumeCause>(
  state: PassState,
  cause: Given,
): Promise<Given> => {
  const { group, revision, runtime, volumes = [] } = state;
  const volume = group.volumes?.find(({ id }) => id === cause.resource);
  if (volume === undefined || revision.quorum !== undefined) return cause;
  // Only a declared volume can be restored.
  if (!revision.volumes?.some(({ name }) => name === volume.name)) return cause;
  const isLost = cause.kind === 'volume-lost';
  // Another volume with the pet's tags may have newer data than any snapshot.
  if (isLost && volumesTaggedFor(volumes, volume.slot, volume.name).length > 0) return cause;
  const now = runtime.clock.now();
  const earlier = allFindings(group.status)
    .flatMap((it) => [it.cause, it.because])
    .filter((it): it is VolumeCause => it?.kind === cause.kind)
    .find(({ resource, listedAt = 0 }) => resource === volume.id && now < listedAt + LIST_AGAIN_MS);
  if (earlier !== undefined) {
    const { newestSnapshot, snapshotAt, listedAt } = earlier;
    return { ...cause, listedAt, ...(newestSnapshot && { newestSnapshot, snapshotAt }) };
  }
  const listed = await undefinedIfAwsCallFails(
    state,
    runtime.snapshots
      .ofSets(group.id, { forMs: SNAPSHOT_LISTING_MS })
      .catch((error: unknown) =>
        error instanceof ListingCutError ? ('cut' as const) : Promise.reject(error),
      ),
  );
  if (listed === 'cut') return cause;
  const own = (listed ?? []).filter((it) => it.volume === volume.id).sort((a, b) => b.at - a.at);
  const newest = own.find((it) => it.state === 'completed');
  // A pending snapshot is newer, so the next pass looks again.
  const isSettled = own[0]?.state !== 'pending';
  return {
    ...cause,
    ...(isSettled && { listedAt: now }),
    ...(newest && { newestSnapshot: newest.id, snapshotAt: newest.at }),
  };
};
