import type { GroupRecord } from '../../../core/group/group-record.js';
import type { InstanceRecord } from '../../../core/member/instance.js';
import { forecastText } from '../../../core/scaling/follow-forecast.js';
import { FORECAST_MEMORY_MINUTES, MINUTES_PER_DAY } from '../../../core/scaling/forecaster.js';
import { isForecastableSource, loadSourceText } from '../../../core/scaling/load-source.js';
import type { Revision } from '../../../core/spec/group-spec.js';
import { plural } from '../../../core/text/plural.js';
import { forecastGroupLoad } from '../../load/forecast-group.js';
import type { Runtime } from '../../runtime.js';
import type { CommitFindings } from '../findings.js';

const forecastOf = (revision: Revision | undefined): string =>
  JSON.stringify([revision?.spec.scaling?.short?.share, revision?.spec.scaling?.track]);

/**
 * Adds the load forecast for a new or changed `Scaling.Short` to the plan, and warns if the load has too little history. Recurring
 * load patterns are not included, because only a reconcile pass searches for them.
 */
export const checkScalingForecast = async (
  runtime: Runtime,
  record: GroupRecord | undefined,
  before: Revision | undefined,
  revision: Revision,
  members: readonly InstanceRecord[],
): Promise<CommitFindings> => {
  const { scaling } = revision.spec;
  const isChanged = forecastOf(before) !== forecastOf(revision);
  const found = isChanged ? await forecastGroupLoad(runtime, scaling, record, members) : undefined;
  const [says, warnings]: [string[], string[]] = [[], []];
  for (const [index, source] of (found === undefined ? [] : (scaling?.track ?? [])).entries()) {
    if (!isForecastableSource(source)) continue;
    const total = found?.totals[index];
    const forecast = typeof total === 'object' ? total.forecast : undefined;
    const minutes = forecast?.minutes ?? 0;
    const history = minutes === 0 ? 'no history' : `${historyText(minutes)} of history`;
    if (forecast !== undefined)
      says.push(`Short has learned from ${history}: ${forecastText(source, forecast)}`);
    const name = 'cpu' in source ? 'CPU use' : loadSourceText(source).replace(/^of /, 'metric ');
    if (minutes < MINUTES_PER_DAY)
      warnings.push(
        `Scaling.Short: there is ${minutes === 0 ? '' : 'only '}${history} of the ${name}; the group is cautious and keeps a larger reserve until it has seen a day`,
      );
  }
  return { says, warnings };
};

const historyText = (minutes: number): string => {
  if (minutes < 120) return plural(minutes, 'minute');
  const hours = Math.round(Math.min(minutes, FORECAST_MEMORY_MINUTES) / 60);
  return hours < 48 ? plural(hours, 'hour') : plural(Math.round(hours / 24), 'day');
};
