import { describe, expect } from 'vitest';
import type { SpecDocument } from '../../../lib/app/api-types.js';
import type { Json } from '../../../lib/core/base/json.js';
import { scenario } from '../../support/scenario/scenario.js';
import {
  clusterOf,
  idsOf,
  instancesIn,
  told,
  watchMajority,
} from '../../support/scenario/scenario-clusters.js';
import { abandoning } from '../../support/scenario/scenario-losses.js';
import { PET_ADDRESSES, pets } from '../../support/scenario/scenario-specs.js';
import type { World } from '../../support/world.js';

/** A cluster whose members have their data on a volume, mounted there. */
interface Software {
  readonly name: string;
  readonly mount: string;
  readonly flavor?: Readonly<Record<string, Json>>;
}

const ID = 'members';

/** What holds of every cluster whose members come back with their disks. */
export const keptMembers = ({ name, mount, flavor = {} }: Software) => {
  const spec = (
    image = 'ami-0abc',
    hasDisks = true,
    slots: readonly string[] = PET_ADDRESSES,
  ): SpecDocument =>
    pets(ID, slots, {
      plugin: name,
      flavor,
      run: { ImageId: image },
      instance: hasDisks ? { Volumes: { data: { Mount: mount, Ebs: { VolumeSize: 20 } } } } : {},
      properties: { Repair: { Grace: '2m' } },
    });
  const truth = (world: World) => clusterOf(world, name);
  const names = (world: World) =>
    truth(world)
      .members.map((member) => member.name)
      .sort();
  const formed = async (world: World): Promise<readonly string[]> => {
    await world.commit(spec());
    await world.settle(ID, 3_600);
    await world.advance(180);
    return names(world);
  };
  const formats = (world: World) => world.cloud.ec2.volumes().map((volume) => volume.formats);

  describe(`members of ${name} that keep their disks`, () => {
    scenario(
      'they keep their identity through a rollout, one at a time, and never leave the member list',
      async (world) => {
        const members = await formed(world);
        const before = idsOf(world, ID);
        const wrong = watchMajority(world, name, PET_ADDRESSES.length);
        await world.commit(spec('ami-0def'));
        await world.settle(ID, 7_200);
        expect(idsOf(world, ID).filter((id) => before.includes(id))).toEqual([]);
        expect(instancesIn(truth(world))).toEqual(idsOf(world, ID));
        expect(names(world)).toEqual(members);
        expect(await told(world, ID, 'cluster.tidied')).toEqual([]);
        expect(formats(world)).toEqual([1, 1, 1]);
        expect(wrong).toEqual([]);
      },
      { models: true, alone: true },
    );

    scenario(
      'they shrink while a member that stays declared is down',
      async (world) => {
        await world.commit(spec('ami-0abc', true, [...PET_ADDRESSES, '10.0.1.24', '10.0.1.25']));
        await world.settle(ID, 3_600);
        await world.advance(180);
        world.others.shutDown(world.members(ID).find((it) => it.privateIp === PET_ADDRESSES[0])?.id ?? '');
        await world.advance(5);
        const wrong = watchMajority(world, name, PET_ADDRESSES.length);
        await world.commit(spec(), { Confirm: true });
        await world.settle(ID, 900);
        expect(instancesIn(truth(world))).toEqual(idsOf(world, ID));
        expect(wrong).toEqual([]);
      },
      { models: true, alone: true },
    );

    scenario(
      'a volume is no longer current when its member keeps running without it',
      async (world) => {
        await formed(world);
        const current = async () => ((await world.record(ID)).volumes ?? []).filter((it) => it.current);
        const [taken, ...others] = await current();
        expect(others).toHaveLength(2);
        world.others.detachVolume(taken?.id ?? '');
        await world.advance(110);
        expect(await current()).toEqual(others);
      },
      { models: true, alone: true },
    );

    scenario(
      'they bring their cluster back by themselves when all were terminated at once',
      async (world) => {
        const members = await formed(world);
        for (const id of idsOf(world, ID)) world.others.terminate(id);
        await world.advance(90);
        expect(idsOf(world, ID)).toHaveLength(3);
        await world.settle(ID, 300);
        expect(names(world)).toEqual(members);
        expect(world.software().clusters()).toHaveLength(1);
      },
      { models: true, alone: true },
    );

    scenario(
      'a member whose volume is given up leaves the list, and its successor joins as a new member',
      async (world) => {
        await formed(world);
        const [first = ''] = idsOf(world, ID);
        const volume = world.cloud.ec2.volumes().find(({ attachment }) => attachment?.instance === first);
        world.others.terminate(first);
        world.others.deleteVolume(volume?.id ?? '');
        await world.advance(600);
        // The successor waits for the volume, and gets no empty one without consent.
        expect(idsOf(world, ID)).toHaveLength(3);
        expect(world.cloud.ec2.volumes().filter(({ attachment }) => attachment)).toHaveLength(2);
        expect((await world.view(ID)).State).toMatchObject({
          Condition: 'blocked',
          Cause: expect.stringContaining(`holdfast volume forget ${ID} ${volume?.id}`),
        });
        await world.api('Volume.Forget', { ID, Volume: volume?.id ?? '' });
        await world.settle(ID, 3_600);
        expect(instancesIn(truth(world))).toEqual(idsOf(world, ID));
        expect(truth(world).members).toHaveLength(3);
      },
      { models: true, alone: true },
    );

    scenario(
      'a volume that replaces a given-up one is formatted, although its instance launches later',
      async (world) => {
        await formed(world);
        const [first = ''] = idsOf(world, ID);
        const volume = world.cloud.ec2.volumes().find(({ attachment }) => attachment?.instance === first);
        await world.api('Group.Freeze', { ID, Reason: 'a lost disk' });
        world.others.terminate(first);
        await world.advance(90);
        world.others.deleteVolume(volume?.id ?? '');
        await world.api('Volume.Forget', { ID, Volume: volume?.id ?? '' });
        world.faults.add({ kind: 'no-capacity', forMs: 60_000 });
        await world.api('Group.Thaw', { ID });
        await world.settle(ID, 900);
        expect(formats(world).at(-1)).toBe(1);
      },
      { models: true, alone: true },
    );

    scenario(
      'a running cluster gets disks in a rollout, and loses nothing in another that removes them',
      async (world) => {
        await world.commit(spec('ami-0abc', false));
        await world.settle(ID, 3_600);
        const wrong = watchMajority(world, name, PET_ADDRESSES.length);
        for (const hasDisks of [true, false, true]) {
          await world.commit(await abandoning(world, spec('ami-0abc', hasDisks)));
          await world.settle(ID, 7_200);
          await world.advance(180);
          expect(instancesIn(truth(world))).toEqual(idsOf(world, ID));
        }
        expect(world.software().clusters()).toHaveLength(1);
        expect(formats(world)).toEqual([1, 1, 1]);
        expect(wrong).toEqual([]);
      },
      { models: true, alone: true },
    );

    scenario(
      'a destroyed group comes back as the same cluster',
      async (world) => {
        const members = await formed(world);
        await world.api('Group.Destroy', { ID });
        await world.until(
          'it is destroyed',
          async () => (await world.record(ID)).watch === 'destroyed',
          3_600,
        );
        await world.commit(spec());
        await world.settle(ID, 3_600);
        expect(names(world)).toEqual(members);
      },
      { models: true, alone: true },
    );
  });
};
