import type { ScheduledUpdateGroupAction as Action } from '@aws-sdk/client-auto-scaling';
import { sizeLimitsInForce } from '../../app/window/limits-in-force.js';
import { type ScalingProperties, toScalingPolicy } from '../../config/keys/scaling.js';
import type { Instant } from '../../core/base/ids.js';
import { clampToSizeLimits, type SizeLimits } from '../../core/scaling/size-limits.js';
import type { OmittedSetting } from './leftover.js';
import {
  type AsgSizes,
  actionRunsInComingWeek,
  sizeChangesFromActionRuns,
  WEEK_MS,
} from './scheduled-sizes.js';

/** The most times that are listed for one difference, and the most differences that are listed. */
const MAX_LISTED_DIFFERENCES = { times: 3, differences: 6 };

interface Original {
  readonly actions: readonly Action[];
  readonly today: AsgSizes;
  /** Whether a metric drives the group's size, in which case only the minimum and maximum are compared. */
  readonly followsLoad: boolean;
}

interface Document {
  readonly size: number;
  readonly keys: ScalingProperties;
}

/**
 * Simulates the coming week with the scheduled actions and with the document, and lists the times at which their sizes
 * differ. Times at which the document has fewer instances come first.
 */
export function sizeDifferencesInWeek(
  original: Original,
  { size, keys }: Document,
  now: Instant,
): readonly OmittedSetting[] {
  const { actions, today, followsLoad } = original;
  if (actions.length === 0) return [];
  const end = now + WEEK_MS;
  const changes = sizeChangesFromActionRuns(actionRunsInComingWeek(actions, now), today, followsLoad);
  const scaling = toScalingPolicy(keys);
  const differences = new Map<string, { isFewer: boolean; times: { from: Instant; to: Instant }[] }>();
  let limits = sizeLimitsInForce(scaling, now) ?? scaling;
  let [sizes, next] = [today, 0];
  for (let from = now; from < end; ) {
    const changesAt = ('changesAt' in limits ? limits.changesAt : undefined) ?? end;
    const to = Math.min(end, changesAt, changes[next]?.at ?? end);
    const there = followsLoad ? sizes : exactly(sizes.desired);
    const here = followsLoad ? limits : exactly(clampToSizeLimits(size, limits));
    if (there.min !== here.min || there.max !== here.max) {
      const key = `${rangeText(there)} there, ${rangeText(here)} here`;
      const found = differences.get(key) ?? {
        isFewer: here.min < there.min || here.max < there.max,
        times: [],
      };
      const last = found.times.at(-1);
      if (last?.to === from) last.to = to;
      else found.times.push({ from, to });
      differences.set(key, found);
    }
    if (to === changesAt) limits = sizeLimitsInForce(scaling, to) ?? scaling;
    if (to === changes[next]?.at) sizes = changes[next++]?.sizes ?? sizes;
    from = to;
  }
  const all = [...differences].sort(([, one], [, other]) => Number(other.isFewer) - Number(one.isFewer));
  const setting = 'sizes in the coming week';
  const omitted = all.length - MAX_LISTED_DIFFERENCES.differences;
  return [
    ...all.slice(0, MAX_LISTED_DIFFERENCES.differences).map(([sizes, { times }]) => {
      const listed = times
        .slice(0, MAX_LISTED_DIFFERENCES.times)
        .map(({ from, to }) => `${timeText(from)} to ${timeText(to)}`);
      const more =
        times.length > MAX_LISTED_DIFFERENCES.times
          ? `, and ${times.length - MAX_LISTED_DIFFERENCES.times} more times`
          : '';
      return { setting, why: `${sizes}: ${listed.join(', ')} UTC${more}` };
    }),
    ...(omitted > 0 ? [{ setting, why: `they differ in ${omitted} more ways` }] : []),
  ];
}

const exactly = (size: number): SizeLimits => ({ min: size, max: size });

const rangeText = ({ min, max }: SizeLimits): string => (min === max ? `${min}` : `${min} to ${max}`);

/** Formats a time in UTC, such as `Mon 23 Nov 07:00`. */
const timeText = (at: Instant): string => {
  const [day = '', date, month, , time = ''] = new Date(at).toUTCString().split(' ');
  return `${day.slice(0, 3)} ${date} ${month} ${time.slice(0, 5)}`;
};
