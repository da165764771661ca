import { type ForecasterTrainingInput, type ForecastGoal, METRIC_LAG_MINUTES } from '../forecaster.js';
import type { LoadForecast } from '../load-source.js';
import { roundUpInstances } from '../whole-instances.js';
import { type ForecasterWithPlan, trainPatternForecaster } from './follow-plan.js';
import { type LoadRootHistory, quantizedLoadRoot } from './history.js';
import type { PlannedScaleOut } from './next-growths.js';
import { expectedLoadJumpsOf, type LoadProfile } from './profile.js';

/**
 * The part of a load source's learned pattern that is stored in the group's status. The sweep and most passes need nothing else, so
 * the large item with the full load history is read and written only about once an hour.
 */
export interface LoadPatternSummary {
  /** The key of the source's model. */
  readonly key: string;
  /** The last minute that `unsaved` and the pattern-aware forecaster include. */
  readonly through: number;
  /** The square roots of the recent loads that the stored load history does not have yet; `null` where the load is unknown. */
  readonly unsaved: readonly (number | null)[];
  /** The forecast's target share and horizon when this summary was last renewed; absent before the first renewal. */
  readonly goal?: ForecastGoal;
  /** Set while the pattern decides the size. */
  readonly used?: UsedPattern;
}

interface UsedPattern extends ForecasterWithPlan {
  /** The share of instance-hours that the pattern saved in its trial. */
  readonly saving: number;
  readonly growths: readonly PlannedScaleOut[];
}

/**
 * The age at which the status's summary of a load pattern is due for renewal. A pass runs at least once an hour, so it is renewed
 * after at most 105 minutes.
 */
export const PATTERN_SUMMARY_RENEWAL_MINUTES = 45;
/**
 * How far ahead the status's summary of a load pattern reaches. If it cannot be renewed for this long, the forecaster without a
 * pattern decides again.
 */
export const PATTERN_SUMMARY_HORIZON_MINUTES = 180;

/** Returns the summary of a load pattern for the status, covering the `minutes` after the end of the profile's history. */
export const summarizeLoadPattern = (
  key: string,
  profile: LoadProfile,
  minutes: number,
  growthsOf: () => readonly PlannedScaleOut[],
): LoadPatternSummary => {
  const { through } = profile.history;
  const { share, ahead, isUsed, follower, without, with: withPlan } = profile.trial;
  const outlook = { key, through, unsaved: [], goal: { share, ahead } };
  if (!isUsed) return outlook;
  const plan = expectedLoadJumpsOf(profile, minutes);
  const saving = Math.round(100 * (1 - withPlan.instances / without.instances)) / 100;
  return { ...outlook, used: { from: through + 1, plan, follower, saving, growths: growthsOf() } };
};

/**
 * Updates the status's summary of a load pattern with new data points. It also returns a forecast, if the pattern is in use and its
 * plan reaches the current `minute`.
 */
export const advancePatternSummary = (
  outlook: LoadPatternSummary,
  given: ForecasterTrainingInput,
  minute: number,
): { readonly outlook: LoadPatternSummary; readonly forecast?: LoadForecast } => {
  const input = after(given, outlook.through);
  const { key, goal, used } = outlook;
  const isContinuous = input.from === outlook.through + 1;
  const through = input.from + input.settled - 1;
  const unsaved = isContinuous ? outlook.unsaved.slice() : [];
  for (const load of input.loads.slice(0, input.settled))
    unsaved.push(load === undefined ? null : quantizedLoadRoot(load));
  unsaved.splice(0, unsaved.length - PATTERN_SUMMARY_HORIZON_MINUTES);
  if (goal === undefined) return { outlook: { key, through, unsaved } };
  if (used === undefined || !isContinuous || minute > used.from + used.plan.length)
    return { outlook: { key, through, unsaved, goal } };
  const { follower, forecast, awaited } = trainPatternForecaster(used, goal, input);
  // The expected load is looked up by the clock, so that it also applies while data points are late or missing.
  const load = Math.max(awaited, used.plan[minute - METRIC_LAG_MINUTES - used.from] ?? 0) ** 2;
  const { expected, minutes } = forecast;
  const { from, plan, saving, growths } = used;
  const size = Math.max(forecast.size, roundUpInstances(load));
  const latest = roundUpInstances(given.loads.findLast((known) => known !== undefined) ?? 0);
  return {
    outlook: { key, through, unsaved, goal, used: { follower, from, plan, saving, growths } },
    forecast:
      load > expected
        ? { size, expected: load, minutes, latest, isPlanned: true }
        : { size, expected, minutes, latest },
  };
};

/** The part of an input that comes after a minute. */
const after = (input: ForecasterTrainingInput, through: number): ForecasterTrainingInput => {
  const skipped = through + 1 - input.from;
  if (skipped <= 0) return input;
  const { loads, settled, isDown } = input;
  return { from: through + 1, loads: loads.slice(skipped), settled: Math.max(0, settled - skipped), isDown };
};

/** The forecast from the plan alone, for a source that cannot be read. */
export const plannedForecast = (outlook: LoadPatternSummary, minute: number): LoadForecast | undefined =>
  advancePatternSummary(
    outlook,
    { from: outlook.through + 1, loads: [], settled: 0, isDown: () => false },
    minute,
  ).forecast;

/**
 * Whether a reconcile pass must update the source's stored load history and pattern. `through` is the last minute that the pass
 * will have learned.
 */
export const isPatternSummaryDue = (
  outlook: LoadPatternSummary | undefined,
  goal: ForecastGoal,
  through: number,
): boolean =>
  outlook === undefined ||
  through - lastSavedMinute(outlook) >= PATTERN_SUMMARY_RENEWAL_MINUTES ||
  (outlook.goal !== undefined && (outlook.goal.ahead !== goal.ahead || outlook.goal.share !== goal.share));

/** Returns the last minute that the stored load history must contain for the `unsaved` minutes to follow without a gap. */
export const lastSavedMinute = ({ through, unsaved }: LoadPatternSummary): number => through - unsaved.length;

export const unsavedHistoryOf = ({ through, unsaved }: LoadPatternSummary): LoadRootHistory => ({
  through,
  roots: new Float32Array(unsaved.map((root) => root ?? Number.NaN)),
});
