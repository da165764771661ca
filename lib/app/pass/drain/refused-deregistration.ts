/** Handles a deregistration that a target group refuses (docs/internals/protocol/members.md#refused-deregistrations). */

import type { InstanceId, Instant } from '../../../core/base/ids.js';
import { groupEvent } from '../../../core/group/group-event.js';
import { FAR_FUTURE } from '../../../core/group/group-record.js';
import type { GroupStatus } from '../../../core/group/group-status.js';
import { classifyMembers } from '../../../core/member/classify.js';
import type { InstanceRecord } from '../../../core/member/instance.js';
import { outOfServiceEntries } from '../../../core/member/set-aside.js';
import type { DeregistrationRefusal, DrainOrder } from '../../../core/order.js';
import { causeResource } from '../../../core/problem/cause.js';
import { findingByName } from '../../../core/problem/lasting-problems.js';
import { type Problem, sortProblemsWorstFirst } from '../../../core/problem/problem.js';
import { targetGroupName } from '../../../core/text/target-group-name.js';
import { readTargetGroups } from '../../health/read-target-groups.js';
import { registerMissingTargets } from '../../health/register-targets.js';
import { publishEvents } from '../../publish-events.js';
import { applyMemberEvents, type PassState, saveGroupRecord } from '../pass-state.js';

const DEREGISTRATION_PROBLEM = 'deregistration refused';
/**
 * The pause before a refused deregistration or drain is tried again. A member that was registered again passes its target groups'
 * health checks meanwhile.
 */
export const REFUSED_DRAIN_RETRY_MS = 120_000;
/** A refusal is reported once it has lasted this long, since throttling is usually brief. */
export const REFUSED_DRAIN_REPORT_DELAY_MS = 60_000;

export const deregistrationRefusalText = ({ targetGroup, why }: DeregistrationRefusal): string =>
  `target group ${targetGroupName(targetGroup)} refuses the deregistration: ${why}`;

/** The members that are in service, and whose termination can wait. */
export const membersWhoseTerminationCanWait = (
  { group, revision, runtime }: PassState,
  members: readonly InstanceRecord[],
): ReadonlySet<InstanceId> => {
  if (group.watch === 'destroying') return new Set();
  const named = new Set(group.destroying.map(({ instance }) => instance));
  const standings = classifyMembers(members, { ...group, orders: [] }, revision, runtime.clock.now());
  return new Set(
    standings
      .filter(({ service, member }) => service !== 'no' && member.leavingBy?.kind !== 'interruption')
      .map(({ member }) => member.id)
      .filter((id) => !named.has(id)),
  );
};

/** Returns the problem in the group's status about a refused deregistration, unless that target group is no longer declared. */
const knownRefusal = ({ group, revision }: PassState): Problem | undefined => {
  const problem = findingByName(group.status, DEREGISTRATION_PROBLEM);
  return revision.targetGroups?.includes(causeResource(problem?.cause) ?? '') ? problem : undefined;
};

const deregistrationPause = (state: PassState): Problem | undefined => {
  const problem = knownRefusal(state);
  return state.runtime.clock.now() < (problem?.cause?.retryAt ?? 0) ? problem : undefined;
};

/**
 * Returns the target groups with the one that last refused a deregistration first, so that a retry which is refused again leaves
 * the member in all the others.
 */
export const sortRefusingTargetGroupFirst = (
  state: PassState,
  arns: readonly string[],
): readonly string[] => {
  const last = causeResource(knownRefusal(state)?.cause);
  return [...arns.filter((arn) => arn === last), ...arns.filter((arn) => arn !== last)];
};

/**
 * Returns the members that may not be terminated until a refused deregistration is retried, with the reason. One refusal blocks
 * every member whose termination can wait.
 */
export const membersBlockedByDeregistration = (state: PassState): ReadonlyMap<InstanceId, string> => {
  const why = deregistrationPause(state)?.why;
  return new Map(
    why === undefined ? [] : [...membersWhoseTerminationCanWait(state, state.records)].map((id) => [id, why]),
  );
};

const problemOf = (state: PassState, refusal: DeregistrationRefusal, retryAt?: Instant): Problem => ({
  name: DEREGISTRATION_PROBLEM,
  why: deregistrationRefusalText(refusal),
  cause: {
    kind: 'deregistration-refused',
    resource: refusal.targetGroup,
    calls: 'elasticloadbalancing:DeregisterTargets',
    since: knownRefusal(state)?.cause?.since ?? refusal.since,
    ...(retryAt === undefined ? {} : { retryAt }),
  },
});

