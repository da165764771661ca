import { expect, it } from 'vitest';
import { ec2Lister } from '../../../lib/aws/ec2/ec2-lister.js';
import { instancesWithImpairedVolumes } from '../../../lib/aws/ec2/status-checks.js';
import { instanceId } from '../../../lib/core/base/ids.js';
import { aCloud } from '../../local/a-cloud.js';

it.each([3, 101])('finds the one of %i instances with an impaired volume, in one call', async (count) => {
  const cloud = await aCloud();
  const { others } = cloud.ec2;
  const [stranger = '', stalled = '', failed = '', ...rest] = Array.from({ length: count + 1 }, () =>
    others.launchForeign({ tags: {} }),
  );
  await cloud.clock.advance(100_000);
  for (const id of [stranger, stalled]) others.impair(id, 'ebs');
  others.impair(failed, 'system');
  const found = await instancesWithImpairedVolumes(
    cloud.clients('us').ec2,
    ec2Lister(),
    [stalled, failed, ...rest].map(instanceId),
  );
  expect([...found]).toEqual([stalled]);
  expect(cloud.callLog.total({ operation: 'DescribeInstanceStatus' })).toBe(1);
});
