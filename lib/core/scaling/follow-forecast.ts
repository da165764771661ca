import type { Instant } from '../base/ids.js';
import type { ForecastPolicy } from '../spec/group-spec.js';
import {
  isLoadComplete,
  type LoadForecast,
  loadSourceText,
  type RecentLoad,
  type TrackedLoad,
} from './load-source.js';
import { sizeAfterQuarterStep } from './scale-in-step.js';
import type { ScalingState } from './scaled.js';
import { clampToSizeLimits, type SizeLimits } from './size-limits.js';

interface ForecastInput {
  readonly track: readonly TrackedLoad[];
  readonly totals: readonly RecentLoad[];
  readonly limits: SizeLimits;
  readonly held?: string;
  readonly now: Instant;
}

const STEP_MS = 60_000;

/**
 * Returns the largest size that any load source's forecast needs, and the reason. The size does not fall below what the newest data
 * point needs, up to the `current` size.
 */
export const largestForecast = (
  { track, totals }: ForecastInput,
  current: number,
): Pick<ScalingState, 'size' | 'because'> => {
  let top = { size: 0, because: '' };
  for (const [index, source] of track.entries()) {
    const total = totals[index];
    const forecast = typeof total === 'object' ? total.forecast : undefined;
    if (forecast === undefined) continue;
    const size = Math.max(forecast.size, Math.min(current, forecast.latest ?? 0));
    // The reason gives no figure for the reserve, because it stays stored until the size changes, and the figure would go out of
    // date.
    if (top.because === '' || size > top.size)
      top = {
        size,
        because: `${forecast.isPlanned ? 'the load usually rises now: ' : ''}${needText(source, forecast)}, plus a reserve`,
      };
  }
  return top;
};

export const forecastReserveOf = ({ size, expected }: LoadForecast): number => Math.max(0, size - expected);

const needText = (source: TrackedLoad, { expected }: LoadForecast): string =>
  `a forecast ${Math.round(expected * source.perInstance)} ${loadSourceText(source)} needs ${expected.toFixed(1)} instances`;

export const forecastText = (source: TrackedLoad, forecast: LoadForecast): string =>
  `${needText(source, forecast)}, with ${forecastReserveOf(forecast).toFixed(1)} in reserve`;

/**
 * Returns the size of a group that scales by forecast (`Scaling.Short`); `current` must be within the limits. The group scales out
 * at once. It scales in at most once a minute, and never while a source is unknown or has a gap.
 */
export const sizeByForecast = (
  current: ScalingState,
  short: ForecastPolicy,
  input: ForecastInput,
): ScalingState => {
  const { totals, limits, held, now } = input;
  const { size, since, shrinks } = current;
  const top = largestForecast(input, size);
  const wanted = clampToSizeLimits(top.size, limits);
  if (wanted > size) return { size: wanted, since: now, because: top.because };
  const settled = { size, since, because: current.because };
  if (wanted === size || !totals.every(isLoadComplete)) return settled;
  if (held !== undefined) return { ...settled, kept: { need: wanted, by: held } };
  const need = short.afterSeconds === 0 ? wanted : Math.min(size - 1, Math.max(wanted, shrinks?.need ?? 0));
  const at = shrinks?.at ?? Math.max(now + short.afterSeconds * 1000, since + STEP_MS);
  if (now < at) return { ...settled, shrinks: { at, need } };
  // Limit the step to a quarter only if the config sets no scale-in limit. The planner applies a configured limit itself.
  const next = short.limit === undefined ? Math.max(need, sizeAfterQuarterStep(size)) : need;
  return {
    size: next,
    since: now,
    because: top.because,
    ...(next > need ? { shrinks: { at: now + STEP_MS, need } } : {}),
  };
};
