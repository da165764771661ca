import {
  AVERAGE_SPAN_MINUTES,
  FORECAST_SLOT,
  FORECAST_SLOT_LENGTH,
  type ForecasterState,
  packForecasterState,
  unpackForecasterState,
} from './forecaster-state.js';
import { addToHistogram, type HistogramScale, upperQuantileOf } from './histogram.js';
import type { LoadForecast } from './load-source.js';
import type { MetricPoints } from './read-points.js';
import { roundUpInstances } from './whole-instances.js';

/*
 * Finds the size at which a load is short for a given share of minutes. It works on the square root of the load in instances, whose
 * errors depend little on the load's level, and has the same constants for every load.
 *
 * 1. Forecast. The forecast is the newest point plus its weighted distances to five moving averages. Least squares over three days
 *    finds the weights.
 * 2. Reserve. A histogram records the reserve that would just have sufficed in each past minute. The forecaster takes the value that
 *    only the allowed share of minutes exceeded. It measures against the rounded size, so small groups meet the share too.
 * 3. Cap. The size exceeds 1.3 times the latest loads only if such a load has occurred often enough. Otherwise each burst would launch
 *    instances that are ready when it is over.
 * 4. Hysteresis. The size covers the highest forecast of three minutes, and ignores savings below three quarters of a typical error.
 * 5. Feedback. Each short minute lowers the share that steps 2 and 3 use, and each other minute raises it.
 * 6. Faulty points. An extreme point counts only once the next one confirms it, because a sudden fall may be an incomplete sum.
 *
 * The forecast looks ahead by the boot time of recent members, plus CloudWatch's delay, plus `Every`. Its state is about 1.5 KB for
 * each source, and only a pass stores it. The three newest minutes are never stored, because CloudWatch may still change them.
 */

export const MINUTES_PER_DAY = 1_440;
/** Weights and histograms fade over this time, and a new forecaster learns from as much history. */
export const FORECAST_MEMORY_MINUTES = 3 * MINUTES_PER_DAY;
/** The newest point in CloudWatch is this many minutes old. */
export const METRIC_LAG_MINUTES = 2;
/** The extra reserve of a forecaster without history. It falls to nothing during the first day. */
const CAUTION = 0.25;

const FADE = 1 - 1 / FORECAST_MEMORY_MINUTES;
const RECENT_MINUTES = 15;
/** The histograms are used from this many minutes on. Until then the reserve is `FIRST_MARGIN` typical errors. */
const FIRST_MINUTES = 60;
const FIRST_MARGIN = 3;
/** The feedback aims at this fraction of the allowed share of minutes with too little capacity, since it errs in both directions. */
const AIM = 0.9;
/** The gain of the feedback on the reserve. A week with a tenth too many minutes of insufficient capacity adds 0.2 to `debt`. */
const GAIN = 0.0002;
const MAX_DEBT = 2.5;
/** The size exceeds this multiple of the latest loads only if so high a load has occurred often enough. */
const CAP = 1.3;
/** A load counts as often seen only after more than this many minutes, however short the history is. */
const RARE_MINUTES = 2;
/** A load above this multiple of the usual ones may be a faulty point, so it needs a second one. */
const JUMP = 3;
/** If the newest data point falls by more than this many typical forecast errors, it may be an incomplete sum. */
const DROP = 4;
/** The size is lowered only if the saving is at least this many typical forecast errors. */
const BAND = 0.75;
const IDLE_MINUTES = 30;
/**
 * The largest load that a forecaster accepts, in instances. It exceeds the largest size of a group, and fits the range of the load
 * histogram (`ROOTS`).
 */
export const MAX_FORECAST_LOAD = 12_000;
const MIN_FORECAST_ERROR = 1e-3;
/** Near a time at which the load usually jumps, a change of more than this many typical errors counts as that expected jump. */
const STEP = 3;

const MARGINS: HistogramScale = { zeroAt: 32, fineness: 14 };
const ROOTS: HistogramScale = { zeroAt: 0, fineness: 20 };

export interface ForecastGoal {
  /** The share of minutes in which the load may need more instances than are in service. */
  readonly share: number;
  /** The minutes from the newest point until an instance that is launched for it is in service. */
  readonly ahead: number;
}

