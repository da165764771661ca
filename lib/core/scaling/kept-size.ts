import type { GroupRecord } from '../group/group-record.js';
import { declaredSize, type GroupSpec, type ScalingSpec, scalesOnLoadOrAlarms } from '../spec/group-spec.js';
import { clampToSizeLimits, scheduledSizeLimits } from './size-limits.js';

/**
 * The `Size` of the last committed document. It is unknown once something else, such as a rollback, has changed the size:
 * otherwise a document whose new `Size` was rolled back could never set that size again.
 */
export const lastDocumentSize = ({ lastDocument, declared }: GroupRecord): number | undefined =>
  lastDocument?.declared === declared ? lastDocument.size : undefined;

/**
 * Returns the `Size` that a commit of `next` must declare for the group to keep its current size; `undefined` if `next` already
 * declares it.
 */
export const sizeToCarryOver = (
  { scaled }: GroupRecord,
  current: GroupSpec,
  next: GroupSpec,
): number | undefined => {
  const declared = declaredSize(current.allocation);
  const stopsFollowing = scalesOnLoadOrAlarms(current.scaling) && !scalesOnLoadOrAlarms(next.scaling);
  const size = stopsFollowing ? (scaled?.size ?? declared) : declared;
  const kept = withinAnyLimits(withinAnyLimits(size, current.scaling), next.scaling);
  return [size, kept].includes(declaredSize(next.allocation)) ? undefined : kept;
};

/**
 * Clamps a size to the widest limits of any schedule. A schedule can allow sizes beyond the group's `Min` and `Max`, so the result
 * must not depend on the time of the commit.
 */
const withinAnyLimits = (size: number, scaling: ScalingSpec | undefined): number => {
  if (scaling === undefined) return size;
  const all = [scaling, ...scaling.schedules.map((schedule) => scheduledSizeLimits(scaling, [schedule]))];
  return clampToSizeLimits(size, {
    min: Math.min(...all.map(({ min }) => min)),
    max: Math.max(...all.map(({ max }) => max)),
  });
};
