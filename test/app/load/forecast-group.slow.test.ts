import { afterEach, beforeEach, describe, expect, it } from 'vitest';
import { replayLoad, UNDATED_LOAD_START } from '../../../lib/app/load/replay-load.js';
import { forecastLines } from '../../../lib/cli/render/short.js';
import { parseGroup } from '../../../lib/config/parse-group.js';
import type { JsonObject } from '../../../lib/core/base/json.js';
import { flavorRegistry } from '../../../lib/flavors/index.js';
import { seededRandom } from '../../../lib/local/seeded-random.js';
import { type LocalPlane, startLocalPlane } from '../../support/local-plane.js';
import { cattle } from '../../support/scenario/scenario-specs.js';

const MINUTE_MS = 60_000;
const LOAD = { namespace: 'App', metric: 'Load', dimensions: {} };
const CPU = { namespace: 'AWS/EC2', metric: 'CPUUtilization' };
const TRACK = [{ Metric: { Namespace: 'App', Name: 'Load', Stat: 'Sum' }, PerInstance: 100 }];

let plane: LocalPlane;
beforeEach(async () => {
  plane = await startLocalPlane();
});
afterEach(() => plane.stop());

const web = (size: number, Scaling: JsonObject = {}) =>
  cattle('web', size, {
    properties: { Scaling: { Min: 1, Max: 20, Short: '1%', Track: TRACK, ...Scaling } },
  });
const commit = async (spec: ReturnType<typeof web>) =>
  (await plane.api('Group.CommitGroups', { Specs: [spec] })).Groups[0];
const view = () => plane.api('Group.DescribeGroup', { ID: 'web' });
const convergedAt = (size: number) =>
  plane.until(
    `${size} instances`,
    async () => plane.members('web').length === size && (await view()).Converged,
  );
const history = (minutes: number, at: (back: number) => number) => {
  for (let back = 1; back <= minutes; back += 1)
    plane.cloud.cloudwatch.put({ ...LOAD, value: at(back), at: plane.clock.now() - back * MINUTE_MS });
};
const changes = async () =>
  (await plane.api('Group.Events', { ID: 'web', Limit: 1_000 })).Events.filter(
    ({ Event }) => Event === 'group.scaled',
  );

