import { type LoadReplayResult, replayLoad, UNDATED_LOAD_START } from '../../lib/app/load/replay-load.js';
import { parseGroup } from '../../lib/config/parse-group.js';
import type { JsonObject } from '../../lib/core/base/json.js';
import {
  type ReplayScenario,
  type ReplayScore,
  replayAgainstAutoscaler,
} from '../../lib/core/scaling/play-load.js';
import { flavorRegistry } from '../../lib/flavors/index.js';
import { cattle } from '../documents.js';
import { hourlyForecast, podAutoscaler, predictiveScaling, targetTracking } from './rivals.js';

/** A system with all settings fixed but one: its target, which trades instance-hours for short minutes. */
export interface Setup {
  readonly settings: string;
  /** The range in which the target is searched. A higher one is cheaper. */
  readonly range: readonly [number, number];
  readonly targetText: (target: number) => string;
  readonly play: (target: number) => ReplayScore;
}

export interface System {
  readonly name: string;
  /** The first has the defaults. */
  readonly setups: (play: ReplayScenario) => readonly Setup[];
}

const percent = (share: number): string => `${Number((100 * share).toPrecision(3))}%`;
const byUtilization = (settings: string, play: Setup['play']): Setup => ({
  settings,
  range: [0.02, 1.3],
  targetText: (target) => `target ${percent(target)}`,
  play,
});

/** The load that fills one instance, in the unit of the metric. */
const CAPACITY = 1_000_000;
const FLAVORS = flavorRegistry();

/** Plays a document through the code of `holdfast group replay`. Short minutes count against what an instance can really do. */
const holdfast = (play: ReplayScenario) => {
  const loads = [play.needs.map((need) => need && need * CAPACITY)];
  return (utilization: number, more: JsonObject, Updating: JsonObject = {}): LoadReplayResult => {
    const Track = [
      {
        Metric: { Namespace: 'App', Name: 'Load', Stat: 'Sum' },
        PerInstance: Math.round(utilization * CAPACITY),
      },
    ];
    const Scaling = { Min: 1, Max: 10_000, Track, ...more };
    const parsed = parseGroup(
      'web',
      { ...Object(cattle('web', play.first).Properties), Scaling, Updating },
      FLAVORS,
    );
    if (!parsed.ok || parsed.spec.scaling === undefined)
      throw new Error(`the bench's document is invalid: ${JSON.stringify(parsed)}`);
    return replayLoad({
      ...play,
      spec: { ...parsed.spec, scaling: parsed.spec.scaling },
      loads,
      capacities: [CAPACITY],
      startsAt: UNDATED_LOAD_START,
    });
  };
};

export const replayWithShort = (play: ReplayScenario): LoadReplayResult => holdfast(play)(1, { Short: '1%' });

export const withShort = (play: ReplayScenario): Setup => {
  const replay = holdfast(play);
  const text = (share: number): string => `${(100 * share).toFixed(3)}%`;
  return {
    settings: '',
    range: [0.005, 0.05],
    targetText: (share) => `Short ${percent(share)}`,
    play: (share) => replay(1, { Short: text(share) }),
  };
};

export const WITHOUT_SHORT: System = {
  name: 'Holdfast without Short',
  setups: (play) => {
    const replay = holdfast(play);
    return [
      byUtilization('', (target) => replay(target, {})),
      ...['5m', '30m'].map((After) =>
        byUtilization(`After ${After}, MaxUnavailable 25%`, (target) =>
          replay(target, { ScaleIn: { After } }, { MaxUnavailable: '25%' }),
        ),
      ),
    ];
  },
};

const WARMUPS = [5, 0, 15, 60];

export const TARGET_TRACKING: System = {
  name: 'target tracking',
  setups: (play) =>
    WARMUPS.map((warmupMinutes) =>
      byUtilization(`warmup ${warmupMinutes}m`, (target) =>
        replayAgainstAutoscaler(play, targetTracking(play, { target, warmupMinutes })),
      ),
    ),
};

export const PREDICTIVE: System = {
  name: 'predictive scaling',
  setups: (play) =>
    (['mean', 'peak'] as const).flatMap((of) =>
      [14, 1].flatMap((days) => {
        const forecast = hourlyForecast(play, of, days);
        return WARMUPS.map((warmupMinutes) =>
          byUtilization(`hourly ${of} of ${days} d, warmup ${warmupMinutes}m`, (target) =>
            replayAgainstAutoscaler(
              play,
              predictiveScaling(play, { target, warmupMinutes, bufferMinutes: 5, forecast }),
            ),
          ),
        );
      }),
    ),
};

export const HPA: System = {
  name: 'the HPA',
  setups: (play) =>
    [300, 0, 60, 600, 900, 1_800, 3_600].flatMap((windowSeconds) =>
      [0.1, 0, 0.05, 0.2].map((tolerance) =>
        byUtilization(`window ${windowSeconds} s, tolerance ${percent(tolerance)}`, (target) =>
          replayAgainstAutoscaler(play, podAutoscaler(play, { target, windowSeconds, tolerance })),
        ),
      ),
    ),
};
