import {
  DescribeImagesCommand,
  DescribeInstancesCommand,
  DescribeVolumesCommand,
  EC2Client,
} from '@aws-sdk/client-ec2';
import { mockClient } from 'aws-sdk-client-mock';
import { expect, it } from 'vitest';
import { lastStateOf, rootVolumeOf } from './root-volume.js';

const client = new EC2Client({});
const ec2 = mockClient(client);
const DeviceName = '/dev/xvda';

it.each([
  [{ Encrypted: true, Size: 30 }, "encrypted, with the image's size"],
  [{ Encrypted: true, Size: 8 }, "encrypted, with 8 GiB for the image's 30"],
  [{ Encrypted: false, Size: 30 }, "not encrypted, with 30 GiB for the image's 30"],
])('compares the root volume %j with its image', async (volume, seen) => {
  const BlockDeviceMappings = [
    { DeviceName: '/dev/sdf', Ebs: { VolumeId: 'vol-2' } },
    { DeviceName, Ebs: { VolumeId: 'vol-1' } },
  ];
  ec2.on(DescribeInstancesCommand).resolves({ Reservations: [{ Instances: [{ BlockDeviceMappings }] }] });
  ec2.on(DescribeImagesCommand).resolves({
    Images: [{ RootDeviceName: DeviceName, BlockDeviceMappings: [{ DeviceName, Ebs: { VolumeSize: 30 } }] }],
  });
  ec2.on(DescribeVolumesCommand).resolves({ Volumes: [volume] });
  expect(await rootVolumeOf(client, 'i-1')).toEqual({ id: 'vol-1', seen });
});

it('waits until the volume is gone, and reports one that stays', async () => {
  const wait = async () => undefined;
  ec2.reset();
  ec2
    .on(DescribeVolumesCommand)
    .resolvesOnce({ Volumes: [{ State: 'deleting' }] })
    .resolves({ Volumes: [] });
  expect(await lastStateOf(client, 'vol-1', wait)).toBe('deleted');
  ec2.reset();
  ec2.on(DescribeVolumesCommand).resolves({ Volumes: [{ State: 'available' }] });
  expect(await lastStateOf(client, 'vol-1', wait)).toBe('available');
});
