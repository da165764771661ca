import { MAX_FORECAST_LOAD, MINUTES_PER_DAY } from '../forecaster.js';
import type { MetricPoints } from '../read-points.js';

/** The square root of a source's load in instances, for each minute up to `through`; `NaN` where it is unknown. */
export interface LoadRootHistory {
  /** The last minute of the history, counted from 1970. */
  readonly through: number;
  readonly roots: Float32Array;
}

/** How many earlier days are compared: three weeks, so that two of them outvote a holiday. */
export const PATTERN_DAYS_COMPARED = 21;
const MAX_HISTORY_MINUTES = (PATTERN_DAYS_COMPARED + 1) * MINUTES_PER_DAY;

/** The square root of a load is stored as a 16-bit integer, multiplied by this factor. */
const STEPS = 500;
const UNKNOWN = 0xffff;

export const firstHistoryMinute = ({ through, roots }: LoadRootHistory): number => through + 1 - roots.length;

export const loadRootAt = (history: LoadRootHistory, minute: number): number =>
  history.roots[minute - firstHistoryMinute(history)] ?? Number.NaN;

/**
 * Returns the square root of a load as it is stored. It rounds down, so that a load that just fills its instances never needs
 * another one.
 */
export const quantizedLoadRoot = (load: number | undefined): number =>
  load === undefined
    ? Number.NaN
    : Math.floor(STEPS * Math.sqrt(Math.min(load, MAX_FORECAST_LOAD)) + 1e-3) / STEPS;

export const loadsFromRoots = (roots: Float32Array): MetricPoints => {
  const loads: (number | undefined)[] = [];
  for (const root of roots)
    loads.push(Number.isNaN(root) ? undefined : (Math.round(root * STEPS) / STEPS) ** 2);
  return loads;
};

/**
 * Returns the load history of the minutes `from` to `through`. A new history skips leading minutes without load, because a metric
 * for which missing data means zero looks idle before it existed.
 */
export const loadHistoryOf = (
  loadAt: (minute: number) => number | undefined,
  from: number,
  through: number,
  isNew: boolean,
): LoadRootHistory => {
  let first = from;
  while (isNew && first <= through && !loadAt(first)) first += 1;
  const roots = new Float32Array(Math.max(0, through + 1 - first));
  return { through, roots: roots.map((_, index) => quantizedLoadRoot(loadAt(first + index))) };
};

/** The part of a history up to a minute. */
export const historyUpTo = (history: LoadRootHistory, through: number): LoadRootHistory => ({
  through,
  roots: history.roots.subarray(0, Math.max(0, through + 1 - firstHistoryMinute(history))),
});

/** Appends the minutes of `later` that the history lacks, and drops the oldest. Minutes between the two are unknown. */
export const appendLoadHistory = (
  history: LoadRootHistory,
  later: LoadRootHistory,
  most = MAX_HISTORY_MINUTES,
): LoadRootHistory => {
  const added = later.through - history.through;
  if (added <= 0) return history;
  const older = history.roots.subarray(Math.max(0, history.roots.length + added - most));
  const length = Math.min(
    most,
    older.length > 0 ? older.length + added : Math.min(added, later.roots.length),
  );
  const roots = new Float32Array(length).fill(Number.NaN, older.length);
  const fresh = later.roots.subarray(Math.max(0, later.roots.length - (length - older.length)));
  roots.set(older);
  roots.set(fresh, length - fresh.length);
  return { through: later.through, roots };
};

export const packLoadRoots = (roots: Float32Array): string => {
  const steps = new Uint16Array(roots.length);
  for (let index = 0; index < roots.length; index += 1) {
    const root = roots[index] ?? Number.NaN;
    steps[index] = Number.isNaN(root) ? UNKNOWN : Math.min(UNKNOWN - 1, Math.round(root * STEPS));
  }
  return Buffer.from(steps.buffer).toString('base64');
};

export const unpackLoadRoots = (packed: string): Float32Array => {
  const bytes = Buffer.from(packed, 'base64');
  const roots = new Float32Array(bytes.length >> 1);
  for (let index = 0; index < roots.length; index += 1) {
    const step = bytes.readUInt16LE(2 * index);
    roots[index] = step === UNKNOWN ? Number.NaN : step / STEPS;
  }
  return roots;
};

/** The upper median of numbers that are not `NaN`, or `NaN` for none. It uses quickselect, since sorting slowed a replay down. */
export const medianOf = (given: readonly number[]): number => {
  const values = given.slice();
  const middle = values.length >> 1;
  let low = 0;
  let high = values.length - 1;
  while (low < high) {
    const pivot = values[middle] ?? 0;
    let left = low;
    let right = high;
    while (left <= right) {
      while ((values[left] ?? pivot) < pivot) left += 1;
      while ((values[right] ?? pivot) > pivot) right -= 1;
      if (left > right) break;
      const moved = values[left] ?? 0;
      values[left] = values[right] ?? 0;
      values[right] = moved;
      left += 1;
      right -= 1;
    }
    if (right < middle) low = left;
    if (middle < left) high = right;
  }
  return values[middle] ?? Number.NaN;
};
