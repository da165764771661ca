import { contentHash } from '../base/content-hash.js';
import type { Instant } from '../base/ids.js';
import type { ScalingSpec } from '../spec/group-spec.js';
import {
  FORECAST_MEMORY_MINUTES,
  type ForecastGoal,
  METRIC_LAG_MINUTES,
  MINUTES_PER_DAY,
  trainForecaster,
} from './forecaster.js';
import { isForecastableSource, type LoadForecast, type RecentLoad, type TrackedLoad } from './load-source.js';
import { advancePatternSummary, type LoadPatternSummary, plannedForecast } from './pattern/outlook.js';
import { LATE_POINTS, type MetricPoints } from './read-points.js';
import {
  appendInServiceCount,
  epochMinuteOf,
  type InServiceLog,
  inServiceCountAt,
  MAX_BOOT_SECONDS,
} from './service-log.js';
import { roundUpInstances } from './whole-instances.js';

/**
 * What the forecaster of a group with `Scaling.Short` has learned; times are in minutes since 1970. Reconcile passes store it with
 * the status. The sweep updates it in memory from newer CloudWatch points, so a minute that changes no size needs no write.
 */
export interface LearnedLoadState {
  /** One forecast model for each source that is not a queue, in the order of `Track`. */
  readonly models: readonly Model[];
  /**
   * For each source that has been read: the expected daily and weekly jumps in its load for the next hours. Without them, `models`
   * alone sizes the group.
   */
  readonly outlooks?: readonly LoadPatternSummary[];
  /** The measured time from launch to service. */
  readonly bootSeconds?: number;
  readonly serving: InServiceLog;
  /** For each member whose CPU use is read: the first minute that counts, after its warm-up. */
  readonly warmFrom?: Readonly<Record<string, number>>;
  /** The last minute that `days` includes. */
  readonly counted: number;
  /** For each of the last days, the minutes with a known load, and those in which it exceeded the instances in service. */
  readonly days: readonly { readonly day: number; readonly minutes: number; readonly short: number }[];
  /** The last forecast of the source that needs the most; absent while no load is known. */
  readonly forecast?: Pick<LoadForecast, 'size' | 'expected' | 'minutes'> & { readonly at: Instant };
}

interface Model {
  /** Identifies the source and its unit. */
  readonly key: string;
  /** The last minute that `state` includes. */
  readonly through: number;
  readonly ahead: number;
  /** The source reports every five minutes. */
  readonly isSparse?: true;
  /** The forecaster's state in base64; absent until the source has been read. */
  readonly state?: string;
}

export type ForecastSettings = Pick<ScalingSpec, 'track' | 'everySeconds'> & {
  readonly short: { readonly share: number };
};

/** A pass stores the state that the sweeps have learned at least this often, which limits the points that a sweep reads. */
export const FORECAST_STORE_INTERVAL_MS = 3_600_000;
export const ASSUMED_BOOT_SECONDS = 120;
/** The period of EC2's basic monitoring. */
export const BASIC_MONITORING_MINUTES = 5;
const CPU_LATE = 12;
/** A boot that takes up to this many seconds longer than a whole number of minutes does not lengthen the forecast horizon. */
const LATE_BOOT_SECONDS = 15;
/** The group does not scale in before a forecaster has seen this many minutes. */
const READY_MINUTES = 15;
const MAX_TALLIED_DAYS = 7;
const FORMAT = 1;

const aheadOf = (
  { everySeconds = 60 }: ForecastSettings,
  bootSeconds = ASSUMED_BOOT_SECONDS,
  isSparse = false,
): number =>
  Math.ceil((Math.min(bootSeconds, MAX_BOOT_SECONDS) - LATE_BOOT_SECONDS) / 60) +
  METRIC_LAG_MINUTES +
  Math.max(everySeconds / 60, isSparse ? BASIC_MONITORING_MINUTES : 1) -
  1;

/**
 * Fits the stored state to the current sources and boot time. A model that does not fit begins again with three days of history. A
 * CPU model survives a change of the boot time, since the members that its history came from may be gone.
 */
export const fitLearnedStateToSettings = (
  stored: LearnedLoadState | undefined,
  settings: ForecastSettings,
  bootSeconds: number | undefined,
  now: Instant,
): LearnedLoadState => {
  const oldest = epochMinuteOf(now) - 1 - FORECAST_MEMORY_MINUTES;
  const ahead = aheadOf(settings, bootSeconds);
  const models = settings.track.filter(isForecastableSource).map((source): Model => {
    const what = JSON.stringify('cpu' in source ? { cpu: source.perInstance } : source);
    const key = contentHash([FORMAT, JSON.parse(what)]).slice(0, 12);
    const known = stored?.models.find((model) => model.key === key && model.through >= oldest);
    const fits = known !== undefined && (known.ahead === ahead || 'cpu' in source);
    return fits ? known : { key, through: oldest, ahead };
  });
  const { serving = [], counted = oldest, days = [] } = stored ?? {};
  const outlooks = stored?.outlooks?.filter(({ key }) => models.some((model) => model.key === key));
  return {
    models,
    serving,
    counted,
    days,
    ...(bootSeconds === undefined ? {} : { bootSeconds }),
    ...(outlooks && { outlooks }),
  };
};

