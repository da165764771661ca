import { BINS, type Histogram } from './histogram.js';

/** The spans of the moving averages, in minutes. */
export const SPANS = [3, 10, 40, 180, 720];
/** The size covers the highest forecast of this many minutes. */
export const KEPT = 3;

/** A forecast that waits for its minute. */
export const SLOT = { root: 0, guess: 1, peak: 2, unit: 3, floor: 4, size: 5, features: 6 } as const;
export const SLOT_LENGTH = SLOT.features + SPANS.length;

/**
 * A forecaster's learned state. Loads are in instances, and a "root" is the square root of one. All numbers are 32-bit floats,
 * so a state that was stored and read back continues exactly as one that was not.
 */
export interface ForecasterState {
  /** The memory that the lists below are views of. */
  readonly all: Float32Array;
  /** The number of minutes that it has learned from. */
  seen: number;
  /** The minutes since the last known one. */
  gap: number;
  /** The minutes in a row without any load. */
  idle: number;
  /** The mean absolute error of the forecast root, over a day and over a quarter of an hour. */
  usualError: number;
  recentError: number;
  /** Positive when the group was short more often than allowed. */
  debt: number;
  size: number;
  /** The last load, if it was a jump that the next one has to confirm; otherwise 0. */
  unconfirmed: number;
  /** The moving averages of the root, and the weight of each in the forecast. */
  readonly means: Float32Array;
  readonly weights: Float32Array;
  /** The normal equations of the weights' least squares. */
  readonly xx: Float32Array;
  readonly xy: Float32Array;
  /** The last forecast roots and the last loads, newest first. */
  readonly guesses: Float32Array;
  readonly latest: Float32Array;
  /** The reserve that each minute would have needed, in typical errors. */
  readonly margins: Histogram;
  readonly roots: Histogram;
  /** One slot for each minute of the horizon. A `unit` of 0 marks an empty slot. */
  readonly slots: Float32Array;
}

const SCALARS = 7;
const FIXED_LENGTH = SCALARS + SPANS.length * (3 + SPANS.length) + 2 * KEPT + 2 * BINS;

/** Reads a stored state, or begins an empty one. If it was stored with another horizon, its open forecasts are dropped. */
export const unpackState = (packed: string | undefined, ahead: number): ForecasterState => {
  const all = new Float32Array(FIXED_LENGTH + ahead * SLOT_LENGTH);
  const stored = Buffer.from(packed ?? '', 'base64');
  const hasJump = (stored.length / 4 - FIXED_LENGTH) % SLOT_LENGTH === 1;
  const bytes = hasJump ? stored.subarray(0, -4) : stored;
  bytes.copy(
    Buffer.from(all.buffer),
    0,
    0,
    bytes.length === all.byteLength ? bytes.length : 4 * FIXED_LENGTH,
  );
  let offset = SCALARS;
  const next = (length: number): Float32Array => {
    offset += length;
    return all.subarray(offset - length, offset);
  };
  return {
    all,
    seen: all[0] ?? 0,
    gap: all[1] ?? 0,
    idle: all[2] ?? 0,
    usualError: all[3] ?? 0,
    recentError: all[4] ?? 0,
    debt: all[5] ?? 0,
    size: all[6] ?? 0,
    unconfirmed: hasJump ? stored.readFloatLE(bytes.length) : 0,
    means: next(SPANS.length),
    weights: next(SPANS.length),
    xx: next(SPANS.length ** 2),
    xy: next(SPANS.length),
    guesses: next(KEPT),
    latest: next(KEPT),
    margins: next(BINS),
    roots: next(BINS),
    slots: next(ahead * SLOT_LENGTH),
  };
};

/**
 * The state as base64. A change of this layout needs a new `FORMAT` in `learned.ts`. An unconfirmed jump is appended, which earlier
 * releases read as another horizon.
 */
export const packState = (state: ForecasterState): string => {
  const { all, seen, gap, idle, usualError, recentError, debt, size, unconfirmed } = state;
  all.set([seen, gap, idle, usualError, recentError, debt, size]);
  return Buffer.from((unconfirmed === 0 ? all : Float32Array.of(...all, unconfirmed)).buffer).toString(
    'base64',
  );
};
