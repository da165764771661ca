import type { Instant } from '../../core/base/ids.js';
import {
  DAY_MS,
  MINUTE_MS,
  type ParsedCronSchedule,
  parseCronSchedule,
  utcMidnightOf,
  type WindowSpan,
} from './cron-starts.js';

/**
 * The time at which a window opens or closes. Times that a clock change skips fall on the same instant, so the wall-clock minute
 * (`wall`) orders them.
 */
interface WindowEdge {
  readonly at: Instant;
  readonly wall: number;
  readonly opens: boolean;
}

interface WindowCrons {
  readonly starts: ParsedCronSchedule;
  readonly ends: ParsedCronSchedule;
  /**
   * The opening and closing times of a day without a clock change, relative to its midnight. The index adds 1 if the day has
   * openings, and 2 if it has closings.
   */
  readonly ordinary: readonly (readonly WindowEdge[])[];
}

/** The longest search for a match of a cron expression: 29 February may be eight years away. */
const LONGEST_GAP_MS = 8 * 366 * DAY_MS;

const windowCronsCache = new Map<string, WindowCrons>();

const cronsOf = (cron: string, until: string, timeZone: string): WindowCrons => {
  const key = `${timeZone} ${cron} - ${until}`;
  const known = windowCronsCache.get(key);
  if (known !== undefined) return known;
  const [starts, ends] = [parseCronSchedule(cron, timeZone), parseCronSchedule(until, timeZone)];
  const edgesOf = ({ minutes }: ParsedCronSchedule, opens: boolean): readonly WindowEdge[] =>
    minutes.map((minute) => ({ at: minute * MINUTE_MS, wall: minute, opens }));
  const [opening, closing] = [edgesOf(starts, true), edgesOf(ends, false)];
  const crons = {
    starts,
    ends,
    ordinary: [[], opening, closing, [...opening, ...closing]].map(changesAmong),
  };
  windowCronsCache.set(key, crons);
  return crons;
};

/**
 * Sorts a window's opening and closing times, and drops those that do not change its state. An opening at the same time as a
 * closing begins a new window.
 */
const changesAmong = (edges: readonly WindowEdge[]): readonly WindowEdge[] =>
  edges
    .toSorted((a, b) => a.at - b.at || a.wall - b.wall || Number(a.opens) - Number(b.opens))
    .filter(({ at }, index, all) => all[index + 1]?.at !== at)
    .filter(({ opens }, index, all) => all[index - 1]?.opens !== opens);

/**
 * Returns a window's starts and ends on one day. An end that a clock change skips closes the window after the gap. A repeated end
 * closes it again if its start repeats too.
 */
const edgesOn = ({ starts, ends, ordinary }: WindowCrons, day: Instant): readonly WindowEdge[] => {
  const [opens, closes] = [starts.isOn(day), ends.isOn(day)];
  if (!opens && !closes) return [];
  const offset = starts.steadyOffset(day);
  if (offset !== undefined)
    return (ordinary[Number(opens) + 2 * Number(closes)] ?? []).map((edge) => ({
      ...edge,
      at: day - offset + edge.at,
    }));
  const rule = { keepsSkipped: true, repeats: !(starts.isFixedTime && ends.isFixedTime) };
  return changesAmong([
    ...(opens ? starts.timesOn(day) : []).map((time) => ({ ...time, opens: true })),
    ...(closes ? ends.timesOn(day, rule) : []).map((time) => ({ ...time, opens: false })),
  ]);
};

/**
 * Yields the periods in which a window is open, for a window that opens at each match of `cron`, and closes at the next match of
 * its `until` expression.
 */
export function* spansUntilCron(
  {
    cron,
    until: ending,
    timeZone,
  }: { readonly cron: string; readonly until: string; readonly timeZone: string },
  from: Instant,
  until: Instant,
): Generator<WindowSpan> {
  const crons = cronsOf(cron, ending, timeZone);
  // The search goes back to the last opening or closing before `from`, which shows whether the window is open then.
  let first = utcMidnightOf(from) - 2 * DAY_MS;
  while (first > from - LONGEST_GAP_MS && edgesOn(crons, first).length === 0) first -= DAY_MS;
  const last = utcMidnightOf(until) + DAY_MS;
  let open: Instant | undefined;
  for (let day = first; day <= last; day += DAY_MS)
    for (const { at, opens } of edgesOn(crons, day)) {
      if (opens) open ??= at;
      else {
        if (open !== undefined && open < at && at > from) yield { open, close: at };
        open = undefined;
      }
    }
  if (open !== undefined) yield { open, close: Number.POSITIVE_INFINITY };
}
