import type { Instant } from '../../core/base/ids.js';
import type { MaintenanceWindow } from '../../core/spec/group-spec.js';
import {
  DAY_MS,
  MINUTE_MS,
  type ParsedCronSchedule,
  parseCronSchedule,
  utcMidnightOf,
  type WindowSpan,
} from './cron-starts.js';
import { spansUntilCron } from './until-spans.js';

/**
 * Yields the spans in which one window is open between two instants, ascending; overlapping and adjoining spans are merged. A first
 * span that began before `from` may be given a later start, and the last may go on beyond `until`.
 */
export function* windowSpans(
  window: MaintenanceWindow,
  from: Instant,
  until: Instant,
): Generator<WindowSpan> {
  if (window.until !== undefined)
    return yield* spansUntilCron({ ...window, until: window.until }, from, until);
  const starts = parseCronSchedule(window.cron, window.timeZone);
  const length = window.durationSeconds * 1000;
  const runs = runsOf(starts.minutes, length / MINUTE_MS);
  let span: WindowSpan | undefined;
  // A local day begins at most a day away from the UTC midnight of its date.
  for (let day = utcMidnightOf(from - length) - DAY_MS; day <= utcMidnightOf(until) + DAY_MS; day += DAY_MS) {
    if (!starts.isOn(day)) continue;
    for (const [first, last] of runsOn(starts, runs, day, length)) {
      if (span === undefined || first > span.close) {
        if (span !== undefined && span.close > from) yield span;
        span = { open: first, close: last + length };
      } else {
        span = { open: span.open, close: Math.max(span.close, last + length) };
      }
    }
  }
  if (span !== undefined && span.close > from) yield span;
}

/** The first and last start of a series in which each window opens before the previous one closes. */
type StartSeries = readonly [first: number, last: number];

const runsOf = (starts: readonly number[], length: number): readonly StartSeries[] => {
  const runs: [number, number][] = [];
  for (const start of starts) {
    const run = runs.at(-1);
    if (run !== undefined && start - run[1] <= length) run[1] = start;
    else runs.push([start, start]);
  }
  return runs;
};

const runsOn = (
  starts: ParsedCronSchedule,
  runs: readonly StartSeries[],
  day: Instant,
  length: number,
): readonly StartSeries[] => {
  const offset = starts.steadyOffset(day);
  if (offset === undefined)
    return runsOf(
      starts.timesOn(day).map(({ at }) => at),
      length,
    );
  const begin = day - offset;
  return runs.map(([first, last]) => [begin + first * MINUTE_MS, begin + last * MINUTE_MS]);
};
