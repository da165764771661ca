import type { Instant } from '../../core/base/ids.js';
import type { MetricPoints } from '../../core/scaling/read-points.js';
import { plural } from '../../core/text/plural.js';
import { quotedValue } from '../../core/text/schema-issues.js';
import { LoadFileError } from './load-file-error.js';

/** One row of a file with recorded load metrics. */
export interface LoadFileSample {
  readonly line: number | undefined;
  readonly time: string;
  readonly at: Instant;
  readonly values: MetricPoints;
}

export const sampleLineNumberText = ({ line }: LoadFileSample): string =>
  line === undefined ? '' : ` on line ${line}`;

/** How many of a file's times may have conflicting rows: one in a hundred, or three in a short file. */
const mostConflicts = (times: number): number => Math.max(times / 100, Math.min(3, times / 5));

/**
 * Sorts the rows by time, and keeps one for each time. If rows with the same time have different values, as when the clocks
 * changed, that time gets no value, and `conflicts` has a note.
 * @throws {LoadFileError} if many times have such conflicts.
 */
export const distinctSamples = (
  samples: readonly LoadFileSample[],
  mayBeLocal: boolean,
): { readonly sorted: readonly LoadFileSample[]; readonly conflicts: readonly string[] } => {
  const sorted: LoadFileSample[] = [];
  const conflicts = new Map<Instant, readonly [LoadFileSample, LoadFileSample]>();
  for (const sample of samples.toSorted((a, b) => a.at - b.at)) {
    const before = sorted.at(-1);
    if (before?.at !== sample.at) sorted.push(sample);
    else if (before.values.some((value, column) => value !== sample.values[column])) {
      if (!conflicts.has(sample.at)) conflicts.set(sample.at, [before, sample]);
      const values = before.values.map((value, column) =>
        value === sample.values[column] ? value : undefined,
      );
      sorted[sorted.length - 1] = { ...before, values };
    }
  }
  const [first] = conflicts.values();
  if (first === undefined) return { sorted, conflicts: [] };
  const [one, other] = first;
  // Whether the rows are at least an hour apart. Only then can a clock change repeat a single time, instead of a whole hour of
  // times.
  const isHourly = (sorted[1]?.at ?? 0) - (sorted[0]?.at ?? 0) >= 3_600_000;
  const mayHaveGoneBack = mayBeLocal && (conflicts.size > 1 || isHourly);
  const hint = mayHaveGoneBack ? ', or give --time-zone if the clocks went back' : '';
  const hasSeveralSeries = 2 * sorted.length <= samples.length;
  if (conflicts.size > mostConflicts(sorted.length)) {
    const advice = hasSeveralSeries
      ? 'the file has several series, so export their sum'
      : `keep one row for each time${hint}`;
    throw new LoadFileError(
      `the time ${quotedValue(other.time)} has another load${sampleLineNumberText(one)}; ${advice}`,
      other.line,
    );
  }
  const more = conflicts.size === 1 ? '' : ` and ${plural(conflicts.size - 1, 'later time')}`;
  const note = `rows with different loads share the time ${quotedValue(one.time)}${sampleLineNumberText(one)}${more}, so the replay has a gap there; keep one row for each time${hint}`;
  return { sorted, conflicts: [note] };
};
