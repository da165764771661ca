import { describe, expect } from 'vitest';
import type { SpecDocument } from '../../lib/app/api-types.js';
import type { Json } from '../../lib/core/base/json.js';
import { scenario } from '../support/scenario/scenario.js';
import { became, ID, isHealthy, QUICK } from '../support/scenario/scenario-rollouts.js';
import type { World } from '../support/world.js';

type Fields = Readonly<Record<string, Json>>;

const SMALL = { ImageId: 'ami-0abc', InstanceType: 't3.small' };
const NEXT = { ...SMALL, ImageId: 'ami-0def' };

const web = (
  size: number,
  run: Fields = SMALL,
  instance: Fields = {},
  { Updating, ...more }: Fields = {},
): SpecDocument => ({
  ID,
  Properties: {
    Allocation: { Size: size },
    Instance: {
      Plugin: 'aws/ec2-instance',
      Properties: { RunInstancesInput: run, Subnets: ['subnet-1', 'subnet-2', 'subnet-3'], ...instance },
    },
    Flavor: { Plugin: 'vanilla', Properties: {} },
    Updating: { HealthTimeout: '1m', OnFailure: 'rollback', ...Object(Updating) },
    Repair: { Grace: '30s', MaxUnhealthy: '100%' },
    ...more,
  },
});

const story = (title: string, first: SpecDocument, play: (world: World) => Promise<void>) =>
  scenario(
    title,
    async (world) => {
      await world.commit(first);
      await world.settle(ID);
      await play(world);
    },
    // The control plane of these tests may pass no role.
    { ...QUICK, allows: ({ operation }) => operation === 'RunInstances' },
  );

const serves = (world: World, count: number, withinSeconds: number) =>
  world.until(
    `${count} are healthy`,
    () => world.members(ID).filter(isHealthy).length === count,
    withinSeconds,
  );
const scale = (world: World, Size: number) => world.api('Group.SetSize', { ID, Size, Confirm: true });
const loseAll = (world: World) => {
  for (const { id } of world.members(ID)) world.others.terminate(id);
};
const problems = async (world: World) => (await world.record(ID)).status.problems ?? [];
const each = (world: World, key: 'instanceType' | 'imageId' | 'subnet') =>
  world
    .members(ID)
    .map((it) => it[key])
    .sort()
    .join(' ');

describe('a committed fix', () => {
  story('it is launched at once while the old image is gone', web(3), async (world) => {
    world.faults.add({ kind: 'deleted', id: 'ami-0abc' });
    loseAll(world);
    await world.advance(300);
    expect(await problems(world)).toMatchObject([
      { name: 'launches failing', cause: { kind: 'image-missing', resource: 'ami-0abc' } },
    ]);
    await world.commit(web(3, NEXT));
    await world.advance(2);
    expect(each(world, 'imageId')).toBe('ami-0def');
    expect((await world.record(ID)).status.reasons).toContain('2 of 3 missing');
    await serves(world, 3, 60);
  });

  story('it is launched at once when a restart resolves an alias again', web(0), async (world) => {
    const point = (image: string) =>
      world.cloud.ec2.changeWorld((it) => ({ ...it, publicParameters: { '/aws/service/linux': image } }));
    point('ami-0abc');
    await world.commit(web(2, { ...SMALL, ImageId: 'resolve:ssm:/aws/service/linux' }));
    await world.settle(ID);
    point('ami-0def');
    world.faults.add({ kind: 'deleted', id: 'ami-0abc' });
    loseAll(world);
    await world.advance(300);
    expect(await problems(world)).toMatchObject([{ cause: { kind: 'alias-outdated' } }]);
    await world.api('Group.Restart', { ID });
    await serves(world, 2, 60);
  });
});