/**
 * Returns the share of minutes in which one source may lack capacity. The group lacks capacity when any source does, so the allowed
 * share is divided among the sources.
 */
const shareOf = ({ models }: LearnedLoadState, { short }: ForecastSettings): number =>
  short.share / models.length;

/**
 * Returns the target share and horizon for forecasting a source's daily and weekly pattern. A recurring jump comes at a known time,
 * so the horizon covers the whole boot.
 */
export const patternGoalOf = (
  learned: LearnedLoadState,
  settings: ForecastSettings,
  { isSparse }: Model,
): ForecastGoal => ({
  share: shareOf(learned, settings),
  ahead: aheadOf(settings, (learned.bootSeconds ?? ASSUMED_BOOT_SECONDS) + LATE_BOOT_SECONDS, isSparse),
});

/** The number of full minutes before `now` that the models have yet to learn from. */
export const minutesToLearn = ({ models }: LearnedLoadState, now: Instant): number =>
  Math.max(0, ...models.map(({ through }) => epochMinuteOf(now) - 1 - through));

/** The last minute whose point no longer changes. */
export const lastFinalMinute = (source: TrackedLoad, now: Instant): number =>
  epochMinuteOf(now) - 1 - ('cpu' in source ? CPU_LATE : LATE_POINTS);

/** Records the number of instances that are in service from now on. */
export const recordInServiceCount = (
  learned: LearnedLoadState,
  count: number,
  now: Instant,
): LearnedLoadState => {
  const needed = epochMinuteOf(now) - minutesToLearn(learned, now) - BASIC_MONITORING_MINUTES;
  return { ...learned, serving: appendInServiceCount(learned.serving, count, now, needed) };
};

/** A reading of one load source. */
export interface LoadReading {
  readonly total: RecentLoad;
  /** The group's total of each minute, up to the last full one. Absent for a queue, and if the source was unreadable. */
  readonly points?: MetricPoints;
  readonly isSparse?: boolean | undefined;
}

/** Learns from the readings, which are in the order of `Track`, and adds each source's forecast to its total. */
export const learnFromLoadReadings = (
  learned: LearnedLoadState,
  settings: ForecastSettings,
  readings: readonly LoadReading[],
  now: Instant,
): { readonly learned: LearnedLoadState; readonly totals: readonly RecentLoad[] } => {
  const totals = readings.map(({ total }) => total);
  const needs: Need[] = [];
  const models: Model[] = [];
  const outlooks: LoadPatternSummary[] = [];
  let top: LoadForecast | undefined;
  for (const [index, source] of settings.track.entries()) {
    const model = learned.models[models.length];
    if (model === undefined || !isForecastableSource(source)) continue;
    const reading = readings[index];
    const need = instancesNeededByMinute(source, reading?.points ?? [], now);
    const outlook = learned.outlooks?.find(({ key }) => key === model.key);
    const taught = reading && trainModel(model, need, { learned, settings, source, reading, outlook, now });
    needs.push(need);
    models.push(taught?.model ?? model);
    const next = taught?.outlook ?? outlook;
    if (next !== undefined) outlooks.push(next);
    const total = totals[index];
    if (taught === undefined || typeof total === 'number') continue;
    if (total === undefined) {
      // A scale-out that the learned pattern expects happens even without a reading. The total gets no upper bound, so the load
      // still counts as unknown.
      if (taught.forecast.isPlanned) totals[index] = { least: 0, forecast: taught.forecast, isUnread: true };
      continue;
    }
    // The current load sets a minimum even if the forecaster skipped it, as during an outage, so that the group can recover.
    const size = Math.max(taught.forecast.size, roundUpInstances(lowerOfNewestLoads(need, now)));
    const forecast = size === taught.forecast.size ? taught.forecast : { ...taught.forecast, size };
    const { least, most } = total;
    if (most === undefined) totals[index] = { ...total, forecast };
    else if (forecast.minutes < READY_MINUTES) totals[index] = { least, forecast, isSettling: true };
    else totals[index] = { least, most, forecast };
    if (top === undefined || size > top.size) top = forecast;
  }
  const through = Math.min(...models.map((model) => model.through));
  const { serving, bootSeconds, warmFrom } = learned;
  const counted = Math.max(learned.counted, through);
  // The object is built field by field for speed: a replay runs this for every minute, and spreading `learned` took a sixth of its
  // time.
  const next: { -readonly [Key in keyof LearnedLoadState]: LearnedLoadState[Key] } = {
    models,
    serving,
    counted,
    days: countShort(learned, needs, through),
    outlooks,
  };
  if (bootSeconds !== undefined) next.bootSeconds = bootSeconds;
  if (warmFrom !== undefined) next.warmFrom = warmFrom;
  if (top !== undefined)
    next.forecast = { size: top.size, expected: top.expected, minutes: top.minutes, at: now };
  return { totals, learned: next };
};

