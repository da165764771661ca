import { type ForecasterTrainingInput, type ForecastGoal, METRIC_LAG_MINUTES } from '../forecaster.js';
import type { LoadForecast } from '../load-source.js';
import { roundUpInstances } from '../whole-instances.js';
import { type ForecasterWithPlan, trainPatternForecaster } from './follow-plan.js';
import { type LoadRootHistory, quantizedLoadRoot } from './history.js';
import type { PlannedScaleOut } from './next-growths.js';
import { expectedLoadJumpsOf, type LoadProfile } from './profile.js';

/**
 * The part of a source's profile that the group's status holds. The sweep and most passes need nothing else, so the profile's item is read and
 * written only about once an hour.
 */
export interface LoadPatternSummary {
  /** The key of the source's model. */
  readonly key: string;
  /** The last minute of `unsaved`, and of the follower. */
  readonly through: number;
  /** The roots that the profile does not have yet; `null` where the load is unknown. */
  readonly unsaved: readonly (number | null)[];
  /** The goal at the last renewal; absent before the first. */
  readonly goal?: ForecastGoal;
  /** Set while the pattern decides the size. */
  readonly used?: UsedPattern;
}

interface UsedPattern extends ForecasterWithPlan {
  /** The share of instance-hours that the pattern saved in its trial. */
  readonly saving: number;
  readonly growths: readonly PlannedScaleOut[];
}

/** An outlook is due for renewal after this time. A pass comes at least once an hour, so it is renewed after at most 105 minutes. */
export const PATTERN_SUMMARY_RENEWAL_MINUTES = 45;
/** If renewals fail for this long, the plain forecaster decides again. */
export const PATTERN_SUMMARY_HORIZON_MINUTES = 180;

/** The outlook from the end of a profile's history on. */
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
 * Continues an outlook with the minutes that its model learns from. It has a forecast while its pattern is used, and its plan reaches
 * to `minute`, the current one.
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
  // The plan follows the clock, also while points are late or missing.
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

/** Whether a pass has to bring the source's profile up to date; `through` is the last minute that it will have learned. */
export const isPatternSummaryDue = (
  outlook: LoadPatternSummary | undefined,
  goal: ForecastGoal,
  through: number,
): boolean =>
  outlook === undefined ||
  through - lastSavedMinute(outlook) >= PATTERN_SUMMARY_RENEWAL_MINUTES ||
  (outlook.goal !== undefined && (outlook.goal.ahead !== goal.ahead || outlook.goal.share !== goal.share));

/** The last minute that the profile must have for `unsaved` to continue it. */
export const lastSavedMinute = ({ through, unsaved }: LoadPatternSummary): number => through - unsaved.length;

export const unsavedHistoryOf = ({ through, unsaved }: LoadPatternSummary): LoadRootHistory => ({
  through,
  roots: new Float32Array(unsaved.map((root) => root ?? Number.NaN)),
});
