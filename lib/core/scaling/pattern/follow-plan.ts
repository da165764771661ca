import {
  type ForecasterTrainingInput,
  type ForecastGoal,
  type PatternHint,
  trainForecaster,
} from '../forecaster.js';
import type { LoadForecast } from '../load-source.js';
import { STEP_TOLERANCE_MINUTES } from './past-day.js';
import type { ExpectedLoadJumps } from './plan-steps.js';

/** The state of a forecaster that also knows when the load usually jumps. */
export interface PatternForecaster {
  readonly state?: string;
  readonly rise?: AwaitedRise;
  /** The last minute in which a recurring jump in the load was expected soon. */
  readonly nearAt: number;
}

/** The latest planned rise. All loads are square roots. */
interface AwaitedRise {
  readonly from: number;
  readonly to: number;
  /** The highest load, as a square root, since the rise was first expected. */
  readonly seen: number;
  /** The last minute for which the rise was expected. */
  readonly at: number;
}

/** A pattern-aware forecaster, together with the jumps in load that it expects from minute `from` on. */
export interface ForecasterWithPlan {
  readonly follower: PatternForecaster;
  readonly from: number;
  readonly plan: ExpectedLoadJumps;
}

/**
 * The pattern-aware forecaster aims at this fraction of the allowed share of minutes with too little capacity. The rest is left for
 * days on which the pattern fails.
 */
const AIM = 0.8;

/**
 * Like `trainForecaster`, but it also uses the expected jumps in load. `awaited` is the square root of the load that the last
 * minute prepares for, or 0.
 */
export const trainPatternForecaster = (
  { follower: before, from: first, plan }: ForecasterWithPlan,
  goal: ForecastGoal,
  { from, loads, settled, isDown, tally }: ForecasterTrainingInput,
): { readonly follower: PatternForecaster; readonly forecast: LoadForecast; readonly awaited: number } => {
  let { rise, nearAt } = before;
  let settledState = { rise, nearAt };
  const hints: PatternHint[] = [];
  for (const [index, load] of loads.entries()) {
    const minute = from + index;
    const step = plan[minute - first] ?? -1;
    rise = riseAfter(rise, minute, step, Math.sqrt(load ?? 0));
    const root = rootToCover(rise, minute);
    if (step >= 0 || root > 0) nearAt = minute;
    if (index < settled) settledState = { rise, nearAt };
    hints.push({ root, isNear: nearAt === minute, wasNear: minute - nearAt <= goal.ahead });
  }
  const { packed: state, forecast } = trainForecaster(
    before.state,
    { share: AIM * goal.share, ahead: goal.ahead },
    {
      from,
      loads,
      settled,
      isDown,
      hints,
      tally,
    },
  );
  const follower = settledState.rise
    ? { state, nearAt: settledState.nearAt, rise: settledState.rise }
    : { state, nearAt: settledState.nearAt };
  return { follower, forecast, awaited: hints.at(-1)?.root ?? 0 };
};

const riseAfter = (
  rise: AwaitedRise | undefined,
  minute: number,
  step: number,
  root: number,
): AwaitedRise | undefined => {
  if (step > 0 && rise?.at !== minute - 1) return { from: root, to: step, seen: root, at: minute };
  if (rise === undefined || minute - rise.at > STEP_TOLERANCE_MINUTES) return undefined;
  const seen = Math.max(rise.seen, root);
  return step > 0 ? { from: rise.from, to: step, seen, at: minute } : { ...rise, seen };
};

/**
 * Returns the square root of the load that the size must cover for an expected rise. If the rise is late, its instances are kept
 * for `STEP_TOLERANCE_MINUTES`, because launching them again would take a full boot.
 */
const rootToCover = (rise: AwaitedRise | undefined, minute: number): number =>
  rise !== undefined && (rise.at === minute || rise.seen < (rise.from + rise.to) / 2) ? rise.to : 0;
