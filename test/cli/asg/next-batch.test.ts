import { describe, expect, it } from 'vitest';
import { nextBatchToMove } from '../../../lib/cli/asg/next-batch.js';

const seen = (InstanceId: string, zone: string, LifecycleState = 'InService', HealthStatus = 'Healthy') => ({
  ...{ InstanceId, HealthStatus, AvailabilityZone: zone },
  LifecycleState: LifecycleState as 'InService',
});

describe('nextBatchToMove', () => {
  const group = [seen('i-1', 'a'), seen('i-2', 'a'), seen('i-3', 'a'), seen('i-4', 'b'), seen('i-5', 'b')];

  it('picks from the largest zones first, up to the batch size', () => {
    expect(nextBatchToMove(group, [], 1)).toEqual(['i-1']);
    expect(nextBatchToMove(group, [], 4)).toEqual(['i-1', 'i-2', 'i-4', 'i-3']);
    expect(nextBatchToMove(group, [], 9)).toHaveLength(5);
  });

  it('finishes the batch in progress before it starts another', () => {
    expect(nextBatchToMove(group, ['i-9'], 4)).toEqual(['i-9']);
  });

  it('skips instances that are not healthy and in service', () => {
    const others = [
      seen('i-1', 'a', 'Standby'),
      seen('i-2', 'a', 'Pending'),
      seen('i-3', 'a', 'InService', 'Unhealthy'),
    ];
    expect(nextBatchToMove(others, [], 4)).toEqual([]);
  });
});
