import { describe, expect, it } from 'vitest';
import { dynamoDbBytes, maxForecastStateBytes } from '../../../lib/core/group/item-size.js';
import { EMPTY_CPU_SAMPLE } from '../../../lib/core/scaling/cpu-load.js';
import { groupCpuPoints, reportsCpuEveryFiveMinutes } from '../../../lib/core/scaling/cpu-points.js';
import {
  type ForecastSettings,
  fitLearnedStateToSettings,
  type LearnedLoadState,
  learnFromLoadReadings,
  minutesToLearn,
  recordInServiceCount,
} from '../../../lib/core/scaling/learned.js';
import { MAX_PLANNED_SCALE_OUTS } from '../../../lib/core/scaling/pattern/next-growths.js';
import { PATTERN_SUMMARY_HORIZON_MINUTES } from '../../../lib/core/scaling/pattern/outlook.js';
import { type MetricPoints, recentLoadOf } from '../../../lib/core/scaling/read-points.js';
import { MINUTE, NOON } from '../../support/planner/planner-samples.js';

const metric = (name: string, perInstance = 10) =>
  ({
    metric: { namespace: 'App', name, dimensions: {}, stat: 'Sum', whenMissing: 'unknown' },
    perInstance,
  }) as const;
const SETTINGS: ForecastSettings = { track: [metric('Load')], short: { share: 0.01 } };
const read = (points: MetricPoints) => ({ total: recentLoadOf(points.slice(-8)), points });
const steady = (length: number, value: number | undefined): MetricPoints => Array(length).fill(value);
const taught = (points: MetricPoints, settings = SETTINGS, bootSeconds = 120) =>
  learnFromLoadReadings(
    fitLearnedStateToSettings(undefined, settings, bootSeconds, NOON),
    settings,
    settings.track.map(() => read(points)),
    NOON,
  );

