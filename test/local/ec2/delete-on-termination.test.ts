import {
  AttachVolumeCommand,
  CreateVolumeCommand,
  DescribeInstancesCommand,
  DescribeVolumesCommand,
  ModifyInstanceAttributeCommand,
} from '@aws-sdk/client-ec2';
import { expect, test } from 'vitest';
import { freshEc2, refused } from './setup.js';

/** An instance with two mapped disks, of which `/dev/sdg` lacks the flag, and with a volume that was attached as `/dev/sdp`. */
const withDisks = async () => {
  const { client, clock, ec2, launchOne } = freshEc2();
  const InstanceId = await launchOne({
    BlockDeviceMappings: [
      { DeviceName: '/dev/sdf', Ebs: { VolumeSize: 8 } },
      { DeviceName: '/dev/sdg', Ebs: { VolumeSize: 8, DeleteOnTermination: false } },
    ],
  });
  const { VolumeId } = await client.send(
    new CreateVolumeCommand({ AvailabilityZone: 'eu-west-1a', Size: 10 }),
  );
  await clock.advance(20_000);
  await client.send(new AttachVolumeCommand({ VolumeId, InstanceId, Device: '/dev/sdp' }));
  await clock.advance(20_000);
  const mappings = async () =>
    (await client.send(new DescribeInstancesCommand({}))).Reservations?.[0]?.Instances?.[0]
      ?.BlockDeviceMappings ?? [];
  const devices = new Map((await mappings()).map(({ DeviceName, Ebs }) => [Ebs?.VolumeId, DeviceName]));
  const volumes = async () => (await client.send(new DescribeVolumesCommand({}))).Volumes ?? [];
  return {
    modify: (DeviceName: string, DeleteOnTermination?: boolean) =>
      client.send(
        new ModifyInstanceAttributeCommand({
          InstanceId,
          BlockDeviceMappings: [{ DeviceName, Ebs: { DeleteOnTermination } }],
        }),
      ),
    /** The devices without the flag, according to each of the two reads. */
    unflagged: async () => [
      (await mappings()).flatMap(({ DeviceName, Ebs }) => (Ebs?.DeleteOnTermination ? [] : DeviceName)),
      (await volumes()).flatMap(({ Attachments: [it] = [] }) => (it?.DeleteOnTermination ? [] : it?.Device)),
    ],
    survivors: async () => {
      ec2.others.terminate(InstanceId);
      await clock.advance(300_000);
      return (await volumes()).map((it) => `${devices.get(it.VolumeId)} ${it.State}`).sort();
    },
  };
};

test('a termination deletes mapped disks by default, and keeps attached volumes', async () => {
  const { unflagged, survivors } = await withDisks();
  expect(await unflagged()).toEqual(Array(2).fill(['/dev/sdg', '/dev/sdp']));
  expect(await survivors()).toEqual(['/dev/sdg available', '/dev/sdp available']);
});

test('ModifyInstanceAttribute changes the flag of both kinds, and sets it by default', async () => {
  const { modify, unflagged, survivors } = await withDisks();
  await modify('/dev/sdf', false);
  await modify('/dev/sdg', true);
  await modify('/dev/sdp');
  expect(await refused(modify('/dev/sdx', false))).toBe('InvalidParameterValue');
  expect(await unflagged()).toEqual(Array(2).fill(['/dev/sdf']));
  expect(await survivors()).toEqual(['/dev/sdf available']);
  expect(await refused(modify('/dev/sdf', false))).toBe('IncorrectInstanceState');
});
