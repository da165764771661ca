import type { Instant } from '../../../core/base/ids.js';
import type { GroupChange } from '../../../core/group/group-change.js';
import type { LaunchRateReservation } from '../../../core/group/group-record.js';
import type { Plan, PlanAction } from '../../../core/plan.js';
import type { LaunchPacer } from '../../../ports/instance-provider.js';
import type { PassState } from '../pass-state.js';

type PacedLaunchAction = Extract<PlanAction, { kind: 'launch' }>;

/** The most instances that a group reserves at a time: one full order, so that a large group takes turns with the others. */
const MAX_RESERVED = 100;
/** Credit that its group has not tried to use for this long lapses, so that groups cannot save it up for one burst. */
const CREDIT_LASTS_MS = 600_000;

export interface RateLimitedLaunchPlan {
  /** The plan without the launches that have to wait. */
  readonly plan: Plan;
  /** When each remaining launch may call, in the plan's order; empty where launches are not paced. */
  readonly turns: readonly Instant[];
}

/**
 * Takes a turn for each launch of a plan, before its order is written. An order is sent as it is stored, so one that waited in the
 * ledger would miss what becomes known meanwhile, such as a zone without capacity (docs/internals/protocol/orders.md#launches).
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
    // A launch of one instance takes its turn first, because the limit on calls is the tighter one. Groups that queued with a
    // reservation would withhold it from groups that have a turn.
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
 * Takes a turn to call RunInstances. With `queues`, a group that gets no turn is given a time to try again. Otherwise it polls,
 * with a pass and its reads each time.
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
 * Takes a launch's instances from the group's credit, and reserves more if that is too small. `wanted`: the instances of this launch
 * and of the plan's later ones. @returns how many may be launched now.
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
  // A pet counts against the limit and does not queue: a quorum must not wait behind thousands of cattle.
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

/** Returns the credit of instances that EC2 did not launch to the group's next order. They have not used EC2's rate limit. */
export const refundReservedLaunches = (state: PassState, instances: number): void => {
  if (instances <= 0 || state.runtime.instances.pacer === undefined) return;
  const credit = reservedLaunchesOfGroup(state);
  state.credit = { ...credit, instances: credit.instances + instances };
};

/** The group's credit as a change; empty for a group that has none and had none. */
export const changeToStoreReservedLaunches = (state: PassState): GroupChange => {
  const credit = reservedLaunchesOfGroup(state);
  if (credit.instances > 0 || credit.queuedUntil !== undefined) return { launchCredit: credit };
  return state.group.launchCredit === undefined ? {} : { launchCredit: undefined };
};