describe('the learned model of a group with Short', () => {
  it('begins with three days of history, and then needs only the newer minutes', () => {
    expect(minutesToLearn(fitLearnedStateToSettings(undefined, SETTINGS, 120, NOON), NOON)).toBe(4_320);
    const { learned, totals } = taught(steady(4_320, 95));
    expect(totals).toMatchObject([{ forecast: { size: 10, minutes: 4_320 } }]);
    expect(
      minutesToLearn(
        fitLearnedStateToSettings(learned, SETTINGS, 120, NOON + 10 * MINUTE),
        NOON + 10 * MINUTE,
      ),
    ).toBe(13);
  });

  it('begins again for another source, unit or boot time, but not for another share', () => {
    const { learned } = taught(steady(100, 95));
    const behind = (change: Partial<ForecastSettings>, boot = 120) =>
      minutesToLearn(fitLearnedStateToSettings(learned, { ...SETTINGS, ...change }, boot, NOON), NOON);
    expect([
      behind({ track: [metric('Other')] }),
      behind({ track: [metric('Load', 20)] }),
      behind({}, 360),
    ]).toEqual([4_320, 4_320, 4_320]);
    expect(behind({ short: { share: 0.05 } })).toBe(3);
  });

  it('keeps a CPU model when the boot time changes', () => {
    const settings = { ...SETTINGS, track: [{ cpu: EMPTY_CPU_SAMPLE, perInstance: 80 }] };
    const { learned } = taught(steady(100, 400), settings);
    expect(minutesToLearn(fitLearnedStateToSettings(learned, settings, 360, NOON), NOON)).toBe(12);
  });

  it('does not treat the time before a metric existed as history', () => {
    expect(taught([...steady(4_220, 0), ...steady(100, 95)]).learned.forecast?.minutes).toBe(100);
  });

  it('allows no scale-in before it has seen a quarter of an hour', () => {
    expect(taught(steady(14, 95)).totals[0]).not.toHaveProperty('most');
    expect(taught(steady(15, 95)).totals[0]).toHaveProperty('most', 95);
  });

  it('reads the minutes of an unreadable source again', () => {
    const { learned } = taught(steady(100, 95));
    const later = NOON + 30 * MINUTE;
    const found = learnFromLoadReadings(learned, SETTINGS, [{ total: undefined }], later);
    expect(found.totals).toEqual([undefined]);
    expect(minutesToLearn(found.learned, later)).toBe(33);
  });

  it('counts each minute once in which the load exceeded the instances in service', () => {
    let learned: LearnedLoadState = recordInServiceCount(taught(steady(100, 95)).learned, 10, NOON);
    learned = recordInServiceCount(learned, 9, NOON + 10 * MINUTE);
    learned = recordInServiceCount(learned, 10, NOON + 14 * MINUTE);
    const points = [...steady(20, 95), ...steady(2, undefined), 101, ...steady(10, 95)];
    for (let again = 0; again < 2; again += 1)
      learned = learnFromLoadReadings(learned, SETTINGS, [read(points)], NOON + 33 * MINUTE).learned;
    expect(learned.days).toMatchObject([{ minutes: 28, short: 5 }]);
  });

  it('fits into the bytes that a commit reserves for it', () => {
    const settings = {
      ...SETTINGS,
      everySeconds: 900,
      track: ['a', 'b', 'c', 'd', 'e'].map((name) => metric(name)),
    };
    const { learned } = taught(steady(20, 95).with(-4, 1e6), settings, 86_400);
    const many = <Item>(length: number, item: (index: number) => Item) =>
      Array.from({ length }, (_, index) => item(index));
    const full: LearnedLoadState = {
      ...learned,
      outlooks: learned.models.map(({ key, through, state = '', ahead }) => ({
        key,
        through,
        unsaved: many(PATTERN_SUMMARY_HORIZON_MINUTES, () => 109.542),
        goal: { share: 0.01 / 3, ahead },
        used: {
          from: through,
          plan: many(PATTERN_SUMMARY_HORIZON_MINUTES, () => 109.542),
          follower: {
            state,
            nearAt: through,
            rise: { from: Math.PI, to: 109.542, seen: Math.PI, at: through },
          },
          saving: 0.55,
          growths: many(MAX_PLANNED_SCALE_OUTS, () => ({ at: through, expected: 11_999.9 })),
        },
      })),
      serving: many(30, () => ({ from: 29_000_000, count: 10_000 })),
      days: many(7, () => ({ day: 20_000, minutes: 1_440, short: 1_440 })),
      warmFrom: Object.fromEntries(many(20, (index) => [`i-${String(index).padStart(17, '0')}`, 29_000_000])),
    };
    expect(dynamoDbBytes(full)).toBeLessThanOrEqual(maxForecastStateBytes(5));
    expect(
      dynamoDbBytes({ ...full, models: full.models.slice(0, 1), outlooks: full.outlooks?.slice(0, 1) }),
    ).toBeLessThanOrEqual(maxForecastStateBytes(1));
  });
});

describe('groupCpuPoints', () => {
  const _ = undefined;

  it('multiplies the mean by the instances that were in service in that minute', () => {
    expect(
      groupCpuPoints(
        [
          [40, 40, 80, _],
          [60, 60, _, _],
        ],
        (minute) => (minute < 2 ? 8 : 5),
      ),
    ).toEqual([400, 400, 400, _]);
  });

  it('spreads a point of basic monitoring over its five minutes', () => {
    const points = [40, _, _, _, _, 50, _, _, _, _, _];
    expect([
      reportsCpuEveryFiveMinutes([points]),
      reportsCpuEveryFiveMinutes([[1, 2]]),
      reportsCpuEveryFiveMinutes([[1, _]]),
    ]).toEqual([true, false, _]);
    expect(groupCpuPoints([points], () => 2)).toEqual([...steady(5, 80), ...steady(5, 100), _]);
  });
});
