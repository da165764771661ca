import { expect, it } from 'vitest';
import { type LoadMetricsFileOptions, parseLoadMetricsFile } from '../../../lib/cli/replay/read-load-file.js';

const read = (json: unknown, options: Partial<LoadMetricsFileOptions> = {}) =>
  parseLoadMetricsFile('load.json', Buffer.from(typeof json === 'string' ? json : JSON.stringify(json)), {
    count: 1,
    ...options,
  });

const START = Date.UTC(2026, 2, 2);
const LOADS = [1.234, 20.125, 3.125];
const iso = (minute: number) => `2026-03-02T01:0${minute}:00+01:00`;
const result = (Id: string, minutes: readonly number[]) => ({
  Id,
  Label: 'RequestCount',
  Timestamps: minutes.map(iso),
  Values: minutes.map((minute) => LOADS[minute]),
});
const points = (of: (load?: number) => object) =>
  [1, 2, 0].map((minute) => ({ Timestamp: iso(minute), ...of(LOADS[minute]), Unit: 'Count' }));
const range = (zone: string, loads = LOADS) => ({
  metric: { __name__: 'load', zone },
  values: loads.map((load, minute) => [START / 1000 + 60 * minute + 0.781, String(load)]),
});
const prometheus = (...all: object[]) => ({ status: 'success', data: { resultType: 'matrix', result: all } });

it.each([
  ['get-metric-data', { MetricDataResults: [result('m1', [2, 1, 0])] }, 'RequestCount'],
  ['two pages of it', { MetricDataResults: [result('m1', [2]), result('m1', [1, 0])] }, 'RequestCount'],
  ['get-metric-statistics', { Datapoints: points((Sum) => ({ Sum })) }, 'Sum'],
  ['a list of percentiles', points((p99) => ({ ExtendedStatistics: { p99 } })), 'p99'],
  ['Prometheus', prometheus(range('a')), 'load{zone=a}'],
  ["Prometheus's data alone", prometheus(range('a')).data, 'load{zone=a}'],
])('reads %s', (_, json, name) => {
  expect(read(json)).toMatchObject({
    startsAt: START,
    loads: [LOADS],
    columns: [{ name: `series "${name}"` }],
  });
});

it('selects series by name, label or number, and joins them by time', () => {
  const two = { MetricDataResults: [result('m1', [2, 1, 0]), result('m2', [1])] };
  expect(read(two, { count: 2, columns: ['m2', '1'] }).loads).toEqual([
    [undefined, 20.125, undefined],
    LOADS,
  ]);
  expect(() => read(two, { columns: ['RequestCount'] })).toThrow('more than one series is "RequestCount"');
  expect(read(prometheus(range('a'), range('b', [1, Number.NaN, 2])), { columns: ['zone=b'] }).loads).toEqual(
    [[1, undefined, 2]],
  );
});

it.each([
  [['Complete'], []],
  [['PartialData', 'Complete'], []],
  [['PartialData', 'PartialData'], ['PartialData']],
  [['InternalError'], ['InternalError']],
  [['Forbidden', 'Complete'], ['Forbidden']],
])('reports the status codes %j as %j', (codes, reported) => {
  const MetricDataResults = codes.map((StatusCode) => ({
    ...result('m1', [1, 0]),
    StatusCode,
    Messages: [],
  }));
  expect(read({ MetricDataResults, Messages: [] }).notes).toEqual(
    reported.map((code) => expect.stringContaining(`"RequestCount" has the StatusCode "${code}"`)),
  );
});

it("reports CloudWatch's messages about the request and about the chosen series", () => {
  const Messages = [{ Code: 'MaxMetricsExceeded', Value: 'too many' }];
  const expected = [expect.stringContaining('"MaxMetricsExceeded": "too many"')];
  expect(read({ MetricDataResults: [result('m1', [1, 0])], Messages }).notes).toEqual(expected);
  const two = { MetricDataResults: [{ ...result('m1', [1, 0]), Messages }, result('m2', [1, 0])] };
  expect(read(two, { columns: ['m1'] }).notes).toEqual(expected);
  expect(read(two, { columns: ['m2'] }).notes).toEqual([]);
});

it('says that an export is incomplete', () => {
  expect(read({ MetricDataResults: [result('m1', [1, 0])], NextToken: 'x' }).notes.join()).toContain(
    'only a part',
  );
});

it.each([
  [prometheus(range('a'), range('b')), 'several series: 1 "load{zone=a}", 2 "load{zone=b}"'],
  [{ Datapoints: points((Sum) => ({ Sum, Average: 1 })) }, 'several series: 1 "Sum", 2 "Average"'],
  [[...points((Sum) => ({ Sum })), ...points(() => ({ Sum: 1 }))], 'mixes several series'],
  [{ MetricDataResults: [result('m1', [])] }, 'the series "RequestCount" has no points'],
  [{ ...result('m1', [0, 1]), Values: [1] }, 'has 2 times and 1 value'],
  [prometheus({ metric: {}, value: [1, '1'] }), 'use /api/v1/query_range'],
  [{ status: 'error', error: 'bad step' }, 'an error of Prometheus: bad step'],
  [{ rows: [] }, 'the file is JSON, but not from get-metric-data'],
  ['{"Datapoints": [', 'load.json: the file is not valid JSON'],
  ['// web\n{"Datapoints": []}', 'the file is not valid JSON'],
  ['['.repeat(2e6), 'more than 1300000 rows'],
])('refuses with the cause, case %#', (json, message) => {
  expect(() => read(json)).toThrow(message);
});
