import { type ForecastGoal, type ForecastTally, MINUTES_PER_DAY, trainForecaster } from '../forecaster.js';
import {
  CLOCK_CHANGE_CONFIRM_MINUTES,
  type ClockChange,
  isClockChangeConfirmed,
  shiftHistoryToNewClock,
  suspectedClockChange,
} from './clock-change.js';
import { type PatternForecaster, trainPatternForecaster } from './follow-plan.js';
import {
  appendLoadHistory,
  firstHistoryMinute,
  historyUpTo,
  type LoadRootHistory,
  loadsFromRoots,
} from './history.js';
import { measureLoadJumpThreshold } from './noise.js';
import { type ExpectedLoadJumps, predictRecurringLoadJumps } from './plan-steps.js';
import { DAYS_PER_WEEK } from './recurs.js';

/*
 * Learns the daily and weekly pattern of a load. For a smooth load, the last points say nearly as much as earlier days do. So a pattern
 * contains only steps, which are sudden large changes of the load. A pattern never lowers the size by the clock, so a wrong prediction
 * costs only the instances of one step for some minutes.
 *
 * 1. Recurrence. A step is expected if it came within ten minutes of this time on two of the last three days, or on this weekday in two
 *    of three weeks. Three misses in a row end that.
 * 2. Plan. The earliest of the last seven occurrences gives the time, and the second highest gives the height.
 * 3. Follower. A second forecaster uses the plan as its lower bound, so its reserve covers only what the plan does not. It aims at four
 *    fifths of `Short`, which leaves room for days on which the pattern fails.
 * 4. Trial. Both forecasters replay the history, each hour with a plan from the earlier hours only. The pattern is used once it saves 3%
 *    of the instance-hours without too many short minutes, and is dropped below 1%.
 * 5. Clock change. A group does not know its users' time zone. If the load matches the last week only when it is shifted by an hour,
 *    steps are planned at both times. After a day of that, the history is shifted.
 *
 * A profile has 22 days of load, in an item of up to 90 KB that only a pass reads. The sweep reads the outlook in the status, which has
 * the next three hours of the plan. A pass fills the gaps of a profile from CloudWatch, which stores points of one minute for 15 days
 * (API Reference, GetMetricData). So a profile needs no fence, and a lost one is learned again. The plain forecaster keeps learning, and
 * decides whenever there is no current plan.
 */

/**
 * The load history of one source, and a test of whether its daily and weekly pattern saves instances. It is too large for the
 * group's item, and is stored separately.
 */
export interface LoadProfile {
  readonly history: LoadRootHistory;
  readonly trial: PatternTrial;
}

/** A comparison of two forecasters on the same load history, only one of which knows the recurring jumps. */
export interface PatternTrial extends ForecastGoal {
  readonly plain?: string;
  readonly follower: PatternForecaster;
  /** The costs of forecasting without and with the pattern. Both fade over a week. */
  readonly without: ForecastTally;
  readonly with: ForecastTally;
  /** Whether the pattern decides the group's size. */
  readonly isUsed: boolean;
  /** A daylight saving change that the load suggests, but that is not confirmed yet. */
  readonly change?: ClockChange;
}

/** When the history is replayed, the expected jumps in load are recomputed this often, as they are for a running group. */
export const PLAN_RENEWAL_MINUTES = 60;
const SCORE_MINUTES = DAYS_PER_WEEK * MINUTES_PER_DAY;
/** The share of instance-hours that a pattern must save to be put to use, and to stay in use. */
const [SAVING_TO_START, SAVING_TO_GO_ON] = [0.03, 0.01];
/**
 * A pattern in use is dropped only if its minutes with too little capacity exceed this multiple of the allowed number, because that
 * count fluctuates.
 */
const SHORT_TO_GO_ON = 1.3;

const NOTHING: ForecastTally = { minutes: 0, instances: 0, short: 0 };

/**
 * Adds newer minutes to a load profile, or begins one. If the forecast's target share or horizon has changed, the pattern is tested
 * again on the whole history.
 */
