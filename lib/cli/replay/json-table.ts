import { isJsonObject, type Json, type JsonObject } from '../../core/base/json.js';
import { truncatedListText } from '../../core/text/first-of.js';
import { sanitizedLine } from '../../core/text/plain-text.js';
import { plural } from '../../core/text/plural.js';
import { quotedValue } from '../../core/text/schema-issues.js';
import { isNumericCell } from './csv-numbers.js';
import { requireRowsWithinLimit } from './csv-rows.js';
import { LoadFileError } from './load-file-error.js';
import type { MetricColumnInfo, TableOfLoadMetrics } from './load-table.js';

type Value = Json | undefined;

interface Series extends Pick<MetricColumnInfo, 'kind'> {
  /** The names by which `--column` can select the series. The first is shown in messages. */
  readonly names: readonly string[];
  readonly times: readonly Value[];
  readonly values: readonly Value[];
  /** The problems that CloudWatch reports for the series. */
  readonly notes?: readonly string[];
}

const MAX_SERIES = 10_000;
const STATISTICS = ['Sum', 'SampleCount', 'Average', 'Maximum', 'Minimum'];

const objectOf = (value: Value): JsonObject => (isJsonObject(value) ? value : {});
const listOf = (value: Value): readonly Json[] => (Array.isArray(value) ? value : []);
const cellOf = (value: Value = null): string =>
  value === null ? '' : typeof value === 'object' ? '[…]' : String(value);

/**
 * Reads `count` series from the output of `aws cloudwatch get-metric-data` or `get-metric-statistics`, or from a range query of
 * Prometheus. `chosen` selects them by name or by number. @throws {LoadFileError}
 */
export function parseJsonLoadTable(
  text: string,
  count: number,
  chosen: readonly string[],
): TableOfLoadMetrics {
  const document = parse(text);
  const series = choose(seriesOf(document), count, chosen);
  requireRowsWithinLimit(series.reduce((sum, { times }) => sum + times.length, 0));
  const rows = new Map<string, { time: string; loads: string[] }>();
  for (const [column, { names, times, values }] of series.entries()) {
    const name = quotedValue(names[0] ?? '');
    if (times.length !== values.length)
      throw new LoadFileError(
        `the series ${name} has ${plural(times.length, 'time')} and ${plural(values.length, 'value')}; export it again`,
      );
    if (times.length === 0) throw noPoints(`the series ${name}`);
    for (const [index, time] of times.map(cellOf).entries()) {
      const row = rows.get(time) ?? { time, loads: series.map(() => '') };
      const load = cellOf(values[index]);
      if (row.loads[column] && row.loads[column] !== load)
        throw new LoadFileError(
          `${name} has two values at ${quotedValue(time)}, so it mixes several series; export their sum`,
        );
      row.loads[column] = load;
      rows.set(time, row);
    }
  }
  return {
    separator: ',',
    timeName: '',
    hasDates: !isNumericCell(cellOf(series[0]?.times[0])),
    columns: series.map(({ names, kind }) => ({ name: `series ${quotedValue(names[0] ?? '')}`, kind })),
    rows: [...rows.values()],
    notes: [
      ...(objectOf(document).NextToken ? ['it has a NextToken, so it holds only a part of the points'] : []),
      ...messageNotes('it', listOf(objectOf(document).Messages)),
      ...series.flatMap(({ notes = [] }) => notes),
    ],
  };
}

const parse = (text: string): Json => {
  // Objects and lists are counted before parsing, because they take far more memory than their text. A data point needs at most
  // one, except with percentiles.
  let containers = 0;
  for (let at = 0; at < text.length; at += 1) if (text[at] === '[' || text[at] === '{') containers += 1;
  requireRowsWithinLimit(containers);
  try {
    return JSON.parse(text);
  } catch (error) {
    throw new LoadFileError(
      `the file is not valid JSON: ${sanitizedLine(Object(error).message)}; export it again`,
    );
  }
};

const noPoints = (what: string): LoadFileError =>
  new LoadFileError(`${what} has no points; check the query's names, time range and period`);

/** Finds the series in a JSON export. It also accepts the bare list, as `--query` or `jq` leaves it. */
const seriesOf = (document: Json): readonly Series[] => {
  const { MetricDataResults, Datapoints, data, result, status, error } = objectOf(document);
  if (status === 'error')
    throw new LoadFileError(`the file holds an error of Prometheus: ${sanitizedLine(cellOf(error))}`);
  const list = MetricDataResults ?? Datapoints ?? objectOf(data).result ?? result ?? document;
  requireRowsWithinLimit(listOf(list).length);
  const items = (Array.isArray(list) ? list : [list]).map(objectOf);
  const [first] = items;
  if (first === undefined) throw noPoints('the file');
  if ('Timestamp' in first) return fromStatistics(items, first);
  if ('metric' in first && 'value' in first)
    throw new LoadFileError('the file holds an instant query of Prometheus; use /api/v1/query_range');
  const read = 'Timestamps' in first ? fromMetricData : 'metric' in first ? fromPrometheus : undefined;
  if (read === undefined)
    throw new LoadFileError(
      "the file is JSON, but not from get-metric-data, get-metric-statistics or Prometheus's query_range; give one of these, or CSV",
    );
  if (items.length > MAX_SERIES)
    throw new LoadFileError(`the file has ${items.length} series; export their sum`);
  return read(items);
};

