/**
 * For each earlier day, from yesterday backwards: whether the load jumped at this time of day; `undefined` where the metric has a
 * gap.
 */
export type LoadJumpOccurrences = readonly (boolean | undefined)[];

export const DAYS_PER_WEEK = 7;
/** A pattern has ended when it has failed to come this many times in a row. */
const MISSES = 3;
/** A jump in load that came on this many days is no accident, so one occurrence on today's weekday is enough to expect it. */
const OFTEN = 4;

const count = (seen: LoadJumpOccurrences): number => seen.filter(Boolean).length;

/** Whether a jump in load is expected today, given the earlier days on which it came. */
export const recursToday = (seen: LoadJumpOccurrences): boolean => {
  const weeks = seen.filter((came, index) => (index + 1) % DAYS_PER_WEEK === 0 && came !== undefined);
  const days = seen.filter((came) => came !== undefined).slice(0, MISSES);
  const isDaily = count(days) >= Math.min(2, Math.max(1, days.length));
  // A daily jump is not expected today if it has recurred for over a week, but never on this weekday.
  if (isDaily) return weeks.length < 2 || count(weeks) > 0 || count(seen.slice(DAYS_PER_WEEK)) < OFTEN;
  const isWeekly = count(weeks) >= (weeks.length === 1 || count(seen) >= OFTEN ? 1 : 2);
  return isWeekly && !hasEnded(seen);
};

const hasEnded = (seen: LoadJumpOccurrences): boolean => {
  const since = seen.slice(0, seen.indexOf(true));
  return since.filter((came, index) => came === false && seen[index + DAYS_PER_WEEK]).length >= MISSES;
};
