import type { Instant } from '../base/ids.js';
import type { ForecastPolicy } from '../spec/group-spec.js';
import { plural } from '../text/plural.js';
import { largestForecast, sizeByForecast } from './follow-forecast.js';
import {
  isForecastableSource,
  isLoadComplete,
  isLoadUnknown,
  loadSourceText,
  type RecentLoad,
  type TrackedLoad,
} from './load-source.js';
import {
  OSCILLATION_AFTER_MULTIPLE,
  type ScaleInWindow,
  type ScalingState,
  scaleInDueTimes,
} from './scaled.js';
import { clampToSizeLimits, type SizeLimits } from './size-limits.js';
import { roundUpInstances } from './whole-instances.js';

export interface LoadScalingInput {
  readonly track: readonly TrackedLoad[];
  readonly scaleInAfterSeconds: number;
  /** The load of each source, in the order of `track`. */
  readonly totals: readonly RecentLoad[];
  readonly limits: SizeLimits;
  /** The size to begin with. */
  readonly declared: number;
  /** Why the group must not scale in now. A low load is then only reported. */
  readonly held?: string;
  /** The minimum size once a load has been unknown for `LOAD_UNKNOWN_MS`. */
  readonly fallback?: number;
  /** Set if the group scales by forecast (`Scaling.Short`). Sources other than queues are then sized by the forecasts in `totals`. */
  readonly short?: ForecastPolicy;
  readonly now: Instant;
}

const LOAD_UNKNOWN_MS = 600_000;
/** The headroom kept when scaling in, so that a smaller fluctuation changes nothing. */
const SPARE = 0.1;
/** A saving below this share of the instances must last `OSCILLATION_AFTER_MULTIPLE` times `After` before the group scales in. */
const WORTH_IT = 0.2;
/** An oscillating load counts as lower only below this share of its peak. A swing of a fifth up and down stays above it. */
const CLEARLY_LESS = 0.65;
/**
 * A group that scales out again soon after a scale-out grows by at least this share. Two such steps cover a load that swings by a
 * fifth.
 */
const AHEAD = 0.2;
/**
 * The smaller headroom and minimum saving that apply to a load with large swings, as between day and night, so that the size
 * follows it closely.
 */
const CLOSELY = 0.05;

/**
 * The size that the load needs. Totals are divided by one instance's capacity, so rollouts, boots and crashes cannot feed back.
 * The group scales out at once, to the largest need of any source. It scales in when the peak need over a whole `After` fits into
 * clearly fewer instances with headroom, and never while a source is unreadable.
 */
export const sizeByLoad = (before: ScalingState | undefined, input: LoadScalingInput): ScalingState => {
  const { blindSince, ...known } = followKnown(before, input);
  const { fallback, totals, limits, now } = input;
  if (fallback === undefined || !totals.some(isLoadUnknown)) return known;
  const since = blindSince ?? before?.blindSince ?? now;
  const size = clampToSizeLimits(fallback, limits);
  const isEnough = now - since < LOAD_UNKNOWN_MS || known.size >= size;
  return {
    ...(isEnough ? known : resizedState(size, now, 'Fallback: its load is unknown')),
    blindSince: since,
  };
};

/**
 * Decides the size, and decides again if it changed. The second run starts the scale-in timers at once, so that reading the same
 * load again changes nothing.
 */
const followKnown = (before: ScalingState | undefined, input: LoadScalingInput): ScalingState => {
  const found = decideLoadSize(before, input);
  return found.size === before?.size ? found : decideLoadSize(found, input);
};

const decideLoadSize = (before: ScalingState | undefined, input: LoadScalingInput): ScalingState => {
  const { track, limits, short, now } = input;
  const begun: ScalingState = before ?? {
    size: input.declared,
    since: now,
    because: `${input.declared} declared`,
  };
  const size = clampToSizeLimits(begun.size, limits);
  const current = size === begun.size ? begun : resizedState(size, now, limitsText(limits));
  if (short === undefined) return followTotals(current, input);
  return track.every(isForecastableSource)
    ? sizeByForecast(current, short, input)
    : followQueues(current, input);
};

/**
 * Sizes a group that has both a queue and forecast sources. The queue's load decides, and the other sources' forecasts set the
 * minimum.
 */
const followQueues = (current: ScalingState, input: LoadScalingInput): ScalingState => {
  const forecast = largestForecast(input, current.size);
  const min = clampToSizeLimits(forecast.size, input.limits);
  const isQueue = input.track.map((source) => !isForecastableSource(source));
  const isKnown = input.totals.every((total, index) => isQueue[index] || isLoadComplete(total));
  const held = input.held ?? (isKnown ? undefined : 'another load is unknown');
  return followTotals(min > current.size ? resizedState(min, input.now, forecast.because) : current, {
    ...input,
    track: input.track.filter((_, index) => isQueue[index]),
    totals: input.totals.filter((_, index) => isQueue[index]),
    limits: { min, max: input.limits.max },
    ...(held === undefined ? {} : { held }),
  });
};

