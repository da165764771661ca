import type { AutoScalingGroup } from '@aws-sdk/client-auto-scaling';
import { describe, expect, it } from 'vitest';
import { reasonsAsgWouldRefuseAttach } from '../../../lib/cli/asg/attach-refusals.js';
import type { TaggedInstance } from '../../../lib/cli/asg/tagged-instances.js';
import { ARN } from './translated.js';

const GROUP = { AutoScalingGroupName: 'web', DesiredCapacity: 1, MaxSize: 2, AvailabilityZones: ['a'] };
const INSTANCE = {
  id: 'i-1',
  zone: 'a',
  vpc: 'vpc-1',
  image: 'ami-1',
  type: 'm7i.large',
  isOwned: true,
  isRunning: true,
};

const refusals = (group: object, instance: Partial<TaggedInstance>) =>
  reasonsAsgWouldRefuseAttach({ ...GROUP, ...group } as AutoScalingGroup, [{ ...INSTANCE, ...instance }], {
    images: ['ami-1'],
    vpc: 'vpc-1',
  });

describe('reasonsAsgWouldRefuseAttach', () => {
  it('refuses no instance that is compatible or already attached', () => {
    expect(refusals({ TargetGroupARNs: [ARN] }, {})).toEqual([]);
    expect(refusals({ MaxSize: 1, Instances: [{ InstanceId: 'i-1' }] }, { image: 'ami-2' })).toEqual([]);
  });

  it.each<[string, object, Partial<TaggedInstance>]>([
    ['it would have 2 instances, and its maximum is 1', { MaxSize: 1 }, {}],
    [
      'it would have 5 units',
      {
        MixedInstancesPolicy: {
          LaunchTemplate: { Overrides: [{ InstanceType: 'm7i.large', WeightedCapacity: '4' }] },
        },
      },
      {},
    ],
    ['its minimum was 3', { Tags: [{ Key: 'holdfast.before', Value: 'size=3 min=3 suspended=' }] }, {}],
    ['no subnet in the zone of i-1 (b)', {}, { zone: 'b' }],
    ['its load balancers are in vpc-1, unlike i-1 (vpc-2)', { TargetGroupARNs: [ARN] }, { vpc: 'vpc-2' }],
    ['the image of i-1 (ami-2) no longer exists', {}, { image: 'ami-2' }],
    ['another Auto Scaling group has i-1 (api)', {}, { scalingGroup: 'api' }],
    ['its process Launch is suspended', { SuspendedProcesses: [{ ProcessName: 'Launch' }] }, {}],
    ['its status is "Delete in progress"', { Status: 'Delete in progress' }, {}],
    ['only eks.amazonaws.com may change it', { Operator: { Principal: 'eks.amazonaws.com' } }, {}],
  ])('says: %s', (says, group, instance) => {
    expect(refusals(group, instance)).toEqual([expect.stringContaining(says)]);
  });
});
