import type { Instant } from '../../base/ids.js';
import { type ClockOrInstant, hasReached } from '../../base/plan-clock.js';
import { lacksQuorum } from '../../cluster/quorum-history.js';
import { freezeInForce } from '../../group/freeze.js';
import type { GroupRecord } from '../../group/group-record.js';
import { closedWindowBlocker } from '../../group/holding.js';
import type { MaintenanceWindowState } from '../../group/observation.js';
import { terminatesInstance } from '../../order.js';
import { revisionOriginOf } from '../../revision/origin.js';
import { isRolloutRunning, isRolloutSuspended } from '../../rollout.js';
import type { PlanSituation } from './situation.js';

/** The delay before a failed `Refresh` is retried. */
const RETRY_MS = 3_600_000;

export interface ImageRefreshState {
  /** When image names are next resolved. */
  readonly due: Instant;
  /** Why an overdue refresh has not run. */
  readonly waitsFor?: string;
}

type Refreshed = Pick<
  GroupRecord,
  'lookedUp' | 'history' | 'rollout' | 'breaker' | 'freeze' | 'fleetFreeze' | 'status' | 'orders'
>;

/** When a group's images are next resolved, and what delays that. A refresh can start a rollout, so it waits like one. */
export const imageRefreshState = (
  group: Refreshed,
  refreshSeconds: number,
  window: MaintenanceWindowState | undefined,
  now: ClockOrInstant,
): ImageRefreshState => {
  const due = imagesResolvedAt(group) + refreshSeconds * 1000;
  const waitsFor = hasReached(now, due) ? whyRefreshWaits(group, window, now) : undefined;
  return { due, ...(waitsFor === undefined ? {} : { waitsFor }) };
};

/**
 * Returns when the group's image names were last resolved. If the record lacks this time, it is the time of the last commit that
 * replaced the instances.
 */
export const imagesResolvedAt = ({ lookedUp, history }: Pick<GroupRecord, 'lookedUp' | 'history'>): Instant =>
  lookedUp?.at ??
  history.find(
    (entry, index) =>
      revisionOriginOf(entry) === 'restart' || history[index + 1]?.configHash !== entry.configHash,
  )?.at ??
  0;

const whyRefreshWaits = (
  group: Refreshed,
  window: MaintenanceWindowState | undefined,
  now: ClockOrInstant,
): string | undefined => {
  const freeze = freezeInForce(group, now);
  if (freeze !== undefined) return `frozen: ${freeze.reason}`;
  const { rollout } = group;
  if (isRolloutSuspended(rollout)) return `its last rollout is ${rollout.status}`;
  if (isRolloutRunning(rollout)) return 'a rollout is under way';
  if (group.breaker.openSince !== undefined) return 'the breaker is open';
  if (lacksQuorum(group.status)) return 'its quorum is lost';
  const closed = closedWindowBlocker(window, now);
  if (closed !== undefined) return closed.why;
  // The refresh waits for open launches, because an instance that starts after it would count as up to date even with the old
  // image.
  if (!group.orders.every(terminatesInstance)) return 'instances are being launched';
  const { triedAt = Number.NEGATIVE_INFINITY, why } = group.lookedUp ?? {};
  return hasReached(now, triedAt + RETRY_MS) ? undefined : why;
};

/** Whether image names are to be resolved again now. */
export const isImageRefreshDue = ({ spec, group, observed, now }: PlanSituation): boolean => {
  if (spec.refreshSeconds === undefined || group.watch !== 'watched') return false;
  const { due, waitsFor } = imageRefreshState(group, spec.refreshSeconds, observed.window, now);
  return now.reached(due) && waitsFor === undefined;
};