const followTotals = (current: ScalingState, input: LoadScalingInput): ScalingState => {
  const { track, totals, limits, now, scaleInAfterSeconds } = input;
  const { size } = current;
  const needs = track.map((source, index) => ({ source, total: totals[index] }));
  const top = needs.reduce(
    (found, one) => (minInstancesNeeded(one) > minInstancesNeeded(found) ? one : found),
    needs[0] ?? NOTHING,
  );
  const wanted = clampToSizeLimits(roundUpInstances(minInstancesNeeded(top)), limits);
  if (wanted > size) return scaledOutState(current, wanted, loadReasonText(top), input);
  const { below, less, kept: _, shrinks: __, ...rest } = current;
  const settled = rest.swings === undefined ? rest : { ...rest, swings: Math.max(rest.swings, wanted) };
  const load = needs.reduce((found, one) => Math.max(found, maxInstancesNeeded(one)), 0);
  const isFar = movesFar(settled.range, input);
  const spare = isFar ? CLOSELY : SPARE;
  const fits = roundUpInstances(load / (1 - spare));
  const need = clampToSizeLimits(fits, limits);
  const isUnbounded = track.length === 0 || !Number.isFinite(load);
  if (need >= size || isUnbounded) return settled;
  if (input.held !== undefined) return { ...settled, kept: { need, by: input.held } };
  const isWorthIt =
    settled.swings === undefined || isFar
      ? fits <= Math.min(size - 1, Math.round((1 - (isFar ? CLOSELY : WORTH_IT)) * size))
      : load <= CLEARLY_LESS * (settled.swings - 1);
  const lesser: ScalingState = {
    ...settled,
    less: extendScaleInWindow(less, need, now),
    ...(isWorthIt ? { below: extendScaleInWindow(below, need, now) } : {}),
  };
  const due = scaleInDueTimes(lesser, scaleInAfterSeconds).find(({ at }) => at <= now)?.enough;
  if (due === undefined) return lesser;
  const { swings } = settled;
  const minutes = Math.round((now - due.since) / 60_000);
  const given = didScaleInLately(settled.left, due.need, input) ? settled.left.size : size;
  return {
    ...resizedState(
      due.need,
      now,
      `${loadReasonText(top)}; no more were needed for ${plural(minutes, 'minute')}`,
    ),
    left: { size: Math.max(size, given), at: now },
    range: rangeWith(settled.range, (1 - spare) * due.need, input),
    ...(swings === undefined || due === lesser.below ? {} : { swings }),
  };
};

const extendScaleInWindow = (
  before: ScaleInWindow | undefined,
  need: number,
  now: Instant,
): ScaleInWindow => ({
  since: before?.since ?? now,
  need: Math.max(need, before?.need ?? 0),
});

type Time = Pick<LoadScalingInput, 'now' | 'scaleInAfterSeconds'>;

const isWithin = (since: Instant | undefined, { now, scaleInAfterSeconds }: Time): boolean =>
  since !== undefined && now - since <= OSCILLATION_AFTER_MULTIPLE * scaleInAfterSeconds * 1000;

/** Whether the group recently scaled in from a size that its load may swing back to. A load that fell far below it is no swing. */
const didScaleInLately = (
  left: ScalingState['left'],
  size: number,
  time: Time,
): left is NonNullable<ScalingState['left']> =>
  left !== undefined && isWithin(left.at, time) && size >= CLEARLY_LESS * (left.size - 1);

type Range = NonNullable<ScalingState['range']>;

const rangeWith = (before: Range | undefined, instances: number, time: Time): Range => {
  const found = { instances, at: time.now };
  const { low = found, high = found } = before ?? {};
  return {
    low: isWithin(low.at, time) && low.instances < instances ? low : found,
    high: isWithin(high.at, time) && high.instances > instances ? high : found,
  };
};

const movesFar = (range: Range | undefined, time: Time): boolean =>
  range !== undefined &&
  isWithin(Math.min(range.low.at, range.high.at), time) &&
  range.low.instances <= CLEARLY_LESS * (range.high.instances - 1);

/** Scales out. A load that returns soon is likely to do so again, so the group resumes its earlier size and scales in more slowly. */
const scaledOutState = (
  before: ScalingState,
  wanted: number,
  why: string,
  input: LoadScalingInput,
): ScalingState => {
  const { left, since, size: had } = before;
  const range = rangeWith(before.range, wanted, input);
  if (movesFar(range, input)) return { ...resizedState(wanted, input.now, why), range };
  const swings = didScaleInLately(left, had, input);
  const climbs = left?.at !== since && isWithin(since, input);
  const returns = swings && left.size > wanted;
  const ahead = climbs ? roundUpInstances((1 + AHEAD) * had) : 0;
  const size = clampToSizeLimits(returns ? left.size : Math.max(wanted, ahead), input.limits);
  const more = returns
    ? 'as many as before, because its load fluctuates'
    : 'with headroom, because its load is rising';
  return {
    ...resizedState(size, input.now, size === wanted ? why : `${why}; ${more}`),
    range,
    ...(swings || before.swings !== undefined ? { swings: wanted } : {}),
  };
};

interface Need {
  readonly source: TrackedLoad;
  readonly total: RecentLoad;
}

const NOTHING: Need = { source: { queue: '', perInstance: 1 }, total: 0 };

/** A source's lower bound; 0 when unknown, so that it never causes a scale-out. */
export const lowerBoundOfLoad = (total: RecentLoad): number =>
  typeof total === 'object' ? total.least : (total ?? 0);

/** The lower bound of the recent load, in instances. */
const minInstancesNeeded = ({ source, total }: Need): number => lowerBoundOfLoad(total) / source.perInstance;

/** The upper bound of the recent load, in instances; infinite when unknown. */
const maxInstancesNeeded = ({ source, total }: Need): number =>
  ((typeof total === 'object' ? total.most : total) ?? Number.POSITIVE_INFINITY) / source.perInstance;

const resizedState = (size: number, since: Instant, why: string): ScalingState => ({
  size,
  since,
  because: why,
});

const limitsText = ({ min, max }: SizeLimits): string => `Scaling allows ${min} to ${max}`;

const loadReasonText = ({ source, total }: Need): string =>
  `${lowerBoundOfLoad(total)} ${loadSourceText(source)}, ${source.perInstance} an instance`;
