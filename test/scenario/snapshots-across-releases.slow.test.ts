import { expect } from 'vitest';
import { releasedCode } from '../support/released.js';
import { ID, onEc2 } from '../support/scenario/pet-data.js';
import { petStory } from '../support/scenario/scenario-snapshots.js';

for (const last of ['0.13.0', 'this release'])
  petStory(
    `a pet whose snapshots are denied stays through a rollback, and ${last} replaces it after its set`,
    async (pets) => {
      const { world } = pets;
      const previous = await releasedCode('0.13.0');
      const isWaiting = async () => {
        await pets.minutes(6);
        const { problems = [] } = (await world.record(ID)).status;
        expect([pets.instance(), JSON.stringify(problems)]).toEqual([
          id,
          expect.stringContaining('the last one failed: UnauthorizedOperation'),
        ]);
      };
      await pets.start({ volumes: {} });
      const id = pets.instance();
      let atTermination: readonly string[] = [];
      world.before(({ operation }) => {
        if (operation === 'TerminateInstances') atTermination = pets.taken();
      });
      world.faults.add(onEc2('deny', 'CreateSnapshots'));
      world.others.crash(id, 'system');
      await isWaiting();
      world.plane.deploy(previous);
      await isWaiting();
      if (last === 'this release') {
        world.plane.deploy();
        await isWaiting();
      }
      world.faults.clear();
      await pets.replacementOf(id);
      expect(atTermination).toContain('replacement:completed');
      world.plane.deploy();
      await world.settle(ID, 1_800);
      expect((await world.view(ID)).Snapshots?.Failure).toBeUndefined();
    },
    { allows: () => true },
  );
