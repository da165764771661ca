import type { Instant } from '../base/ids.js';

/** A group's record of a zone in which its members failed together (docs/internals/protocol/replacement.md#failing-zones). */
export interface ZoneFailure {
  readonly zone: string;
  /** When the last of the zone's failed members was removed. */
  readonly emptiedAt?: Instant;
}
