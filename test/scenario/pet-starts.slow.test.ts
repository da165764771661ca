import { AttachVolumeCommand, CreateVolumeCommand, RunInstancesCommand } from '@aws-sdk/client-ec2';
import { describe, expect } from 'vitest';
import type { Json } from '../../lib/core/base/json.js';
import { defaultWorld } from '../../lib/local/ec2/world.js';
import { scenario } from '../support/scenario/scenario.js';
import { ALIAS, age, publish } from '../support/scenario/scenario-images.js';
import { cattle, pets } from '../support/scenario/scenario-specs.js';
import type { World } from '../support/world.js';

type Fields = Readonly<Record<string, Json>>;

const [linux] = defaultWorld().images;
const image = (id: string, ...devices: string[]) => ({
  ...linux,
  id,
  name: id,
  rootDevice: '/dev/xvda',
  devices,
});
const OPTIONS = {
  alone: true,
  cloud: {
    world: {
      ...defaultWorld(),
      images: [
        ...defaultWorld().images,
        image('ami-0aa1', '/dev/sdp'),
        image('ami-0aa2', '/dev/sdo'),
        image('ami-0aa3', '/dev/xvdp'),
      ],
      unoffered: [{ instanceType: 'm5.large', zone: 'eu-west-1b' }],
    },
  },
};
const OF_PET = { ImageId: 'ami-0aa1' };
const M5 = { InstanceType: 'm5.large' };
const ANYWHERE = { Subnets: ['subnet-2', 'subnet-1', 'subnet-3'] };

const volume = (name = 'data') => ({ Volumes: { [name]: { Mount: '/data', Ebs: { VolumeSize: 10 } } } });
const db = (run: Fields = {}, { ids = ['a'], instance = volume() as Fields, properties = {} } = {}) =>
  pets('db', ids, {
    run: { SubnetId: 'Subnets' in instance ? null : 'subnet-2', ...run },
    instance,
    properties,
  });

const settled = async (world: World, spec = db()) => {
  const committed = await world.commit(spec, { Confirm: true });
  await world.settle(spec.ID);
  return committed;
};
const running = (world: World) => world.members('db').map(({ id }) => id);

