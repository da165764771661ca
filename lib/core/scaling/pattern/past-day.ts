import { firstHistoryMinute, type LoadRootHistory, loadRootAt, medianOf } from './history.js';
import { type LoadJumpThreshold, loadJumpThresholdAt } from './noise.js';

/** Steps on different days are the same step if they are at most this many minutes apart. */
export const STEP_TOLERANCE_MINUTES = 10;

/** The steps that followed within the horizon, for each minute of a period on an earlier day. */
export interface LoadJumpsOnPastDay {
  /**
   * The square root of the load that a rise was about to reach; 0 without a rise. The list continues for the tolerance after the
   * period.
   */
  readonly rises: readonly number[];
  /** The highest of `rises` within the tolerance. */
  readonly risesNear: readonly number[];
  /** The flags `LOAD_FALL_FLAG` and `METRIC_GAP_FLAG`, if a fall or a gap is within the tolerance. */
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

/** The minutes whose mean is the load before a step. */
const BASE_MINUTES = 3;
/** This many minutes are skipped at once where the load is flat. */
const BLOCK = 10;

/** A period without a step or a gap, as most are. */
export const DAY_WITHOUT_LOAD_JUMPS: LoadJumpsOnPastDay = { rises: [], risesNear: [], near: [] };

/** The period as it was `back` minutes earlier; `undefined` if the history has no minute of that. */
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

/** Whether all these minutes are known and lie within one step, as in most hours. */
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

/** The roots of the last two hours over those `back` minutes earlier. An added instance keeps a tiny load from giving a huge ratio. */
export const loadLevelRatio = (history: LoadRootHistory, back: number): number => {
  const ratios: number[] = [];
  for (let minute = history.through; minute > history.through - LEVEL_MINUTES; minute -= LEVEL_STRIDE) {
    const ratio = (1 + loadRootAt(history, minute) ** 2) / (1 + loadRootAt(history, minute - back) ** 2);
    if (!Number.isNaN(ratio)) ratios.push(ratio);
  }
  return Math.sqrt(medianOf(ratios)) || 1;
};
