import type { HistoryMark } from '../../protocol.js';

const HOUR = 3_600_000;
const DAY = 24 * HOUR;

/** The time spans of the history chart. */
export const HISTORY_SPANS = [
  { label: '1 hour', ms: HOUR },
  { label: '1 day', ms: DAY },
  { label: '1 week', ms: 7 * DAY },
  { label: '30 days', ms: 30 * DAY },
] as const;

/** Returns the history chart's shortest time span that includes the newest commit or rollout, or else its longest span. */
export const defaultHistorySpan = (marks: readonly HistoryMark[], now: number): number => {
  const newest = Math.max(...marks.filter(({ kind }) => kind !== 'failure').map(({ time }) => time));
  return (HISTORY_SPANS.find(({ ms }) => now - newest <= ms * 0.9) ?? HISTORY_SPANS[3]).ms;
};

export interface PositionedMark {
  readonly mark: HistoryMark;
  /** The mark's start and length, as shares of the chart's width from 0 to 1. */
  readonly left: number;
  readonly width: number;
}

/** Marks that reach into the time from `now - span` to `now`, in their order. */
export const positionMarks = (
  marks: readonly HistoryMark[],
  now: number,
  span: number,
): readonly PositionedMark[] => {
  const from = now - span;
  return marks.flatMap((mark) => {
    const until = mark.kind === 'rollout' ? Math.min(mark.until ?? now, now) : mark.time;
    if (until < from) return [];
    const begin = Math.min(Math.max(mark.time, from), now);
    return [{ mark, left: (begin - from) / span, width: Math.max(0, until - begin) / span }];
  });
};