const statusWith = (state: PassState, refusal: DeregistrationRefusal): GroupStatus => {
  const { status } = state.group;
  const problem = problemOf(state, refusal, state.runtime.clock.now() + REFUSED_DRAIN_RETRY_MS);
  return { ...status, problems: sortProblemsWorstFirst([problem, ...(status.problems ?? [])]) };
};

/**
 * Stores a refused deregistration of a member in standby as a problem in the group's status. Such a member has no drain request in
 * which to record it.
 */
export const reportStandbyRefusal = async (
  state: PassState,
  refusal: DeregistrationRefusal,
): Promise<void> => {
  if (deregistrationPause(state) === undefined)
    await saveGroupRecord(state, { status: statusWith(state, refusal) }, false);
};

/**
 * Cancels the drains whose deregistration was refused, and registers their members again with the target groups that they had left.
 * The same write stores the time of the next attempt.
 * @throws {ConflictError} when a user's command came in between.
 */
export const cancelDrainsRefusedByTargets = async (
  state: PassState,
  staying: readonly (DrainOrder & { readonly refusal: DeregistrationRefusal })[],
): Promise<void> => {
  const [first] = staying;
  if (first === undefined) return;
  const members = staying.map(({ id, instance, refusal }) => ({
    id,
    instance,
    why: deregistrationRefusalText(refusal),
  }));
  await cancelDrainsAndReregister(state, members, statusWith(state, first.refusal));
};

interface StayingMember extends Pick<DrainOrder, 'id' | 'instance'> {
  readonly why: string;
  /** A command of the drain may have run. */
  readonly mayBeDrained?: boolean;
}

/**
 * Cancels the drains of members that stay in service, stores `status` in the same write, and registers the members again with the
 * target groups that they had left.
 */
export const cancelDrainsAndReregister = async (
  state: PassState,
  staying: readonly StayingMember[],
  status: GroupStatus,
): Promise<void> => {
  const { runtime, revision, group } = state;
  const now = runtime.clock.now();
  const events = staying.map(({ id, instance, why }) =>
    groupEvent(now, 'instance.kept', group.id, `${why}; it stays in service`, {
      instance,
      what: id,
    }),
  );
  await publishEvents(runtime, events);
  const ids = new Set(staying.map(({ instance }) => instance));
  const members = state.records.filter(({ id }) => ids.has(id));
  const readings = await readTargetGroups(runtime.targetGroups, revision.targetGroups ?? []);
  // A member that has left a target group gets unknown health, so that the disruption budget does not count it until that target
  // group has checked it again.
  const isOut = (id: InstanceId) =>
    [...readings.values()].some(
      (it) => it.kind === 'read' && (it.health.get(id)?.state ?? 'draining') === 'draining',
    );
  const unknown = (reason: string) =>
    ({ kind: 'health-answer', report: { health: 'unknown', reason, unanswered: true } }) as const;
  await applyMemberEvents(state, ({ id }) =>
    staying.some(({ instance, mayBeDrained }) => instance === id && mayBeDrained)
      ? unknown('its drain may have run')
      : ids.has(id) && isOut(id) && unknown('returns to its target groups'),
  );
  const closed = new Set(staying.map(({ id }) => id));
  const orders = group.orders.filter(({ id }) => !closed.has(id));
  await saveGroupRecord(state, { orders, status }, true);
  await registerMissingTargets(runtime, revision, members, readings, now, 'freeing');
};

/**
 * Returns the problem about a refused deregistration for the group's next status. It lasts while an attempt is being refused, or
 * while pending work waits for the next attempt.
 */
export const deregistrationProblem = (
  state: PassState,
  { converged, reasons }: GroupStatus,
  now: Instant,
): Problem | undefined => {
  const { group } = state;
  const isAwaited = !converged || reasons.length > 0 || outOfServiceEntries(group.aside, now).size > 0;
  const paused = isAwaited ? deregistrationPause(state) : undefined;
  const [refusal] = group.orders.flatMap((order) =>
    order.kind === 'drain' && !order.cuts ? (order.refusal ?? []) : [],
  );
  const isLasting =
    refusal !== undefined && (now >= refusal.since + REFUSED_DRAIN_REPORT_DELAY_MS || knownRefusal(state));
  return paused ?? (isLasting ? problemOf(state, refusal) : undefined);
};

/** Returns when a deregistration that a target group has refused is tried again. */
export const deregistrationRetryAt = (status: GroupStatus): Instant =>
  findingByName(status, DEREGISTRATION_PROBLEM)?.cause?.retryAt ?? FAR_FUTURE;
