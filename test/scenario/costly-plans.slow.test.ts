import { CreateVolumeCommand } from '@aws-sdk/client-ec2';
import { describe, expect } from 'vitest';
import type { Json } from '../../lib/core/base/json.js';
import { scenario } from '../support/scenario/scenario.js';
import { abandoning } from '../support/scenario/scenario-losses.js';
import { cattle, PET_ADDRESSES, pets } from '../support/scenario/scenario-specs.js';
import type { World } from '../support/world.js';

type Fields = Readonly<Record<string, Json>>;

const ALONE = { alone: true };
const volume = (Ebs: Fields, name = 'data') => ({ Volumes: { [name]: { Mount: '/var/lib/etcd', Ebs } } });
const db = (Ebs: Fields, name?: string) => pets('db', ['a', 'b', 'c'], { instance: volume(Ebs, name) });
const LARGER = { InstanceType: 't3.large' };

const settled = async (world: World, spec: ReturnType<typeof pets>) => {
  await world.commit(spec);
  await world.settle(spec.ID);
};
const planOf = async (world: World, spec: ReturnType<typeof pets>) =>
  (await world.api('Group.CommitGroup', { Spec: spec, Pretend: true })).Plan;

describe('the plan of a commit', () => {
  scenario(
    'prices larger volumes without their tagged copies, and says that growth is final',
    async (world) => {
      await settled(world, db({ VolumeSize: 200 }));
      const [own] = world.cloud.ec2.volumes();
      const Tags = Object.entries(own?.tags ?? {}).map(([Key, Value]) => ({ Key, Value }));
      await world.cloud.clients('user').ec2.send(
        new CreateVolumeCommand({
          AvailabilityZone: 'eu-west-1b',
          Size: 200,
          TagSpecifications: [{ ResourceType: 'volume', Tags }],
        }),
      );
      await world.advance(10);
      expect(await planOf(world, db({ VolumeSize: 4000 }))).toContain(
        'Enlarging 3 volumes "data" from 200 to 4000 GiB, which cannot be undone: about $960.00 a month instead of $48.00',
      );
      const renamed = await planOf(world, await abandoning(world, db({ VolumeSize: 200 }, 'other')));
      expect(renamed).toContain('3 volumes stay with the data, for about $48.00');
      expect(renamed).not.toContain('peers');
      await expect(world.commit(db({ VolumeSize: 20 }))).rejects.toThrow(/only grow$/m);
      expect(await planOf(world, db({ VolumeSize: 200 }))).toBe('Noop');
    },
    ALONE,
  );

  scenario(
    'names a lower throughput',
    async (world) => {
      const gp3 = (more: Fields = {}) => db({ VolumeSize: 400, ...more });
      await settled(world, gp3({ VolumeType: 'gp2' }));
      const line =
        'throughput of 3 volumes "data" from 250 to 125 MiB/s; to keep it, set Ebs.Throughput to 250';
      expect(await planOf(world, gp3())).toContain(line);
      expect(await planOf(world, gp3({ Throughput: 250 }))).not.toContain('Lowers');
      await settled(world, gp3({ Throughput: 250 }));
      await world.advance(60);
      expect(await planOf(world, gp3())).toContain(line);
    },
    ALONE,
  );

  scenario(
    "names a cluster's way to smaller volumes",
    async (world) => {
      const kv = (VolumeSize: number, { name = 'data' } = {}) =>
        pets('kv', PET_ADDRESSES, {
          plugin: 'etcd',
          instance: volume({ VolumeSize }, name),
        });
      await settled(world, kv(200));
      await expect(world.commit(kv(20))).rejects.toThrow('only grow. To get smaller ones, rename "data"');
      await expect(world.commit(kv(20, { name: 'small' }))).rejects.toThrow(
        "each copies the cluster's data from its peers",
      );
    },
    { ...ALONE, models: true },
  );

  scenario(
    'says that a single pet behind a load balancer is down during its drain',
    async (world) => {
      const instance = { TargetGroupARNs: [world.cloud.elb.createTargetGroup({ name: 'app' })] };
      for (const [spec, isSaid] of [
        [(run = {}) => pets('one', ['a'], { instance, run }), true],
        [(run = {}) => pets('two', ['a', 'b'], { instance, run }), false],
        [(run = {}) => pets('plain', ['a'], { run }), false],
        [(run = {}) => cattle('web', 1, { instance, run }), false],
      ] as const) {
        await settled(world, spec());
        expect((await planOf(world, spec(LARGER))).includes('down for its whole drain')).toBe(isSaid);
      }
    },
    ALONE,
  );
});
