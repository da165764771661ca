import type { Instant } from '../base/ids.js';
import type { GroupRecord } from './group-record.js';

/**
 * The longest that an image refresh waits for the group named in `ImagesFrom`. In 60 days, that group has had two monthly
 * refreshes.
 */
const MAX_REFRESH_WAIT_MS = 60 * 86_400_000;

/** Whether a refresh has waited so long for the group of `ImagesFrom` that it counts as failed. */
export const isRefreshWaitOverdue = (due: Instant, healthySeconds: number, now: Instant): boolean =>
  now > due + healthySeconds * 1000 + MAX_REFRESH_WAIT_MS;

/**
 * Whether a refresh's failure gets an event: the first, and then one in each calendar month. The reason cannot tell failures apart,
 * because it names the newest image, which may change daily.
 */
export const shouldReportRefreshFailure = (
  { lookedUp }: Pick<GroupRecord, 'lookedUp'>,
  now: Instant,
): boolean => !lookedUp?.isError || monthOf(lookedUp.triedAt ?? 0) !== monthOf(now);

const monthOf = (time: Instant): string => new Date(time).toISOString().slice(0, 7);
