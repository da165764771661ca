import type { Instant } from '../base/ids.js';
import type { GroupStatus } from '../group/group-status.js';

/** The sweep samples the divergence once a minute, so a group's own alarm can miss a shorter pause. */
const UNSEEN_PAUSE_MS = 60_000;

type Times = Pick<GroupStatus, 'divergentSince' | 'divergentUntil' | 'relapsingSince'>;

/** Returns the next `relapsingSince`. It outlasts a divergence, and is dropped when the next one begins after a real pause. */
export const relapsingSince = (before: Times, isDivergent: boolean, now: Instant): Instant | undefined => {
  if (!isDivergent) return before.relapsingSince ?? before.divergentSince;
  const continues =
    before.divergentSince !== undefined || now - (before.divergentUntil ?? 0) <= UNSEEN_PAUSE_MS;
  return continues ? before.relapsingSince : undefined;
};
