import type { Instant } from '../../core/base/ids.js';
import type { GroupStatus } from '../../core/group/group-status.js';
import { forecastReserveOf } from '../../core/scaling/follow-forecast.js';
import { MINUTES_PER_DAY } from '../../core/scaling/forecaster.js';
import { nextPlannedScaleOut } from '../../core/scaling/pattern/next-growths.js';
import type { LoadPatternSummary } from '../../core/scaling/pattern/outlook.js';
import { epochMinuteOf } from '../../core/scaling/service-log.js';
import type { ScalingSpec } from '../../core/spec/group-spec.js';
import type { ShortageForecastView } from '../views/api-views.js';
import { isoTimestamp } from './iso.js';

const roundToTenths = (value: number): number => Math.round(10 * value) / 10;

export const shortageForecastView = (
  { short, min }: ScalingSpec,
  { learned }: GroupStatus,
  now: Instant,
): { readonly Short?: ShortageForecastView } => {
  if (short === undefined) return {};
  const { days = [], forecast, bootSeconds } = learned ?? {};
  return {
    Short: {
      Allowed: Math.round(short.share * 100_000) / 1_000,
      Minutes: days.reduce((sum, day) => sum + day.minutes, 0),
      MinutesShort: days.reduce((sum, day) => sum + day.short, 0),
      ...(bootSeconds === undefined ? {} : { BootSeconds: bootSeconds }),
      ...(forecast && {
        Forecast: {
          At: isoTimestamp(forecast.at),
          Instances: roundToTenths(forecast.expected),
          Reserve: roundToTenths(forecastReserveOf(forecast)),
          ...(forecast.minutes < MINUTES_PER_DAY ? { Cautious: true } : {}),
        },
      }),
      ...patternView(learned?.outlooks ?? [], min, now),
    },
  };
};

const patternView = (
  outlooks: readonly LoadPatternSummary[],
  min: number,
  now: Instant,
): Pick<ShortageForecastView, 'Pattern'> => {
  const patterns = outlooks.flatMap(({ used }) => used ?? []);
  if (patterns.length === 0) return {};
  const growth = nextPlannedScaleOut(
    patterns.flatMap(({ growths }) => growths),
    epochMinuteOf(now),
    min,
  );
  return {
    Pattern: {
      Saving: Math.round(100 * Math.max(...patterns.map(({ saving }) => saving))),
      ...(growth && { NextGrowth: { At: isoTimestamp(growth.at * 60_000), Instances: growth.expected } }),
    },
  };
};
