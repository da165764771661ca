import type { MetricPoints } from './read-points.js';
import { roundUpInstances } from './whole-instances.js';

/** A load, and the model of a group that it is replayed against. */
export interface ReplayScenario {
  /** The load of each minute, in instances. */
  readonly needs: MetricPoints;
  /** The instances that are in service at the start. */
  readonly first: number;
  /** The time from a launch until the instance is in service. It is billed. */
  readonly bootSeconds: number;
  /** The first minute that is scored. Earlier minutes are replayed, but not counted. */
  readonly scoreFrom: number;
}

/** An autoscaler. It keeps its own state. */
export interface Autoscaler {
  /** `decide` is called every 15 seconds instead of every minute. */
  readonly isFast?: true;
  /** The number of instances to have from now on. `present` includes those that are booting. */
  readonly decide: (minute: number, present: number, serving: number) => number;
}

export interface ReplayScore {
  readonly instanceHours: number;
  /** The time in which the load needed more instances than were in service. */
  readonly minutesShort: number;
  readonly launches: number;
}

export interface ReplayResult extends ReplayScore {
  /** The instances in service in each minute, from minute 0. */
  readonly serving: readonly number[];
}

const FAST_TICKS = 4;

/** Replays a load against an autoscaler. Launches always succeed, and a scale-in removes booting instances first, at no cost. */
export const replayAgainstAutoscaler = (play: ReplayScenario, scaler: Autoscaler): ReplayResult =>
  runGeneratorToEnd(replayLoadByDay(play, scaler));

/** Runs all remaining steps, and returns their result. */
export const runGeneratorToEnd = <Result>(steps: Generator<void, Result>): Result => {
  for (;;) {
    const step = steps.next();
    if (step.done) return step.value;
  }
};

/** Like `replayAgainstAutoscaler`, but yields before each day of the load, so that the caller can stop. */
export function* replayLoadByDay(
  { needs, first, bootSeconds, scoreFrom }: ReplayScenario,
  scaler: Autoscaler,
): Generator<void, ReplayResult> {
  const ticks = scaler.isFast || bootSeconds % 60 !== 0 ? FAST_TICKS : 1;
  const bootTicks = Math.ceil((bootSeconds * ticks) / 60);
  /** The launches that are still booting, oldest first. */
  const booting: { readonly readyAt: number; count: number }[] = [];
  const history: number[] = [];
  let [present, serving, billed, short, launches] = [first, first, 0, 0, 0];
  const finishBoots = (tick: number): void => {
    while (booting[0] !== undefined && booting[0].readyAt <= tick) serving += booting.shift()?.count ?? 0;
  };
  const remove = (count: number): void => {
    let left = count;
    for (let last = booting.at(-1); last !== undefined && left > 0; last = booting.at(-1)) {
      const taken = Math.min(left, last.count);
      left -= taken;
      last.count -= taken;
      if (last.count === 0) booting.pop();
    }
    serving -= left;
  };
  for (let minute = 0; minute < needs.length; minute += 1) {
    if (minute % 1_440 === 0) yield;
    const need = roundUpInstances(needs[minute] ?? 0);
    const isScored = minute >= scoreFrom;
    for (let part = 0; part < ticks; part += 1) {
      const tick = minute * ticks + part;
      finishBoots(tick);
      const more = part === 0 || scaler.isFast ? scaler.decide(minute, present, serving) - present : 0;
      present += more;
      if (more < 0) remove(-more);
      if (more > 0) booting.push({ readyAt: tick + bootTicks, count: more });
      if (bootTicks === 0) finishBoots(tick);
      if (!isScored) continue;
      billed += present;
      launches += Math.max(0, more);
      if (serving < need) short += 1;
    }
    history.push(serving);
  }
  return { instanceHours: billed / (60 * ticks), minutesShort: short / ticks, launches, serving: history };
}
