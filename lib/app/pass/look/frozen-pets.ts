import type { Instant } from '../../../core/base/ids.js';
import { freezeInForce } from '../../../core/group/freeze.js';
import { FAR_FUTURE } from '../../../core/group/group-record.js';
import { isLiveMember } from '../../../core/member/instance.js';
import { SWEEP_PERIOD_MS } from '../../../ports/outbox.js';
import type { PassState } from '../pass-state.js';

/**
 * Returns when to check a pet again that is booting during a frozen rollout. Nothing else would notice it in time: the rollout's
 * state machine sleeps for minutes, and the periodic sweep sees no change in an unregistered pet. After `HealthTimeout`, the state
 * machine's steps are frequent enough.
 */
export const nextCheckOfPetBootingInFreeze = (
  { group, records, revision }: PassState,
  now: Instant,
): Instant => {
  if (freezeInForce(group, now) === undefined) return FAR_FUTURE;
  const bootMs = revision.spec.updating.healthTimeoutSeconds * 1000;
  const isBooting = records.some(
    (it) => it.proving && it.logicalId && isLiveMember(it) && !it.everHealthy && now < it.launchedAt + bootMs,
  );
  return isBooting ? now + SWEEP_PERIOD_MS / 2 : FAR_FUTURE;
};
