import { describe, expect } from 'vitest';
import type { SpecDocument } from '../../../lib/app/api-types.js';
import type { JsonObject } from '../../../lib/core/base/json.js';
import { scenario } from '../../support/scenario/scenario.js';
import { ALIAS, age, publish } from '../../support/scenario/scenario-images.js';
import { pets, spreadCattle } from '../../support/scenario/scenario-specs.js';
import type { World } from '../../support/world.js';
import { becomes } from './refresh.js';

const LARGE = { VCpuCount: { Min: 2, Max: 2 }, MemoryMiB: { Min: 8192, Max: 8192 } };
const only = (...AllowedInstanceTypes: string[]) => ({ ...LARGE, AllowedInstanceTypes });
const BOTH = { x86_64: 'ami-0abc', arm64: 'ami-0arm' };

const group = (size: number, instance: JsonObject, more: JsonObject = {}): SpecDocument => ({
  ID: 'web',
  Properties: {
    Allocation: { Size: size },
    Instance: {
      Plugin: 'aws/ec2-instance',
      Properties: { RunInstancesInput: {}, Subnets: ['subnet-1', 'subnet-2', 'subnet-3'], ...instance },
    },
    Flavor: { Plugin: 'vanilla' },
    ...more,
  },
});

const kinds = (world: World): readonly string[] =>
  [...new Set(world.members('web').map(({ instanceType, imageId }) => `${instanceType} ${imageId}`))].sort();

const failures = async (world: World, id: string): Promise<number> =>
  (await world.events(id)).filter(({ event }) => event === 'launch.failed').length;

export const instanceTypes = () =>
  describe('any type that fits', () => {
    scenario.slow(
      'it lists the types that fit, and launches each with the image of its architecture',
      async (world) => {
        const { Plan } = await world.commit(
          group(1, { InstanceRequirements: only('m6i.*', 'm7g.*'), ImageIds: BOTH }),
        );
        expect(Plan).toContain('in order of preference: m7g.large, m6i.large');
        await world.settle('web');
        world.faults.add({ kind: 'no-capacity', instanceType: 'm7g.large' });
        await world.commit(group(2, { InstanceRequirements: only('m6i.*', 'm7g.*'), ImageIds: BOTH }));
        await world.settle('web');
        expect(kinds(world)).toEqual(['m6i.large ami-0abc', 'm7g.large ami-0arm']);
      },
    );

    scenario.slow(
      'it keeps the pinned types when EC2 has a new one, until a refresh rolls for a new image',
      async (world) => {
        const instance = {
          InstanceRequirements: only('m6i.*', 'm7i.*'),
          RunInstancesInput: { ImageId: ALIAS },
        };
        const spec = group(1, instance, { Refresh: '30d' });
        world.cloud.ec2.changeWorld((known) => ({
          ...known,
          unoffered: [{ instanceType: 'm7i.large', zone: 'eu-west-1c' }],
        }));
        await world.upload(
          'groups/web.json',
          JSON.stringify({ groups: { web: { Properties: spec.Properties } } }),
        );
        await world.until('the upload', () => world.members('web').length > 0);
        await world.settle('web');
        world.cloud.ec2.changeWorld((known) => ({ ...known, unoffered: [] }));
        expect((await world.commit(spec)).Plan).toMatch(/^Noop\nm7i\.large would meet the requirements too/);
        await age(world, 'web', 31);
        await world.advance(70);
        expect((await world.record('web')).revision).toBe(1);
        expect(kinds(world)).toEqual(['m6i.large ami-0def']);
        publish(world, 'ami-0001');
        await age(world, 'web', 31);
        await becomes(world, 'web', 2);
        await world.settle('web', 1800);
        expect(kinds(world)).toEqual(['m7i.large ami-0001']);
      },
    );

    scenario(
      'it refuses requirements that no type meets, and a listed type without an image',
      async (world) => {
        await expect(
          world.commit(group(1, { InstanceRequirements: only('t3.*'), ImageIds: BOTH })),
        ).rejects.toThrow(/no x86_64 or arm64 instance type in this region meets them.*BurstablePerformance/);
        const listed = { InstanceTypes: ['m6i.large', 'm7g.large'], ImageIds: { x86_64: 'ami-0abc' } };
        await expect(world.commit(group(1, listed))).rejects.toThrow(/"m7g.large" is arm64; name an image/);
        const swapped = { ...listed, ImageIds: { x86_64: 'ami-0abc', arm64: 'ami-0def' } };
        await expect(world.commit(group(1, swapped))).rejects.toThrow(
          /m7g\.large.*does not match the architecture/,
        );
      },
    );

    scenario('it accepts the price limits that EC2 does not support, and warns of them', async (world) => {
      const limits = {
        OnDemandMaxPricePercentageOverLowestPrice: 0,
        SpotMaxPricePercentageOverLowestPrice: 50,
      };
      const { Plan } = await world.commit(
        group(0, { InstanceRequirements: { ...only('m6i.*'), ...limits }, ImageIds: BOTH }),
      );
      expect(
        Plan.match(/OverLowestPrice: has no effect.*Removing the key replaces the instances/g),
      ).toHaveLength(2);
      await world.settle('web');
    });

    scenario.slow('it stops trying a zone after a few of its 40 Spot pools', async (world) => {
      world.faults.add({ kind: 'no-capacity', zone: 'eu-west-1a' });
      const wide = { VCpuCount: { Min: 2, Max: 2 }, MemoryMiB: { Min: 4096, Max: 8192 } };
      const { Plan } = await world.commit(
        group(4, { InstanceRequirements: wide, ImageIds: BOTH }, { Spot: {} }),
      );
      expect(/preference: (.*)/.exec(Plan)?.[1]?.split(', ')).toHaveLength(40);
      await world.settle('web');
      expect(await failures(world, 'web')).toBeLessThanOrEqual(4);
    });
  });

