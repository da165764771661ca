import type { Instant } from '../../core/base/ids.js';
import { inFlight } from '../../core/base/in-flight.js';
import { type GroupEvent, groupEvent } from '../../core/group/group-event.js';
import { DIVERGED_AFTER_MS, groupState, isCurrent, storedFacts } from '../../core/state/group-state.js';
import { plural } from '../../core/text/plural.js';
import type { GroupSummary } from '../../ports/group-store.js';
import { type Metric, SWEEP_MS } from '../../ports/outbox.js';
import type { Runtime } from '../runtime.js';

/** If the sweep that is to publish `group.diverged` fails, a later one does so within this time. */
const PUBLISH_WITHIN_MS = 60 * 60_000;
const PUBLISH_AT_ONCE = 25;

/**
 * Publishes three fleet metrics; one each for blocked groups, stuck rollouts, lost quorums, late backups and expiring certificates while there are
 * any; and one per divergent group, with a final zero when it converges.
 */
export const publishMetrics = async (
  runtime: Runtime,
  groups: readonly GroupSummary[],
  now: Instant,
): Promise<void> => {
  const watched = groups.filter((group) => group.watch === 'watched');
  const divergent = watched.filter((group) => group.status.divergence > 0);
  const stuck = watched.filter((group) => isCurrent(group) && group.status.rollout?.stuck).length;
  const lost = watched.filter((group) => group.status.quorumLost !== undefined).length;
  const late = watched.filter(({ status }) => (status.backupLateAt ?? now) < now).length;
  const ending = watched.filter((group) => group.status.certificate !== undefined).length;
  const blocked = watched.filter((group) => stateOf(group, now).condition === 'blocked').length;
  // A churning group is converged much of the time, so its divergence alone would raise no alarm.
  const ages = watched
    .filter(({ status }) => status.divergence > 0 || status.churn?.since !== undefined)
    .map(({ status }) => now - Math.min(status.divergentSince ?? now, status.churn?.since ?? now));
  const metrics: Metric[] = [
    { name: 'GroupsDivergent', value: ages.length, unit: 'Count' },
    { name: 'OldestDivergenceSeconds', value: Math.round(Math.max(0, ...ages) / 1000), unit: 'Seconds' },
    {
      name: 'BreakersOpen',
      value: watched.filter((group) => group.breaker.openSince !== undefined).length,
      unit: 'Count',
    },
    ...(blocked === 0 ? [] : [{ name: 'GroupsBlocked', value: blocked, unit: 'Count' } satisfies Metric]),
    ...(lost === 0 ? [] : [{ name: 'QuorumsLost', value: lost, unit: 'Count' } satisfies Metric]),
    ...(late === 0 ? [] : [{ name: 'BackupsLate', value: late, unit: 'Count' } satisfies Metric]),
    ...(ending === 0 ? [] : [{ name: 'CertificatesEnding', value: ending, unit: 'Count' } satisfies Metric]),
    ...(stuck === 0 ? [] : [{ name: 'RolloutsStuck', value: stuck, unit: 'Count' } satisfies Metric]),
    ...divergent.map(
      (group): Metric => ({
        name: 'Divergence',
        value: group.status.divergence,
        unit: 'Count',
        group: group.id,
      }),
    ),
    ...watched
      .filter((group) => hasJustConverged(group, now))
      .map((group): Metric => ({ name: 'Divergence', value: 0, unit: 'Count', group: group.id })),
  ];
  runtime.metrics.publish(metrics, now);
  await publishDiverged(runtime, divergent, now);
};

/** Schedules run within their minute and may run twice (EventBridge User Guide), so the stored event prevents a duplicate. */
const publishDiverged = async (
  { store, bus }: Runtime,
  divergent: readonly GroupSummary[],
  now: Instant,
): Promise<void> => {
  const events = divergent.flatMap((group) => {
    const since = (group.status.divergentSince ?? now) + DIVERGED_AFTER_MS;
    return since <= now && now < since + PUBLISH_WITHIN_MS ? [divergedEvent(group, since, now)] : [];
  });
  const first: GroupEvent[] = [];
  await inFlight(PUBLISH_AT_ONCE, events, async (event) => {
    if (await store.putEventOnce(event)) first.push(event);
  });
  if (first.length > 0) await bus.publish(first);
};

const hasJustConverged = (group: GroupSummary, now: Instant): boolean => {
  const until = group.status.divergentUntil;
  return until !== undefined && now - until < SWEEP_MS;
};

export const stateOf = (group: GroupSummary, now: Instant) =>
  groupState(storedFacts(group, group.openOrders, undefined), now);

/** The event names the state that `holdfast status` shows, where that says more than "diverged". */
const divergedEvent = (group: GroupSummary, at: Instant, now: Instant) => {
  const { name, condition, why } = stateOf(group, now);
  const reasons = group.status.reasons.slice(0, 5).join('; ') || 'not converged';
  const cause = condition === 'blocked' && name !== 'diverged' ? `${name}: ${why}` : reasons;
  return groupEvent(
    at,
    'group.diverged',
    group.id,
    `for ${plural(DIVERGED_AFTER_MS / 60_000, 'minute')}: ${cause}`,
  );
};
