import { InvalidInputError } from '../../core/base/errors.js';
import { fillInCpuSamples } from '../../core/scaling/cpu-load.js';
import { loadSourceText } from '../../core/scaling/load-source.js';
import { epochMinuteOf } from '../../core/scaling/service-log.js';
import type { ApiParams, ApiResult } from '../api-types.js';
import { loadTotalsByMinute } from '../load/needs-over.js';
import { readPastSizes } from '../load/past-sizes.js';
import { runtimeWithFixedClock } from '../load/read-metrics.js';
import type { Runtime } from '../runtime.js';
import { isoTimestamp } from './iso.js';

/** The default length of the history. CloudWatch keeps points of one minute for 15 days (API Reference, GetMetricData). */
const TWO_WEEKS_HOURS = 14 * 24;

/**
 * Returns the past values of the loads that a spec tracks. CPU use is read from the current members of the group with the spec's
 * ID.
 */
export const readLoadHistory = async (
  runtime: Runtime,
  { Spec, Hours = TWO_WEEKS_HOURS }: ApiParams<'Group.LoadHistory'>,
): Promise<ApiResult<'Group.LoadHistory'>> => {
  const parsed = runtime.parser.group(Spec.ID, Spec.Properties);
  if (!parsed.ok) throw new InvalidInputError(parsed.issues);
  const { id, scaling } = parsed.value.spec;
  const { track = [] } = scaling ?? {};
  const { store } = runtime;
  const now = runtime.clock.now();
  const first = epochMinuteOf(now) - Hours * 60;
  const record = track.some((source) => 'cpu' in source) ? await store.read(id) : undefined;
  const members = record === undefined ? [] : await store.instances(id);
  const sizeAt = record && (await readPastSizes(runtime, record, first * 60_000));
  const reading = runtimeWithFixedClock(runtime, now);
  const Loads = await Promise.all(
    fillInCpuSamples(track, members, now).map(async (source) => {
      const totals = await loadTotalsByMinute(
        reading,
        source,
        Hours * 60,
        (minute) => sizeAt?.(first + minute) ?? 0,
      );
      const Totals = Array.from({ length: Hours * 60 }, (_, minute) => {
        const total = totals[minute];
        return total !== undefined && total >= 0 && Number.isFinite(total)
          ? Number(total.toPrecision(7))
          : null;
      });
      return { Source: loadSourceText(source), Totals };
    }),
  );
  return { From: isoTimestamp(first * 60_000), Loads };
};
