import { CreateVolumeCommand } from '@aws-sdk/client-ec2';
import { describe, expect } from 'vitest';
import { ID } from '../support/scenario/pet-data.js';
import { petStory } from '../support/scenario/scenario-snapshots.js';

const LARGE = {
  kind: 'foreign-resources',
  snapshots: 50_000,
  volumes: 20_000,
  instances: 20_000,
  pageMs: 1_500,
} as const;

describe('an earlier listing of a large account', () => {
  petStory('does not hide a volume that a user has since tagged for a new pet', async (pets) => {
    const { world } = pets;
    await pets.start({ names: ['a'] });
    world.faults.add(LARGE);
    await pets.commit({ names: ['a', 'b'] });
    await world.until('b', () => pets.inUse().length === 2, 900);
    const tags = {
      'holdfast.stack': 'holdfast-a',
      'infrakit.group': ID,
      'infrakit.logical_id': 'c',
      'holdfast.volume': 'data',
    };
    const Tags = Object.entries(tags).map(([Key, Value]) => ({ Key, Value }));
    const { VolumeId } = await world.cloud.clients('user').ec2.send(
      new CreateVolumeCommand({
        AvailabilityZone: 'eu-west-1a',
        Size: 20,
        VolumeType: 'gp3',
        TagSpecifications: [{ ResourceType: 'volume', Tags }],
      }),
    );
    await pets.commit({ names: ['a', 'b', 'c'] });
    await world.until('c', () => pets.inUse().length === 3, 900);
    expect([pets.inUse().at(-1)?.id, world.cloud.ec2.volumes().length]).toEqual([VolumeId, 3]);
  });

  petStory('does not let a user forget the volume that a new pet has just got', async (pets) => {
    await pets.start({ names: ['a'] });
    pets.world.faults.add(LARGE);
    await pets.commit({ names: ['a', 'b'] });
    await pets.world.until('b', () => pets.inUse().length === 2, 900);
    const Volume = pets.inUse()[1]?.id ?? '';
    await expect(pets.world.api('Volume.Forget', { ID, Volume })).rejects.toThrow('is there');
  });

  petStory('does not hide the manual sets that were taken since', async (pets) => {
    await pets.start();
    pets.world.faults.add(LARGE);
    await pets.holdfast(`volume snapshots ${ID}`);
    await pets.holdfast(`volume snapshot ${ID}`);
    await pets.holdfast(`volume snapshot ${ID}`);
    expect((await pets.holdfast(`volume snapshots ${ID}`)).text.match(/manual/g)).toHaveLength(2);
  });
});
