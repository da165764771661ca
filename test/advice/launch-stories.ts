import { AttachVolumeCommand, CreateVolumeCommand } from '@aws-sdk/client-ec2';
import { expect } from 'vitest';
import type { LaunchCauseKind } from '../../lib/core/problem/cause.js';
import type { FaultRule } from '../../lib/local/faults/fault-rule.js';
import { completed } from '../support/completed.js';
import { age } from '../support/scenario/scenario-images.js';
import { cattle, pets, spreadCattle } from '../support/scenario/scenario-specs.js';
import type { World } from '../support/world.js';
import { holdfast } from './operator.js';
import { type Ec2Story, fault, ID, instanceOf, refusing, type Stories, start } from './story.js';

const TYPES = 'Instance.Properties.InstanceTypes';
const SUBNETS = 'Instance.Properties.Subnets';
const IMAGE = 'Instance.Properties.RunInstancesInput.ImageId';
const ALIAS = '/aws/service/own/linux';

const web = spreadCattle(ID, 2);
const inSubnet = (subnet: string) => spreadCattle(ID, 1, { instance: { Subnets: [subnet] } });
const Volumes = { data: { Mount: '/data', Ebs: { VolumeSize: 10 } } };
const db = pets(ID, ['one'], { instance: { Volumes } });

/** Adds a fault, and makes the group need a launch. */
const lossUnder = (world: World, rule: FaultRule) => {
  world.others.terminate(world.members(ID)[0]?.id ?? '');
  return fault(world, rule);
};

/** Changes a pet's volume between the end of its instance and the launch of its successor. */
const betweenInstances = async (world: World, member: string, change: (volume: string) => unknown) => {
  const volume = (await world.record(ID)).volumes?.[0]?.id ?? '';
  await world.api('Group.Freeze', { ID, Reason: 'test' });
  world.others.terminate(member);
  await world.advance(360);
  await change(volume);
  await world.api('Group.Thaw', { ID });
  return volume;
};

const throttling = (operation: string): Ec2Story => ({
  group: web,
  begin: async (world, [member]) => {
    const end = fault(world, { kind: 'throttle', operation });
    await world.api('Group.ReplaceInstances', { ID, Instances: [member] });
    return { account: { 'request-rate': end } };
  },
  shows: 'RequestLimitExceeded',
  event: 'group.throttled',
  steps: ['wait', 'account request-rate'],
});

const IN_TWO_ZONES = { Subnets: ['subnet-1', 'subnet-2'] };
const LOGICAL_IDS = 'Allocation.LogicalIDs';
const boundPet = (slot: string, instance = {}) =>
  spreadCattle(ID, 1, {
    instance: { ...IN_TWO_ZONES, ...instance },
    properties: { Allocation: { LogicalIDs: [slot] } },
  });

const TEMPLATE = 'Instance.Properties.RunInstancesInput.LaunchTemplate';
/** Starts a group on version 4 of a launch template, which is then replaced by templates with these names. */
const replacedTemplate = async (world: World, ...names: string[]) => {
  const data = { ImageId: 'ami-0abc', InstanceType: 't3.small' };
  const create = (id: string, versions: number, ...all: string[]) =>
    world.cloud.ec2.changeWorld((it) => ({
      ...it,
      launchTemplates: all.map((name) => ({
        id,
        name,
        defaultVersion: versions,
        versions: Array(versions).fill(data),
      })),
    }));
  create('lt-0a', 4, 'nodes');
  const RunInstancesInput = { LaunchTemplate: { LaunchTemplateName: 'nodes', Version: '$Latest' } };
  const [member] = await start(world, spreadCattle(ID, 2, { instance: { RunInstancesInput } }));
  create('lt-0b', 1, ...names);
  world.others.terminate(member);
};

/** EC2 refuses every launch with this code, until the operator changes `target` in the account. */
const refusedUntil = (code: string, target: string): Ec2Story => ({
  group: web,
  begin: (world, [member]) => {
    world.others.terminate(member);
    return { account: { [target]: refusing(world, 'RunInstances', code) } };
  },
  shows: code,
  omits: /more instance types|another zone|group rollback/,
  steps: [`account ${target}`],
});

