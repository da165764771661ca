import { describe, expect, it } from 'vitest';
import { parseGroupFile } from '../../../lib/cli/parse-group-file.js';
import { cattle } from '../../support/scenario/scenario-specs.js';
import { type Given, run } from '../world.js';

const Scaling = {
  Min: 1,
  Max: 8,
  Track: [{ Metric: { Namespace: 'App', Name: 'Load', Stat: 'Sum' }, PerInstance: 10 }],
};
const WEB = cattle('web', 2, { properties: { Scaling } });
/** 20 for half an hour, then 80. */
const TOTALS = Array.from({ length: 60 }, (_, minute) => (minute < 30 ? 20 : 80));
const csv = (step: number, factor = 1) =>
  TOTALS.flatMap((load, minute) => (minute % step === 0 ? `${minute},${load * factor}` : [])).join('\n');
const FILES = {
  'web.json': JSON.stringify(WEB),
  'fixed.json': JSON.stringify(cattle('db', 2)),
  'several.json': JSON.stringify([cattle('db', 2), WEB, { ...WEB, ID: 'api' }]),
  'load.csv': csv(1),
  'sums.csv': csv(5, 5),
};
const RESULT = { id: 'web', minutes: 60, instanceHours: 4.7, minutesShort: 5, launches: 6 };

const replay = (line: string, given: Given = {}) =>
  run(`group replay ${line}`, { files: FILES, parseGroups: parseGroupFile, columns: 70, ...given });
const resultOf = async (line: string, given?: Given) =>
  JSON.parse((await replay(`${line} --json`, given)).out);

