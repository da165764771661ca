import {
  AttachInstancesCommand,
  CreateAutoScalingGroupCommand,
  DescribeAutoScalingGroupsCommand,
  DetachInstancesCommand,
  paginateDescribeAutoScalingGroups,
  ResumeProcessesCommand,
  SuspendProcessesCommand,
  UpdateAutoScalingGroupCommand,
} from '@aws-sdk/client-auto-scaling';
import { describe, expect, it } from 'vitest';
import { addLaunchTemplateVersion } from '../../../lib/local/ec2/add-to-world.js';
import { aCloud } from '../a-cloud.js';

const AutoScalingGroupName = 'web';

/** A group of three behind a target group, all in service. */
const aGroup = async () => {
  const cloud = await aCloud({ withoutTable: true });
  const { autoScaling: client } = cloud.clients('somebody');
  const arn = cloud.elb.createTargetGroup({ name: 'web', deregistrationDelaySeconds: 60 });
  await client.send(
    new CreateAutoScalingGroupCommand({
      ...{ AutoScalingGroupName, MinSize: 2, MaxSize: 4, DesiredCapacity: 3 },
      LaunchTemplate: { LaunchTemplateName: 'web' },
      ...{ VPCZoneIdentifier: 'subnet-1,subnet-2,subnet-3', TargetGroupARNs: [arn] },
    }),
  );
  const group = async () => {
    const names = { AutoScalingGroupNames: [AutoScalingGroupName] };
    const { AutoScalingGroups = [] } = await client.send(new DescribeAutoScalingGroupsCommand(names));
    const [found] = AutoScalingGroups;
    if (found === undefined) throw new Error('no group');
    return found;
  };
  const members = async () => (await group()).Instances?.map(({ InstanceId = '' }) => InstanceId) ?? [];
  await cloud.clock.advance(60_000);
  return { cloud, client, arn, group, members };
};

const detaching = (InstanceIds: string[], ShouldDecrementDesiredCapacity = true) =>
  new DetachInstancesCommand({ AutoScalingGroupName, InstanceIds, ShouldDecrementDesiredCapacity });

