import type { ShortageForecastView } from '../app/api-types.js';
import { parseIsoInstant } from './instant-of.js';
import type { ForecastDetail } from './protocol.js';

export const toForecastDetail = ({
  Allowed,
  Minutes,
  MinutesShort,
  BootSeconds,
  Forecast,
  Pattern,
}: ShortageForecastView): ForecastDetail => ({
  allowedPercent: Allowed,
  minutes: Minutes,
  minutesShort: MinutesShort,
  ...(BootSeconds === undefined ? {} : { bootMs: BootSeconds * 1000 }),
  ...(Forecast && {
    forecast: {
      at: parseIsoInstant(Forecast.At),
      instances: Forecast.Instances,
      reserve: Forecast.Reserve,
      isCautious: Forecast.Cautious === true,
    },
  }),
  ...(Pattern && {
    pattern: {
      savingPercent: Pattern.Saving,
      ...(Pattern.NextGrowth && {
        nextGrowth: { at: parseIsoInstant(Pattern.NextGrowth.At), instances: Pattern.NextGrowth.Instances },
      }),
    },
  }),
});