describe('group replay', () => {
  it('compares the document with fixed sizes, and needs no target', async () => {
    const { out, exitCode, choices } = await replay('web.json --load load.csv');
    expect([exitCode, choices]).toEqual([0, []]);
    expect(out).toMatchInlineSnapshot(`
      "web: 1h of load (60 minutes), with a boot time of 2m
      load: column 2 of load.csv
      capacity: 10 per instance, assumed from Track; --capacity sets another

      8 │                              ▒▒▒▒▒█████████████████████████
        │                              ▒▒▒▒▒█████████████████████████
        │                              ▒▒▒▒▒█████████████████████████
        │                              ▒▒▒▒▒█████████████████████████
        │                              ▒▒▒▒▒█████████████████████████
        │                              ▒▒▒▒▒█████████████████████████
        │                              ▒▒▒▒▒█████████████████████████
        │████████████████████████████████████████████████████████████
        │████████████████████████████████████████████████████████████
        │████████████████████████████████████████████████████████████
      0 └──────────────────────────────!!!!!─────────────────────────
         minute 0                                           minute 60
         █ load  ░ spare instances  ▒ load above them  ! a short minute

      SIZE        INSTANCE-HOURS  MINUTES SHORT  LAUNCHES
      by Scaling             4.7      5 (8.33%)         6
      fixed at 8             8.0      0 (0.00%)         0
      "
    `);
  });

  it('shows the expected load and the next growth of a pattern', async () => {
    const rows = Array.from(
      { length: 3 * 1_440 },
      (_, minute) => `${minute},${(minute + 283) % 360 < 30 ? 75 : 15}`,
    );
    const short = cattle('web', 2, { properties: { Scaling: { ...Scaling, Short: '1%' } } });
    const files = { 'web.json': JSON.stringify(short), 'load.csv': rows.join('\n') };
    const { out } = await replay('web.json --load load.csv --score-from 2880', { files });
    expect(out.slice(out.indexOf('pattern:'))).toMatchInlineSnapshot(`
      "pattern: in use in 100% of the minutes
      expected load of the next 24 hours, up to 7.5 instances:
        ▂▂██▂▂▂▂▂▂▂▂▂▂██▂▂▂▂▂▂▂▂▂▂██▂▂▂▂▂▂▂▂▂▂██▂▂▂▂▂▂▂▂
      next planned growth: at minute 4394, for an expected load of 7.5 instances
      "
    `);
  });

  it('answers with JSON', async () => {
    expect(await resultOf('web.json --load load.csv')).toMatchObject({
      ...RESULT,
      fixed: { size: 8, instanceHours: 8, minutesShort: 0 },
    });
    expect(await resultOf('web.json --load -', { stdin: csv(1) })).toMatchObject(RESULT);
    expect(await resultOf('several.json --group web --load load.csv')).toMatchObject(RESULT);
  });

  it('accepts a boot time and a start minute', async () => {
    expect(await resultOf('web.json --load load.csv --boot 10m --score-from 40')).toMatchObject({
      minutes: 20,
      minutesShort: 3,
      launches: 0,
    });
  });

  it("counts under-provisioned minutes against an instance's real capacity", async () => {
    expect(await resultOf('web.json --load load.csv --capacity 40')).toMatchObject({
      ...RESULT,
      minutesShort: 0,
      fixed: { size: 2 },
      loads: [{ source: 'column 2 of load.csv', capacity: 40, capacityAssumed: false }],
    });
  });

  it('divides sums over five minutes when it is told to, and otherwise points that out', async () => {
    expect(await resultOf('web.json --load sums.csv --per 5m')).toMatchObject({ ...RESULT, notes: [] });
    expect((await resultOf('web.json --load sums.csv')).notes).toEqual([
      'sums.csv: its rows are 5m apart, and each was taken as the load of a minute; if each is a sum over 5m, add --per 5m',
      'the load needed more than the Max of 8 in 60 minutes',
    ]);
  });

  it('converts a rate, and the sums of get-metric-statistics, to one minute', async () => {
    const rates = TOTALS.map((load, minute) => `${minute},${load * 60} req/h`).join('\n');
    const Datapoints = TOTALS.flatMap((load, minute) =>
      minute % 5 === 0 ? { Timestamp: new Date(Date.UTC(2026, 0, 1, 0, minute)), Sum: 5 * load } : [],
    );
    for (const stdin of [rates, JSON.stringify({ Datapoints })])
      expect(await resultOf('web.json --load -', { stdin })).toMatchObject({ ...RESULT, notes: [] });
  });

  it('stops at an interrupt, without a report', async () => {
    const stdin = Array.from({ length: 100 }, (_, hour) => `${60 * hour},20`).join('\n');
    expect(await replay('web.json --load -', { stdin, stopAt: 2 })).toMatchObject({ exitCode: 130, out: '' });
  });

  it('reads CloudWatch through a stack, from the first to the last point', async () => {
    const history = (Totals: readonly (number | null)[]): Given => ({
      answers: {
        'Group.LoadHistory': () => ({
          From: '2026-11-08T12:00:00.000Z',
          Loads: [{ Source: 'of App/Load', Totals }],
        }),
      },
    });
    expect(await resultOf('web.json --stack Holdfast', history([null, ...TOTALS, null]))).toMatchObject(
      RESULT,
    );
    expect((await replay('web.json --stack Holdfast', history([null]))).err).toContain(
      'CloudWatch has no data of App/Load in the last two weeks',
    );
  });

  it.each([
    ['web.json', 'give a CSV file with --load, or --stack'],
    ['web.json --load none.csv', 'cannot read "none.csv": no such file'],
    ['fixed.json --load load.csv', 'group "db" has no Scaling.Track'],
    ['several.json --load load.csv', 'several groups track a load: web, api; choose one with --group'],
    ['web.json --load load.csv --group api', 'the file has no group "api"; it has: web'],
    ['web.json --load load.csv --capacity 3k', '--capacity must be a number above 0'],
    ['web.json --load load.csv --boot 2', '--boot must be a duration from 0s to 30m'],
    ['web.json --load load.csv --score-from 60', 'leaves nothing to score: the load has 60 minutes'],
    ['web.json --load load.csv --score-from 1d', '--score-from must be a number of minutes'],
    ['web.json --load load.csv --time-zone Mars', '--time-zone must be an IANA time zone'],
    ['web.json --stack Holdfast --per 5m', '--per applies only to a file'],
  ])('refuses %s', async (line, message) => {
    const { err, exitCode } = await replay(line);
    expect(err).toContain(message);
    expect(exitCode).toBe(2);
  });
});
