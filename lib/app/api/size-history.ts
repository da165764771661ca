import type { Instant } from '../../core/base/ids.js';
import type { GroupEvent } from '../../core/group/group-event.js';
import { runningCountHistory } from '../../core/group/running-counts.js';
import { type InstanceRecord, isLiveMember, isPendingOrRunning } from '../../core/member/instance.js';
import { peaksPerInterval } from '../../core/scaling/pattern/expected-load.js';
import type { MetricPoints } from '../../core/scaling/read-points.js';
import type { ApiParams, ApiResult } from '../api-types.js';
import { readExpectedLoad } from '../load/expected-load.js';
import { neededInstancesByMinute } from '../load/needs-over.js';
import {
  desiredSizesInPeriods,
  MAX_HISTORY_EVENTS,
  readRevisionPeriods,
  sizeLimitsInPeriod,
} from '../load/past-sizes.js';
import type { Runtime } from '../runtime.js';
import { isoTimestamp } from './iso.js';
import { requireKnownGroup } from './require-group.js';

const MINUTE_MS = 60_000;
/** The maximum number of points that a small chart can show. */
const MAX_POINTS = 288;

/** A group's size, its running instances, its scaling limits and the size that its load needed, over the last hours. */
export const readSizeHistory = async (
  runtime: Runtime,
  { ID, Hours = 24 }: ApiParams<'Group.SizeHistory'>,
): Promise<ApiResult<'Group.SizeHistory'>> => {
  const record = await requireKnownGroup(runtime, ID);
  const until = runtime.clock.now();
  const minutes = Hours * 60;
  const from = Math.floor(until / MINUTE_MS - minutes) * MINUTE_MS;
  const periods = await readRevisionPeriods(runtime, record, from, until);
  const limits = periods.flatMap(sizeLimitsInPeriod);
  const last = periods.at(-1)?.revision;
  const track = last?.spec.scaling?.track ?? [];
  const events = await runtime.store.events(record.id, { limit: MAX_HISTORY_EVENTS, now: until });
  const sizes = desiredSizesInPeriods(record, periods, events, until);
  const members = await runtime.store.instances(record.id);
  const sizeAt = (minute: number): number =>
    sizes.findLast(({ at }) => at <= from + minute * MINUTE_MS)?.size ?? 0;
  const needs =
    track.length === 0
      ? undefined
      : await neededInstancesByMinute(runtime, { track, members, sizeAt }, minutes);
  const expected = await readExpectedLoad(runtime, record, from / MINUTE_MS, 2 * minutes);
  const step = Math.ceil(minutes / MAX_POINTS);
  const downsampled = (points: MetricPoints) => ({
    EverySeconds: step * 60,
    Instances: peaksPerInterval(points, step),
  });
  return {
    ID,
    From: isoTimestamp(from),
    Until: isoTimestamp(until),
    Sizes: withoutRepeatedValues(sizes, ({ size }) => size).map(({ at, size }) => ({
      At: isoTimestamp(at),
      Size: size,
    })),
    Running: runningOf(events, members, periods[0]?.from ?? from),
    Limits: withoutRepeatedValues(limits, ({ min, max }) => `${min} ${max}`).map(({ at, min, max }) => ({
      At: isoTimestamp(at),
      Min: min,
      Max: max,
    })),
    ...(needs && { Needs: downsampled(needs) }),
    ...(expected && { Expected: downsampled(expected) }),
  };
};

const runningOf = (events: readonly GroupEvent[], members: readonly InstanceRecord[], from: Instant) => {
  const running = members.filter((member) => isLiveMember(member) && isPendingOrRunning(member.state));
  const known = events.length < MAX_HISTORY_EVENTS ? from : Math.max(from, events[0]?.time ?? from);
  return runningCountHistory(events, new Set(running.map(({ id }) => id)), known).map(({ at, count }) => ({
    At: isoTimestamp(at),
    Count: count,
  }));
};

const withoutRepeatedValues = <T>(all: readonly T[], keyOf: (one: T) => string | number): readonly T[] =>
  all.filter((one, index) => {
    const before = all[index - 1];
    return before === undefined || keyOf(before) !== keyOf(one);
  });