export const learnLoadProfile = (
  before: LoadProfile | undefined,
  goal: ForecastGoal,
  later: LoadRootHistory,
): LoadProfile => {
  const history = appendLoadHistory(before?.history ?? { through: 0, roots: new Float32Array() }, later);
  const fits = before !== undefined && before.trial.ahead === goal.ahead && before.trial.share === goal.share;
  const trial = fits
    ? before.trial
    : { ...goal, follower: { nearAt: 0 }, without: NOTHING, with: NOTHING, isUsed: false };
  const first = Math.max(firstHistoryMinute(history), fits ? before.history.through + 1 : 0);
  let profile: LoadProfile = { history, trial };
  for (let from = first; from <= history.through; from += PLAN_RENEWAL_MINUTES) {
    const through = Math.min(history.through, from + PLAN_RENEWAL_MINUTES - 1);
    const next = runPatternTrial(profile.trial, historyUpTo(profile.history, through), from);
    profile = withClockChange({ history: profile.history, trial: next }, through);
  }
  return profile;
};

/** Returns the expected jumps in load for `count` minutes, by default those that follow the history. */
export const expectedLoadJumpsOf = (
  { history, trial }: LoadProfile,
  count: number,
  from = history.through + 1,
): ExpectedLoadJumps => {
  const { ahead, change } = trial;
  return predictRecurringLoadJumps(
    history,
    { from, count, ahead, leastStep: measureLoadJumpThreshold(history, ahead) },
    change,
  );
};

/** Runs both forecasters over the minutes from `from` on, with a plan that knows only the earlier ones. */
const runPatternTrial = (trial: PatternTrial, history: LoadRootHistory, from: number): PatternTrial => {
  const loads = loadsFromRoots(history.roots.subarray(from - firstHistoryMinute(history)));
  const plan = expectedLoadJumpsOf({ history: historyUpTo(history, from - 1), trial }, loads.length);
  const input = { from, loads, settled: loads.length, isDown: () => false };
  const [without, withPlan] = [faded(trial.without, loads.length), faded(trial.with, loads.length)];
  const plain = trainForecaster(trial.plain, trial, { ...input, tally: without }).packed;
  const { follower } = trainPatternForecaster({ follower: trial.follower, from, plan }, trial, {
    ...input,
    tally: withPlan,
  });
  const next = { ...trial, plain, follower };
  // On the first day there is no earlier one to plan from.
  if (from - firstHistoryMinute(history) < MINUTES_PER_DAY) return next;
  return { ...next, without, with: withPlan, isUsed: isWorthUsing(trial, without, withPlan) };
};

const faded = ({ minutes, instances, short }: ForecastTally, by: number): ForecastTally => {
  const kept = Math.exp(-by / SCORE_MINUTES);
  return { minutes: kept * minutes, instances: kept * instances, short: kept * short };
};

/** Looks for a clock change in the history up to a minute, and applies one that is confirmed. */
const withClockChange = (
  { history, trial: { change, ...trial } }: LoadProfile,
  through: number,
): LoadProfile => {
  const known = historyUpTo(history, through);
  const leastStep = measureLoadJumpThreshold(known, trial.ahead);
  if (change !== undefined && through >= change.at + CLOCK_CHANGE_CONFIRM_MINUTES)
    return {
      history: isClockChangeConfirmed(known, leastStep, change)
        ? shiftHistoryToNewClock(history, change)
        : history,
      trial,
    };
  // A newer suspicion replaces the old one only if its direction differs: a missing jump suggests a later clock, until another jump
  // comes early.
  const found = suspectedClockChange(known, leastStep);
  const suspected = found === undefined || found.by === change?.by ? change : found;
  return { history, trial: suspected === undefined ? trial : { ...trial, change: suspected } };
};

const isWorthUsing = (
  { isUsed, share }: PatternTrial,
  without: ForecastTally,
  withPlan: ForecastTally,
): boolean => {
  const allowed = (isUsed ? SHORT_TO_GO_ON : 1) * Math.max(share * withPlan.minutes, without.short);
  return (
    withPlan.minutes >= MINUTES_PER_DAY / 2 &&
    withPlan.instances < (1 - (isUsed ? SAVING_TO_GO_ON : SAVING_TO_START)) * without.instances &&
    withPlan.short <= allowed
  );
};
