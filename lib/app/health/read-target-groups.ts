import { NotFoundError } from '../../core/base/errors.js';
import type { InstanceId } from '../../core/base/ids.js';
import { healthReadFailureOf } from '../../core/group/check-log.js';
import type { TargetGroups, TargetHealth } from '../../ports/target-groups.js';

/** The result of reading one target group. `missing`: the ARN does not exist. `unreadable`: the call failed. */
export type TargetGroupReading =
  | { readonly kind: 'read'; readonly health: ReadonlyMap<InstanceId, TargetHealth> }
  | {
      readonly kind: 'missing' | 'unreadable';
      readonly reason: string;
      readonly throttled?: true;
      readonly call?: string;
    };

export type TargetGroupReadings = ReadonlyMap<string, TargetGroupReading>;

const TARGET_GROUP_READS_AT_ONCE = 10;

/** Reads each target group once. An unreadable one does not affect the others. */
export const readTargetGroups = async (
  targetGroups: TargetGroups,
  arns: readonly string[],
): Promise<TargetGroupReadings> => {
  const readings = new Map<string, TargetGroupReading>();
  const wanted = [...new Set(arns)];
  for (let from = 0; from < wanted.length; from += TARGET_GROUP_READS_AT_ONCE) {
    const some = wanted.slice(from, from + TARGET_GROUP_READS_AT_ONCE);
    const seen = await Promise.all(some.map((arn) => readTargetGroup(targetGroups, arn)));
    some.forEach((arn, index) => {
      const reading = seen[index];
      if (reading !== undefined) readings.set(arn, reading);
    });
  }
  return readings;
};

export const readTargetGroup = async (
  targetGroups: TargetGroups,
  arn: string,
): Promise<TargetGroupReading> => {
  try {
    return { kind: 'read', health: await targetGroups.health(arn) };
  } catch (error) {
    if (error instanceof NotFoundError) return { kind: 'missing', reason: error.message };
    const { why: reason, ...how } = healthReadFailureOf(error);
    return { kind: 'unreadable', reason, ...how };
  }
};

/** Whether the target group has a healthy target; `undefined` if it is unreadable. */
export const hasHealthyTarget = (reading: TargetGroupReading | undefined): boolean | undefined => {
  if (reading?.kind === 'read') return [...reading.health.values()].some(({ state }) => state === 'healthy');
  return reading?.kind === 'missing' ? false : undefined;
};

/** Whether a running instance is anything but healthy in a target group, or the target group is missing. False if it is unreadable. */
export const hasTargetProblem = (reading: TargetGroupReading | undefined, id: InstanceId): boolean => {
  if (reading?.kind === 'read') return reading.health.get(id)?.state !== 'healthy';
  return reading?.kind === 'missing';
};
