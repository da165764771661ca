import type { RepairBreaker } from '../../../core/group/group-record.js';
import { type PassState, publishPassEvent } from '../pass-state.js';

/**
 * Publishes an event if the group's circuit breaker has opened or closed. Call it with every write of the breaker's state, because
 * the next write no longer sees the transition.
 */
export const publishBreakerChange = async (
  state: PassState,
  was: RepairBreaker,
  is: RepairBreaker,
): Promise<void> => {
  if (was.openSince === undefined && is.openSince !== undefined)
    await publishPassEvent(state, 'breaker.tripped', is.reason ?? 'tripped');
  if (was.openSince !== undefined && is.openSince === undefined)
    await publishPassEvent(state, 'breaker.closed', 'few enough failures in the last 10 minutes');
};
