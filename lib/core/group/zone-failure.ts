import type { Instant } from '../base/ids.js';

/** A group's record of a zone in which its members failed together (docs/internals/protocol/replacement.md#failing-zones). */
export interface ZoneFailure {
  readonly zone: string;
  /** The most members that were failing there at once, and the group's size then. */
  readonly most: number;
  readonly size: number;
  /** Set while recovered members keep their stand-ins: how many others still fail, and since when. */
  readonly settling?: { readonly failing: number; readonly since: Instant };
  /** When the last of them was removed. */
  readonly emptiedAt?: Instant;
}
