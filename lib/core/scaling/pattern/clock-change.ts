import { MINUTES_PER_DAY } from '../forecaster.js';
import { firstHistoryMinute, historyUpTo, type LoadRootHistory, medianOf } from './history.js';
import { type LoadJumpThreshold, loadJumpThresholdAt } from './noise.js';
import { DAYS_PER_WEEK } from './recurs.js';

/*
 * Finds a change of daylight saving time in the load itself, since a group does not know its users' time zone.
 */

/** From minute `at` on, the load seems to come `by` minutes later than before. */
export interface ClockChange {
  readonly at: number;
  readonly by: number;
}

const HOUR = 60;
const COMPARED_MINUTES = 4 * HOUR;
/**
 * How long a suspected daylight saving change is observed before it is confirmed or dropped. By then, the first shifted jump in the
 * load has had to recur.
 */
export const CLOCK_CHANGE_CONFIRM_MINUTES = MINUTES_PER_DAY + COMPARED_MINUTES + HOUR;
/** A shift of the clock is accepted only if at least this many minutes differ from earlier days without it. */
const MIN_SHIFT_MINUTES = 10;
const STRIDE = 2;

/**
 * Returns a suspected daylight saving change: the last hours contain a jump in the load and match no day of the past week, but do
 * match one shifted by an hour.
 */
export const suspectedClockChange = (
  history: LoadRootHistory,
  leastStep: LoadJumpThreshold,
): ClockChange | undefined => {
  let lowest = Number.POSITIVE_INFINITY;
  let highest = 0;
  for (const root of history.roots.subarray(-COMPARED_MINUTES)) {
    if (root < lowest) lowest = root;
    if (root > highest) highest = root;
  }
  if (!(highest - lowest > 2 * loadJumpThresholdAt(leastStep, lowest))) return undefined;
  const at = history.through - COMPARED_MINUTES;
  const by = shiftSince(history, leastStep, at);
  return by === undefined ? undefined : { at, by };
};

/** Whether the shift explains all the time since it was suspected. A job that was late once does not pass. */
export const isClockChangeConfirmed = (
  history: LoadRootHistory,
  leastStep: LoadJumpThreshold,
  { at, by }: ClockChange,
): boolean => shiftSince(history, leastStep, at) === by;

const shiftSince = (
  history: LoadRootHistory,
  leastStep: LoadJumpThreshold,
  at: number,
): number | undefined => {
  const unshifted = mismatch(history, leastStep, { at, by: 0 });
  if (unshifted < MIN_SHIFT_MINUTES || !Number.isFinite(unshifted)) return undefined;
  // Require far more mismatch than usual, because an irregular load would match some shifted day by chance.
  const back = daysSince(history, at) * MINUTES_PER_DAY;
  const usual = mismatch(historyUpTo(history, history.through - back), leastStep, { at: at - back, by: 0 });
  if (unshifted < MIN_SHIFT_MINUTES + 2 * usual) return undefined;
  const earlier = mismatch(history, leastStep, { at, by: -HOUR });
  const later = mismatch(history, leastStep, { at, by: HOUR });
  if (Math.min(earlier, later) >= unshifted / 2) return undefined;
  return earlier < later ? -HOUR : HOUR;
};

const daysSince = ({ through }: LoadRootHistory, at: number): number =>
  Math.ceil((through - at) / MINUTES_PER_DAY);

/**
 * Counts the minutes since `at` whose load differs clearly from that of the most similar earlier day, after adjusting for that
 * day's overall level.
 */
const mismatch = (
  history: LoadRootHistory,
  leastStep: LoadJumpThreshold,
  { at, by }: ClockChange,
): number => {
  const { roots } = history;
  const first = at + 1 - firstHistoryMinute(history);
  const nearest = daysSince(history, at);
  let least = Number.POSITIVE_INFINITY;
  for (let day = nearest; day < nearest + DAYS_PER_WEEK && least > 0; day += 1) {
    const back = day * MINUTES_PER_DAY + by;
    const [today, ratios]: [number[], number[]] = [[], []];
    for (let index = Math.max(first, back); index < roots.length; index += STRIDE) {
      const ratio = (1 + (roots[index - back] ?? 0)) / (1 + (roots[index] ?? 0));
      if (Number.isNaN(ratio)) continue;
      today.push(roots[index] ?? 0);
      ratios.push(ratio);
    }
    if (STRIDE * ratios.length < 0.9 * (history.through - at)) continue;
    const level = medianOf(ratios);
    const differing = today.filter(
      (root, place) =>
        (1 + root) * Math.abs((ratios[place] ?? 0) / level - 1) > loadJumpThresholdAt(leastStep, root),
    );
    least = Math.min(least, STRIDE * differing.length);
  }
  return least;
};

/** Moves the history before a change to the new clock. The hour in between is dropped, or unknown. */
export const shiftHistoryToNewClock = (
  history: LoadRootHistory,
  { at, by }: ClockChange,
): LoadRootHistory => {
  const split = Math.max(HOUR, at - firstHistoryMinute(history));
  const roots = new Float32Array(history.roots.length - by).fill(Number.NaN);
  roots.set(history.roots.subarray(0, split - Math.max(0, by)));
  roots.set(history.roots.subarray(split), split - by);
  return { through: history.through, roots };
};
