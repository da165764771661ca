import { MINUTES_PER_DAY } from '../forecaster.js';
import { type LoadRootHistory, loadRootAt, medianOf } from './history.js';

/**
 * The smallest change in a load's square root that counts as a jump and not as noise: the larger of `amount`, and `share` times
 * that square root.
 */
export interface LoadJumpThreshold {
  readonly amount: number;
  readonly share: number;
}

/** The threshold for a jump, as a multiple of the median change. Five medians are 3.4 standard deviations of normal noise. */
const MEDIANS = 5;
/** The smallest threshold for a jump. A twentieth of a load's square root is about a tenth of the load. */
const MIN_STEP_THRESHOLD = 0.05;
/** A prime, so that the samples do not fall in step with a job that runs each hour. */
const STRIDE = 13;

/**
 * Returns the threshold for a jump in the load, from the noise of the last two days. It uses the median change, which the jumps
 * themselves do not affect.
 */
export const measureLoadJumpThreshold = (history: LoadRootHistory, ahead: number): LoadJumpThreshold => {
  const [amounts, shares]: [number[], number[]] = [[], []];
  for (let back = 0; back < 2 * MINUTES_PER_DAY; back += STRIDE) {
    const before = loadRootAt(history, history.through - back - ahead);
    const after = loadRootAt(history, history.through - back);
    // Skip idle minutes, which have no noise to measure. Starts and stops of the load are real jumps.
    if (!(before > 0 && after > 0)) continue;
    amounts.push(Math.abs(after - before));
    shares.push((2 * Math.abs(after - before)) / (before + after));
  }
  const scaled = (changes: readonly number[]): number =>
    Math.max(MIN_STEP_THRESHOLD, MEDIANS * (medianOf(changes) || 0));
  return { amount: scaled(amounts), share: scaled(shares) };
};

export const loadJumpThresholdAt = ({ amount, share }: LoadJumpThreshold, root: number): number =>
  Math.max(amount, share * root);
