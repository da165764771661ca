import type { Instant } from '../base/ids.js';
import type { GroupStatus } from '../group/group-status.js';

/** The longest pause of a divergence that a group's own alarm can miss, because the sweep samples it once a minute. */
const UNSEEN_PAUSE_MS = 60_000;

type Times = Pick<GroupStatus, 'divergentSince' | 'divergentUntil' | 'relapsingSince'>;

/**
 * Returns when an intermittent divergence first began. The time is kept after a divergence ends, and dropped if the next one begins
 * after a pause of more than a minute.
 */
export const intermittentDivergenceSince = (
  before: Times,
  isDivergent: boolean,
  now: Instant,
): Instant | undefined => {
  if (!isDivergent) return before.relapsingSince ?? before.divergentSince;
  const continues =
    before.divergentSince !== undefined || now - (before.divergentUntil ?? 0) <= UNSEEN_PAUSE_MS;
  return continues ? before.relapsingSince : undefined;
};
