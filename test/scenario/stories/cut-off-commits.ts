import { describe, expect } from 'vitest';
import { scenario } from '../../support/scenario/scenario.js';
import { cattle } from '../../support/scenario/scenario-specs.js';
import type { World } from '../../support/world.js';

/** The group API dies at the creation of this many groups. */
const cutOffAfter = (world: World, groups: number): void => {
  let creates = 0;
  world.before((call) => {
    if (call.function !== 'group-api' || call.operation !== 'PutItem') return;
    if (!JSON.stringify(call.input).includes('watched')) return;
    creates += 1;
    if (creates === groups) world.crash({ function: 'group-api', call: 1, when: 'before' });
  });
};

export const cutOffCommits = () =>
  describe('a commit of several groups', () => {
    scenario('it finishes an interrupted commit by itself, without a retry', async (world) => {
      const specs = Array.from({ length: 60 }, (_, index) => cattle(`g${index}`, index === 7 ? 1 : 0));
      cutOffAfter(world, 30);
      const asked = world.api('Group.CommitGroups', { Specs: specs, RequestId: 'all' });
      await expect(asked).rejects.toThrow('group-api failed');
      const written = (await world.plane.store.list()).length;
      expect(written).toBeGreaterThan(0);
      expect(written).toBeLessThan(60);
      await world.advance(180);
      expect(await world.plane.store.list()).toHaveLength(60);
      expect(await world.plane.store.openCommits()).toEqual([]);
      for (const { ID } of specs) expect((await world.record(ID)).history).toHaveLength(1);
      await world.settle('g7');
      const { Groups } = await world.api('Group.CommitGroups', { Specs: specs, RequestId: 'all' });
      expect(Groups.every(({ Changed }) => Changed)).toBe(true);
    });

    scenario('it keeps a group that was committed again after the interrupted commit', async (world) => {
      const ids = Array.from({ length: 60 }, (_, index) => `g${index}`);
      cutOffAfter(world, 10);
      const asked = world.api('Group.CommitGroups', { Specs: ids.map((id) => cattle(id, 0)) });
      await expect(asked).rejects.toThrow('group-api failed');
      const written = (await world.plane.store.list()).map(({ id }) => id);
      const theirs = ids.find((id) => !written.some((other) => other === id)) ?? '';
      await world.commit(cattle(theirs, 2));
      await world.advance(180);
      expect(await world.plane.store.list()).toHaveLength(60);
      expect(await world.record(theirs)).toMatchObject({ declared: 2, revision: 1 });
      await world.settle(theirs);
    });
  });