describe('the local Auto Scaling', () => {
  it('attaches no instance whose image is gone, or that is in another zone or VPC', async () => {
    const { cloud, client } = await aGroup();
    cloud.ec2.addSubnet({
      id: 'subnet-d',
      vpc: 'vpc-1',
      zone: 'eu-west-1d',
      cidr: '10.0.9.0/24',
      defaultForZone: false,
    });
    cloud.ec2.addSubnet({
      id: 'subnet-x',
      vpc: 'vpc-2',
      zone: 'eu-west-1a',
      cidr: '10.1.0.0/24',
      defaultForZone: false,
    });
    for (const [launch, says] of [
      [{ imageId: 'ami-gone' }, 'does not exist'],
      [{ subnet: 'subnet-d' }, 'Availability Zone'],
      [{ subnet: 'subnet-x' }, 'VPC'],
    ] as const) {
      const InstanceIds = [cloud.ec2.others.launchForeign({ tags: {}, ...launch })];
      await cloud.clock.advance(60_000);
      await expect(
        client.send(new AttachInstancesCommand({ AutoScalingGroupName, InstanceIds })),
      ).rejects.toThrow(says);
    }
  });

  it('launches from a template with InstanceRequirements, which RunInstances refuses', async () => {
    const { cloud, client } = await aGroup();
    const InstanceRequirements = { VCpuCount: { Min: 2 }, MemoryMiB: { Min: 1024 } };
    const LaunchTemplate = { LaunchTemplateName: 'any' };
    cloud.ec2.changeWorld((world) =>
      addLaunchTemplateVersion(world, { name: 'any' }, { ImageId: 'ami-0abc', InstanceRequirements }),
    );
    await client.send(
      new UpdateAutoScalingGroupCommand({ AutoScalingGroupName, LaunchTemplate, DesiredCapacity: 4 }),
    );
    expect(cloud.ec2.instances()).toHaveLength(4);
    const request = { LaunchTemplate, InstanceType: 't3.micro', MinCount: 1, MaxCount: 1 };
    await expect(cloud.ec2.answer('RunInstances', request)).rejects.toThrow('InstanceRequirements');
  });

  it('launches into all zones, registers targets, and replaces terminated instances', async () => {
    const { cloud, arn, group, members } = await aGroup();
    const { Instances = [] } = await group();
    expect(new Set(Instances.map(({ AvailabilityZone }) => AvailabilityZone)).size).toBe(3);
    expect(Instances.map(({ LifecycleState }) => LifecycleState)).toEqual(Array(3).fill('InService'));
    expect(cloud.elb.targets(arn).map(({ state }) => state)).toEqual(Array(3).fill('healthy'));
    const [first = ''] = await members();
    cloud.ec2.others.terminate(first);
    await cloud.clock.advance(60_000);
    expect(await members()).toHaveLength(3);
    expect(await members()).not.toContain(first);
  });

  it('detaches an instance after connection draining, and only above the minimum size', async () => {
    const { cloud, client, arn, group, members } = await aGroup();
    const [first = '', second = ''] = await members();
    await client.send(detaching([first]));
    expect(await group()).toMatchObject({ DesiredCapacity: 2 });
    expect((await group()).Instances?.find(({ InstanceId }) => InstanceId === first)?.LifecycleState).toBe(
      'Detaching',
    );
    expect(cloud.elb.targets(arn)).toContainEqual({ id: first, state: 'draining' });
    await cloud.clock.advance(60_000);
    expect(await members()).not.toContain(first);
    expect(cloud.ec2.instance(first)).toMatchObject({ state: 'running' });
    await expect(client.send(detaching([second]))).rejects.toMatchObject({ name: 'ValidationError' });
    await client.send(detaching([second], false));
    await cloud.clock.advance(120_000);
    expect(await members()).toHaveLength(2);
  });

  it('attaches instances up to its maximum size, and none while launches are suspended', async () => {
    const { cloud, client, arn, group } = await aGroup();
    const strangers = [1, 2].map(() => cloud.ec2.others.launchForeign({ tags: {} }));
    await cloud.clock.advance(60_000);
    const attach = (InstanceIds: string[]) =>
      client.send(new AttachInstancesCommand({ AutoScalingGroupName, InstanceIds }));
    await expect(attach(strangers)).rejects.toMatchObject({ name: 'ValidationError' });
    const processes = { AutoScalingGroupName, ScalingProcesses: ['Launch'] };
    await client.send(new SuspendProcessesCommand(processes));
    await expect(attach(strangers.slice(1))).rejects.toMatchObject({ name: 'ValidationError' });
    await client.send(new ResumeProcessesCommand(processes));
    await attach(strangers.slice(1));
    expect(await group()).toMatchObject({ DesiredCapacity: 4 });
    expect(cloud.elb.targets(arn)).toHaveLength(4);
  });

  it('enforces its size limits, and paginates', async () => {
    const { cloud, client, members } = await aGroup();
    await client.send(new UpdateAutoScalingGroupCommand({ AutoScalingGroupName, MinSize: 0, MaxSize: 1 }));
    await cloud.clock.advance(60_000);
    expect(await members()).toHaveLength(1);
    for (const name of ['a', 'b'])
      await client.send(
        new CreateAutoScalingGroupCommand({ AutoScalingGroupName: name, MinSize: 0, MaxSize: 0 }),
      );
    const names = [];
    for await (const page of paginateDescribeAutoScalingGroups({ client }, {}))
      names.push(...(page.AutoScalingGroups ?? []).map((it) => it.AutoScalingGroupName));
    expect(names).toEqual(['web', 'a', 'b']);
  });
});
