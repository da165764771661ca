import type { Instant } from '../../core/base/ids.js';
import type { MaintenanceWindowState } from '../../core/group/observation.js';
import type { MaintenanceWindow } from '../../core/spec/group-spec.js';
import type { WindowSpan } from './cron-starts.js';
import { windowSpans } from './window-spans.js';

/** The longest gap between starts of a yearly cron, except for 29 February. */
const YEAR_MS = 366 * 86_400_000;

/**
 * Whether voluntary disruption is allowed at `now`, and when that changes next; `undefined` without windows (always allowed). It
 * is allowed while any window is open. A window stays open from each cron start until its `until`, or for its duration in real time, even across a clock
 * change. Overlapping or adjoining windows merge, so one that is longer than the gap between its starts is always open.
 * `changesAt` is absent if nothing changes within 366 days. See `parseCronSchedule` for starts on days when the clocks change.
 */
export const maintenanceWindowState = (
  windows: readonly MaintenanceWindow[],
  now: Instant,
): MaintenanceWindowState | undefined => {
  if (windows.length === 0) return undefined;
  const until = now + YEAR_MS;
  const ahead = windows.flatMap((window) => {
    const rest = windowSpans(window, now, until);
    const next = nextOf(rest);
    return next === undefined ? [] : [{ rest, next }];
  });
  if (!ahead.some(({ next }) => next.open <= now)) {
    return stateChangingAt(false, Math.min(...ahead.map(({ next }) => next.open)), until);
  }
  return stateChangingAt(true, closingOf(ahead, now, until), until);
};

interface UpcomingSpans {
  readonly rest: Iterator<WindowSpan>;
  next: WindowSpan | undefined;
}

const nextOf = (spans: Iterator<WindowSpan>): WindowSpan | undefined => {
  const { done, value } = spans.next();
  return done ? undefined : value;
};

/** The first instant after `now` at which no window is open, or some instant after `until`. */
const closingOf = (ahead: readonly UpcomingSpans[], now: Instant, until: Instant): Instant => {
  let close = now;
  for (let before = -1; before < close && close <= until; ) {
    before = close;
    for (const window of ahead) {
      while (window.next !== undefined && window.next.open <= close) {
        close = Math.max(close, window.next.close);
        window.next = nextOf(window.rest);
      }
    }
  }
  return close;
};

const stateChangingAt = (open: boolean, at: Instant, until: Instant): MaintenanceWindowState =>
  at <= until ? { open, changesAt: at } : { open };
