import type { Actor } from '../access/actor.js';
import type { Instant } from '../base/ids.js';
import { type ClockOrInstant, hasReached } from '../base/plan-clock.js';

/** A user's request to move all members out of a zone and launch nothing into it. It always expires. */
export interface Evacuation {
  /** The zone's name, such as `eu-west-1a`. */
  readonly zone: string;
  /** The user's text, of at most `MAX_ASIDE_REASON_LENGTH` characters. */
  readonly reason: string;
  readonly at: Instant;
  readonly until: Instant;
  readonly by?: Actor;
}

const HOUR_MS = 3_600_000;
export const DEFAULT_EVACUATION_MS = 4 * HOUR_MS;

/** The evacuations that have not expired. */
export const activeEvacuations = (
  evacuations: readonly Evacuation[] | undefined,
  now: ClockOrInstant,
): readonly Evacuation[] => (evacuations ?? []).filter(({ until }) => !hasReached(now, until));

/** Whether both lists have the same zones and times. A renewed evacuation counts as different. */
export const areSameEvacuations = (a: readonly Evacuation[], b: readonly Evacuation[]): boolean =>
  a.length === b.length &&
  a.every(({ zone, at, until }) =>
    b.some((other) => other.zone === zone && other.at === at && other.until === until),
  );

/** Describes an evacuation, such as `eu-west-1a is evacuated until 2026-06-01T12:00:00.000Z (half of it is down)`. */
export const evacuationText = ({ zone, until, reason }: Evacuation): string =>
  `${zone} is evacuated until ${new Date(until).toISOString()} (${reason})`;
