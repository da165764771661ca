import { HISTOGRAM_BINS, type Histogram } from './histogram.js';

/** The spans of the moving averages, in minutes. */
export const AVERAGE_SPAN_MINUTES = [3, 10, 40, 180, 720];
/** The group's size covers the highest of this many most recent one-minute forecasts. */
export const RECENT_FORECASTS = 3;

/** The offsets of the values in a slot: the part of the forecaster's memory that holds one forecast until its minute arrives. */
export const FORECAST_SLOT = { root: 0, guess: 1, peak: 2, unit: 3, floor: 4, size: 5, features: 6 } as const;
export const FORECAST_SLOT_LENGTH = FORECAST_SLOT.features + AVERAGE_SPAN_MINUTES.length;

/**
 * A forecaster's learned state. Loads are in instances, and a "root" is the square root of one. All numbers are 32-bit floats,
 * so a state that was stored and read back continues exactly as one that was not.
 */
export interface ForecasterState {
  /** The buffer that backs all the typed arrays below. */
  readonly all: Float32Array;
  readonly bytes: Buffer;
  /** The number of minutes that it has learned from. */
  seen: number;
  /** The number of minutes since the last minute with a known load. */
  gap: number;
  /** The minutes in a row without any load. */
  idle: number;
  /**
   * The mean absolute error of the forecast, in square roots of the load: over a day (`usualError`), and over a quarter of an hour
   * (`recentError`).
   */
  usualError: number;
  recentError: number;
  /** The feedback term that adjusts the capacity reserve. It is positive when the group has lacked capacity more often than allowed. */
  debt: number;
  size: number;
  /** The last load, if it was a jump that the next one has to confirm; otherwise 0. */
  unconfirmed: number;
  /** The moving averages of the load's square root, and the weight of each in the forecast. */
  readonly means: Float32Array;
  readonly weights: Float32Array;
  /** The normal equations (XᵀX and Xᵀy) of the least-squares fit that finds the weights. */
  readonly xx: Float32Array;
  readonly xy: Float32Array;
  /** The last forecasts, as square roots (`guesses`), and the last loads (`latest`), newest first. */
  readonly guesses: Float32Array;
  readonly latest: Float32Array;
  /** A histogram of the reserve that each past minute would have needed, in multiples of the typical forecast error. */
  readonly margins: Histogram;
  readonly roots: Histogram;
  /** The pending forecasts: one slot for each minute that the forecaster looks ahead. A `unit` of 0 marks an empty slot. */
  readonly slots: Float32Array;
}

const SCALARS = 7;
const FIXED_LENGTH =
  SCALARS +
  AVERAGE_SPAN_MINUTES.length * (3 + AVERAGE_SPAN_MINUTES.length) +
  2 * RECENT_FORECASTS +
  2 * HISTOGRAM_BINS;

const emptyState = (ahead: number): ForecasterState => {
  // Allocate one extra number, for a jump in the load that the next data point has yet to confirm.
  const all = new Float32Array(FIXED_LENGTH + ahead * FORECAST_SLOT_LENGTH + 1);
  let offset = SCALARS;
  const next = (length: number): Float32Array => {
    offset += length;
    return all.subarray(offset - length, offset);
  };
  return {
    all,
    bytes: Buffer.from(all.buffer),
    seen: 0,
    gap: 0,
    idle: 0,
    usualError: 0,
    recentError: 0,
    debt: 0,
    size: 0,
    unconfirmed: 0,
    means: next(AVERAGE_SPAN_MINUTES.length),
    weights: next(AVERAGE_SPAN_MINUTES.length),
    xx: next(AVERAGE_SPAN_MINUTES.length ** 2),
    xy: next(AVERAGE_SPAN_MINUTES.length),
    guesses: next(RECENT_FORECASTS),
    latest: next(RECENT_FORECASTS),
    margins: next(HISTOGRAM_BINS),
    roots: next(HISTOGRAM_BINS),
    slots: next(ahead * FORECAST_SLOT_LENGTH),
  };
};

/**
 * A reusable state object for each forecast horizon. A replay unpacks a state for every minute, and allocating a new one took
 * longer than the forecast.
 */
const reused = new Map<number, ForecasterState>();

/**
 * Reads a stored state, or begins an empty one. If it was stored with another horizon, its open forecasts are dropped. The result is
 * valid until the next call.
 */
export const unpackForecasterState = (packed: string | undefined, ahead: number): ForecasterState => {
  const state = reused.get(ahead) ?? emptyState(ahead);
  reused.set(ahead, state);
  const { all, bytes } = state;
  all.fill(0);
  bytes.write(packed ?? '', 'base64');
  const length = Buffer.byteLength(packed ?? '', 'base64') / 4;
  if (length !== all.length && length !== all.length - 1) {
    all.fill(0, FIXED_LENGTH);
    if ((length - FIXED_LENGTH) % FORECAST_SLOT_LENGTH === 1)
      all[all.length - 1] = Buffer.from(packed ?? '', 'base64').readFloatLE(4 * (length - 1));
  }
  state.seen = all[0] ?? 0;
  state.gap = all[1] ?? 0;
  state.idle = all[2] ?? 0;
  state.usualError = all[3] ?? 0;
  state.recentError = all[4] ?? 0;
  state.debt = all[5] ?? 0;
  state.size = all[6] ?? 0;
  state.unconfirmed = all[all.length - 1] ?? 0;
  return state;
};

/**
 * Returns the state as base64. A change of this layout needs a new `FORMAT` in `learned.ts`. An unconfirmed jump is appended as one
 * more number.
 */
export const packForecasterState = (state: ForecasterState): string => {
  const { all, bytes, seen, gap, idle, usualError, recentError, debt, size, unconfirmed } = state;
  all.set([seen, gap, idle, usualError, recentError, debt, size]);
  all[all.length - 1] = unconfirmed;
  return bytes.toString('base64', 0, bytes.length - (unconfirmed === 0 ? 4 : 0));
};