/**
 * Reads the series of `get-metric-statistics`. A point has one key for each requested statistic (CloudWatch API Reference,
 * `Datapoint`).
 */
const fromStatistics = (points: readonly JsonObject[], first: JsonObject): readonly Series[] => {
  const times = points.map(({ Timestamp }) => Timestamp);
  // A request has at most ten percentiles.
  const percentiles = Object.keys(objectOf(first.ExtendedStatistics)).slice(0, 10);
  return [...STATISTICS.filter((name) => name in first), ...percentiles].map((name) => ({
    names: [name],
    kind: name === 'Sum' || name === 'SampleCount' ? 'sum' : 'statistic',
    times,
    values: points.map((point) => point[name] ?? objectOf(point.ExtendedStatistics)[name]),
  }));
};

/**
 * Reads the series of `get-metric-data`. A series has one result for each page, and the series of a search share an `Id`
 * (CloudWatch API Reference, `MetricDataResult`).
 */
const fromMetricData = (results: readonly JsonObject[]): readonly Series[] => {
  const namesOf = ({ Label, Id }: JsonObject = {}) => [Label, Id].map(cellOf).filter(Boolean);
  const pages = new Map<string, JsonObject[]>();
  for (const result of results) {
    const key = namesOf(result).join('\n');
    pages.set(key, [...(pages.get(key) ?? []), result]);
  }
  return [...pages.values()].map((parts) => ({
    names: namesOf(parts[0]),
    times: parts.flatMap(({ Timestamps }) => listOf(Timestamps)),
    values: parts.flatMap(({ Values }) => listOf(Values)),
    notes: incompleteNotes(`the series ${quotedValue(namesOf(parts[0])[0] ?? '')}`, parts),
  }));
};

/**
 * Returns notes for a series that may be incomplete. `StatusCode` is `PartialData` on each page of a series but the last.
 * `InternalError` and `Forbidden` report a failure.
 */
const incompleteNotes = (name: string, pages: readonly JsonObject[]): readonly string[] => {
  const failed = pages
    .map(({ StatusCode = 'Complete' }) => cellOf(StatusCode))
    .findLast((code, page) => code !== 'Complete' && (code !== 'PartialData' || page === pages.length - 1));
  return [
    ...(failed
      ? [
          `${name} has the StatusCode ${quotedValue(failed)}, so it may hold only a part of the points; export it again`,
        ]
      : []),
    ...messageNotes(
      name,
      pages.flatMap(({ Messages }) => listOf(Messages)),
    ),
  ];
};

/** Returns a note for CloudWatch's messages about a result (CloudWatch API Reference, `MessageData`). */
const messageNotes = (name: string, [first, ...others]: readonly Json[]): readonly string[] => {
  if (first === undefined) return [];
  const { Code, Value } = objectOf(first);
  const text = [Code, Value]
    .map(cellOf)
    .filter(Boolean)
    .map((part) => quotedValue(part))
    .join(': ');
  const more = others.length === 0 ? '' : ` and ${others.length} more`;
  return [`${name} has a message from CloudWatch (${text}${more}), so it may hold only a part of the points`];
};

/** Reads the series of a Prometheus range query: pairs of Unix seconds and a number as text (Prometheus, "HTTP API", range vectors). */
const fromPrometheus = (results: readonly JsonObject[]): readonly Series[] =>
  results.map(({ metric, values }) => {
    const { __name__: name, ...labels } = objectOf(metric);
    const pairs = Object.entries(labels).map(([key, value]) => `${key}=${cellOf(value)}`);
    return {
      names: [`${cellOf(name)}{${pairs.join(',')}}`, cellOf(name), ...pairs],
      kind: 'promql',
      times: listOf(values).map((pair) => listOf(pair)[0]),
      values: listOf(values).map((pair) => listOf(pair)[1]),
    };
  });

const choose = (all: readonly Series[], count: number, chosen: readonly string[]): readonly Series[] => {
  if (all.length === 0) throw new LoadFileError(`the points have none of the keys ${STATISTICS.join(', ')}`);
  const listed = truncatedListText(
    all.map(({ names }, index) => `${index + 1} ${quotedValue(names[0] ?? '')}`),
    10,
  );
  if (chosen.length > 0)
    return chosen.map((wanted) => {
      const named = all.filter(({ names }) =>
        names.some((name) => name.toLowerCase() === wanted.toLowerCase()),
      );
      const found = named.length === 1 ? named[0] : all[Number(wanted) - 1];
      if (found !== undefined) return found;
      throw new LoadFileError(
        `${named.length === 0 ? 'no' : 'more than one'} series is ${quotedValue(wanted)}; give --column one of the numbers: ${listed}`,
      );
    });
  if (all.length === count) return all;
  throw new LoadFileError(
    all.length > count
      ? `the file has several series: ${listed}; choose with --column, or export their sum`
      : `the group tracks ${plural(count, 'load')}, and the file has ${all.length} series; give one for each, in the order of Track`,
  );
};
