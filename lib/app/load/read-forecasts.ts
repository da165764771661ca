import type { Instant } from '../../core/base/ids.js';
import { totalCpuLoad } from '../../core/scaling/cpu-load.js';
import { groupCpuPoints, reportsCpuEveryFiveMinutes } from '../../core/scaling/cpu-points.js';
import {
  type ForecastSettings,
  type LearnedLoadState,
  type LoadReading,
  learnFromLoadReadings,
  minutesToLearn,
} from '../../core/scaling/learned.js';
import type { LoadTrackingState } from '../../core/scaling/load-changed.js';
import { type CpuSource, isForecastableSource, type RecentLoad } from '../../core/scaling/load-source.js';
import { type MetricPoints, POINTS_TO_FETCH, recentLoadOf } from '../../core/scaling/read-points.js';
import { epochMinuteOf, inServiceCountAt } from '../../core/scaling/service-log.js';
import type { LoadReaderRuntime } from '../runtime.js';
import { CPU_LOOKBACK_MINUTES, readCpuPoints } from './read-cpu.js';
import { loadReadErrorLogger, loadSourceKey, readLoad } from './read-load.js';
import { readMetricPoints, runtimeWithFixedClock } from './read-metrics.js';

/**
 * A group that scales by a load forecast (`Scaling.Short`). If it tracks CPU, `settings` already lists the members whose CPU use is
 * sampled.
 */
export interface ForecastingGroup {
  readonly settings: ForecastSettings;
  readonly learned: LearnedLoadState;
  /** Returns the group's size in a minute that is older than its log of in-service member counts. */
  readonly sizeAt?: ((minute: number) => number) | undefined;
}

/**
 * Reads the metric points that these groups' forecasts have not processed yet, going back at most `maxMinutes`, and returns the
 * updated forecasts. CloudWatch charges per metric, so a longer period costs no more.
 */
const readForecasts = async (
  given: LoadReaderRuntime,
  groups: readonly ForecastingGroup[],
  maxMinutes: number,
): Promise<readonly ReturnType<typeof learnFromLoadReadings>[]> => {
  const now = given.clock.now();
  const behind = groups.reduce((most, { learned }) => Math.max(most, minutesToLearn(learned, now)), 0);
  const readings = await readForecastSources(
    runtimeWithFixedClock(given, now),
    groups,
    Math.min(maxMinutes, behind),
  );
  return groups.map(({ learned, settings }, index) =>
    learnFromLoadReadings(learned, settings, readings[index] ?? [], now),
  );
};

/**
 * Reads at least this many minutes of each group's load sources, and a shared source only once. The runtime's clock must be fixed
 * (`runtimeWithFixedClock`), so that all series end at the same minute.
 */
export const readForecastSources = async (
  runtime: LoadReaderRuntime,
  groups: readonly ForecastingGroup[],
  minutes: number,
): Promise<readonly (readonly LoadReading[])[]> => {
  const now = runtime.clock.now();
  const count = Math.max(CPU_LOOKBACK_MINUTES, minutes);
  const sources = [
    ...new Map(
      groups.flatMap(({ settings }) => settings.track).map((it) => [loadSourceKey(it), it]),
    ).values(),
  ];
  const queued = sources.filter((source) => !isForecastableSource(source));
  const cpus = sources.filter((source) => 'cpu' in source);
  const metrics = sources.filter((source) => isForecastableSource(source) && !('cpu' in source));
  const byKey = <Value>(of: typeof sources, values: readonly Value[] | undefined) =>
    new Map(of.map((source, index) => [loadSourceKey(source), values?.[index]]));
  const messages = byKey(queued, await readLoad(runtime, queued));
  const measured = byKey(
    metrics,
    await readMetricPoints(runtime, metrics, count, loadReadErrorLogger(runtime)),
  );
  const sampled = byKey(cpus, await readCpuPoints(runtime, cpus, count, loadReadErrorLogger(runtime)));
  return groups.map((group) =>
    group.settings.track.map((source): LoadReading => {
      const key = loadSourceKey(source);
      if ('cpu' in source) return cpuReading(source, sampled.get(key), group, now);
      const points = measured.get(key);
      if (points === undefined) return { total: messages.get(key) };
      return { total: recentLoadOf(points.slice(-POINTS_TO_FETCH)), points };
    }),
  );
};

const cpuReading = (
  { cpu }: CpuSource,
  each: readonly MetricPoints[] | undefined,
  { learned: { serving, warmFrom }, sizeAt }: ForecastingGroup,
  now: Instant,
): LoadReading => {
  if (each === undefined) return { total: undefined };
  const first = epochMinuteOf(now) - (each[0]?.length ?? 0);
  const warm = each.map((points, member) => {
    const from = (warmFrom?.[cpu.instances[member] ?? ''] ?? first) - first;
    return points.map((value, index) => (index < from ? undefined : value));
  });
  const countAt = (minute: number): number =>
    inServiceCountAt(serving, minute) ?? sizeAt?.(minute) ?? serving[0]?.count ?? cpu.of;
  const recent = each.map((points) => points.slice(-CPU_LOOKBACK_MINUTES));
  return {
    total: totalCpuLoad(cpu, recent),
    points: groupCpuPoints(warm, (index) => countAt(first + index)),
    isSparse: reportsCpuEveryFiveMinutes(recent),
  };
};

/**
 * How many minutes of load the periodic sweep reads at most. That covers the hour between two saves of the forecast's state, and
 * the minutes whose values were not final at the earlier save.
 */
const SWEEP_MINUTES = 90;

/**
 * Reads the current value of each group's load sources for the periodic sweep, with forecasts for the groups that have
 * `Scaling.Short`.
 */
export const readFleetLoads = async (
  runtime: LoadReaderRuntime,
  groups: readonly { readonly load: LoadTrackingState; readonly learned: LearnedLoadState | undefined }[],
): Promise<readonly (readonly RecentLoad[])[]> => {
  const forecasting = groups.map(({ load, learned }) =>
    load.short === undefined || learned === undefined
      ? undefined
      : { settings: { ...load, short: load.short }, learned },
  );
  const plain = groups.flatMap(({ load }, index) => (forecasting[index] === undefined ? load.track : []));
  const totals = [...(await readLoad(runtime, plain))];
  const forecasts = [
    ...(await readForecasts(
      runtime,
      forecasting.filter((it) => it !== undefined),
      SWEEP_MINUTES,
    )),
  ];
  return groups.map(({ load }, index) =>
    forecasting[index] === undefined
      ? totals.splice(0, load.track.length)
      : (forecasts.shift()?.totals ?? []),
  );
};