export const sharedLimits = () =>
  describe('limits that all groups share', () => {
    scenario.slow(
      'it avoids a zone in which another group found no capacity, unless it has no other',
      async (world) => {
        const outage = world.faults.add({ kind: 'no-capacity', zone: 'eu-west-1a' });
        await world.commit(spreadCattle('web', 1));
        await world.until('a launch', () => world.members('web').length === 1);
        await world.commit(spreadCattle('api', 3));
        await world.until('the launches', () => world.members('api').length === 3);
        expect([await failures(world, 'web'), await failures(world, 'api')]).toEqual([1, 0]);
        const ordered = (await world.events('api')).find(({ event }) => event === 'launch.ordered');
        expect(ordered?.reason).toContain('another group found insufficient capacity in eu-west-1a');
        world.faults.remove(outage);
        await world.commit(pets('db', ['10.0.1.20']));
        await world.until('the pet', () => world.members('db').length === 1, 20);
        for (const id of ['web', 'api', 'db']) await world.settle(id);
      },
    );

    scenario.slow(
      "it queues under EC2's limit on instances without polling, and lets a pet pass",
      async (world) => {
        const calls = {
          RunInstances: 1,
          DescribeInstances: 10,
          DescribeInstanceStatus: 10,
          DescribeSubnets: 10,
        };
        world.plane.redeploy({
          HOLDFAST_EC2_CALLS: JSON.stringify({ ...calls, share: 0.003, instances: 0.005 }),
        });
        world.faults.add({ kind: 'launch-limit', burst: 4, perSecond: 0.005 });
        await world.commit(spreadCattle('web', 3));
        await world.until('the burst', () => world.members('web').length === 3);
        await world.commit(spreadCattle('api', 3));
        await world.commit(pets('db', ['10.0.1.20']));
        await world.until('the pet', () => world.members('db').length === 1, 20);
        const queued = await world.record('api');
        expect(queued).toMatchObject({ orders: [], launchCredit: { instances: 3 } });
        expect(queued.status.reasons.join()).toContain("queued under EC2's limit on launched instances");
        await world.advance(((queued.launchCredit?.from ?? 0) - world.now()) / 1000 - 1);
        expect((await world.record('api')).fence).toBe(queued.fence);
        await world.until('its turn', () => world.members('api').length > 0, 5);
        await world.settle('api');
        expect((await world.record('api')).launchCredit).toBeUndefined();
      },
    );
  });