export interface ForecasterTrainingInput {
  /** The minute of the first load, counted from 1970. */
  readonly from: number;
  /** The load of each minute, in instances. */
  readonly loads: MetricPoints;
  /**
   * The number of leading `loads` that are final. CloudWatch may still change the others, so they affect the forecast but not the
   * stored state.
   */
  readonly settled: number;
  /** Whether no instance was in service in that minute. */
  readonly isDown: (minute: number) => boolean;
  /** The pattern's prediction for each load. */
  readonly hints?: readonly PatternHint[];
  /** The running totals of minutes, instances and shortfalls, to which these minutes are added. */
  readonly tally?: ForecastTally | undefined;
}

/** The prediction of a load's pattern for one minute. */
export interface PatternHint {
  /** The square root of the load that is expected after a rise within the forecast horizon; 0 if no rise is expected. */
  readonly root: number;
  /** Whether a rise or a fall is expected around this minute, and around the one in which it was forecast. */
  readonly isNear: boolean;
  readonly wasNear: boolean;
}

/** Running totals for scoring a forecaster: the minutes judged, the sum of their sizes, and the minutes with too little capacity. */
export interface ForecastTally {
  minutes: number;
  instances: number;
  short: number;
}

/** Learns from the next minutes of a load. The result does not depend on how the minutes are divided among calls. */
export const trainForecaster = (
  packed: string | undefined,
  goal: ForecastGoal,
  { from, loads, settled, isDown, hints, tally }: ForecasterTrainingInput,
): { readonly packed: string; readonly forecast: LoadForecast } => {
  let state = unpackForecasterState(packed, goal.ahead);
  let stored: string | undefined;
  for (let index = 0; index < loads.length; index += 1) {
    if (index === settled) stored = packForecasterState(state);
    const load = loads[index];
    const minute = from + index;
    const isProvisional = index >= settled && index === loads.length - 1;
    if (isProvisional && load !== undefined && looksIncomplete(state, load)) break;
    // Start again if the very first data point was far above the second. It may have been faulty, and nothing could be compared
    // with it then.
    if (state.seen === 1 && load !== undefined && highest(state.latest) > JUMP * Math.max(1, load))
      state = unpackForecasterState(undefined, goal.ahead);
    // The load during an outage measures the outage, unless the forecaster itself chose a size of zero.
    if (load === undefined || (state.size > 0 && isDown(minute))) skip(state, goal, minute);
    else observe(state, goal, minute, Math.min(load, MAX_FORECAST_LOAD), hints?.[index], tally);
  }
  return { packed: stored ?? packForecasterState(state), forecast: forecastOf(state) };
};

/**
 * Whether the newest point may be incomplete. CloudWatch returns a sum before all its samples have arrived. As an error of the
 * forecast, it would raise the reserve.
 */
const looksIncomplete = ({ seen, latest, usualError }: ForecasterState, load: number): boolean =>
  seen > 1 && Math.sqrt(latest[0] ?? 0) - Math.sqrt(load) > DROP * usualError;

const forecastOf = ({ seen, size, guesses, latest }: ForecasterState): LoadForecast => {
  const caution = CAUTION * (1 - seen / MINUTES_PER_DAY);
  return {
    size: caution > 0 ? Math.max(size, roundUpInstances((1 + caution) * highest(latest))) : size,
    expected: (guesses[0] ?? 0) ** 2,
    minutes: seen,
  };
};

const slotAt = ({ ahead }: ForecastGoal, minute: number): number => (minute % ahead) * FORECAST_SLOT_LENGTH;

const skip = (state: ForecasterState, goal: ForecastGoal, minute: number): void => {
  state.slots[slotAt(goal, minute) + FORECAST_SLOT.unit] = 0;
  state.gap = Math.min(FORECAST_MEMORY_MINUTES, state.gap + 1);
};

const allowedShare = ({ debt }: ForecasterState, { share }: ForecastGoal): number =>
  Math.min(0.5, share * Math.exp(-debt));

/** The highest load that has occurred often enough to keep capacity for it. */
const oftenSeen = (state: ForecasterState, share: number): number =>
  upperQuantileOf(state.roots, ROOTS, Math.max(share / 2, RARE_MINUTES / state.seen)) ** 2;

/** The load to forecast from. A jump counts as the load before it until the next point confirms it. */
const confirmLoad = (state: ForecasterState, goal: ForecastGoal, reported: number): number => {
  const { latest, unconfirmed, seen, size } = state;
  const before = Math.max(latest[0] ?? 0, Math.min(unconfirmed, reported));
  latest[0] = before;
  const isJump =
    seen > 0 &&
    reported > JUMP * Math.max(1, size, highest(latest)) &&
    reported > JUMP * oftenSeen(state, allowedShare(state, goal));
  state.unconfirmed = isJump ? Math.fround(reported) : 0;
  return isJump ? before : reported;
};

