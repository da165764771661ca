import type { Instance } from '@aws-sdk/client-auto-scaling';

/** The most instances in one call of DetachInstances or AttachInstances: "You can specify up to 20 instances." */
export const MAX_ATTACH_BATCH = 20;

type Seen = Pick<Instance, 'InstanceId' | 'AvailabilityZone' | 'LifecycleState' | 'HealthStatus'>;

/** States that end by themselves: the instance will be in service, or gone. */
const PASSING = /^(?:Pending|Detaching|Terminating|EnteringStandby|ReplacingRootVolume)/;

export const isInTransientState = ({ LifecycleState }: Seen): boolean => PASSING.test(LifecycleState ?? '');

/**
 * The instances that leave the Auto Scaling group next. A batch that an earlier run started comes first. Otherwise it
 * picks up to `most`, each from the zone with the most left, so that the rest stay balanced. Only healthy, in-service
 * instances move; the Auto Scaling group replaces the others.
 */
export const nextBatchToMove = (
  instances: readonly Seen[],
  begun: readonly string[],
  most: number,
): readonly string[] => {
  if (begun.length > 0) return begun;
  const left = instances.filter(
    ({ LifecycleState, HealthStatus }) => LifecycleState === 'InService' && HealthStatus === 'Healthy',
  );
  const picked: string[] = [];
  while (picked.length < most && left.length > 0) {
    const inZone = (zone: string | undefined) => left.filter((it) => it.AvailabilityZone === zone).length;
    const [next] = [...left].sort(
      (one, other) => inZone(other.AvailabilityZone) - inZone(one.AvailabilityZone),
    );
    if (next === undefined) break;
    left.splice(left.indexOf(next), 1);
    picked.push(next.InstanceId ?? '');
  }
  return picked;
};
