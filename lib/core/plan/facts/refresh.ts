import type { Instant } from '../../base/ids.js';
import { type Now, reached } from '../../base/plan-clock.js';
import { lacksQuorum } from '../../cluster/quorum-history.js';
import { freezeInForce } from '../../group/freeze.js';
import type { GroupRecord } from '../../group/group-record.js';
import { closedWindow } from '../../group/holding.js';
import type { MaintenanceState } from '../../group/observation.js';
import { terminatesInstance } from '../../order.js';
import { originOf } from '../../revision/origin.js';
import { isHeld, isRolling } from '../../rollout.js';
import type { Situation } from './situation.js';

/** The delay before a failed `Refresh` is retried. */
const RETRY_MS = 3_600_000;

export interface RefreshState {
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
export const refreshState = (
  group: Refreshed,
  refreshSeconds: number,
  window: MaintenanceState | undefined,
  now: Now,
): RefreshState => {
  const due = lookedUpAt(group) + refreshSeconds * 1000;
  const waitsFor = reached(now, due) ? whyNot(group, window, now) : undefined;
  return { due, ...(waitsFor === undefined ? {} : { waitsFor }) };
};

/** If the record lacks this time, it is the time of the last commit that replaced the instances. */
export const lookedUpAt = ({ lookedUp, history }: Pick<GroupRecord, 'lookedUp' | 'history'>): Instant =>
  lookedUp?.at ??
  history.find(
    (entry, index) => originOf(entry) === 'restart' || history[index + 1]?.configHash !== entry.configHash,
  )?.at ??
  0;

const whyNot = (group: Refreshed, window: MaintenanceState | undefined, now: Now): string | undefined => {
  const freeze = freezeInForce(group, now);
  if (freeze !== undefined) return `frozen: ${freeze.reason}`;
  const { rollout } = group;
  if (isHeld(rollout)) return `its last rollout is ${rollout.status}`;
  if (isRolling(rollout)) return 'a rollout is under way';
  if (group.breaker.openSince !== undefined) return 'the breaker is open';
  if (lacksQuorum(group.status)) return 'its quorum is lost';
  const closed = closedWindow(window, now);
  if (closed !== undefined) return closed.why;
  // An instance that starts after the refresh would count as up to date, whatever its image.
  if (!group.orders.every(terminatesInstance)) return 'instances are being launched';
  const { triedAt = Number.NEGATIVE_INFINITY, why } = group.lookedUp ?? {};
  return reached(now, triedAt + RETRY_MS) ? undefined : why;
};

/** Whether image names are to be resolved again now. */
export const refreshesNow = ({ spec, group, observed, now }: Situation): boolean => {
  if (spec.refreshSeconds === undefined || group.watch !== 'watched') return false;
  const { due, waitsFor } = refreshState(group, spec.refreshSeconds, observed.window, now);
  return now.reached(due) && waitsFor === undefined;
};
