import { ModifyInstanceAttributeCommand } from '@aws-sdk/client-ec2';
import { describe, expect } from 'vitest';
import { refusing } from '../../advice/story.js';
import { scenario } from '../../support/scenario/scenario.js';
import { idsOf, told } from '../../support/scenario/scenario-clusters.js';
import { converge, destroy } from '../../support/scenario/scenario-destroys.js';
import { pets } from '../../support/scenario/scenario-specs.js';
import type { World } from '../../support/world.js';

const ID = 'db';
const instance = { Volumes: { data: { Mount: '/data', Ebs: { VolumeSize: 20 } } } };
const spec = (ImageId = 'ami-0abc') =>
  pets(ID, ['a'], { instance, run: { ImageId }, properties: { Repair: { UnhealthyTimeout: '2m' } } });

const volumeOf = (world: World) => world.cloud.ec2.volumes()[0] ?? expect.fail('there is no volume');
const calls = (world: World) => world.seen.filter(({ operation }) => operation === 'ModifyInstanceAttribute');

/** A converged pet whose volume has just got the flag. */
const story = (title: string, play: (world: World, pet: string) => Promise<void>) =>
  scenario(
    title,
    async (world) => {
      const [pet = ''] = await converge(world, spec());
      await world.advance(360);
      world.others.deleteOnTermination(volumeOf(world).id);
      await play(world, pet);
    },
    { alone: true },
  );

const expectSuccessorHasVolume = async (world: World, pet: string) => {
  await world.until('the termination', () => !idsOf(world, ID).includes(pet), 1_200);
  await world.advance(30);
  await world.settle(ID, 900);
  expect(world.cloud.ec2.volumes()).toMatchObject([{ attachment: { instance: idsOf(world, ID)[0] } }]);
};

export const flaggedVolumes = () =>
  describe('a volume with DeleteOnTermination', () => {
    story(
      'loses the flag within two minutes, also in a freeze, and outlives a termination by a user',
      async (world, pet) => {
        await world.api('Group.Freeze', { ID, Reason: 'maintenance' });
        await world.advance(120);
        expect(await told(world, ID, 'volume.changed')).toEqual([
          expect.stringContaining('DeleteOnTermination is cleared'),
        ]);
        world.others.terminate(pet);
        await world.api('Group.Thaw', { ID });
        await expectSuccessorHasVolume(world, pet);
        expect(calls(world)).toHaveLength(1);
      },
    );

    story('outlives a rollout that begins at once, and blocks nothing', async (world, pet) => {
      await world.commit(spec('ami-0def'));
      await expectSuccessorHasVolume(world, pet);
      expect(await told(world, ID, 'instance.blocked')).toEqual([]);
    });

    story('outlives a destroy', async (world) => {
      await destroy(world, ID);
      expect(volumeOf(world).state).toBe('available');
    });

    story('holds a rollout while the call is throttled, and needs no operator', async (world, pet) => {
      const throttling = world.faults.add({ kind: 'throttle', operation: 'ModifyInstanceAttribute' });
      await world.commit(spec('ami-0def'));
      await world.advance(120);
      expect([idsOf(world, ID), await told(world, ID, 'instance.blocked')]).toEqual([[pet], []]);
      world.faults.remove(throttling);
      await expectSuccessorHasVolume(world, pet);
    });

    story(
      'holds a repair while the call is denied, until a user runs the step of status',
      async (world, pet) => {
        const allow = refusing(world, 'ModifyInstanceAttribute', 'UnauthorizedOperation');
        await world.advance(300);
        expect(JSON.stringify((await world.api('Group.List', {})).Fleet)).toContain(
          'ec2:ModifyInstanceAttribute',
        );
        world.others.impair(pet);
        await world.advance(900);
        expect(idsOf(world, ID)).toEqual([pet]);
        expect(await told(world, ID, 'instance.blocked')).toEqual([
          expect.stringContaining(`EC2 would delete ${volumeOf(world).id} with ${pet}`),
        ]);
        const state = JSON.stringify((await world.view(ID)).State);
        expect(state).toContain(
          `aws ec2 modify-instance-attribute --instance-id ${pet} --block-device-mappings 'DeviceName=/dev/sdp,Ebs={DeleteOnTermination=false}'`,
        );
        expect(state).not.toContain('disable-api-termination');
        allow();
        const BlockDeviceMappings = [{ DeviceName: '/dev/sdp', Ebs: { DeleteOnTermination: false } }];
        await Promise.all([
          world.cloud
            .clients('user')
            .ec2.send(new ModifyInstanceAttributeCommand({ InstanceId: pet, BlockDeviceMappings })),
          world.advance(1),
        ]);
        refusing(world, 'ModifyInstanceAttribute', 'UnauthorizedOperation');
        await expectSuccessorHasVolume(world, pet);
      },
    );

    story('keeps its pet if it has lost its tags too', async (world, pet) => {
      const { id, tags } = volumeOf(world);
      const allow = refusing(world, 'ModifyInstanceAttribute', 'UnauthorizedOperation');
      const { 'holdfast.volume': _, ...others } = tags;
      world.others.tagVolume(id, others);
      await world.advance(900);
      expect([(await world.record(ID)).orders, idsOf(world, ID)]).toEqual([[], [pet]]);
      await world.api('Group.Destroy', { ID });
      await world.advance(180);
      expect(idsOf(world, ID)).toEqual([pet]);
      allow();
      await destroy(world, ID);
      expect(volumeOf(world).state).toBe('available');
    });

    story('makes Instance.Destroy refuse the instance of an unwatched group', async (world, pet) => {
      const { tags } = world.members(ID)[0] ?? expect.fail('there is no pet');
      await world.api('Group.FreeGroup', { ID });
      await world.until('the unwatch', async () => (await world.record(ID)).watch === 'free', 600);
      world.others.tag(pet, tags);
      world.others.deleteOnTermination(volumeOf(world).id);
      await expect(world.api('Instance.Destroy', { IDs: [pet] })).rejects.toThrow(
        /EC2 would delete .* first run: aws ec2/,
      );
      world.others.untag(pet, ['holdfast.stack']);
    });
  });