describe('one bad pool', () => {
  story('it fails no size change, rollout or rollback, and is reported', web(2), async (world) => {
    world.faults.add({ kind: 'deleted', id: 'subnet-3' });
    await scale(world, 4);
    await serves(world, 4, 10);
    await world.settle(ID);
    expect(await problems(world)).toMatchObject([
      { name: 'launch option failing', cause: { resource: 'subnet-3', key: 'Instance.Properties.Subnets' } },
    ]);
    await world.commit(web(4, NEXT));
    await became(world, 'succeeded', 3);
    await world.settle(ID);
    await world.api('Group.Rollback', { ID });
    await became(world, 'succeeded', 4);
    await expect(world.commit(web(4, SMALL, { Subnets: ['subnet-3'] }))).rejects.toThrow('subnet-3');
    await expect(world.commit(web(4, SMALL, { Subnets: ['subnet-1', 'subnet-4'] }))).rejects.toThrow(
      'subnet-4',
    );
  });

  const types = { InstanceTypes: ['g5.xlarge', 'm4.xlarge', 'm5.xlarge'] };
  story(
    'it leaves the other types of a Spot group usable',
    web(0, { ImageId: 'ami-0abc' }, types, { Spot: { Fallback: 0 } }),
    async (world) => {
      world.faults.add({ kind: 'type-refuses-image', instanceType: 'm4.xlarge' });
      world.faults.add({ kind: 'vcpu-quota', vcpus: 0, family: 'g' });
      await scale(world, 9);
      await serves(world, 9, 15);
    },
  );

  story('it is avoided when its instances keep dying', web(2), async (world) => {
    world.faults.add({
      kind: 'launch-dies',
      code: 'Server.InternalError',
      subnet: 'subnet-3',
      afterMs: 1_000,
    });
    await scale(world, 3);
    await serves(world, 3, 90);
  });

  const Allocation = { LogicalIDs: ['10.0.1.50', '10.0.2.50'] };
  story('it blocks only its own pet', web(2, SMALL, {}, { Allocation }), async (world) => {
    const fault = world.faults.add({ kind: 'deleted', id: 'subnet-1' });
    for (const seconds of [280, 15]) {
      loseAll(world);
      await world.advance(seconds);
      expect(each(world, 'subnet')).toBe('subnet-2');
    }
    world.faults.remove(fault);
    await serves(world, 2, 300);
  });

  story(
    'it does not multiply the cost of a document whose every instance fails',
    web(0, { ImageId: 'ami-0abc' }, types),
    async (world) => {
      const fault = world.faults.add({ kind: 'launch-dies', code: 'Client.InternalError', afterMs: 1_000 });
      await scale(world, 6);
      await world.advance(600);
      // Six at first, then one after each of 15, 30, 60, 120 and 240 s.
      expect(world.books.all().length).toBeLessThanOrEqual(11);
      world.faults.remove(fault);
      await serves(world, 6, 1_000);
      expect(each(world, 'subnet')).toBe('subnet-1 subnet-1 subnet-2 subnet-2 subnet-3 subnet-3');
    },
  );
});

