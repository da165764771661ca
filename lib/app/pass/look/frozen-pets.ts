import type { Instant } from '../../../core/base/ids.js';
import { freezeInForce } from '../../../core/group/freeze.js';
import { FAR_FUTURE } from '../../../core/group/group-record.js';
import { isLiveMember } from '../../../core/member/instance.js';
import { SWEEP_PERIOD_MS } from '../../../ports/outbox.js';
import type { PassState } from '../pass-state.js';

/**
 * When to check a frozen rollout's booting pet again. The state machine sleeps for minutes, and the sweep sees no change in a pet that
 * is not registered yet. After `HealthTimeout`, the machine's steps suffice.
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
