import { describe, expect } from 'vitest';
import { ID, onEc2, type Pets, TWO_VOLUMES } from '../support/scenario/pet-data.js';
import { petStory } from '../support/scenario/scenario-snapshots.js';

const loseInstance = async (pets: Pets, id = pets.instance()) => {
  pets.world.faults.add({ kind: 'no-capacity', zone: 'eu-west-1a' });
  pets.world.others.terminate(id);
  await pets.minutes(1);
};

const manualOf = (pets: Pets) => pets.taken().filter((it) => it.startsWith('manual'));

describe('a pet without an instance', () => {
  petStory('gets one set by itself, which moves its last writes to another zone', async (pets) => {
    const declared = { volumes: TWO_VOLUMES, subnets: ['subnet-1', 'subnet-2'] };
    await pets.start(declared);
    pets.write('last');
    await loseInstance(pets);
    await pets.minutes(12);
    expect(pets.taken().slice(2)).toEqual(['replacement:completed', 'replacement:completed']);
    const restored = await pets.holdfast(
      `volume restore ${ID} ${pets.snapshots()[2]?.id} --zone eu-west-1b --yes`,
    );
    expect([restored.exitCode, pets.served()], restored.text).toEqual([0, ['last', 'last']]);
  });

  petStory('gets no such set in an ordinary replacement', async (pets) => {
    await pets.start();
    const id = pets.instance();
    pets.world.others.terminate(id);
    await pets.replacementOf(id);
    await pets.minutes(5);
    expect(pets.taken().filter((it) => it.startsWith('replacement'))).toEqual([]);
  });

  petStory('is part of a manual snapshot, also if an answer is lost between its volumes', async (pets) => {
    await pets.start({
      names: ['a', 'b'],
      volumes: TWO_VOLUMES,
      properties: { Backup: { Snapshots: false } },
    });
    await loseInstance(pets);
    pets.world.faults.add({ ...onEc2('answer-lost', 'CreateSnapshot'), times: 1 });
    const { exitCode, text } = await pets.holdfast(`volume snapshot ${ID}`);
    expect([exitCode, manualOf(pets).length], text).toEqual([0, 4]);
    expect(text.match(/same set/g)).toHaveLength(2);
  });

  petStory(
    'fails the command by name if it has no volume either, after the others have theirs',
    async (pets) => {
      await pets.start({ names: ['a', 'b'], volumes: {} });
      const lost = pets.running().find(({ tags }) => tags['infrakit.logical_id'] === 'b');
      await loseInstance(pets, lost?.id);
      const { exitCode, text } = await pets.holdfast(`volume snapshot ${ID}`);
      expect([exitCode, manualOf(pets)]).toEqual([1, ['manual:completed']]);
      expect(text).toContain(
        'no snapshot was taken of b: it had neither an instance nor a volume; 1 other pet has one',
      );
    },
  );
});

describe('volume snapshot', () => {
  for (const kind of ['answer-lost', 'throttle'] as const)
    petStory(`succeeds with exactly one set after the fault ${kind}`, async (pets) => {
      await pets.start();
      pets.world.faults.add({ ...onEc2(kind, 'CreateSnapshots'), times: 1 });
      const { exitCode, text } = await pets.holdfast(`volume snapshot ${ID}`);
      expect([exitCode, manualOf(pets)], text).toEqual([0, ['manual:completed']]);
    });
});
