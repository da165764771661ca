import { describe, expect } from 'vitest';
import { scenario } from '../support/scenario/scenario.js';
import { clusterOf, idsOf, leaderIn, told } from '../support/scenario/scenario-clusters.js';
import { alarmState } from '../support/scenario/scenario-rollouts.js';
import { PET_ADDRESSES, pets } from '../support/scenario/scenario-specs.js';
import type { World } from '../support/world.js';

const ID = 'kv';
const OPTIONS = { models: true, alone: true };

const formed = async (world: World): Promise<readonly string[]> => {
  await world.commit(pets(ID, PET_ADDRESSES, { plugin: 'etcd', flavor: {} }));
  await world.settle(ID);
  await world.advance(120);
  return idsOf(world, ID);
};

describe('a cluster that reports no quorum', () => {
  scenario.slow(
    'it has no event and no problem for an election, and launches nothing during it',
    async (world) => {
      await formed(world);
      world.others.terminate(leaderIn(clusterOf(world, 'etcd')));
      await world.until('a report', async () => (await world.record(ID)).status.noQuorumSince !== undefined);
      expect((await world.record(ID)).status.problems).toBeUndefined();
      expect(idsOf(world, ID)).toHaveLength(2);
      await world.settle(ID);
      expect(await told(world, ID, 'cluster.quorum-lost')).toEqual([]);
      expect(await told(world, ID, 'cluster.quorum-regained')).toEqual([]);
    },
    OPTIONS,
  );

  scenario(
    'it is recovered from its voter, and not from a member that never voted',
    async (world) => {
      const [voter = '', first = '', second = ''] = await formed(world);
      const learner = () => clusterOf(world, 'etcd').members.find(({ votes }) => !votes)?.instance ?? '';
      world.others.terminate(first);
      await world.until('a learner', () => learner() !== '');
      world.software().cutOff(second);
      await world.advance(310);
      expect((await world.api('Flavor.Healthy', { ID })).Survivors).toEqual(
        expect.arrayContaining([
          { ID: voter, Role: 'voter', Position: 'index=1 revision=1', Recommended: true },
          { ID: second, Role: 'unknown', Silent: true },
        ]),
      );
      const recover = (Instance: string) => world.api('Flavor.Recover', { ID, Instance, Confirm: ID });
      await expect(recover(learner())).rejects.toThrow('has never voted');
      expect((await recover(voter)).Reason).toContain(`${second} runs but cannot be reached`);
    },
    OPTIONS,
  );

  scenario(
    'it raises the alarm within two minutes of the first report',
    async (world) => {
      for (const id of (await formed(world)).slice(1)) world.software().cutOff(id);
      await world.until(
        'a report',
        async () => (await world.record(ID)).status.noQuorumSince !== undefined,
        135,
      );
      await world.advance(45);
      expect(await told(world, ID, 'cluster.quorum-lost')).toHaveLength(1);
      await world.advance(75);
      expect(alarmState(world, 'quorumslost')).toBe('ALARM');
    },
    OPTIONS,
  );
});