const observe = (
  state: ForecasterState,
  goal: ForecastGoal,
  minute: number,
  reported: number,
  hint: PatternHint | undefined,
  tally: ForecastTally | undefined,
): void => {
  const load = confirmLoad(state, goal, reported);
  const { means, weights, slots, guesses, latest } = state;
  const root = Math.sqrt(load);
  const slot = slotAt(goal, minute);
  if (state.seen === 0) {
    means.fill(root);
    state.usualError = Math.fround(0.05 * root + 0.01);
    state.recentError = state.usualError;
  }
  if (slots[slot + FORECAST_SLOT.unit] !== 0) {
    const isShort = judgeSize(state, goal, slot, reported);
    if (tally !== undefined) addTo(tally, state.size, isShort);
    const error = Math.abs(root - (slots[slot + FORECAST_SLOT.guess] ?? 0));
    if (!hint?.wasNear || error <= STEP * state.usualError) judgeForecast(state, slot, root);
    if (minute % RECENT_MINUTES === 0) solveWeights(state);
  }
  if (hint?.isNear) forgetLevel(state, root);
  let guess = root;
  for (let index = 0; index < AVERAGE_SPAN_MINUTES.length; index += 1) {
    const kept = 1 - 1 / (AVERAGE_SPAN_MINUTES[index] ?? 1);
    const feature = ((means[index] ?? 0) - root) * (state.gap === 0 ? kept : kept ** (state.gap + 1));
    means[index] = root + feature;
    slots[slot + FORECAST_SLOT.features + index] = feature;
    guess += (weights[index] ?? 0) * feature;
  }
  prepend(guesses, Math.max(0, guess));
  prepend(latest, load);
  addToHistogram(state.roots, ROOTS, Math.sqrt(reported), FADE);
  state.seen = Math.min(10 * FORECAST_MEMORY_MINUTES, state.seen + 1);
  state.idle = load === 0 ? Math.min(IDLE_MINUTES, state.idle + 1) : 0;
  state.gap = 0;
  slots[slot + FORECAST_SLOT.root] = root;
  slots[slot + FORECAST_SLOT.guess] = guess;
  chooseSize(state, goal, slot, hint?.root ?? 0);
};

const addTo = (tally: ForecastTally, size: number, isShort: boolean): void => {
  tally.minutes += 1;
  tally.instances += size;
  if (isShort) tally.short += 1;
};

/**
 * Resets the moving averages and forecasts after an expected jump in the load. Their earlier values would pull the size back to the
 * old level.
 */
const forgetLevel = ({ means, guesses, usualError }: ForecasterState, root: number): void => {
  const reach = STEP * usualError;
  resetDistant(means, root, reach);
  resetDistant(guesses, root, reach);
};

const resetDistant = (values: Float32Array, root: number, reach: number): void => {
  for (let index = 0; index < values.length; index += 1)
    if (Math.abs((values[index] ?? 0) - root) > reach) values[index] = root;
};

/** Records the reserve that this minute would have needed, and returns whether its load exceeded the chosen size. */
const judgeSize = (state: ForecasterState, goal: ForecastGoal, slot: number, load: number): boolean => {
  const { slots } = state;
  // Find the lowest size chosen since this minute was forecast, because only that many instances are in service: a launch takes the
  // whole horizon, but a termination only the metric lag.
  let peak = Number.POSITIVE_INFINITY;
  let size = Number.POSITIVE_INFINITY;
  for (
    let later = 0, other = slot;
    later <= goal.ahead - METRIC_LAG_MINUTES;
    later += 1, other += FORECAST_SLOT_LENGTH
  ) {
    if (other === slots.length) other = 0;
    if (slots[other + FORECAST_SLOT.unit] === 0) continue;
    const otherPeak = slots[other + FORECAST_SLOT.peak] ?? 0;
    const otherSize = slots[other + FORECAST_SLOT.size] ?? 0;
    if (otherPeak < peak) peak = otherPeak;
    if (otherSize < size) size = otherSize;
  }
  const need = roundUpInstances(load);
  // Sizes are rounded up, so any unrounded size above `need - 1` would have sufficed.
  const margin =
    need <= (slots[slot + FORECAST_SLOT.floor] ?? 0)
      ? Number.NEGATIVE_INFINITY
      : (Math.sqrt(need - 1) - peak) / (slots[slot + FORECAST_SLOT.unit] ?? 1);
  addToHistogram(state.margins, MARGINS, margin, FADE);
  // Compare with the chosen size, not the actual one, so that `Max` and failed launches do not make the feedback raise the reserve.
  const debt = state.debt + GAIN * ((need > size ? 1 / goal.share : 0) - AIM);
  state.debt = Math.fround(Math.max(-MAX_DEBT, Math.min(MAX_DEBT, debt)));
  return need > size;
};

