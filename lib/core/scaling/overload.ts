/** Scales out on one high point when members fail at the same time (docs/internals/protocol/replacement.md#breaker-back-off-freeze). */

import type { Instant } from '../base/ids.js';
import type { Total } from './load-source.js';

/** This covers the points that CloudWatch delivers late. It must end, because a group cannot scale in while its breaker is open. */
const PEAK_COUNTS_MS = 300_000;

/** Until when the failures that opened the breaker confirm a single high point. */
export const peakWindow = (openSince: Instant | undefined): { readonly peakUntil?: Instant } =>
  openSince === undefined ? {} : { peakUntil: openSince + PEAK_COUNTS_MS };

/** Raises a load's lower bound to its highest recent point. */
export const atPeak = (total: Total): Total =>
  typeof total === 'object' && total.most !== undefined ? { ...total, least: total.most } : total;
