import { quotedValue } from '../../core/text/schema-issues.js';
import { ianaTimeZoneName, timeZoneOfCity } from './iana-zones.js';

/**
 * Common abbreviations, with the zone that they usually mean. `Intl` reads some differently: its `BST` is Bangladesh.
 */
const ZONE_BY_ABBREVIATION: Readonly<Record<string, string>> = {
  BST: 'Europe/London',
  WEST: 'Europe/Lisbon',
  CEST: 'Europe/Berlin',
  EEST: 'Europe/Helsinki',
  MSK: 'Europe/Moscow',
  EDT: 'America/New_York',
  CST: 'America/Chicago',
  CDT: 'America/Chicago',
  MDT: 'America/Denver',
  PST: 'America/Los_Angeles',
  PDT: 'America/Los_Angeles',
  IST: 'Asia/Kolkata',
  SGT: 'Asia/Singapore',
  HKT: 'Asia/Hong_Kong',
  JST: 'Asia/Tokyo',
  AEST: 'Australia/Sydney',
  AEDT: 'Australia/Sydney',
  NZST: 'Pacific/Auckland',
  NZDT: 'Pacific/Auckland',
};

/** Zones without daylight saving time, each with a similar zone that has it. */
const FIXED: Readonly<Record<string, string>> = {
  EST: 'America/New_York',
  MST: 'America/Denver',
  HST: 'America/Adak',
  GMT: 'Europe/London',
  'GMT+0': 'Europe/London',
  'GMT-0': 'Europe/London',
  GMT0: 'Europe/London',
  Greenwich: 'Europe/London',
};

/** Whether this runtime accepts the name as a time zone, even if IANA does not list it. */
export const isKnownTimeZone = (name: string): boolean => {
  if (!/^[A-Za-z][A-Za-z0-9_+/-]{1,63}$/.test(name)) return false;
  try {
    new Intl.DateTimeFormat('en', { timeZone: name });
    return true;
  } catch (error) {
    if (error instanceof RangeError) return false;
    throw error;
  }
};

/** The error message for a time zone, which suggests the one that was probably meant. */
export const invalidTimeZoneMessage = (name: string): string => {
  const short = name.toUpperCase();
  const meant =
    (Object.hasOwn(ZONE_BY_ABBREVIATION, short) ? ZONE_BY_ABBREVIATION[short] : undefined) ??
    timeZoneOfCity(name);
  return `must be an IANA time zone such as ${quotedValue(meant ?? 'Europe/Berlin')}`;
};

/**
 * Returns the error for a time zone that IANA does not list. A new commit must use an IANA name, even if the runtime accepts
 * others.
 */
export const timeZoneMistake = (name: string): string | undefined =>
  ianaTimeZoneName(name) === undefined
    ? `${invalidTimeZoneMessage(name)}, not ${quotedValue(name)}`
    : undefined;

/** Warns about a zone that has no daylight saving time, if its name suggests otherwise. */
export const timeZoneWarning = (name: string): string | undefined => {
  const known = ianaTimeZoneName(name) ?? '';
  if (/^Etc\/GMT[+-][1-9]/.test(known)) {
    const [, sign, hours] = /([+-])(\d+)/.exec(known) ?? [];
    const side = sign === '+' ? 'behind' : 'ahead of';
    return `${quotedValue(known)} is ${hours} hours ${side} UTC all year: it has no summer time`;
  }
  const summer = Object.hasOwn(FIXED, known) ? FIXED[known] : undefined;
  return summer === undefined
    ? undefined
    : `${quotedValue(known)} has no summer time; write ${quotedValue(summer)} for clocks that have`;
};