const judgeForecast = (state: ForecasterState, slot: number, root: number): void => {
  const { slots, xx, xy, seen, usualError, recentError } = state;
  const error = Math.abs(root - (slots[slot + FORECAST_SLOT.guess] ?? 0));
  const unit = MIN_FORECAST_ERROR + usualError;
  state.usualError = Math.fround(usualError + (error - usualError) / Math.min(MINUTES_PER_DAY, seen + 1));
  state.recentError = Math.fround(recentError + (error - recentError) / Math.min(RECENT_MINUTES, seen + 1));
  // An error beyond three typical ones weighs less, so that one burst does not bend the weights.
  const weight = 1 / (unit * Math.max(unit, error / 3));
  const change = root - (slots[slot + FORECAST_SLOT.root] ?? 0);
  for (let row = 0; row < AVERAGE_SPAN_MINUTES.length; row += 1) {
    const feature = weight * (slots[slot + FORECAST_SLOT.features + row] ?? 0);
    xy[row] = FADE * (xy[row] ?? 0) + feature * change;
    for (let column = 0; column < AVERAGE_SPAN_MINUTES.length; column += 1) {
      const cell = row * AVERAGE_SPAN_MINUTES.length + column;
      xx[cell] = FADE * (xx[cell] ?? 0) + feature * (slots[slot + FORECAST_SLOT.features + column] ?? 0);
    }
  }
};

/** Ridge regression, by four Gauss-Seidel sweeps from the current weights. */
const solveWeights = ({ xx, xy, weights }: ForecasterState): void => {
  const count = AVERAGE_SPAN_MINUTES.length;
  for (let step = 0; step < 4 * count; step += 1) {
    const row = step % count;
    let rest = xy[row] ?? 0;
    for (let column = 0; column < count; column += 1)
      if (column !== row) rest -= (xx[row * count + column] ?? 0) * (weights[column] ?? 0);
    weights[row] = rest / (1.002 * (xx[row * count + row] ?? 0) + 5);
  }
};

const chooseSize = (state: ForecasterState, goal: ForecastGoal, slot: number, planned: number): void => {
  const { slots, latest, seen, debt } = state;
  const unit = Math.cbrt(
    (MIN_FORECAST_ERROR + state.usualError) ** 2 * (MIN_FORECAST_ERROR + state.recentError),
  );
  const isNew = seen < FIRST_MINUTES;
  const peak = Math.max(planned, highest(state.guesses));
  const share = allowedShare(state, goal);
  const margin = isNew ? FIRST_MARGIN : upperQuantileOf(state.margins, MARGINS, share);
  let wish = Math.min(MAX_FORECAST_LOAD, Math.max(0, peak + margin * unit) ** 2);
  // Without the cap, each burst would launch instances that are ready when it is over.
  const near = CAP * Math.max(planned ** 2, highest(latest));
  if (wish > near) wish = Math.min(wish, Math.max(near, oftenSeen(state, share)));
  const floor = roundUpInstances(Math.max(planned ** 2, Math.min(latest[0] ?? 0, latest[1] ?? 0)));
  const size = Math.max(floor, roundUpInstances(wish));
  const isWorthIt = size >= state.size || Math.sqrt(state.size - 1) - Math.sqrt(wish) >= BAND * unit;
  // An idle group scales to zero only while it has not been short of capacity too often, because each start from zero adds such
  // minutes.
  if (state.idle >= IDLE_MINUTES && debt < 1 && planned === 0) state.size = 0;
  else if (isWorthIt) state.size = size;
  slots[slot + FORECAST_SLOT.peak] = peak;
  slots[slot + FORECAST_SLOT.unit] = unit;
  slots[slot + FORECAST_SLOT.floor] = floor;
  slots[slot + FORECAST_SLOT.size] = state.size;
};

const prepend = (values: Float32Array, value: number): void => {
  for (let index = values.length - 1; index > 0; index -= 1) values[index] = values[index - 1] ?? 0;
  values[0] = value;
};

const highest = (values: Float32Array): number => {
  let most = 0;
  for (let index = 0; index < values.length; index += 1) most = Math.max(most, values[index] ?? 0);
  return most;
};
