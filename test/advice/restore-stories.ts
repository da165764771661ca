import { expect } from 'vitest';
import type { RestoreCauseKind } from '../../lib/core/problem/cause.js';
import { onEc2, petDocument } from '../support/scenario/pet-data.js';
import type { World } from '../support/world.js';
import { fault, ID, type Stories } from './story.js';

const group = { ...petDocument(), ID };

const restore = async (world: World) => {
  await world.advance(180);
  const { Sets } = await world.api('Volume.Snapshots', { ID });
  await world.api('Volume.Restore', { ID, From: [Sets[0]?.Snapshots[0]?.ID ?? ''] });
};

export const RESTORE_STORIES: Stories<RestoreCauseKind> = {
  'restore-open': {
    group,
    begin: async (world) => {
      const passes = fault(world, onEc2('throttle', 'CreateVolume'));
      await restore(world);
      return { passes };
    },
    isNotice: true,
    shows: /waits for its volumes.* volume restore app vol-\w+ cancels the restore/,
    steps: ['wait'],
  },
  'restored-pet-starting': {
    group,
    begin: async (world) => {
      await restore(world);
      return {};
    },
    isNotice: true,
    shows: 'is not healthy yet',
    steps: ['wait'],
  },
  'restore-failed': {
    group,
    begin: async (world) => {
      world.faults.add({ ...onEc2('deny', 'CreateVolume'), times: 1 });
      await restore(world);
      return { mayLoseData: () => true };
    },
    staysConverged: true,
    shows: /has failed: .*main has its data as before/,
    steps: [expect.stringMatching(/^volume restore app snap-\w+ --pet main$/)],
  },
};
