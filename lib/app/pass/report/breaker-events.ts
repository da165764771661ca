import type { RepairBreaker } from '../../../core/group/group-record.js';
import { type PassState, publishPassEvent } from '../pass-state.js';

/** Publishes that the breaker has opened or closed. Each write of the breaker needs this, since the next one no longer sees the change. */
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