/** A source's load in a minute, in instances. */
type Need = (minute: number) => number | undefined;

export const instancesNeededByMinute = (
  { perInstance }: TrackedLoad,
  points: MetricPoints,
  now: Instant,
): Need => {
  const first = epochMinuteOf(now) - points.length;
  return (minute) => {
    const value = minute < first ? undefined : points[minute - first];
    return value !== undefined && value >= 0 && Number.isFinite(value) ? value / perInstance : undefined;
  };
};

/** The lower of the two newest loads. */
const lowerOfNewestLoads = (need: Need, now: Instant): number => {
  const newest: number[] = [];
  for (let back = 1; back <= CPU_LATE && newest.length < 2; back += 1) {
    const load = need(epochMinuteOf(now) - back);
    if (load !== undefined) newest.push(load);
  }
  return Math.min(newest[0] ?? 0, newest[1] ?? 0);
};

interface Teaching {
  readonly learned: LearnedLoadState;
  readonly settings: ForecastSettings;
  readonly source: TrackedLoad;
  readonly reading: LoadReading;
  readonly outlook: LoadPatternSummary | undefined;
  readonly now: Instant;
}

const trainModel = (
  model: Model,
  need: Need,
  { learned, settings, source, reading, outlook, now }: Teaching,
) => {
  const end = epochMinuteOf(now);
  if (reading.points === undefined) {
    const forecast = outlook && plannedForecast(outlook, end);
    return forecast && { model, outlook, forecast };
  }
  const through = Math.max(model.through, lastFinalMinute(source, now));
  const isSparse = reading.isSparse ?? model.isSparse;
  const ahead = aheadOf(settings, learned.bootSeconds, isSparse);
  let from = model.through + 1;
  // Skip leading minutes without load. A metric for which missing data means zero looks idle before it existed, which must not be
  // learned as history.
  while (model.state === undefined && from < end - 2 * READY_MINUTES && !need(from)) from += 1;
  const loads: (number | undefined)[] = [];
  for (let minute = from; minute < end; minute += 1) loads.push(need(minute));
  // The minutes after the newest point are late, not missing.
  while (loads.length > through + 1 - from && loads.at(-1) === undefined) loads.pop();
  const isDown = (minute: number): boolean => inServiceCountAt(learned.serving, minute) === 0;
  const input = { from, loads, settled: through + 1 - from, isDown };
  const followed = advancePatternSummary(
    outlook ?? { key: model.key, through: from - 1, unsaved: [] },
    input,
    end,
  );
  // The forecaster without a pattern always learns the final data points, so that it can take over from the pattern at any time.
  const lesson = followed.forecast
    ? { from, loads: loads.slice(0, input.settled), settled: input.settled, isDown }
    : input;
  const { packed, forecast } = trainForecaster(
    model.state,
    { share: shareOf(learned, settings), ahead },
    lesson,
  );
  const next: Model = { key: model.key, through, ahead, state: packed, ...(isSparse ? { isSparse } : {}) };
  return { model: next, outlook: followed.outlook, forecast: followed.forecast ?? forecast };
};

const countShort = (
  { serving, counted, days }: LearnedLoadState,
  needs: readonly Need[],
  through: number,
) => {
  const found = [...days];
  for (let minute = Math.max(counted + 1, serving[0]?.from ?? through + 1); minute <= through; minute += 1) {
    const known = needs.map((need) => need(minute)).filter((load) => load !== undefined);
    if (known.length === 0) continue;
    const day = Math.floor(minute / MINUTES_PER_DAY);
    const { minutes = 0, short = 0 } = (found.at(-1)?.day === day && found.pop()) || {};
    const isShort = roundUpInstances(Math.max(...known)) > (inServiceCountAt(serving, minute) ?? 0);
    found.push({ day, minutes: minutes + 1, short: short + Number(isShort) });
  }
  return found.filter(({ day }) => day > Math.floor(through / MINUTES_PER_DAY) - MAX_TALLIED_DAYS);
};
