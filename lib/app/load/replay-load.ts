import type { Instant } from '../../core/base/ids.js';
import { totalCpuLoad } from '../../core/scaling/cpu-load.js';
import { groupCpuPoints } from '../../core/scaling/cpu-points.js';
import { scalingPolicyOf, sizeByLoadsAndRules } from '../../core/scaling/follow-rules.js';
import {
  type ForecastSettings,
  fitLearnedStateToSettings,
  type LearnedLoadState,
  type LoadReading,
  learnFromLoadReadings,
  minutesToLearn,
  patternGoalOf,
  recordInServiceCount,
} from '../../core/scaling/learned.js';
import type { TrackedLoad } from '../../core/scaling/load-source.js';
import { summarizeLoadPattern, unsavedHistoryOf } from '../../core/scaling/pattern/outlook.js';
import {
  type LoadProfile,
  learnLoadProfile,
  PLAN_RENEWAL_MINUTES,
} from '../../core/scaling/pattern/profile.js';
import {
  type Autoscaler,
  type ReplayResult,
  replayLoadByDay,
  runGeneratorToEnd,
} from '../../core/scaling/play-load.js';
import {
  fillGapsOfSparseMetric,
  fillMissingPointsWithZero,
  type MetricPoints,
  MINUTES_TO_DETECT_METRIC_PERIOD,
  POINTS_TO_FETCH,
  recentLoadOf,
} from '../../core/scaling/read-points.js';
import { scaleInLimit } from '../../core/scaling/scale-in-step.js';
import { nextScaleInAt, type ScalingState } from '../../core/scaling/scaled.js';
import { clampToSizeLimits, SCHEDULE_LOOK_AHEAD_MS } from '../../core/scaling/size-limits.js';
import { declaredSize, type GroupSpec, type ScalingSpec } from '../../core/spec/group-spec.js';
import { sizeLimitsInForce } from '../window/limits-in-force.js';
import { CPU_LOOKBACK_MINUTES } from './read-cpu.js';

const MINUTE_MS = 60_000;
const WARM_UP_MINUTES = 5;

/** The start time that is assumed for recorded load without dates: a Monday, 00:00 UTC. */
export const UNDATED_LOAD_START: Instant = Date.UTC(2024, 0, 1);

export interface LoadReplayInput {
  readonly spec: GroupSpec & { readonly scaling: ScalingSpec };
  /** The group's total in each minute, for each source under `Track`. All have the same length. */
  readonly loads: readonly MetricPoints[];
  /**
   * The load that one instance can really handle for each source, if that differs from the target in `Track`. The minutes with too
   * few instances are measured against it.
   */
  readonly capacities?: readonly number[];
  readonly startsAt: Instant;
  readonly bootSeconds: number;
  readonly scoreFrom: number;
}

export type LoadReplayResult = ReplayResult & LearnedPatterns & { readonly needs: MetricPoints };

/** The recurring load patterns that a group with `Scaling.Short` has learned during the simulation. */
interface LearnedPatterns {
  /** The load profiles at the end of the replay, by the key of the source's model. */
  readonly profiles: Map<string, LoadProfile>;
  /** The number of minutes, from `scoreFrom` on, in which the forecast used a learned pattern. */
  patternMinutes: number;
}

/**
 * Simulates how a spec would have scaled under past loads, using the control plane's real scaling functions. The group begins at
 * its declared size, with no history. The simulation assumes that a metric point arrives a minute after its period, that no alarm
 * fires, and that each scale-in step takes a minute.
 */
export const replayLoad = (replay: LoadReplayInput): LoadReplayResult =>
  runGeneratorToEnd(replayByDay(replay));

/** Like `replayLoad`, but yields before each day of the load. */
export function* replayByDay(replay: LoadReplayInput): Generator<void, LoadReplayResult> {
  const { spec, startsAt, bootSeconds, scoreFrom } = replay;
  const needs = needsOf(replay);
  const limits = sizeLimitsInForce(spec.scaling, startsAt) ?? spec.scaling;
  const first = clampToSizeLimits(declaredSize(spec.allocation), limits);
  const patterns: LearnedPatterns = { profiles: new Map(), patternMinutes: 0 };
  const played = yield* replayLoadByDay(
    { needs, first, bootSeconds, scoreFrom },
    controlPlane(replay, patterns),
  );
  return { ...played, ...patterns, needs };
}

/** Returns the number of instances that the most demanding load source needs in each minute. */
const needsOf = ({ spec, loads, capacities }: LoadReplayInput): MetricPoints =>
  Array.from(loads[0] ?? [], (_, minute) =>
    spec.scaling.track.reduce<number | undefined>((most, { perInstance }, index) => {
      const total = loads[index]?.[minute];
      return total === undefined ? most : Math.max(most ?? 0, total / (capacities?.[index] ?? perInstance));
    }, undefined),
  );

