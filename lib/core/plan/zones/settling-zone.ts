import type { InstanceId, Instant } from '../../base/ids.js';
import { instantOf, type Now, reached } from '../../base/plan-clock.js';
import type { ZoneFailure } from '../../group/zone-failure.js';
import { deferred, type Wait, wait } from '../../wait.js';

/** Recovered members keep their stand-ins until their zone has been stable for this long. */
const STABLE_MS = 15 * 60_000;

/** The record of a zone with recovered members; `undefined` once it is stable. Each failure and each recovery restarts the time. */
export const stillSettling = (
  before: ZoneFailure['settling'],
  failing: number,
  now: Now,
): ZoneFailure['settling'] => {
  const settling = before?.failing === failing ? before : { failing, since: instantOf(now) };
  return reached(now, stableAt(settling)) ? undefined : settling;
};

const stableAt = ({ failing, since }: NonNullable<ZoneFailure['settling']>): Instant =>
  failing < 2 ? since + STABLE_MS : Number.POSITIVE_INFINITY;

/** The scale-in that waits for a stable zone. */
export const settlingWaits = (
  zone: { readonly stored: ZoneFailure; readonly uncounted: ReadonlySet<InstanceId> } | undefined,
): readonly Wait[] => {
  const settling = zone?.stored.settling;
  if (zone === undefined || settling === undefined) return [];
  const count = zone.uncounted.size - settling.failing;
  const why = `the stand-ins stay until ${zone.stored.zone} has been stable for ${STABLE_MS / 60_000} minutes`;
  const work = { kind: 'terminate', cause: 'surplus', count, what: `destroy ${count} more` } as const;
  return [wait(work, deferred('zone-unstable', why, { until: stableAt(settling) }))];
};
