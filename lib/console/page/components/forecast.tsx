import { plural } from '../../../core/text/plural.js';
import type { ForecastDetail } from '../../protocol.js';
import { timeAgoText, timeUntilText, twoUnitDurationText } from '../format/time.js';
import { controlPlaneTime } from '../state/store.js';

/** Shows the load forecast of a group with `Scaling.Short`, and the share of minutes in which capacity fell short of the load. */
export const ScalingForecast = ({ short }: { readonly short: ForecastDetail }) => {
  const { forecast, pattern, bootMs, minutes, minutesShort, allowedPercent } = short;
  return (
    <>
      <div>
        <dt>Forecast</dt>
        {forecast === undefined ? (
          <dd>None: the load is unknown</dd>
        ) : (
          <dd>
            {forecast.instances} instances and {forecast.reserve} in reserve
            <span class="soft">
              , {timeAgoText(forecast.at, controlPlaneTime.value)}
              {bootMs === undefined ? '' : `, for a boot time of ${twoUnitDurationText(bootMs)}`}
            </span>
            {forecast.isCautious ? (
              <p class="soft">Less than a day of load is known, so the reserve is larger</p>
            ) : null}
          </dd>
        )}
      </div>
      {pattern === undefined ? null : (
        <div>
          <dt>Pattern</dt>
          <dd>
            {pattern.nextGrowth === undefined
              ? 'No growth is planned'
              : `Next planned growth ${timeUntilText(pattern.nextGrowth.at, controlPlaneTime.value)}, for an expected load of ${pattern.nextGrowth.instances} instances`}
            <span class="soft">; the pattern saves {pattern.savingPercent}% of the instance-hours</span>
          </dd>
        </div>
      )}
      <div>
        <dt>Short</dt>
        <dd>
          {minutes === 0
            ? 'No minute counted yet'
            : `${Number(((100 * minutesShort) / minutes).toFixed(2))}%: ${minutesShort} of ${plural(minutes, 'minute')}`}
          <span class="soft">; {allowedPercent}% is allowed</span>
        </dd>
      </div>
    </>
  );
};