describe('an image that maps the device of a volume', () => {
  scenario(
    'takes that device on the local cloud, unless the launch omits it',
    async (world) => {
      const { ec2 } = world.cloud.clients('user');
      const attach = async (more: object) => {
        const launch = { ...OF_PET, SubnetId: 'subnet-1', MinCount: 1, MaxCount: 1, ...more };
        const { Instances } = await ec2.send(new RunInstancesCommand(launch));
        const { VolumeId } = await ec2.send(
          new CreateVolumeCommand({ AvailabilityZone: 'eu-west-1a', Size: 1 }),
        );
        await world.advance(30);
        const InstanceId = Instances?.[0]?.InstanceId;
        return ec2.send(new AttachVolumeCommand({ VolumeId, InstanceId, Device: '/dev/sdp' }));
      };
      await expect(attach({})).rejects.toThrow('Attachment point /dev/sdp is already in use');
      await attach({ BlockDeviceMappings: [{ DeviceName: '/dev/sdp', NoDevice: '' }] });
    },
    OPTIONS,
  );

  scenario(
    'is refused, and works with the mapping that the message names',
    async (world) => {
      await settled(world);
      await expect(world.commit(db(OF_PET))).rejects.toThrow(
        /a could never start: ami-0aa1 maps \/dev\/sdp.*add { DeviceName: \/dev\/sdp, NoDevice: "" }/,
      );
      const own = { BlockDeviceMappings: [{ DeviceName: '/dev/sdp', Ebs: { VolumeSize: 5 } }] };
      await expect(world.commit(db(own))).rejects.toThrow('use another DeviceName');
      await settled(
        world,
        db({ ...OF_PET, BlockDeviceMappings: [{ DeviceName: '/dev/sdp', NoDevice: '' }] }),
      );
      expect(world.members('db')).toMatchObject([{ imageId: 'ami-0aa1' }]);
      await settled(world, cattle('web', 1, { run: OF_PET }));
    },
    OPTIONS,
  );

  scenario(
    'is judged by the letter that a renamed volume has',
    async (world) => {
      await settled(world);
      const properties = { Abandon: ['volume data at /data'] };
      const renamed = (run: Fields) => db(run, { instance: volume('restored'), properties });
      await expect(world.commit(renamed({ ImageId: 'ami-0aa2' }), { Confirm: true })).rejects.toThrow(
        'maps /dev/sdo',
      );
      await settled(world, renamed({}));
      await expect(world.commit(renamed({ ImageId: 'ami-0aa2' }))).rejects.toThrow('maps /dev/sdo');
      await settled(world, renamed(OF_PET));
    },
    OPTIONS,
  );

  scenario(
    'only gets a line with a launch template, or under the other spelling',
    async (world) => {
      await settled(world);
      for (const run of [
        { ...OF_PET, LaunchTemplate: { LaunchTemplateId: 'lt-1' }, UserData: '#!/bin/sh\ntrue' },
        { ImageId: 'ami-0aa3' },
      ])
        expect((await world.api('Group.CommitGroup', { Spec: db(run), Pretend: true })).Plan).toContain(
          'a may never start: ami-0aa',
        );
    },
    OPTIONS,
  );

  scenario(
    'is refused for a restart and skipped by Refresh when an alias moves to it',
    async (world) => {
      const spec = db({ ImageId: ALIAS }, { properties: { Refresh: '30d' } });
      await settled(world, spec);
      const before = running(world);
      publish(world, 'ami-0001', 'ami-0aa1');
      await expect(world.api('Group.Restart', { ID: 'db' })).rejects.toThrow('ami-0001 maps /dev/sdp');
      expect((await world.commit(spec)).Plan).toMatch(/^Noop/);
      await age(world, 'db', 31);
      await world.advance(120);
      expect(running(world)).toEqual(before);
      expect((await world.record('db')).lookedUp?.why).toContain('ami-0001 maps /dev/sdp');
      publish(world, 'ami-0002');
      await world.advance(3_900);
      await world.settle('db');
      expect(world.members('db')).toMatchObject([{ imageId: 'ami-0002' }]);
    },
    OPTIONS,
  );
});

