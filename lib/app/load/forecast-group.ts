import type { Instant } from '../../core/base/ids.js';
import type { GroupRecord } from '../../core/group/group-record.js';
import type { InstanceRecord } from '../../core/member/instance.js';
import { fillInCpuSamples, firstCountedCpuMinutes } from '../../core/scaling/cpu-load.js';
import {
  fitLearnedStateToSettings,
  type LearnedLoadState,
  learnFromLoadReadings,
  minutesToLearn,
} from '../../core/scaling/learned.js';
import { isForecastableSource, type RecentLoad } from '../../core/scaling/load-source.js';
import { epochMinuteOf, medianBootSeconds } from '../../core/scaling/service-log.js';
import type { ScalingSpec } from '../../core/spec/group-spec.js';
import type { Runtime } from '../runtime.js';
import { readPastSizes } from './past-sizes.js';
import { readForecastSources } from './read-forecasts.js';
import { runtimeWithFixedClock } from './read-metrics.js';
import { readDueLoadProfileUpdates, renewLoadProfiles } from './renew-profiles.js';

/**
 * Updates the group's load forecast with the newest metric points; `undefined` without `Scaling.Short`. For a new load source,
 * three days of history are read. With `renews`, it also updates the stored load profiles that are due; only a reconcile pass sets
 * that, because it writes.
 */
export const forecastGroupLoad = async (
  runtime: Runtime,
  scaling: ScalingSpec | undefined,
  record: GroupRecord | undefined,
  members: readonly InstanceRecord[],
  { renews } = { renews: false },
): Promise<{ readonly learned: LearnedLoadState; readonly totals: readonly RecentLoad[] } | undefined> => {
  if (scaling?.short === undefined) return undefined;
  const now = runtime.clock.now();
  const stored = record?.status.learned;
  const settings = { ...scaling, short: scaling.short, track: fillInCpuSamples(scaling.track, members, now) };
  const bootSeconds = medianBootSeconds(members, stored?.bootSeconds, now);
  const learned = recordCpuWarmUpEnds(
    fitLearnedStateToSettings(stored, settings, bootSeconds, now),
    scaling,
    members,
    now,
  );
  const needsSizes = settings.track
    .filter(isForecastableSource)
    .some(
      (source, index) => 'cpu' in source && source.cpu.of > 0 && learned.models[index]?.state === undefined,
    );
  const sizesSince = async (minute: number) =>
    record && (await readPastSizes(runtime, record, minute * 60_000));
  const behind = minutesToLearn(learned, now);
  const group = {
    settings,
    learned,
    sizeAt: needsSizes ? await sizesSince(epochMinuteOf(now) - behind) : undefined,
  };
  const reading = { ...runtimeWithFixedClock(runtime, now), store: runtime.store };
  const renewals =
    renews && record ? await readDueLoadProfileUpdates(reading, record.id, group, sizesSince) : [];
  const [readings = []] = await readForecastSources(reading, [group], behind);
  const found = learnFromLoadReadings(learned, settings, readings, now);
  if (record === undefined || renewals.length === 0) return found;
  const renewed = await renewLoadProfiles(reading, record.id, { settings, learned: found.learned }, renewals);
  // The forecast is computed again from the renewed patterns, so that this pass decides as the next periodic sweep will.
  return learnFromLoadReadings(renewed, settings, readings, now);
};

/** Returns the learned state with the minute from which each member's CPU use counts towards the load, which is after its warm-up. */
export const recordCpuWarmUpEnds = (
  learned: LearnedLoadState,
  { track }: ScalingSpec,
  members: readonly InstanceRecord[],
  now: Instant,
): LearnedLoadState =>
  track.some((source) => 'cpu' in source)
    ? { ...learned, warmFrom: firstCountedCpuMinutes(members, now) }
    : learned;
