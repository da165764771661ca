/** Laws that every plan keeps. They know no feature: each asks the planner again, at another time or without obstacles. */

import { sizeLimitsInForce } from '../../../lib/app/window/limits-in-force.js';
import { maintenanceWindowState } from '../../../lib/app/window/maintenance.js';
import type { Instant } from '../../../lib/core/base/ids.js';
import { FAR_FUTURE, type GroupRecord, NO_BACKOFF } from '../../../lib/core/group/group-record.js';
import type { Observation } from '../../../lib/core/group/observation.js';
import { planGroup } from '../../../lib/core/plan/plan-group.js';
import type { Plan } from '../../../lib/core/plan.js';
import { isRolloutRunning } from '../../../lib/core/rollout.js';
import { isSameScalingState } from '../../../lib/core/scaling/load-changed.js';
import type { Revision } from '../../../lib/core/spec/group-spec.js';
import { comparableLines } from './exceptions.js';

/** The input of a plan at any time, while nothing happens. */
export interface Standstill {
  readonly group: GroupRecord;
  readonly revision: Revision;
  readonly observedAt: (now: Instant) => Observation;
}

/** Only windows, schedules and the launch turn change by themselves. */
export const observedLater =
  ({ spec }: Revision, { launchTurn = 0, ...observed }: Observation) =>
  (now: Instant): Observation => ({
    ...observed,
    window: maintenanceWindowState(spec.updating.maintenanceWindows, now),
    limits: sizeLimitsInForce(spec.scaling, now),
    ...(now < launchTurn && { launchTurn }),
  });

const planAt = ({ group, revision, observedAt }: Standstill, now: Instant): Plan =>
  planGroup(group, revision, observedAt(now), now);

/** A stop is repeated until EC2 shows it, and is polled for. */
const actionsOf = ({ actions, rollBack }: Plan): readonly string[] => [
  ...actions.flatMap(({ kind, reason }) => (kind === 'stop' ? [] : `${kind} (${reason})`)),
  ...(rollBack ? ['roll back'] : []),
];

/** Texts hold ages and counts, so only the names of problems are compared. */
const verdictOf = ({ problems, undone, breaker, converged, rollout }: Plan): string =>
  JSON.stringify({
    problems: [...problems.map(({ name }) => name), ...undone.flatMap(({ problem }) => problem ?? [])].sort(),
    isBreakerOpen: breaker.openSince !== undefined,
    converged,
    rollout: rollout?.status,
  });

const difference = (before: Plan, after: Plan): string | undefined => {
  if (actionsOf(after).length > 0) return `it would ${actionsOf(after).join(', ')}`;
  return verdictOf(before) === verdictOf(after)
    ? undefined
    : `${verdictOf(before)} becomes ${verdictOf(after)}`;
};

/** FIXED POINT: after a plan that asks for no immediate wake, a second plan on the stored result changes nothing. */
export const breaksFixedPoint = (stored: Standstill, plan: Plan, now: Instant): string | undefined => {
  const again = planAt(stored, now);
  if (!isSameScalingState(plan.scaled, again.scaled))
    return `${JSON.stringify(plan.scaled)} becomes ${JSON.stringify(again.scaled)}`;
  const [lines, linesAgain] = [plan, again].map(comparableLines);
  return difference(plan, again) ?? (lines === linesAgain ? undefined : `"${lines}" becomes "${linesAgain}"`);
};

const HORIZON_MS = 40 * 86_400_000;

/** TIMER: without new input, no plan acts or changes its problems before the timer. `isWoken`: the sweep wakes the group at that time. */
export const breaksTimer = (
  stored: Standstill,
  plan: Plan,
  now: Instant,
  timer: Instant,
  isWoken: (at: Instant) => boolean = () => false,
): string | undefined => {
  const last = Math.max(now, Math.min(timer - 1, now + HORIZON_MS));
  // A window may open and close again before the last moment.
  for (const at of [now + Math.floor((last - now) / 7), last]) {
    if (isWoken(at)) return undefined;
    const why = difference(plan, planAt(stored, at));
    const due = timer === FAR_FUTURE ? 'it has no timer' : `its timer is ${timer - now} ms ahead`;
    if (why !== undefined) return `${due}, but after ${at - now} ms ${why}`;
  }
  return undefined;
};

/**
 * ACCOUNTED FOR: every member that is due, and every empty place, has an action or a wait. A member is due if a plan without any
 * obstacle would remove it.
 */
export const breaksAccount = (
  { group, revision, observedAt }: Standstill,
  plan: Plan,
  now: Instant,
): string | undefined => {
  if (group.watch !== 'watched') return undefined;
  const {
    window: _,
    launchTurn: __,
    launchCheck: ___,
    kept: ____,
    totals: _____,
    ...observed
  } = observedAt(now);
  const free = planGroup(
    {
      ...group,
      freeze: undefined,
      fleetFreeze: undefined,
      adopting: [],
      aside: group.aside?.filter(({ as }) => as !== 'protected'),
      breakerOverrideUntil: FAR_FUTURE,
      backoff: NO_BACKOFF,
      fallbackBackoff: undefined,
      noRoom: [],
      scaled: plan.scaled,
      // The new members of a rollout that this plan ends have another grace. After an action, the next pass applies it at once.
      ...(plan.rollout &&
        !isRolloutRunning(plan.rollout) &&
        plan.actions.length === 0 && { rollout: plan.rollout }),
    },
    revision,
    observed,
    now,
  );
  const named = new Set([
    ...plan.actions.flatMap((action) => (action.kind === 'launch' ? [] : action.instance)),
    ...plan.waits.flatMap(({ work }) => work.instances ?? []),
  ]);
  // A scale-in may choose other members, and counts those that it has not chosen yet.
  const scalesIn =
    plan.actions.some(({ kind }) => kind === 'destroy') ||
    plan.waits.some(({ work }) => work.cause === 'surplus');
  for (const action of free.actions)
    if (
      (action.kind === 'destroy' || action.kind === 'stand-by') &&
      !named.has(action.instance) &&
      !(scalesIn && plan.counts.instances > plan.counts.declared)
    )
      return `${action.instance} is due (${action.reason}), and has neither an action nor a wait`;
  const launches = [
    ...plan.actions.map((action) =>
      action.kind === 'launch' ? action.count : Number(action.kind === 'start'),
    ),
    ...plan.waits.map(({ work }) => (work.kind === 'launch' ? work.count : 0)),
    ...group.orders.map((order) => (order.kind === 'launch' ? order.count : 0)),
  ].reduce((sum, count) => sum + count, 0);
  const { declared, instances } = plan.counts;
  // A pet that is set aside keeps its place.
  const aside = revision.spec.allocation.kind === 'size' ? 0 : plan.members.standby + plan.members.stopped;
  const empty = declared - (instances - plan.members.leaving) - aside;
  return launches < empty ? `${empty} places are empty, and ${launches} are launched or wait` : undefined;
};
