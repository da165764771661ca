import { expect } from 'vitest';
import { seedMissingResources } from '../../lib/local/account/seed-resources.js';
import { scenario } from '../support/scenario/scenario.js';
import { cattle } from '../support/scenario/scenario-specs.js';

const ubuntu = (architecture: string) =>
  `resolve:ssm:/aws/service/canonical/ubuntu/server/24.04/stable/current/${architecture}/hvm/ebs-gp3/ami-id`;
const AMAZON = 'resolve:ssm:/aws/service/ami-amazon-linux-latest/al2023-ami-kernel-default-x86_64';
const mapping = (DeviceName: string) => ({ BlockDeviceMappings: [{ DeviceName, Ebs: { VolumeSize: 30 } }] });

scenario("a commit warns of a mapping that misses the image's root device", async (world) => {
  const warnings = async (spec: ReturnType<typeof cattle>) => {
    await seedMissingResources(world.cloud, Object(spec.Properties));
    return (await world.commit(spec)).Warnings.filter((it) => it.includes('DeviceName'));
  };
  for (const [ImageId, device, advice] of [
    [ubuntu('amd64'), '/dev/xvda', '/dev/sda1'],
    [ubuntu('amd64'), '/dev/sda1', undefined],
    [AMAZON, '/dev/sda1', '/dev/xvda'],
    [AMAZON, '/dev/xvda', undefined],
    [AMAZON, '/dev/sdf', undefined],
    // The local cloud does not know a user's own image, and believes the document.
    ['ami-0123456789abcdef0', '/dev/sda1', undefined],
  ] as const)
    expect(await warnings(cattle('web', 0, { run: { ImageId, ...mapping(device) } }))).toEqual(
      advice ? [expect.stringContaining(`write "${advice}"`)] : [],
    );
  const mixed = cattle('mixed', 0, {
    run: { ImageId: null, InstanceType: null, ...mapping('/dev/xvda') },
    instance: {
      InstanceTypes: ['t3.small', 't4g.small'],
      ImageIds: { x86_64: AMAZON, arm64: ubuntu('arm64') },
    },
  });
  expect(await warnings(mixed)).toEqual([expect.stringContaining('write "/dev/sda1"')]);
});
