import { describe, expect, it } from 'vitest';
import { playOf } from '../../../bench/scaling/compare-systems.js';
import { generatedLoads } from '../../../bench/scaling/loads.js';
import { withShort } from '../../../bench/scaling/systems.js';
import { replayLoad, UNDATED_LOAD_START } from '../../../lib/app/load/replay-load.js';
import { parseGroup } from '../../../lib/config/parse-group.js';
import type { JsonObject } from '../../../lib/core/base/json.js';
import type { MetricPoints } from '../../../lib/core/scaling/read-points.js';
import { flavorRegistry } from '../../../lib/flavors/index.js';
import { cattle } from '../../support/scenario/scenario-specs.js';
import { thoroughly } from '../../support/thorough.js';

const METRIC = { Namespace: 'App', Name: 'Load', Stat: 'Sum' };
const runs = (...parts: readonly (readonly [number, number | undefined])[]): MetricPoints =>
  parts.flatMap(([count, value]) => Array(count).fill(value));

const replay = (size: number, Scaling: JsonObject, ...loads: MetricPoints[]) => {
  const properties = {
    Scaling: { Min: 1, Max: 50, Track: [{ Metric: METRIC, PerInstance: 10 }], ...Scaling },
  };
  const parsed = parseGroup('web', cattle('web', size, { properties }).Properties, flavorRegistry());
  if (!parsed.ok || parsed.spec.scaling === undefined) throw new Error(JSON.stringify(parsed));
  return replayLoad({
    spec: { ...parsed.spec, scaling: parsed.spec.scaling },
    loads,
    startsAt: UNDATED_LOAD_START,
    bootSeconds: 120,
    scoreFrom: 0,
  });
};

describe('replayLoad', () => {
  it('lacks capacity after a jump until two points are published and the instances have booted', () => {
    expect(replay(2, {}, runs([30, 20], [30, 100]))).toMatchObject({
      minutesShort: 5,
      launches: 8,
      instanceHours: (33 * 2 + 27 * 10) / 60,
    });
  });

  it('reads a queue without the lag of CloudWatch', () => {
    const Track = [{ Queue: 'https://sqs.eu-west-1.amazonaws.com/123456789012/jobs', PerInstance: 10 }];
    expect(replay(2, { Track }, runs([30, 20], [30, 100])).minutesShort).toBe(3);
  });

  it('reads a load only as often as Every says', () => {
    expect(replay(2, { Every: '10m' }, runs([30, 20], [30, 100])).minutesShort).toBe(12);
  });

  it('scales in one instance a minute without Short, and a quarter with it', () => {
    const steps = (Scaling: JsonObject) =>
      [...new Set(replay(16, Scaling, runs([40, 10])).serving)].slice(0, 4);
    expect(steps({})).toEqual([16, 15, 14, 13]);
    expect(steps({ Short: '1%' })).toEqual([16, 12, 9, 7]);
    expect(steps({ Short: '1%', ScaleIn: { Most: 2 } })).toEqual([16, 14, 12, 10]);
    expect(steps({ Short: '1%', ScaleIn: { Enabled: false } })).toEqual([16]);
  });

  it('follows schedules', () => {
    const { serving } = replay(
      2,
      { Schedules: [{ Cron: '0 1 * * MON', Duration: '1h', Min: 9 }] },
      runs([120, 20]),
    );
    expect(serving.indexOf(9)).toBe(62);
  });

  it('keeps its size during a gap, unless missing data means zero', () => {
    const load = runs([10, 100], [60, undefined]);
    expect(replay(10, {}, load).serving.at(-1)).toBe(10);
    expect(
      replay(
        10,
        { Track: [{ Metric: { ...METRIC, WhenMissing: 'zero' }, PerInstance: 10 }] },
        load,
      ).serving.at(-1),
    ).toBe(1);
  });

  it('needs several steps for a jump that saturates the CPUs', () => {
    const { serving } = replay(2, { Track: [{ CPU: 50 }] }, runs([20, 100], [60, 800]));
    expect([...new Set(serving)].slice(0, 3)).toEqual([2, 4, 8]);
  });

  it('goes to zero with Short while there is no load, and starts again', () => {
    const { serving } = replay(2, { Short: '1%', Min: 0 }, runs([60, 20], [60, 0], [20, 20]));
    expect(serving[119]).toBe(0);
    expect(serving[126]).toBeGreaterThanOrEqual(2);
  });

  it('sizes for the largest of several loads', () => {
    const Track = ['A', 'B'].map((Name) => ({ Metric: { ...METRIC, Name }, PerInstance: 10 }));
    expect(replay(1, { Track }, runs([10, 20]), runs([10, 70])).serving.at(-1)).toBe(7);
  });

  const loads = generatedLoads(100);
  it.each(thoroughly(loads, loads.slice(1, 2)))(
    'lacks capacity in 0.5 to 1.3 % of minutes when 1 % is allowed: $name',
    (load) => {
      const percent = withShort(playOf(load)).play(0.01).minutesShort / 100.8;
      expect(percent).toBeGreaterThanOrEqual(0.5);
      expect(percent).toBeLessThanOrEqual(1.3);
    },
  );
});
