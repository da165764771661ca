import { describe, expect } from 'vitest';
import { scenario } from '../support/scenario/scenario.js';
import { abandoning } from '../support/scenario/scenario-losses.js';
import { pets } from '../support/scenario/scenario-specs.js';
import type { World } from '../support/world.js';

const ALONE = { alone: true };
const db = ({
  SubnetId = 'subnet-1',
  InstanceType = 't3.small',
  ImageId = 'ami-0abc',
  name = 'data',
  ids = ['a'],
} = {}) =>
  pets('db', ids, {
    run: { SubnetId, InstanceType, ImageId },
    instance: { Volumes: { [name]: { Mount: '/data', Ebs: { VolumeSize: 10 } } } },
    properties: { Updating: { HealthTimeout: '5m', OnFailure: 'rollback' } },
  });

const started = async (world: World, spec = db()) => {
  await world.commit(spec);
  await world.settle('db');
};
const rolloutOf = async (world: World) => (await world.record('db')).rollout;
const pet = (world: World, id: string) =>
  world.members('db').find(({ tags }) => tags['infrakit.logical_id'] === id);

describe('a pet with a volume', () => {
  scenario(
    'it is not moved away from its volume, or given an empty one without a request',
    async (world) => {
      await started(world);
      await expect(world.commit(db({ SubnetId: 'subnet-2' }), { Confirm: true })).rejects.toThrow(
        /a could not be launched again: its volume "data" \(vol-\w+\) is in eu-west-1a, and its subnets are only in eu-west-1b/,
      );
      const renamed = db({ name: 'store' });
      await expect(world.commit(renamed)).rejects.toThrow(
        '/data will be empty on a: "store" is a new volume',
      );
      await world.upload('groups/db.json', JSON.stringify(renamed));
      await world.advance(10);
      expect(JSON.stringify(await world.result('groups/db.json'))).toContain('/data will be empty on a');
      expect((await world.record('db')).revision).toBe(1);
      await world.commit(await abandoning(world, renamed));
      await world.settle('db');
      expect((await world.commit(await abandoning(world, db()))).Plan).toContain('Adopting 1 volume');
      await world.settle('db');
    },
    ALONE,
  );

  scenario.slow(
    'it returns with its old type when the new one has no capacity, and the rollout pauses',
    async (world) => {
      await started(world);
      const full = world.faults.add({ kind: 'no-capacity', instanceType: 't3.large' });
      const { Plan } = await world.commit(db({ InstanceType: 't3.large' }));
      expect(Plan).toContain('older software can start on a volume that the new one has written');
      await world.advance(280);
      expect(world.members('db')).toEqual([]);
      await world.until('it is back', async () => (await world.record('db')).status.healthy === 1, 600);
      expect(await rolloutOf(world)).toMatchObject({ status: 'paused', failures: 0 });
      expect((await rolloutOf(world))?.reason).toContain(
        'insufficient capacity), and returns with revision 1',
      );
      expect((await world.events('db')).map(({ event }) => event)).toContain('rollout.paused');
      expect(world.cloud.ec2.volumes()).toMatchObject([
        { attachment: { instance: pet(world, 'a')?.id }, formats: 1 },
      ]);
      world.faults.remove(full);
      await world.api('Group.Resume', { ID: 'db' });
      await world.settle('db');
      expect(await rolloutOf(world)).toMatchObject({ status: 'succeeded', to: 2 });
    },
    ALONE,
  );

  scenario.slow(
    'it returns with the revision that it last ran, though that never converged',
    async (world) => {
      const ids = ['a', 'b'];
      const document = (Properties: ReturnType<typeof db>['Properties']) => ({
        ID: 'db',
        Properties: {
          ...Object(Properties),
          Updating: { HealthTimeout: '5m', Checkpoints: [{ At: '50%', Wait: 'approval' }] },
        },
      });
      await started(world, db({ ids }));
      await world.commit(document(db({ ids, ImageId: 'ami-0def' }).Properties));
      await world.until('one is replaced', async () => (await rolloutOf(world))?.awaitsApproval === true);
      const { configHash: second } = await world.record('db');
      const onSecond = () =>
        world.members('db').filter(({ tags }) => tags['infrakit.config.hash'] === second);
      const [before] = onSecond();
      const slot = before?.tags['infrakit.logical_id'] ?? '';
      world.faults.add({ kind: 'no-capacity', instanceType: 't3.large' });
      // The other pet is protected, so the rollout begins with this one.
      const Instance = world.members('db').find(({ id }) => id !== before?.id)?.id ?? '';
      await world.api('Group.SetAside', { ID: 'db', Instance, As: 'protected', Reason: 'busy' });
      await world.commit(db({ ids, ImageId: 'ami-0def', InstanceType: 't3.large' }));
      await world.until('it is back', () => ![undefined, before?.id].includes(pet(world, slot)?.id));
      expect(onSecond().map(({ tags }) => tags['infrakit.logical_id'])).toEqual([slot]);
      await world.until('it is healthy', async () => (await world.record('db')).status.healthy === 2);
      expect(await rolloutOf(world)).toMatchObject({ status: 'paused', to: 3, failures: 0 });
    },
    ALONE,
  );
});