describe('Scaling.Short on the local cloud', () => {
  it('learns three days of history at the commit, and reports its forecast and the minutes short of capacity', async () => {
    history(5_000, () => 250);
    plane.cloud.cloudwatch.setMetric(LOAD, 250);
    const committed = await commit(web(1));
    expect(committed?.Plan).toContain(
      'Short has learned from 3 days of history: a forecast 250 of App/Load needs 2.5 instances, with 0.5 in reserve',
    );
    expect(committed?.Warnings).toEqual([expect.stringContaining('Scaling.Short leaves no headroom')]);
    await convergedAt(3);
    await plane.clock.advance(62 * MINUTE_MS);
    const described = await view();
    const short = described.Scaling?.Short;
    expect(short).toMatchObject({ Allowed: 1, Forecast: { Instances: 2.5, Reserve: 0.5 } });
    expect(short?.Minutes).toBeGreaterThan(55);
    expect(short?.BootSeconds).toBeGreaterThan(30);
    expect(short?.MinutesShort, 'the minutes of the first boot').toBe(
      Math.round((short?.BootSeconds ?? 0) / 60),
    );
    expect(forecastLines(described).join('\n')).toMatch(
      /^ {2}forecast 2\.5 instances and 0\.5 in reserve at .*\n {2}short in \d of \d\d minutes \(.*%\); 1% is allowed$/,
    );
  });

  it('is cautious without history, and says so', async () => {
    plane.cloud.cloudwatch.setMetric(LOAD, 380);
    expect((await commit(web(1)))?.Warnings).toContain(
      'Scaling.Short: there is no history of the metric App/Load; the group is cautious and keeps a larger reserve until it has seen a day',
    );
    await plane.until('it has a forecast', async () => (await view()).Declared > 1);
    expect(await view()).toMatchObject({ Declared: 5, Scaling: { Short: { Forecast: { Cautious: true } } } });
  });

  it('terminates a quarter of the group per minute, and nothing while the metric has no data', async () => {
    history(1_500, () => 1_550);
    plane.cloud.cloudwatch.setMetric(LOAD, 1_550);
    await commit(web(16));
    await convergedAt(16);
    plane.cloud.cloudwatch.setMetric(LOAD, undefined);
    await plane.clock.advance(20 * MINUTE_MS);
    expect(await changes()).toEqual([]);
    plane.cloud.cloudwatch.setMetric(LOAD, 450);
    await plane.until('it scales in', async () => plane.members('web').length < 16);
    expect(plane.members('web')).toHaveLength(12);
    const began = plane.clock.now();
    await plane.until('it has scaled in', async () => plane.members('web').length <= 7);
    expect((await changes()).slice(0, 3).map(({ Reason }) => Reason.split(':')[0])).toEqual([
      'from 16 to 12',
      'from 12 to 9',
      'from 9 to 7',
    ]);
    expect(Math.round((plane.clock.now() - began) / MINUTE_MS)).toBe(2);
  });

  it('learns the CPU use of its members from before Short was committed', async () => {
    await commit(cattle('web', 4));
    await convergedAt(4);
    plane.cloud.cloudwatch.setMetric({ ...CPU, dimensions: { Group: 'web' } }, 120);
    for (let minute = 0; minute < 30; minute += 1) {
      await plane.clock.advance(MINUTE_MS);
      await plane.api('Group.LoadHistory', { Spec: web(4), Hours: 1 });
    }
    const spec = web(4, { Track: [{ CPU: 80 }] });
    const { Loads } = await plane.api('Group.LoadHistory', { Spec: spec, Hours: 1 });
    expect(Loads[0]?.Totals.slice(-20)).toEqual(Array(20).fill(120));
    expect((await commit(spec))?.Plan).toMatch(
      /learned from 2\d minutes of history: a forecast 120 % of CPU needs 1\.5 instances/,
    );
    await convergedAt(2);
    await plane.clock.advance(20 * MINUTE_MS);
    expect((await changes()).map(({ Reason }) => Reason.split(':')[0])).toEqual([
      'from 4 to 3',
      'from 3 to 2',
    ]);
  });

  it('reaches the same sizes as a replay of the same load', async () => {
    const { fraction } = seededRandom(3);
    const [past, played] = [1_500, 40];
    const load = Array.from({ length: past + played }, (_, minute) =>
      Math.round(600 + 300 * Math.sin(minute / 15) + 60 * fraction()),
    );
    await commit(cattle('web', 1));
    await convergedAt(1);
    await plane.clock.advance(MINUTE_MS - (plane.clock.now() % MINUTE_MS));
    const start = plane.clock.now() - past * MINUTE_MS;
    for (const [minute, value] of load.entries())
      plane.clock.at(Math.max(plane.clock.now(), start + (minute + 2) * MINUTE_MS - 1), () =>
        plane.cloud.cloudwatch.put({ ...LOAD, value, at: start + minute * MINUTE_MS }),
      );
    await plane.clock.advance(1);
    const spec = web(1, { ScaleIn: { Most: '100%' } });
    await commit(spec);
    const sizes: number[] = [];
    for (let minute = 0; minute < played; minute += 1) {
      await plane.clock.advance(start + (past + minute) * MINUTE_MS + 30_000 - plane.clock.now());
      sizes.push((await view()).Declared);
    }
    const parsed = parseGroup('web', spec.Properties, flavorRegistry());
    if (!parsed.ok || parsed.spec.scaling === undefined) throw new Error('invalid');
    const bootSeconds = (await view()).Scaling?.Short?.BootSeconds ?? 0;
    const replay = {
      spec: { ...parsed.spec, scaling: parsed.spec.scaling },
      loads: [load],
      bootSeconds,
      scoreFrom: past + 5,
    };
    const { instanceHours } = replayLoad({
      ...replay,
      startsAt: UNDATED_LOAD_START + (start % (1_440 * MINUTE_MS)),
    });
    expect(new Set(sizes).size).toBeGreaterThan(4);
    expect(sizes.slice(5).reduce((sum, size) => sum + size)).toBe(Math.round(instanceHours * 60));
  });
});
