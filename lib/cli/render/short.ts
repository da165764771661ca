import type { GroupView, ShortageForecastView } from '../../app/api-types.js';
import { plural } from '../../core/text/plural.js';
import { compactDurationText, utcTimeText } from './time.js';

/** Returns the lines of `group describe` that show the load forecast. Only a group with `Scaling.Short` has one. */
export const forecastLines = ({ Scaling }: GroupView): readonly string[] => {
  if (Scaling?.Short === undefined) return [];
  const { Allowed, Minutes, MinutesShort, BootSeconds, Forecast, Pattern } = Scaling.Short;
  const boot =
    BootSeconds === undefined ? '' : `, for a boot time of ${compactDurationText(BootSeconds * 1000)}`;
  const share = Number(((100 * MinutesShort) / Minutes).toFixed(2));
  return [
    Forecast === undefined
      ? '  no forecast: the load is unknown'
      : `  forecast ${plural(Forecast.Instances, 'instance')} and ${Forecast.Reserve} in reserve at ${utcTimeText(Forecast.At)} UTC${boot}`,
    ...(Forecast?.Cautious ? ['  cautious: less than a day of load is known, so the reserve is larger'] : []),
    ...(Pattern === undefined ? [] : patternLines(Pattern)),
    Minutes === 0
      ? `  may be short in ${Allowed}% of minutes; none has been counted yet`
      : `  short in ${MinutesShort} of ${plural(Minutes, 'minute')} (${share}%); ${Allowed}% is allowed`,
  ];
};

const patternLines = ({
  Saving,
  NextGrowth,
}: NonNullable<ShortageForecastView['Pattern']>): readonly string[] => [
  `  follows the load's daily and weekly pattern, which saves ${Saving}% of the instance-hours`,
  NextGrowth === undefined
    ? '  no growth is planned'
    : `  next planned growth at ${utcTimeText(NextGrowth.At)} UTC, for an expected load of ${plural(NextGrowth.Instances, 'instance')}`,
];
