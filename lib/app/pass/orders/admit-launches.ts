import type { Instant } from '../../../core/base/ids.js';
import type { GroupChange } from '../../../core/group/group-change.js';
import type { LaunchRateReservation } from '../../../core/group/group-record.js';
import type { Plan, PlanAction } from '../../../core/plan.js';
import type { LaunchPacer } from '../../../ports/instance-provider.js';
import type { PassState } from '../pass-state.js';

type PacedLaunchAction = Extract<PlanAction, { kind: 'launch' }>;

/**
 * The maximum number of instances that a group reserves at a time under the launch rate limit. It equals one full launch request,
 * so that a large group takes turns with the others.
 */
const MAX_RESERVED = 100;
/**
 * How long a group's unused reservation of launches (its credit) stays valid. It expires so that groups cannot save up for one
 * burst.
 */
const CREDIT_LASTS_MS = 600_000;

export interface RateLimitedLaunchPlan {
  /** The plan without the launches that must wait for the rate limit. */
  readonly plan: Plan;
  /** The time at which each remaining launch may call the provider, in the plan's order; empty if launches are not rate-limited. */
  readonly turns: readonly Instant[];
}

/**
 * Reserves a time slot under the rate limit for each launch of a plan, and drops the launches that get none. This precedes storing
 * the launch requests, which cannot change afterwards: one that waited there would ignore news such as a zone without capacity
 * (docs/internals/protocol/orders.md#launches).
 */
export const applyLaunchRateLimit = async (state: PassState, plan: Plan): Promise<RateLimitedLaunchPlan> => {
  const { pacer } = state.runtime.instances;
  if (pacer === undefined) return { plan, turns: [] };
  const launches = plan.actions.filter((action) => action.kind === 'launch');
  let wanted = launches.reduce((sum, { count }) => sum + count, 0);
  const admitted = new Map<PlanAction, PacedLaunchAction>();
  const turns: Instant[] = [];
  for (const launch of launches) {
    const queues = turns.length === 0 && launch.slot === undefined;
    // A launch of one instance gets its slot for the call before it reserves the instance, because the limit on calls is the
    // tighter one. Otherwise queued groups would hold reservations that groups with a slot need.
    const isTurnFirst = queues && wanted === 1 && reservedLaunchesOfGroup(state).instances === 0;
    const early = isTurnFirst ? await takeTurn(state, pacer, queues) : undefined;
    if (isTurnFirst && early === undefined) break;
    const count = await reserveLaunchCredit(state, pacer, launch, wanted);
    const turn = count === 0 ? undefined : (early ?? (await takeTurn(state, pacer, queues)));
    if (turn === undefined) {
      refundReservedLaunches(state, count);
      break;
    }
    admitted.set(launch, { ...launch, count });
    turns.push(turn);
    wanted -= count;
    if (count < launch.count) break;
  }
  if (wanted === 0) return { plan, turns };
  const actions = plan.actions.flatMap((action): PlanAction | readonly PlanAction[] =>
    action.kind === 'launch' ? (admitted.get(action) ?? []) : action,
  );
  return { plan: { ...plan, actions }, turns };
};

/**
 * Reserves a time slot for one RunInstances call. With `queues`, a group that gets none is given a time to try again. Otherwise it
 * must poll, which costs a reconcile pass each time.
 */
const takeTurn = async (
  state: PassState,
  pacer: LaunchPacer,
  queues: boolean,
): Promise<Instant | undefined> => {
  const turn = await pacer.turn();
  const credit = reservedLaunchesOfGroup(state);
  const joins = turn === undefined && queues && credit.from <= state.runtime.clock.now();
  const from = joins ? await pacer.queue() : undefined;
  if (from !== undefined) state.credit = { ...credit, from, queuedUntil: from };
  return turn;
};

/**
 * Takes a launch's instances from those that the group has reserved under the rate limit, and reserves more if needed. `wanted`
 * counts the instances of this launch and of the plan's later ones.
 * @returns how many may be launched now.
 */
const reserveLaunchCredit = async (
  state: PassState,
  pacer: LaunchPacer,
  { count, slot }: PacedLaunchAction,
  wanted: number,
): Promise<number> => {
  const { clock } = state.runtime;
  const before = reservedLaunchesOfGroup(state);
  const missing =
    before.instances < count ? Math.max(count, Math.min(MAX_RESERVED, wanted)) - before.instances : 0;
  const from = missing === 0 ? before.from : await pacer.reserve(missing);
  if (from === undefined) return 0;
  const now = clock.now();
  // A pet counts against the rate limit but never waits for it, because a quorum must not queue behind thousands of other launches.
  const isDue = from <= now || slot !== undefined;
  const taken = isDue ? count : before.from <= now ? before.instances : 0;
  state.credit = { ...before, instances: before.instances + missing - taken, from: isDue ? now : from };
  return taken;
};

export const reservedLaunchesOfGroup = ({ credit, group, runtime }: PassState): LaunchRateReservation => {
  const now = runtime.clock.now();
  const known = credit ?? group.launchCredit;
  const since = known?.instances === 0 ? known.queuedUntil : known?.from;
  return known === undefined || since === undefined || now > since + CREDIT_LASTS_MS
    ? { instances: 0, from: now }
    : known;
};

/**
 * Gives the reservation for instances that EC2 did not launch back to the group's next launch, because they have not used up EC2's
 * rate limit.
 */
export const refundReservedLaunches = (state: PassState, instances: number): void => {
  if (instances <= 0 || state.runtime.instances.pacer === undefined) return;
  const credit = reservedLaunchesOfGroup(state);
  state.credit = { ...credit, instances: credit.instances + instances };
};

/** Returns the change that stores the group's reserved launches (its credit); empty if it has none and had none. */
export const changeToStoreReservedLaunches = (state: PassState): GroupChange => {
  const credit = reservedLaunchesOfGroup(state);
  if (credit.instances > 0 || credit.queuedUntil !== undefined) return { launchCredit: credit };
  return state.group.launchCredit === undefined ? {} : { launchCredit: undefined };
};