describe('a type that a zone does not offer', () => {
  scenario(
    'is refused for a pet that its volume, its address or its only subnet binds to that zone',
    async (world) => {
      const instance = { ...volume(), ...ANYWHERE };
      await settled(world, db({}, { instance }));
      const refusal = 'could never start: m5.large is not offered in eu-west-1b; name a type that is';
      await expect(world.commit(db(M5, { instance }))).rejects.toThrow(`a ${refusal}`);
      const addresses = pets('kv', ['10.0.1.9', '10.0.2.9'], {
        run: { ...M5, SubnetId: null },
        instance: ANYWHERE,
      });
      await expect(world.commit(addresses)).rejects.toThrow(new RegExp(`^10.0.2.9 ${refusal}`));
      const inOneSubnet = { run: { ...M5, SubnetId: 'subnet-2' } };
      await expect(world.commit(pets('kv', ['a'], inOneSubnet))).rejects.toThrow(
        'or use a subnet in another zone',
      );
      await world.api('Group.CommitGroup', { Spec: cattle('web', 1, inOneSubnet), Pretend: true });
      await settled(
        world,
        db({ InstanceType: null }, { instance: { ...instance, InstanceTypes: ['m5.large', 't3.large'] } }),
      );
      expect(world.members('db')).toMatchObject([{ instanceType: 't3.large' }]);
    },
    OPTIONS,
  );

  scenario(
    'gets no new volume, for a new pet or for one that runs there',
    async (world) => {
      await settled(world, db({}, { instance: ANYWHERE }));
      expect(world.members('db')).toMatchObject([{ zone: 'eu-west-1b' }]);
      const spec = db(M5, { ids: ['a', 'b', 'c'], instance: { ...volume(), ...ANYWHERE } });
      await settled(world, spec);
      expect(world.cloud.ec2.volumes().map(({ zone }) => zone)).not.toContain('eu-west-1b');
      expect((await world.commit(spec)).Plan).toBe('Noop');
    },
    OPTIONS,
  );

  scenario(
    'is accepted if EC2 cannot be asked; the rollout then pauses at once, and the pet returns',
    async (world) => {
      await settled(world);
      const [first] = running(world);
      world.faults.add({ kind: 'deny', operation: 'DescribeInstanceTypeOfferings' });
      await world.commit(db(M5));
      await world.advance(90);
      expect((await world.record('db')).rollout).toMatchObject({
        status: 'paused',
        reason: expect.stringContaining('no zone that it can use offers its instance type'),
      });
      expect(world.members('db')).toMatchObject([{ instanceType: 't3.small', state: 'running' }]);
      expect(running(world)).not.toContain(first);
      world.faults.clear();
      await world.advance(120);
      // The stored revision has the obstacle. A change that replaces nothing passes, and one that would terminate the pet does not.
      await world.commit(db(M5, { properties: { Alarm: false } }));
      await expect(world.api('Group.Restart', { ID: 'db' })).rejects.toThrow('could never start');
      await world.api('Group.Rollback', { ID: 'db' });
      await world.settle('db');
    },
    OPTIONS,
  );

  scenario(
    'does not refuse a pet on an Outpost, which has its own types',
    async (world) => {
      const outpost = 'arn:aws:outposts:eu-west-1:123456789012:outpost/op-0abc';
      world.cloud.ec2.changeWorld((it) => ({
        ...it,
        subnets: it.subnets.map((subnet) => (subnet.id === 'subnet-2' ? { ...subnet, outpost } : subnet)),
      }));
      const { Plan } = await world.api('Group.CommitGroup', {
        Spec: db(M5, { instance: {} }),
        Pretend: true,
      });
      expect(Plan).not.toContain('never start');
    },
    OPTIONS,
  );

  scenario(
    'does not refuse a pet that is moving to a restored volume in another zone',
    async (world) => {
      const instance = { ...volume(), ...ANYWHERE };
      await settled(world, db({}, { instance }));
      const own = world.cloud.ec2.volumes()[0] ?? expect.fail('there is no volume');
      const Tags = Object.entries(own.tags).map(([Key, Value]) => ({ Key, Value }));
      await world.cloud.clients('user').ec2.send(
        new CreateVolumeCommand({
          SnapshotId: world.others.snapshotVolume(own.id),
          AvailabilityZone: 'eu-west-1a',
          TagSpecifications: [{ ResourceType: 'volume', Tags }],
        }),
      );
      await world.advance(10);
      const plan = () => world.api('Group.CommitGroup', { Spec: db(M5, { instance }), Pretend: true });
      await expect(plan()).rejects.toThrow('not offered in eu-west-1b');
      const { 'holdfast.volume': _, ...others } = own.tags;
      world.others.tagVolume(own.id, others);
      await world.advance(10);
      expect((await plan()).Plan).not.toContain('never start');
    },
    OPTIONS,
  );

  scenario(
    'does not refuse a rollback',
    async (world) => {
      await settled(world);
      await settled(world, db({ InstanceType: 't3.large' }));
      world.cloud.ec2.changeWorld((it) => ({
        ...it,
        unoffered: [{ instanceType: 't3.small', zone: 'eu-west-1b' }],
      }));
      await expect(world.api('Group.CommitGroup', { Spec: db(), Pretend: true })).rejects.toThrow(
        't3.small is not offered',
      );
      await world.api('Group.Rollback', { ID: 'db', Pretend: true });
    },
    OPTIONS,
  );
});
