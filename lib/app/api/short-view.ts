import type { Instant } from '../../core/base/ids.js';
import type { GroupStatus } from '../../core/group/group-status.js';
import { reserveOf } from '../../core/scaling/follow-forecast.js';
import { DAY_MINUTES } from '../../core/scaling/forecaster.js';
import { nextGrowth } from '../../core/scaling/pattern/next-growths.js';
import type { Outlook } from '../../core/scaling/pattern/outlook.js';
import { minuteOf } from '../../core/scaling/service-log.js';
import type { Scaling } from '../../core/spec/group-spec.js';
import type { ShortView } from '../views/api-views.js';
import { iso } from './iso.js';

const tenths = (value: number): number => Math.round(10 * value) / 10;

export const shortView = (
  { short, min }: Scaling,
  { learned }: GroupStatus,
  now: Instant,
): { readonly Short?: ShortView } => {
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
          At: iso(forecast.at),
          Instances: tenths(forecast.expected),
          Reserve: tenths(reserveOf(forecast)),
          ...(forecast.minutes < DAY_MINUTES ? { Cautious: true } : {}),
        },
      }),
      ...patternView(learned?.outlooks ?? [], min, now),
    },
  };
};

const patternView = (outlooks: readonly Outlook[], min: number, now: Instant): Pick<ShortView, 'Pattern'> => {
  const patterns = outlooks.flatMap(({ used }) => used ?? []);
  if (patterns.length === 0) return {};
  const growth = nextGrowth(
    patterns.flatMap(({ growths }) => growths),
    minuteOf(now),
    min,
  );
  return {
    Pattern: {
      Saving: Math.round(100 * Math.max(...patterns.map(({ saving }) => saving))),
      ...(growth && { NextGrowth: { At: iso(growth.at * 60_000), Instances: growth.expected } }),
    },
  };
};
