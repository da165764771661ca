import type { Instant } from '../../core/base/ids.js';

const MINUTE_MS = 60_000;

/**
 * How many milliseconds the clocks of an IANA zone are ahead of UTC at an instant; negative in the west. About 2 µs a call.
 * @throws {RangeError} when the runtime does not know the zone.
 */
export const utcOffsetFunctionForZone = (timeZone: string): ((at: Instant) => number) => {
  const format = new Intl.DateTimeFormat('en-US', { timeZone, timeZoneName: 'longOffset' });
  return (at) => {
    // The offset is formatted like "GMT+10:30", or as plain "GMT" if it is zero.
    const [, sign, hours, minutes] = /GMT([+-])(\d\d):(\d\d)/.exec(format.format(at)) ?? [];
    const offset = (Number(hours ?? 0) * 60 + Number(minutes ?? 0)) * MINUTE_MS;
    return sign === '-' ? -offset : offset;
  };
};
