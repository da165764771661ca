import type { ShardCauseKind } from '../../lib/core/problem/cause.js';
import { editLists } from '../support/cluster-faults.js';
import { foundStore } from '../support/scenario/scenario-shards.js';
import { type LeaveCommand, shardedGroup } from '../support/sharded-store.js';
import type { World } from '../support/world.js';
import { ID, type Stories, start } from './story.js';

/** A member fails in a store whose shards have no replica. @returns the function that ends the fault. */
const fail = async (world: World, how: 'hang' | 'crash') => {
  const { store } = await foundStore(world, ID, {}, { copies: 1 });
  return store[how](store.at(32));
};

const scaleIn = async (world: World, copyMinutes: number, Leave: LeaveCommand = 'refuse') => {
  const { store, commit } = await foundStore(world, ID, { flavor: { Leave } }, { copyMinutes });
  await commit({ places: [31, 32, 33] });
  return store;
};

export const SHARD_STORIES: Stories<ShardCauseKind> = {
  'shard-unavailable': {
    begin: async (world) => {
      const store = editLists(world, (list) => ({ ...list, Complete: false }));
      await start(world, shardedGroup(ID));
      return { account: { store } };
    },
    staysConverged: true,
    steps: ['account store'],
  },
  'last-shard': [
    {
      begin: async (world) => ({ account: { instance: await fail(world, 'hang') } }),
      shows: /may have the last copy of a shard.*You lose the data that only it has/,
      steps: ['account instance'],
    },
    {
      begin: async (world) => {
        await fail(world, 'crash');
        return { mayLoseData: () => true };
      },
      steps: ['account instance', `group destroy-instance ${ID}`],
    },
  ],
  moving: {
    begin: async (world) => {
      await scaleIn(world, 4);
      return {};
    },
    shows: /has been moving its data away for \d+ minute/,
    omits: /destroy-instance|cannot be read/,
    isNotice: true,
    steps: ['wait'],
  },
  'move-slow': {
    begin: async (world) => {
      await scaleIn(world, 187);
      await world.advance(5.5 * 3_600);
      return {};
    },
    shows: /has been moving its data away for 36\d minutes/,
    omits: /destroy-instance/,
    steps: ['account store'],
  },
  'move-stuck': {
    begin: async (world) => {
      await scaleIn(world, 1, 'exit 1');
      return { edit: { 'Flavor.Properties.Leave': 'refuse' } };
    },
    shows: /Leave exited with 1; it stays until its Leave succeeds/,
    omits: /destroy-instance/,
    steps: ['account log', 'edit Flavor.Properties.Leave'],
  },
};
