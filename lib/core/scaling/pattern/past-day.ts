import { firstHistoryMinute, type LoadRootHistory, loadRootAt, medianOf } from './history.js';
import { type LoadJumpThreshold, loadJumpThresholdAt } from './noise.js';

/** Jumps in the load on different days count as the same recurring jump if their times of day are at most this many minutes apart. */
export const STEP_TOLERANCE_MINUTES = 10;

/** For each minute of a period on an earlier day: the jumps in load that followed within the forecast horizon. */
export interface LoadJumpsOnPastDay {
  /**
   * For each minute, the square root of the load that a rise was about to reach, or 0 without a rise. The list continues for
   * `STEP_TOLERANCE_MINUTES` after the period.
   */
  readonly rises: readonly number[];
  /** For each minute, the highest of `rises` within `STEP_TOLERANCE_MINUTES`. */
  readonly risesNear: readonly number[];
  /**
   * For each minute, the bits `LOAD_DROP_NEARBY_BIT` and `METRIC_GAP_NEARBY_BIT`, set if a drop in load or a gap in the metric is
   * within `STEP_TOLERANCE_MINUTES`.
   */
  readonly near: readonly number[];
}

export const LOAD_DROP_NEARBY_BIT = 1;
export const METRIC_GAP_NEARBY_BIT = 2;

export interface PlanningPeriod {
  readonly from: number;
  readonly count: number;
  readonly ahead: number;
  readonly leastStep: LoadJumpThreshold;
}

/** The number of minutes that are averaged to get the load before a jump. */
const BASE_MINUTES = 3;
/** This many minutes are skipped at once where the load is flat. */
const BLOCK = 10;

/** The shared result for a period without a jump in load or a gap in the metric, which is the usual case. */
export const DAY_WITHOUT_LOAD_JUMPS: LoadJumpsOnPastDay = { rises: [], risesNear: [], near: [] };

/** Returns the jumps in load during the same period `back` minutes earlier; `undefined` if the history does not reach that period. */
export const findLoadJumpsOnPastDay = (
  history: LoadRootHistory,
  period: PlanningPeriod,
  back: number,
): LoadJumpsOnPastDay | undefined => {
  const { from, count, ahead, leastStep } = period;
  const { roots } = history;
  const first = from - back - firstHistoryMinute(history);
  if (first + count <= 0 || first >= roots.length) return undefined;
  if (
    isFlat(
      roots,
      first - STEP_TOLERANCE_MINUTES - BASE_MINUTES,
      first + count + STEP_TOLERANCE_MINUTES + ahead,
      leastStep,
    )
  )
    return DAY_WITHOUT_LOAD_JUMPS;
  let day: { rises: number[]; risesNear: number[]; near: number[] } | undefined;
  for (let index = -STEP_TOLERANCE_MINUTES; index < count + STEP_TOLERANCE_MINUTES; index += 1) {
    const start = first + index + 1 - BASE_MINUTES;
    if (index % BLOCK === 0 && isFlat(roots, start, first + index + BLOCK + ahead, leastStep)) {
      index += BLOCK - 1;
      continue;
    }
    const now = first + index;
    let sum = 0;
    let known = 0;
    let top = -1;
    let bottom = Number.POSITIVE_INFINITY;
    for (let at = Math.max(0, start); at <= now + ahead && at < roots.length; at += 1) {
      const root = roots[at] ?? Number.NaN;
      if (at > now) {
        if (root > top) top = root;
        if (root < bottom) bottom = root;
      } else if (root >= 0) {
        sum += root;
        known += 1;
      }
    }
    const base = sum / known;
    const flag =
      known === 0 || top < 0
        ? METRIC_GAP_NEARBY_BIT
        : base - bottom > loadJumpThresholdAt(leastStep, bottom)
          ? LOAD_DROP_NEARBY_BIT
          : 0;
    const rise = top - base > loadJumpThresholdAt(leastStep, base) ? top : 0;
    if (flag === 0 && rise === 0) continue;
    day ??= {
      rises: Array(count + STEP_TOLERANCE_MINUTES).fill(0),
      risesNear: Array(count).fill(0),
      near: Array(count).fill(0),
    };
    if (index >= 0) day.rises[index] = rise;
    for (
      let at = Math.max(0, index - STEP_TOLERANCE_MINUTES);
      at <= Math.min(count - 1, index + STEP_TOLERANCE_MINUTES);
      at += 1
    ) {
      day.near[at] = (day.near[at] ?? 0) | flag;
      if (rise > (day.risesNear[at] ?? 0)) day.risesNear[at] = rise;
    }
  }
  return day ?? DAY_WITHOUT_LOAD_JUMPS;
};

/** Whether the load of all these minutes is known, and varies by less than a jump, as in most hours. */
const isFlat = (roots: Float32Array, from: number, until: number, leastStep: LoadJumpThreshold): boolean => {
  if (from < 0 || until > roots.length) return false;
  let top = 0;
  let bottom = Number.POSITIVE_INFINITY;
  for (let at = from; at < until; at += 1) {
    const root = roots[at] ?? 0;
    if (Number.isNaN(root)) return false;
    if (root > top) top = root;
    if (root < bottom) bottom = root;
  }
  return top - bottom <= loadJumpThresholdAt(leastStep, bottom);
};

const LEVEL_MINUTES = 120;
const LEVEL_STRIDE = 7;

/**
 * Returns the square root of the median ratio of the last two hours' load to the load `back` minutes earlier. One instance is added
 * to both, so that a tiny load gives no huge ratio.
 */
export const loadLevelRatio = (history: LoadRootHistory, back: number): number => {
  const ratios: number[] = [];
  for (let minute = history.through; minute > history.through - LEVEL_MINUTES; minute -= LEVEL_STRIDE) {
    const ratio = (1 + loadRootAt(history, minute) ** 2) / (1 + loadRootAt(history, minute - back) ** 2);
    if (!Number.isNaN(ratio)) ratios.push(ratio);
  }
  return Math.sqrt(medianOf(ratios)) || 1;
};
