import { MINUTES_PER_DAY } from '../forecaster.js';
import { type LoadRootHistory, loadRootAt, medianOf } from './history.js';

/** The smallest change of a load's square root that is a step and not noise. It is the larger of an amount and a share of the root. */
export interface LoadJumpThreshold {
  readonly amount: number;
  readonly share: number;
}

/** Five median changes are 3.4 standard deviations of normal noise. */
const MEDIANS = 5;
/** A twentieth of a root is a tenth of the load. */
const MIN_STEP_THRESHOLD = 0.05;
/** A prime, so that the samples do not fall in step with a job that runs each hour. */
const STRIDE = 13;

/** Measures the noise of the last two days. The median ignores the steps themselves. */
export const measureLoadJumpThreshold = (history: LoadRootHistory, ahead: number): LoadJumpThreshold => {
  const [amounts, shares]: [number[], number[]] = [[], []];
  for (let back = 0; back < 2 * MINUTES_PER_DAY; back += STRIDE) {
    const before = loadRootAt(history, history.through - back - ahead);
    const after = loadRootAt(history, history.through - back);
    // An idle source has no noise, and its starts and stops are steps.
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
