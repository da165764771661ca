import { describe, expect } from 'vitest';
import { refusal } from '../../lib/local/ec2/errors.js';
import { ID } from '../support/scenario/pet-data.js';
import { petStory } from '../support/scenario/scenario-snapshots.js';

const ROOT_ONLY = { volumes: {} };

describe('pets whose termination waits for a snapshot', () => {
  for (const [snapshotMinutes, limit] of [
    [1, 20],
    [5, 40],
  ] as const)
    petStory(`roll ten in ${limit} minutes if a snapshot takes ${snapshotMinutes}`, async (pets) => {
      const names = [...'abcdefghij'];
      await pets.start({ ...ROOT_ONLY, names });
      pets.world.faults.add({ kind: 'slow-snapshot', ms: snapshotMinutes * 60_000 });
      const since = pets.world.now();
      await pets.commit({ ...ROOT_ONLY, names, run: { ImageId: 'ami-0def' } });
      await pets.world.settle(ID, 3_600);
      expect((pets.world.now() - since) / 60_000).toBeLessThanOrEqual(limit);
      expect(pets.taken().filter((it) => it.startsWith('replacement'))).toHaveLength(20);
    });

  petStory('lose only seconds to a snapshot that another tool has just taken', async (pets) => {
    await pets.start(ROOT_ONLY);
    const calls: number[] = [];
    pets.world.before(({ operation }) => {
      if (operation === 'CreateSnapshots' && calls.push(pets.world.now()) === 1)
        throw refusal('SnapshotCreationPerVolumeRateExceeded', 'The maximum request rate has been exceeded.');
    });
    const id = pets.instance();
    pets.world.others.crash(id, 'system');
    await pets.replacementOf(id);
    const [first = 0, second = 0] = calls;
    // The pass that repeats the call first checks the failed pet's health.
    expect(second - first).toBeLessThan(30_000);
  });

  petStory(
    'are offered for replacement two minutes after a set hangs, behind the step to wait',
    async (pets) => {
      await pets.start(ROOT_ONLY);
      pets.world.faults.add({ kind: 'slow-snapshot', ms: 6 * 3_600_000 });
      pets.world.others.crash(pets.instance(), 'system');
      await pets.world.until('the set', () => pets.taken().includes('replacement:pending'), 600);
      await pets.minutes(2.2);
      expect((await pets.holdfast('status')).text).toMatch(
        /wait.*the snapshot is pending.*group destroy-instance/is,
      );
    },
  );
});
