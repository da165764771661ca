import { parseDuration } from '../../../lib/core/base/duration.js';
import type { Json } from '../../../lib/core/base/json.js';
import type { GroupRecord } from '../../../lib/core/group/group-record.js';
import type { TrueInstanceState } from '../../../lib/local/ec2/index.js';
import { allowanceInForce, allowanceOf, highestCeiling, propertiesOf } from './budget.js';
import { type Described, NOTICED_MS } from './described.js';
import type { OrderWitnessParts } from './order-witness.js';
import { SKEW_MS } from './trouble.js';

/** No story has a shorter `HealthTimeout`. */
const OVERDUE_MS = 60_000 - SKEW_MS;
const SILENT_MS = 600_000 - SKEW_MS;
/** A new size reaches a pass with the next sweep at the latest. */
const GROWN_MS = 90_000;

/** Cattle outside a quorum, with repair. */
const getsStandIns = (properties: Json): boolean => {
  const { Flavor, Repair } = Object(properties);
  return (
    allowanceOf(properties).places === undefined &&
    Flavor?.Plugin !== 'swarm/manager' &&
    Repair?.Enabled !== false
  );
};

/**
 * The members that may have a stand-in beyond the maximum size (docs/internals/protocol/replacement.md#why-an-instance-is-launched): they
 * are halting, or have never answered a check while their config has worked in another subnet. A stopped member takes no room anyway.
 */
export const haltingOrUnreached = (
  { stack, table, truth, health, now }: OrderWitnessParts,
  group: GroupRecord,
): readonly string[] => {
  const properties = propertiesOf(table, group);
  if (!getsStandIns(properties)) return [];
  const members = truth.members(stack, group.id);
  const hashOf = ({ tags }: TrueInstanceState) => tags['infrakit.config.hash'];
  const isUnreached = (it: TrueInstanceState) =>
    !health.answered.has(it.id) &&
    health.unknown.has(it.id) &&
    now() - it.launchedAt >= OVERDUE_MS &&
    members.some(
      (peer) => peer.subnet !== it.subnet && hashOf(peer) === hashOf(it) && health.answered.has(peer.id),
    );
  return members
    .filter((it) => (it.state === 'stopping' && truth.halted.has(it.id)) || isUnreached(it))
    .slice(0, highestCeiling(properties))
    .map(({ id }) => id);
};

/**
 * The failed cattle that may have a stand-in beyond the maximum size, at most as many as the size. The exception ends once the control
 * plane can know of a recovery. Silence begins none, but continues one.
 */
export const failedCattle = (
  { stack, table, truth, health, now, blindMs, lagMs }: OrderWitnessParts,
  group: GroupRecord,
): readonly string[] => {
  const properties = propertiesOf(table, group);
  if (!getsStandIns(properties)) return [];
  const { largest } = allowanceInForce(properties, group, now());
  const { LaunchFirst = largest > 1, Grace = '10m' } = Object(properties).Repair ?? {};
  const graceMs = (parseDuration(Grace) ?? 0) - SKEW_MS;
  const hasFailed = (it: TrueInstanceState): boolean => {
    const mayHaveOne = truth.exceptions.stoodBy.has(it.id);
    if (mayHaveOne && health.unknown.has(it.id)) return true;
    // For a member that was never healthy, `insufficient-data` is EC2's answer: after the grace, its launch has failed.
    const isSilent =
      it.checks.instance === 'insufficient-data' && health.unknown.has(it.id) && health.answered.has(it.id);
    // Reads that lag show a boot as that much longer, until a check has a verdict.
    const seemsToBoot =
      now() - it.launchedAt >= graceMs && health.unknown.has(it.id) && !health.answered.has(it.id);
    // An adopted instance counts as having been healthy (docs/internals/protocol/health.md), so its failed check needs no grace.
    const failsAdopted = truth.exceptions.adopted.has(it.id) && !health.unknown.has(it.id);
    const overdueMs = failsAdopted ? 0 : graceMs - (seemsToBoot ? lagMs : 0);
    return (LaunchFirst || mayHaveOne) && !isSilent && truth.failedAt(it, overdueMs) > now() - blindMs;
  };
  // A drained member has left its place, and has an exception of its own. The limit goes to the members in the places first.
  const isDrained = ({ id }: TrueInstanceState) => truth.exceptions.drained.has(id);
  return truth
    .takingRoom(stack, group.id, undefined)
    .filter(hasFailed)
    .toSorted((a, b) => Number(isDrained(a)) - Number(isDrained(b)))
    .slice(0, largest)
    .map(({ id }) => id);
};

/** The members that are set aside until a user starts them again (docs/internals/protocol/members.md#members-that-somebody-stops). */
export const stoppedPastGrace = (
  { stack, table, truth }: OrderWitnessParts,
  group: GroupRecord,
): readonly string[] => {
  const { Grace = '10m', UnhealthyTimeout = Grace } = Object(propertiesOf(table, group)).Repair ?? {};
  const graceMs = (parseDuration(UnhealthyTimeout) ?? 0) - SKEW_MS;
  return truth
    .members(stack, group.id)
    .filter(
      ({ id, state }) => state === 'stopped' && !truth.halted.has(id) && truth.unchangedFor(id) >= graceMs,
    )
    .map(({ id }) => id);
};

/** The members that a commit does not put in service by outdating them, since they have answered no check in ten minutes. */
export const longUnanswered = (
  { stack, truth, health, now }: OrderWitnessParts,
  group: string,
): readonly string[] =>
  truth
    .members(stack, group)
    .flatMap(({ id, launchedAt }) =>
      health.unknown.has(id) && !health.answered.has(id) && now() - launchedAt >= SILENT_MS ? id : [],
    );

/** An open breaker holds back neither growth nor, beyond its pace, the stand-ins of halted members. */
export const checkLaunchesPastBreaker = (described: Described, hasFaults: boolean): void => {
  const { name, plane, properties, group, view, members, truth, isCalm, lasted, check } = described;
  if (view.Breaker === undefined || !getsStandIns(properties)) return;
  const isFree =
    isCalm &&
    !hasFaults &&
    group.noRoom.every(({ until }) => until + SKEW_MS < described.now) &&
    view.Freeze === undefined &&
    view.Rollout === undefined &&
    !group.aside?.length &&
    !group.evacuations?.length;
  const what = () => `${name}: ${members.length} of ${view.Declared}; ${JSON.stringify(view.Reasons)}`;
  const hasLostNone = truth.shown(plane.stack, group.id, Number.POSITIVE_INFINITY).length === members.length;
  check(
    'outage',
    lasted('lacks growth', isFree && hasLostNone && members.length < view.Declared) < GROWN_MS,
    what,
  );
  const others = members.filter(
    ({ id, state }) => !(state === 'stopped' && truth.halted.has(id) && truth.wasAvailable(id)),
  );
  const isShort =
    hasLostNone &&
    others.length < view.Declared &&
    members.length < 2 * view.Declared &&
    others.every(({ id }) => truth.isAvailable(id));
  check(
    'outage',
    lasted('lacks a stand-in', isFree && isShort && group.backoff.failures === 0) < NOTICED_MS,
    what,
  );
};