describe('a full quota', () => {
  story('it lets a rollout continue without its surge', web(3), async (world) => {
    world.faults.add({ kind: 'vcpu-quota', vcpus: 6 });
    await world.commit(web(3, NEXT, {}, { Updating: { MaxSurge: 1, MaxUnavailable: 1 } }));
    await became(world, 'succeeded', 2, 150);
  });

  story('it makes a rollout that needs its surge wait, and says why', web(2), async (world) => {
    const fault = world.faults.add({ kind: 'vcpu-quota', vcpus: 4 });
    await world.commit(web(2, NEXT, {}, { Updating: { MaxSurge: 1, MaxUnavailable: 0 } }));
    await world.advance(200);
    expect((await world.record(ID)).rollout).toMatchObject({
      status: 'running',
      failures: 0,
      waitsFor: expect.stringContaining('VcpuLimitExceeded'),
    });
    world.faults.remove(fault);
    await became(world, 'succeeded');
  });

  story(
    'it is avoided by launching a smaller type',
    web(0, { ImageId: 'ami-0abc' }, { InstanceTypes: ['m5.2xlarge', 'c5.4xlarge', 'm5.large'] }),
    async (world) => {
      world.faults.add({ kind: 'vcpu-quota', vcpus: 4 });
      await scale(world, 2);
      await serves(world, 2, 10);
      expect((await world.record(ID)).noRoom.map(({ instanceType }) => instanceType)).toEqual(['m5.2xlarge']);
    },
  );

  const pausedByQuota = async (world: World) => {
    await world.commit(web(3, { ...NEXT, InstanceType: 'm5.2xlarge' }));
    await became(world, 'paused', 2, 130);
  };

  story(
    'it pauses a rollout whose type does not fit, and the group returns to three',
    web(3),
    async (world) => {
      const fault = world.faults.add({ kind: 'vcpu-quota', vcpus: 6 });
      await pausedByQuota(world);
      await world.advance(240);
      expect([each(world, 'instanceType'), world.books.all().length]).toEqual([
        't3.small t3.small t3.small',
        4,
      ]);
      const { Rollout } = await world.view(ID);
      expect([Rollout?.Failures, Rollout?.Failure]).toEqual([0, undefined]);
      world.faults.remove(fault);
      await world.api('Group.Resume', { ID });
      await became(world, 'succeeded');
    },
  );

  story(
    'it does not leave a paused group dependent on a fallback whose image is gone',
    web(3),
    async (world) => {
      const fault = world.faults.add({ kind: 'vcpu-quota', vcpus: 6 });
      world.faults.add({ kind: 'deleted', id: 'ami-0abc' });
      await pausedByQuota(world);
      world.faults.remove(fault);
      await serves(world, 3, 200);
    },
  );
});

describe('an instance profile that EC2 does not know', () => {
  const commitWithout = async (world: World, forMs: number) => {
    await world.api('Group.Freeze', { ID, Reason: 'until the dry run has passed' });
    await world.commit(web(3, { ...SMALL, IamInstanceProfile: { Name: 'new' } }));
    world.faults.add({ kind: 'deleted', id: 'new', forMs });
    await world.api('Group.Thaw', { ID });
  };

  story('it fails no rollout when it is 100 seconds late', web(3), async (world) => {
    await commitWithout(world, 100_000);
    await expect(world.commit(web(3, { ...NEXT, IamInstanceProfile: { Name: 'new' } }))).rejects.toThrow(
      'wait two minutes',
    );
    await became(world, 'succeeded', 2, 300);
  });

  story('it fails the rollout after two minutes', web(3), async (world) => {
    await commitWithout(world, 3_600_000);
    await world.advance(110);
    expect((await world.record(ID)).rollout?.status).toBe('running');
    // One member was terminated before the first refusal, and none since.
    expect(world.members(ID).filter(isHealthy)).toHaveLength(2);
    await became(world, 'rolled-back', undefined, 90);
  });
});

describe('an image that has never booted', () => {
  const two = (x86_64: string) =>
    web(
      1,
      {},
      { InstanceTypes: ['m7g.large', 'm7i.large', 'm6g.large'], ImageIds: { x86_64, arm64: 'ami-0arm' } },
    );

  story('it gets one instance, and is named and avoided when that fails', two('ami-0bad'), async (world) => {
    expect(await world.view(ID)).toMatchObject({ UntriedImages: ['ami-0bad'] });
    world.faults.add({ kind: 'no-capacity', instanceType: 'm7g.large' });
    await scale(world, 4);
    await serves(world, 4, 150);
    expect(world.books.all().filter(({ imageId }) => imageId === 'ami-0bad')).toHaveLength(1);
    expect((await problems(world))[0]?.why).toContain('m7i.large from ami-0bad');
  });

  story('it gets the other slots once its first instance is healthy', two('ami-0abc'), async (world) => {
    for (const instanceType of ['m7g.large', 'm6g.large'])
      world.faults.add({ kind: 'no-capacity', instanceType });
    await scale(world, 4);
    await world.advance(4);
    expect(each(world, 'imageId')).toBe('ami-0abc ami-0arm');
    await world.settle(ID);
    expect(await world.view(ID)).not.toHaveProperty('UntriedImages');
  });
});