const RESERVATION = 'Instance.Properties.RunInstancesInput.CapacityReservationSpecification';
const MARKET = 'Instance.Properties.RunInstancesInput.InstanceMarketOptions';
const windowed = (ImageId: string, Cron: string) =>
  spreadCattle(ID, 2, {
    run: { ImageId },
    properties: { Updating: { MaintenanceWindows: [{ Cron, Duration: '4h' }] } },
  });

export const LAUNCH_STORIES: Stories<LaunchCauseKind> = {
  'reservation-unusable': [
    refusedUntil('InvalidCapacityReservationId.NotFound', 'reservation'),
    {
      group: spreadCattle(ID, 1, {
        run: {
          CapacityReservationSpecification: {
            CapacityReservationTarget: { CapacityReservationId: 'cr-0abc' },
          },
        },
      }),
      begin: (world, [member]) => {
        refusing(
          world,
          'RunInstances',
          'ReservationCapacityExceeded',
          (input) => Object(input.CapacityReservationSpecification).CapacityReservationTarget,
        );
        world.others.terminate(member);
        return { edit: { [RESERVATION]: { CapacityReservationPreference: 'none' } } };
      },
      omits: /more instance types|another zone/,
      steps: ['account reservation', `edit ${RESERVATION}`],
    },
  ],
  'host-full': refusedUntil('InsufficientCapacityOnHost', 'host'),
  'subnet-full': refusedUntil('InsufficientFreeAddressesInSubnet', 'subnet'),
  'account-restricted': refusedUntil('OptInRequired', 'account'),
  'spot-price-too-low': {
    group: spreadCattle(ID, 1, {
      run: { InstanceMarketOptions: { MarketType: 'spot', SpotOptions: { MaxPrice: '0.9' } } },
    }),
    begin: (world, [member]) => {
      refusing(world, 'RunInstances', 'SpotMaxPriceTooLow', (input) =>
        JSON.stringify(input).includes('MaxPrice'),
      );
      world.others.terminate(member);
      return { edit: { [MARKET]: { MarketType: 'spot' } } };
    },
    steps: [`edit ${MARKET}`],
  },
  'type-not-offered': {
    group: inSubnet('subnet-1'),
    begin: (world, [member]) => {
      refusing(world, 'RunInstances', 'Unsupported', ({ InstanceType }) => InstanceType === 't3.small');
      world.others.terminate(member);
      return { edit: { [TYPES]: ['m5.large'] } };
    },
    steps: [`edit ${TYPES}`],
  },
  'launch-denied': [
    refusedUntil('UnauthorizedOperation', 'policy'),
    {
      group: windowed('ami-0abc', '0 1 * * *'),
      begin: async (world) => {
        await world.commit(windowed('ami-0def', '30 1 * * *'));
        const policy = refusing(world, 'RunInstances', 'UnauthorizedOperation');
        await world.advance(70 * 60);
        return { account: { policy } };
      },
      shows: 'a rollback would not help',
      omits: /group rollback/,
      steps: ['account policy'],
    },
  ],
  'no-capacity': [
    {
      group: web,
      begin: (world) => ({ passes: lossUnder(world, { kind: 'no-capacity' }) }),
      shows: /wait until .* UTC: Holdfast tries again/,
      steps: ['wait'],
    },
    {
      group: web,
      begin: (world) => {
        lossUnder(world, { kind: 'no-capacity', instanceType: 't3.small' });
        return { edit: { [TYPES]: ['t3.small', 'm5.large'] } };
      },
      steps: ['wait', `edit ${TYPES}`],
    },
    {
      group: cattle(ID, 1, { run: { SubnetId: 'subnet-1' } }),
      begin: (world) => {
        lossUnder(world, { kind: 'no-capacity', subnet: 'subnet-1' });
        return { edit: { [SUBNETS]: IN_TWO_ZONES.Subnets } };
      },
      steps: ['wait', `edit ${TYPES}`, `edit ${SUBNETS}`],
    },
    {
      group: boundPet('10.0.1.20'),
      begin: (world) => {
        lossUnder(world, { kind: 'no-capacity', subnet: 'subnet-1' });
        return { edit: { [LOGICAL_IDS]: ['10.0.2.20'] }, mayLoseData: () => true, leaves: 'pet-replaced' };
      },
      shows: /10.0.1.20 binds the pet to its zone.*"Abandon"/s,
      omits: /add a subnet/,
      steps: ['wait', `edit ${TYPES}`, `edit ${LOGICAL_IDS}`],
    },
    {
      group: boundPet('one', { Volumes }),
      begin: (world) => {
        lossUnder(world, { kind: 'no-capacity', instanceType: 't3.small' });
        return { edit: { [TYPES]: ['t3.small', 'm5.large'] } };
      },
      shows: /vol-\w+ binds the pet to its zone/,
      omits: /add a subnet/,
      steps: ['wait', `edit ${TYPES}`],
    },
  ],
  'quota-full': [
    {
      group: web,
      begin: (world) => ({ account: { quota: lossUnder(world, { kind: 'vcpu-quota', vcpus: 2 }) } }),
      steps: ['account quota'],
    },
    {
      group: spreadCattle(ID, 1, { properties: { Warm: { Size: 3, Ready: '3m' } } }),
      begin: async (world) => {
        await world.advance(600);
        const quota = refusing(world, 'StartInstances', 'VcpuLimitExceeded');
        await world.api('Group.SetSize', { ID, Size: 2 });
        return { account: { quota } };
      },
      omits: /add a subnet/,
      steps: ['account quota'],
    },
  ],
  'zone-evacuated': [
    {
      group: inSubnet('subnet-1'),
      begin: async (world, [member]) => {
        await world.api('Group.Evacuate', { Zone: 'eu-west-1a', Reason: 'test' });
        world.others.terminate(member);
        return { edit: { [SUBNETS]: ['subnet-1', 'subnet-2'] } };
      },
      steps: [`edit ${SUBNETS}`],
    },
    {
      group: boundPet('10.0.1.20'),
      begin: async (world, [member]) => {
        await world.api('Group.Evacuate', { Zone: 'eu-west-1a', Reason: 'test' });
        world.others.terminate(member);
        return { leaves: 'pet-replaced' };
      },
      omits: /add a subnet/,
      steps: ['evacuate --zone eu-west-1a --end'],
    },
  ],
  'template-outdated': {
    begin: async (world) => {
      await replacedTemplate(world, 'nodes');
      return {};
    },
    steps: [`group restart ${ID}`],
  },
  'volume-stuck': {
    begin: async (world) => {
      const volume = fault(world, { kind: 'attach-sticks' });
      await world.commit(db);
      return { account: { volume }, mayLoseData: () => true };
    },
    shows: /force EC2 to detach vol-\w+ from i-\w+.* You lose the writes that it has not flushed/,
    omits: /correct the image/,
    steps: ['account volume'],
  },
  'image-missing': [
    {
      begin: async (world) => {
        world.cloud.ec2.changeWorld((it) => ({ ...it, publicParameters: { [ALIAS]: 'ami-0abc' } }));
        await start(world, spreadCattle(ID, 2, { run: { ImageId: `resolve:ssm:${ALIAS}` } }));
        lossUnder(world, { kind: 'deleted', id: 'ami-0abc' });
        return { edit: { [IMAGE]: 'ami-0def' } };
      },
      omits: /group restart/,
      steps: [`edit ${IMAGE}`],
    },
    {
      group: web,
      begin: async (world) => {
        fault(world, { kind: 'deleted', id: 'ami-0abc' });
        await world.advance(3_600);
        return { edit: { [IMAGE]: 'ami-0def' } };
      },
      shows: 'cannot replace (warning)',
      staysConverged: true,
      steps: [`edit ${IMAGE}`],
    },
    {
      group: web,
      begin: (world) => {
        lossUnder(world, { kind: 'deleted', id: 'ami-0abc' });
        return { edit: { [IMAGE]: 'ami-0def' } };
      },
      steps: [`edit ${IMAGE}`],
    },
  ],
  'refresh-failing': {
    begin: async (world) => {
      const publish = (publicParameters: Record<string, string>) =>
        world.cloud.ec2.changeWorld((it) => ({ ...it, publicParameters }));
      publish({ [ALIAS]: 'ami-0abc' });
      await start(
        world,
        spreadCattle(ID, 1, { run: { ImageId: `resolve:ssm:${ALIAS}` }, properties: { Refresh: '30d' } }),
      );
      publish({ [ALIAS]: 'ami-0def' });
      fault(world, { kind: 'deleted', id: 'ami-0def' });
      await age(world, ID, 31);
      await world.advance(45 * 60);
      return { account: { image: () => publish({ [ALIAS]: 'ami-0abc' }) } };
    },
    event: 'group.refresh-failed',
    isNotice: true,
    steps: ['account image'],
  },
  'alias-outdated': {
    begin: async (world) => {
      const point = (id: string) =>
        world.cloud.ec2.changeWorld((it) => ({ ...it, publicParameters: { [ALIAS]: id } }));
      point('ami-0abc');
      await start(
        world,
        spreadCattle(ID, 2, { run: { ImageId: `resolve:ssm:${ALIAS}` }, properties: { Refresh: '30d' } }),
      );
      point('ami-0def');
      lossUnder(world, { kind: 'deleted', id: 'ami-0abc' });
      return {};
    },
    steps: [`group restart ${ID}`],
  },
  'resource-quota-full': [
    refusedUntil('NetworkInterfaceLimitExceeded', 'quota'),
    {
      group: web,
      begin: (world) => {
        const code = 'Client.VolumeLimitExceeded';
        return {
          account: {
            quota: lossUnder(world, { kind: 'launch-dies', code, message: 'Volume limit exceeded' }),
          },
        };
      },
      steps: ['account quota'],
    },
  ],
  'resource-missing': [
    {
      begin: async (world) => {
        await replacedTemplate(world, 'other');
        return { edit: { [TEMPLATE]: { LaunchTemplateName: 'other' } } };
      },
      omits: /group restart/,
      steps: [`edit ${TEMPLATE}`],
    },
    ...[inSubnet('subnet-1'), spreadCattle(ID, 3)].map(
      (group): Ec2Story => ({
        group,
        begin: (world) => {
          lossUnder(world, { kind: 'deleted', id: 'subnet-1' });
          return { edit: { [SUBNETS]: ['subnet-2', 'subnet-3'] } };
        },
        steps: [`edit ${SUBNETS}`],
      }),
    ),
  ],
  'kms-denied': {
    group: web,
    begin: (world) => {
      const message = 'Client.InternalError: Client error on launch';
      return {
        account: {
          'kms-key': lossUnder(world, { kind: 'launch-dies', code: 'Client.InternalError', message }),
        },
      };
    },
    steps: ['account kms-key'],
  },
  'launch-refused': {
    group: web,
    begin: (world) => {
      lossUnder(world, { kind: 'type-refuses-image', instanceType: 't3.small' });
      return { edit: { 'Instance.Properties.RunInstancesInput.InstanceType': 'm5.large' } };
    },
    steps: ['edit Instance.Properties.RunInstancesInput.InstanceType'],
  },
  'never-healthy': [
    {
      begin: async (world) => {
        await world.commit(cattle(ID, 1, { run: { ImageId: 'ami-0bad' } }));
        return { edit: { 'Instance.Properties': instanceOf(cattle(ID, 1)) } };
      },
      steps: ['edit Repair.Grace', 'edit Instance.Properties'],
    },
    {
      group: web,
      begin: async (world, [member]) => {
        await world.api('Group.Unwatch', { ID });
        await world.advance(60);
        await world.commit(spreadCattle(ID, 2, { run: { ImageId: 'ami-0bad' } }));
        await world.advance(300);
        world.others.terminate(member);
        return {};
      },
      steps: [`group rollback ${ID}`],
    },
    {
      group: web,
      begin: (world, [member]) => {
        const dependency = fault(world, { kind: 'checks-never-pass', status: 'impaired' });
        world.others.terminate(member);
        return { account: { dependency } };
      },
      shows: /has booted before.* tries again/,
      steps: ['account dependency'],
    },
  ],
  'boot-failed': {
    group: pets(ID, ['one'], {
      instance: { Volumes },
      flavor: { Init: ['#!/bin/sh', 'dnf install -y app'] },
    }),
    begin: (world) => ({
      account: { dependency: lossUnder(world, { kind: 'boot-fails' }) },
      mayLoseData: () => true,
    }),
    shows: 'its boot script failed',
    steps: ['account dependency', `group destroy-instance ${ID}`],
  },
  'hook-failing': {
    begin: async (world) => {
      await world.commit(cattle(ID, 1, { properties: { Hooks: { BeforeService: { Timeout: '2m' } } } }));
      const hook = async () => {
        await world.until('a new instance', () => world.members(ID)[0]?.state === 'pending', 1_800);
        await world.advance(30);
        await world.api('Group.CompleteHook', {
          ID,
          Instance: world.members(ID)[0]?.id ?? '',
          Hook: 'BeforeService',
          Result: 'done',
        });
      };
      return { account: { hook } };
    },
    steps: ['account hook'],
  },
  throttled: [throttling('RunInstances'), throttling('TerminateInstances'), throttling('DescribeInstances')],
  'address-in-use': {
    begin: async (world) => {
      const holder = world.others.launchForeign({ tags: {}, subnet: 'subnet-1', privateIp: '10.0.1.20' });
      await world.commit(pets(ID, ['10.0.1.20']));
      return { account: { address: () => world.others.terminate(holder) } };
    },
    steps: ['account address'],
  },
  'no-subnet': {
    group: spreadCattle(ID, 1, {
      instance: { Volumes, Subnets: ['subnet-1'] },
      properties: { Allocation: { LogicalIDs: ['one'] } },
    }),
    begin: async (world, [member]) => {
      // The volume is restored from a snapshot into another zone.
      await betweenInstances(world, member, async (id) => {
        const Tags = Object.entries(world.cloud.ec2.volumes().find((it) => it.id === id)?.tags ?? {}).map(
          ([Key, Value]) => ({ Key, Value }),
        );
        world.others.deleteVolume(id);
        const create = new CreateVolumeCommand({
          AvailabilityZone: 'eu-west-1b',
          Size: 10,
          TagSpecifications: [{ ResourceType: 'volume', Tags }],
        });
        const { VolumeId = '' } = await completed(world.clock, () =>
          world.cloud.clients('user').ec2.send(create),
        );
        world.others.writeVolume(VolumeId, 'data');
        await world.advance(60);
        await holdfast(world, `volume forget ${ID} ${id} --yes`);
      });
      return { edit: { [SUBNETS]: ['subnet-1', 'subnet-2'] } };
    },
    steps: [`edit ${SUBNETS}`],
  },
  'volume-lost': {
    group: db,
    begin: async (world, [member]) => {
      await betweenInstances(world, member, world.others.deleteVolume);
      return { mayLoseData: () => true };
    },
    steps: ['account tags', expect.stringMatching(/^volume restore app snap-\w+$/)],
  },
  'volume-conflict': {
    group: db,
    begin: async (world, [member]) => {
      const InstanceId = world.others.launchForeign({ tags: {}, subnet: 'subnet-1' });
      const { ec2 } = world.cloud.clients('user');
      const id = await betweenInstances(world, member, (VolumeId) =>
        completed(world.clock, () =>
          ec2.send(new AttachVolumeCommand({ VolumeId, InstanceId, Device: '/dev/sdf' })),
        ),
      );
      return { account: { volume: () => world.others.detachVolume(id) } };
    },
    steps: ['account volume'],
  },
};
