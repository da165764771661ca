import { MINUTES_PER_DAY } from '../forecaster.js';
import type { ClockChange } from './clock-change.js';
import { type LoadRootHistory, PATTERN_DAYS_COMPARED, quantizedLoadRoot } from './history.js';
import {
  DAY_WITHOUT_LOAD_JUMPS,
  findLoadJumpsOnPastDay,
  LOAD_DROP_NEARBY_BIT,
  type LoadJumpsOnPastDay,
  loadLevelRatio,
  METRIC_GAP_NEARBY_BIT,
  type PlanningPeriod,
} from './past-day.js';
import { DAYS_PER_WEEK, recursToday } from './recurs.js';

/**
 * The expected jumps in load: one value per minute, which applies when that minute has the newest data point. A positive value is
 * the square root of the load expected within the forecast horizon. 0 means that a rise or a fall is near, and `null` that no jump
 * is expected.
 */
export type ExpectedLoadJumps = readonly (number | null)[];

/** The number of recent days from which the time and height of a rise are taken. Older days only show whether it recurs. */
const SAMPLES = 7;
/** A rise is planned earlier than it was ever seen, by this many minutes divided by the number of days that show it. */
const EARLY_MINUTES = 5;
/** A rise seen on at most this many days gets a margin (`FEW_MARGIN`), because so few days do not show how its height varies. */
const FEW = 2;
const FEW_MARGIN = 0.02;

/**
 * Returns the jumps in load that are expected because they recur at the same time of day. While a daylight saving change is
 * suspected, each is expected at both times.
 */
export const predictRecurringLoadJumps = (
  history: LoadRootHistory,
  period: PlanningPeriod,
  change: ClockChange | undefined,
): ExpectedLoadJumps => {
  const plan = new Array<number | null>(period.count).fill(null);
  addSteps(plan, history, period, undefined);
  if (change !== undefined) addSteps(plan, history, period, change);
  return plan;
};

interface Compared extends LoadJumpsOnPastDay {
  readonly daysBack: number;
  /** The ratio of today's load level to that of the compared day, in square roots. */
  readonly level: number;
}

const addSteps = (
  plan: (number | null)[],
  history: LoadRootHistory,
  period: PlanningPeriod,
  change: ClockChange | undefined,
): void => {
  // Collect only the earlier days that have a jump in load or a gap. Days before the history begins are marked as unknown in
  // `missing`.
  const days: Compared[] = [];
  let missing = 0;
  for (let daysBack = 1; daysBack <= PATTERN_DAYS_COMPARED; daysBack += 1) {
    const isShifted = change !== undefined && period.from - daysBack * MINUTES_PER_DAY < change.at;
    const back = daysBack * MINUTES_PER_DAY + (isShifted ? change.by : 0);
    const day = findLoadJumpsOnPastDay(history, period, back);
    if (day === undefined) missing |= 1 << (daysBack - 1);
    if (day === undefined || day === DAY_WITHOUT_LOAD_JUMPS) continue;
    const { rises, risesNear, near } = day;
    const level = risesNear.some(Boolean) ? loadLevelRatio(history, back) : 1;
    days.push({ rises, risesNear, near, daysBack, level });
  }
  if (days.length === 0) return;
  const [riseRecurs, fallRecurs] = [memoizedRecurrence(), memoizedRecurrence()];
  for (let index = 0; index < plan.length; index += 1) {
    let rose = 0;
    let fell = 0;
    let unknown = missing;
    for (const day of days) {
      const bit = 1 << (day.daysBack - 1);
      const near = day.near[index] ?? 0;
      if (near & METRIC_GAP_NEARBY_BIT) unknown |= bit;
      if (near & LOAD_DROP_NEARBY_BIT) fell |= bit;
      if (day.risesNear[index]) rose |= bit;
    }
    const rises = riseRecurs(rose, unknown);
    if (!rises && !fallRecurs(fell, unknown)) continue;
    const risen = rises ? days.filter((day) => day.risesNear[index]) : [];
    plan[index] = Math.max(
      plan[index] ?? 0,
      risen.length === 0 ? 0 : quantizedLoadRoot(heightAt(risen, index) ** 2),
    );
  }
};

/**
 * Returns a memoized `recursToday` that takes the earlier days as bit masks. Neighboring minutes mostly have the same masks, so it
 * remembers its last answer.
 */
const memoizedRecurrence = (): ((came: number, unknown: number) => boolean) => {
  let last = { came: 0, unknown: 0, answer: false };
  return (came, unknown) => {
    if (came === 0) return false;
    if (came === last.came && unknown === last.unknown) return last.answer;
    const seen: (boolean | undefined)[] = [];
    for (let back = 0; back < PATTERN_DAYS_COMPARED; back += 1)
      seen.push((came >> back) & 1 ? true : (unknown >> back) & 1 ? undefined : false);
    last = { came, unknown, answer: recursToday(seen) };
    return last.answer;
  };
};

/** The earliest day gives the time of a rise. Its height is the second highest of the last days, or this weekday's if that is higher. */
const heightAt = (risen: readonly Compared[], index: number): number => {
  const days = risen.filter(({ daysBack }, place) => place < SAMPLES || daysBack % DAYS_PER_WEEK === 0);
  // Plan the rise earlier when only a few days show it, since they do not reveal how early it can come.
  const early = Math.floor(EARLY_MINUTES / days.length);
  const due = days.map(({ rises }) => Math.max(...rises.slice(index, index + early + 1)));
  if (!due.some(Boolean)) return 0;
  const plain = days.map(({ risesNear }) => risesNear[index] ?? 0);
  const levels = days.map(({ level }) => level);
  // Scale the rise by today's load level only if that made past rises more alike, since a batch job's size may not depend on it. A
  // level above that of every earlier day always counts.
  const followsLevel = spreadOf(plain.map((root, place) => root * (levels[place] ?? 1))) < spreadOf(plain);
  const least = Math.max(1, Math.min(...levels));
  const factors = levels.map((level) => {
    if (days.length <= FEW) return Math.max(1, level) * (1 + FEW_MARGIN);
    return followsLevel ? level : least;
  });
  const heights = plain.map((root, place) => root * (factors[place] ?? 1));
  const weekly = heights.filter((_, place) => (days[place]?.daysBack ?? 1) % DAYS_PER_WEEK === 0);
  const usual = Math.max(secondHighest(heights.slice(0, SAMPLES)), secondHighest(weekly));
  return Math.min(usual, Math.max(...due.map((root, place) => root * (factors[place] ?? 1))));
};

/** Returns the second highest value, or the highest if there are only a few. */
const secondHighest = (values: readonly number[]): number =>
  values.toSorted((a, b) => b - a)[values.length <= FEW ? 0 : 1] ?? 0;

/** Returns the mean absolute deviation of the values, relative to their mean. */
const spreadOf = (values: readonly number[]): number => {
  const sum = values.reduce((all, value) => all + value, 0);
  return values.reduce((all, value) => all + Math.abs(value - sum / values.length), 0) / sum;
};