const controlPlane = (
  { spec, loads, startsAt, bootSeconds, scoreFrom }: LoadReplayInput,
  patterns: LearnedPatterns,
): Autoscaler => {
  const { scaling } = spec;
  const { short, track, scaleIn, everySeconds = 60 } = scaling;
  const policy = scalingPolicyOf(scaling);
  const settings = short && { ...scaling, short };
  const declared = declaredSize(spec.allocation);
  const served: number[] = [];
  let learned = settings && fitLearnedStateToSettings(undefined, settings, bootSeconds, startsAt);
  let limits = sizeLimitsInForce(scaling, startsAt) ?? scaling;
  let limitsChangeAt = startsAt;
  let scaled: ScalingState | undefined;
  const readTotals = (minute: number, now: Instant) => {
    const behind = learned === undefined ? 0 : minutesToLearn(learned, now);
    const readings = track.map((source, index) =>
      readingOf(source, loads[index] ?? [], { minute, behind, served }),
    );
    if (learned === undefined || settings === undefined) return readings.map(({ total }) => total);
    const found = learnFromLoadReadings(learned, settings, readings, now);
    learned = withRenewedProfiles(found.learned, settings, patterns.profiles);
    return found.totals;
  };
  return {
    decide: (minute, present, serving) => {
      const now = startsAt + minute * MINUTE_MS;
      served.push(serving);
      const timer = Math.min(limitsChangeAt, nextScaleInAt(scaled, scaleIn.afterSeconds) ?? limitsChangeAt);
      if (now >= limitsChangeAt - SCHEDULE_LOOK_AHEAD_MS) {
        const found = sizeLimitsInForce(scaling, now);
        limits = found ?? scaling;
        limitsChangeAt = found?.changesAt ?? Number.POSITIVE_INFINITY;
      }
      if (now >= timer || now % (everySeconds * 1000) < MINUTE_MS) {
        const totals = readTotals(minute, now);
        const input = { totals, limits, declared, now, ...policy };
        const isHeld = !scaleIn.enabled || serving === 0;
        scaled = sizeByLoadsAndRules(scaled, isHeld ? { ...input, held: 'it must not scale in' } : input);
      }
      if (minute >= scoreFrom && learned?.outlooks?.some(({ used }) => used)) patterns.patternMinutes += 1;
      if (learned !== undefined && serving !== served[minute - 1])
        learned = recordInServiceCount(learned, serving, now);
      const size = clampToSizeLimits(scaled?.size ?? declared, limits);
      return size >= present ? size : Math.max(size, present - scaleInLimit(spec, present));
    },
  };
};

/**
 * How many minutes ahead a load prediction (outlook) reaches. It must last until the next renewal, which a late metric or a long
 * `Every` can delay.
 */
const OUTLOOK_MINUTES = PLAN_RENEWAL_MINUTES + 30;

/** Adds the recent minutes to the learned load histories (profiles) once an hour, as the real control plane does. */
const withRenewedProfiles = (
  learned: LearnedLoadState,
  settings: ForecastSettings,
  profiles: LearnedPatterns['profiles'],
): LearnedLoadState => {
  if (!learned.outlooks?.some(({ unsaved }) => unsaved.length >= PLAN_RENEWAL_MINUTES)) return learned;
  const outlooks = learned.outlooks.map((outlook) => {
    const { key } = outlook;
    const model = learned.models.find((one) => one.key === key);
    if (model === undefined) return outlook;
    const profile = learnLoadProfile(
      profiles.get(key),
      patternGoalOf(learned, settings, model),
      unsavedHistoryOf(outlook),
    );
    profiles.set(key, profile);
    return summarizeLoadPattern(key, profile, OUTLOOK_MINUTES, () => []);
  });
  return { ...learned, outlooks };
};

interface ReplayMinute {
  readonly minute: number;
  /** The minutes that a forecast has yet to learn from. */
  readonly behind: number;
  /** The instances in service in each minute so far. */
  readonly served: readonly number[];
}

/** Returns the reading that the control plane would get from a source at the start of a minute. */
const readingOf = (
  source: TrackedLoad,
  load: MetricPoints,
  { minute, behind, served }: ReplayMinute,
): LoadReading => {
  if ('queue' in source) return { total: load[minute - 1] };
  const first = minute - Math.max(behind, 'cpu' in source ? CPU_LOOKBACK_MINUTES : POINTS_TO_FETCH);
  const publishedSince = (from: number): MetricPoints => {
    const points: (number | undefined)[] = [];
    for (let at = from; at < minute; at += 1) points.push(at < 0 || at === minute - 1 ? undefined : load[at]);
    return points;
  };
  const recent = publishedSince(first);
  const mayBeSparse = 'metric' in source && recent.indexOf(undefined) < recent.length - 1;
  const published = mayBeSparse
    ? fillGapsOfSparseMetric(publishedSince(first - MINUTES_TO_DETECT_METRIC_PERIOD)).slice(
        MINUTES_TO_DETECT_METRIC_PERIOD,
      )
    : recent;
  if (!('cpu' in source)) {
    const isSilenceZero = 'targetGroup' in source || source.metric.whenMissing === 'zero';
    const signs = published.map((_, index) => (first + index < 0 ? undefined : 0));
    const points = isSilenceZero ? fillMissingPointsWithZero(published, signs) : published;
    return { total: recentLoadOf(points.slice(-POINTS_TO_FETCH)), points };
  }
  // Members share the CPU use evenly, and none can use more than all of its CPU.
  const servedAt = (index: number): number => served[first + index] ?? 0;
  const member = published.map((total, index) =>
    total === undefined || servedAt(index) === 0 ? undefined : Math.min(100, total / servedAt(index)),
  );
  const of = Math.min(...served.slice(-1 - WARM_UP_MINUTES));
  const sample = { instances: [], of, ...(of < (served.at(-1) ?? 0) ? { warming: true as const } : {}) };
  return {
    total: totalCpuLoad(sample, of === 0 ? [] : [member.slice(-CPU_LOOKBACK_MINUTES)]),
    points: groupCpuPoints([member], servedAt),
  };
};
