import type { Autoscaler, ReplayScenario } from '../../lib/core/scaling/play-load.js';
import { roundUpInstances } from '../../lib/core/scaling/whole-instances.js';

/** In minute `m`, the newest point in CloudWatch is that of minute `m - 2`. */
const CLOUDWATCH_LAG = 2;
const DAY_HOURS = 24;

const sizeFor = (load: number, target: number): number => Math.max(1, roundUpInstances(load / target));

export interface TargetTracking {
  /** The utilization to keep, as a share of what an instance can do. */
  readonly target: number;
  readonly warmupMinutes: number;
}

/**
 * Target tracking by requests per target (EC2 Auto Scaling User Guide, "Target tracking scaling policies" and "Set the default
 * instance warmup"). It scales out after 3 points above the target and in after 15 below nine tenths of it, in proportion. It does
 * not scale in while an instance warms up.
 */
export const targetTracking = (
  { needs, bootSeconds }: ReplayScenario,
  { target, warmupMinutes }: TargetTracking,
): Autoscaler => {
  const served: number[] = [];
  let [high, low, warmAt] = [0, 0, 0];
  return {
    decide: (minute, present, serving) => {
      served.push(serving);
      const load = needs[minute - CLOUDWATCH_LAG];
      if (load === undefined) return present;
      const use = load / Math.max(1, served[minute - CLOUDWATCH_LAG] ?? serving);
      high = use > target ? high + 1 : 0;
      low = use < 0.9 * target ? low + 1 : 0;
      const needed = sizeFor(load, target);
      if (high >= 3 && needed > present) {
        warmAt = minute + bootSeconds / 60 + warmupMinutes;
        return needed;
      }
      return low >= 15 && minute >= warmAt ? Math.min(present, needed) : present;
    },
  };
};

export interface Predictive extends TargetTracking {
  /** `SchedulingBufferTime`: 5 minutes by default (EC2 Auto Scaling API Reference, "PredictiveScalingConfiguration"). */
  readonly bufferMinutes: number;
  /** The forecast load of each hour. */
  readonly forecast: readonly number[];
}

/** Predictive scaling: target tracking, with a minimum size for each hour that applies a few minutes early. */
export const predictiveScaling = (play: ReplayScenario, settings: Predictive): Autoscaler => {
  const { forecast, bufferMinutes, target } = settings;
  const { decide } = targetTracking(play, settings);
  const at = (minute: number): number => forecast[Math.floor(minute / 60)] ?? 0;
  return {
    decide: (minute, present, serving) =>
      Math.max(
        decide(minute, present, serving),
        sizeFor(Math.max(at(minute), at(minute + bufferMinutes)), target),
      ),
  };
};

/** AWS does not publish its forecaster. This one averages the mean or the peak of the same hour on up to `days` earlier days. */
export const hourlyForecast = (
  { needs }: ReplayScenario,
  of: 'mean' | 'peak',
  days: number,
): readonly number[] => {
  const hours = Array.from({ length: Math.ceil(needs.length / 60) }, (_, hour) => {
    const known = needs.slice(hour * 60, (hour + 1) * 60).filter((load) => load !== undefined);
    return known.length === 0 ? undefined : of === 'mean' ? meanOf(known) : Math.max(...known);
  });
  return hours.map((_, hour) =>
    meanOf(Array.from({ length: days }, (_, day) => hours[hour - (day + 1) * DAY_HOURS] ?? []).flat()),
  );
};

const meanOf = (values: readonly number[]): number =>
  values.reduce((sum, value) => sum + value, 0) / Math.max(1, values.length);

export interface PodAutoscaler {
  readonly target: number;
  /** The stabilization window for scaling in: 300 s by default. */
  readonly windowSeconds: number;
  /** 0.1 by default. */
  readonly tolerance: number;
}

/**
 * The Horizontal Pod Autoscaler, with one pod for each instance (Kubernetes API reference, "HPAScalingRules"). Every 15 s it reads
 * the last full minute from the pods, a minute sooner than CloudWatch has it. It ignores a deviation within the tolerance, counts
 * unready pods as idle when it scales out, at most doubles or adds 4, and scales in to the highest recommendation of its window.
 */
export const podAutoscaler = (
  { needs }: ReplayScenario,
  { target, windowSeconds, tolerance }: PodAutoscaler,
): Autoscaler => {
  /** The recommendations that can still be the window's highest, in falling order. */
  const highest: { tick: number; readonly size: number }[] = [];
  let tick = 0;
  return {
    isFast: true,
    decide: (minute, present, serving) => {
      tick += 1;
      const load = needs[minute - 1];
      if (load === undefined) return present;
      const use = load / (Math.max(1, serving) * target);
      const isCalm =
        Math.abs(use - 1) <= tolerance || (use > 1 && load <= (1 + tolerance) * present * target);
      const size = isCalm ? present : sizeFor(load, target);
      while ((highest.at(-1)?.size ?? size) < size) highest.pop();
      const last = highest.at(-1);
      if (last?.size === size) last.tick = tick;
      else highest.push({ tick, size });
      while ((highest[0]?.tick ?? tick) < tick - windowSeconds / 15) highest.shift();
      if (size >= present) return Math.min(size, Math.max(2 * present, present + 4));
      return Math.min(present, highest[0]?.size ?? size);
    },
  };
};

/** The cheapest way to be never short: it knows the future, and pays for boots. */
export const clairvoyant = ({ needs, bootSeconds }: ReplayScenario): Autoscaler => ({
  decide: (minute) => {
    const ahead = needs.slice(minute, minute + Math.ceil(bootSeconds / 60) + 1);
    return sizeFor(Math.max(...ahead.map((load) => load ?? 0)), 1);
  },
});
