import type { ScalingSchedule, ScalingSpec } from '../spec/group-spec.js';

/** A group's minimum and maximum size. */
export interface SizeLimits {
  readonly min: number;
  readonly max: number;
  /** A higher minimum that a schedule will set within `SCHEDULE_LOOK_AHEAD_MS`. */
  readonly soonMin?: number;
}

/** Instances that a schedule needs again within this time are not worth terminating. */
export const SCHEDULE_LOOK_AHEAD_MS = 600_000;

/**
 * The limits in force while these schedules are open. A schedule's `Min` and `Max` replace the group's, of several the
 * highest of each; a `Max` below the group's `Min` lowers that as well, so that `Max: 0` turns a group off.
 */
export const scheduledSizeLimits = (
  scaling: Pick<ScalingSpec, 'min' | 'max'>,
  open: readonly Pick<ScalingSchedule, 'min' | 'max'>[],
): SizeLimits => {
  if (open.length === 0) return { min: scaling.min, max: scaling.max };
  const each = open.map((schedule) => {
    const max = schedule.max ?? scaling.max;
    return { min: Math.min(schedule.min ?? scaling.min, max), max };
  });
  return {
    min: each.reduce((most, { min }) => Math.max(most, min), 0),
    max: each.reduce((most, { max }) => Math.max(most, max), 0),
  };
};

export const clampToSizeLimits = (size: number, { min, max }: SizeLimits): number =>
  Math.min(max, Math.max(min, size));

/** The limits for a group of `size` instances, which keeps as many of them as a schedule will soon ask for. */
export const limitsWithLookAhead = (limits: SizeLimits, size: number): SizeLimits =>
  limits.soonMin === undefined
    ? limits
    : { min: clampToSizeLimits(Math.min(size, limits.soonMin), limits), max: limits.max };
