import { CreateVolumeCommand } from '@aws-sdk/client-ec2';
import { describe, expect } from 'vitest';
import { volumeListText } from '../../../lib/cli/render/volumes.js';
import { scenario } from '../../support/scenario/scenario.js';
import { abandoning } from '../../support/scenario/scenario-losses.js';
import { PET_ADDRESSES, pets } from '../../support/scenario/scenario-specs.js';
import type { World } from '../../support/world.js';

const [A] = PET_ADDRESSES;
const instance = { Volumes: { data: { Mount: '/data', Ebs: { VolumeSize: 20 } } } };

/** A pet, and a restored snapshot of its volume that has the same tags. */
const withCopy = async (world: World, document = pets('db', [A], { instance })) => {
  await world.commit(document);
  await world.settle('db', 3600);
  await world.advance(360);
  const own =
    world.cloud.ec2.volumes().find(({ tags }) => tags['infrakit.logical_id'] === A) ??
    expect.fail('there is no volume');
  const Tags = Object.entries(own.tags).map(([Key, Value]) => ({ Key, Value }));
  const created = world.cloud.clients('user').ec2.send(
    new CreateVolumeCommand({
      SnapshotId: world.others.snapshotVolume(own.id),
      AvailabilityZone: own.zone,
      TagSpecifications: [{ ResourceType: 'volume', Tags }],
    }),
  );
  await world.advance(10);
  return { own, copy: (await created).VolumeId };
};

const inUse = (world: World) =>
  world.cloud.ec2.volumes().flatMap(({ id, state }) => (state === 'in-use' ? id : []));

export const volumeCopies = () =>
  describe('a copy that has the tags of a volume', () => {
    scenario(
      'does not start before the current members of a cluster whose paused release renames the volume',
      async (world) => {
        const etcd = (name: string, run = {}) => {
          const Volumes = { [name]: { Mount: '/var/lib/etcd', Ebs: { VolumeSize: 20 } } };
          return pets('db', PET_ADDRESSES, { plugin: 'etcd', flavor: {}, instance: { Volumes }, run });
        };
        const { own, copy } = await withCopy(world, etcd('data'));
        world.faults.add({ kind: 'no-capacity', instanceType: 't3.medium' });
        await world.commit(await abandoning(world, etcd('other', { InstanceType: 't3.medium' })));
        await world.advance(1500);
        await world.api('Group.Freeze', { ID: 'db', Reason: 'restoring' });
        for (const { id } of world.members('db')) world.others.terminate(id);
        world.others.deleteVolume(own.id);
        await world.advance(120);
        await world.api('Volume.Forget', { ID: 'db', Volume: own.id });
        await world.api('Group.Thaw', { ID: 'db' });
        await world.advance(1200);
        expect((await world.record('db')).status.healthy).toBe(2);
        expect(inUse(world)).not.toContain(copy);
      },
      { alone: true, models: true },
    );

    scenario(
      'is marked in the list, and the pet returns on the recorded volume',
      async (world) => {
        const { own, copy } = await withCopy(world);
        const { Volumes } = await world.api('Volume.List', {});
        expect(Volumes.filter(({ CopyOf }) => CopyOf)).toMatchObject([{ ID: copy, CopyOf: own.id }]);
        expect(volumeListText(Volumes, { paint: (_, text) => text, width: 200 })).toMatch(
          new RegExp(`${copy}.* copy\\s+has the tags of ${own.id}`),
        );
        world.others.terminate(world.members('db')[0]?.id ?? '');
        await world.advance(30);
        await world.settle('db', 600);
        expect(inUse(world)).toEqual([own.id]);
      },
      { alone: true },
    );

    for (const when of ['runs', 'is terminated'])
      scenario(
        `is not used when the recorded volume loses its tag while the pet ${when}: the first step restores the tag`,
        async (world) => {
          const { own } = await withCopy(world);
          const { 'holdfast.volume': _, ...others } = own.tags;
          world.others.tagVolume(own.id, others);
          if (when === 'runs')
            await world.commit(pets('db', [A], { instance, properties: { Tags: { a: 'b' } } }));
          else world.others.terminate(world.members('db')[0]?.id ?? '');
          await world.advance(120);
          const [problem] = (await world.view('db')).State?.Problems ?? [];
          const tags = `Key=infrakit.logical_id,Value=${A} Key=holdfast.volume,Value=data`;
          expect(problem?.Steps?.[0]?.Command).toMatch(
            new RegExp(`create-tags --resources ${own.id} .* ${tags}$`),
          );
          world.others.tagVolume(own.id, own.tags);
          await world.settle('db', 600);
          expect(inUse(world)).toEqual([own.id]);
        },
        { alone: true },
      );
  });
