import { sizeLimitsInForce } from '../../app/window/limits-in-force.js';
import { scalingKeySchema as scalingSchema, toScalingPolicy } from '../../config/keys/scaling.js';
import type { Instant } from '../../core/base/ids.js';
import { isJsonObject, type JsonObject } from '../../core/base/json.js';
import { clampToSizeLimits, scheduledSizeLimits } from '../../core/scaling/size-limits.js';
import { plural } from '../../core/text/plural.js';
import { usageError } from '../failure.js';

export interface AsgSizesDuringMove {
  /** The instances that the group has when all have moved. */
  readonly instances: number;
  /** The size of the Auto Scaling group when the move began. */
  readonly desired: number;
  /** Whether the Auto Scaling group has scheduled actions. */
  readonly isScheduled: boolean;
  /** Whether an earlier run began the move, perhaps under another schedule. */
  readonly isResumed: boolean;
}

/**
 * Returns the `Size` to commit at the end of a move that is run at `now`. It is the document's size when a schedule explains the
 * number of instances, and otherwise that number. If the document or the Auto Scaling group has schedules, the size is never
 * lowered, because the move may run during an off-peak window.
 * @throws {CommandFailure} when the document's limits would terminate instances that move.
 */
export function sizeAfterMove(properties: JsonObject, fleet: AsgSizesDuringMove, now: Instant): number {
  const declared = Number((isJsonObject(properties.Allocation) && properties.Allocation.Size) || 0);
  const found = Math.max(fleet.instances, fleet.desired);
  const written = scalingSchema.safeParse(properties.Scaling).data;
  const scaling = written && toScalingPolicy(written);
  const schedules = scaling?.schedules ?? [];
  if (scaling !== undefined && schedules.length > 0 && fleet.isResumed) {
    const sizes = [[], ...schedules.map((it) => [it])].map((open) =>
      clampToSizeLimits(declared, scheduledSizeLimits(scaling, open)),
    );
    // The declared size is kept if a schedule explains the number of instances: the schedule has changed the size since the move
    // began, as it would have for the Auto Scaling group.
    if (found === fleet.desired && sizes.includes(found)) return declared;
  }
  const limits = sizeLimitsInForce(scaling, now);
  if (limits !== undefined && limits.max < fleet.instances) {
    const until = limits.changesAt === undefined ? '' : ` until ${new Date(limits.changesAt).toISOString()}`;
    throw usageError(
      `the document allows at most ${plural(limits.max, 'instance')}${until}, so ${fleet.instances - limits.max} of ${fleet.instances} would be terminated: raise Max, or scale the Auto Scaling group in first`,
    );
  }
  if (limits !== undefined && schedules.length > 0)
    return found <= clampToSizeLimits(declared, limits) ? declared : found;
  return fleet.isScheduled ? Math.max(declared, found) : found;
}
