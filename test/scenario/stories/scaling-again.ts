import { describe, expect } from 'vitest';
import { fillQueue } from '../../../lib/local/sqs/fill-queue.js';
import { queueUrl } from '../../../lib/local/sqs/local-sqs.js';
import { scenario } from '../../support/scenario/scenario.js';
import { cattle } from '../../support/scenario/scenario-specs.js';
import type { World } from '../../support/world.js';

const ID = 'web';
const Scaling = {
  Min: 1,
  Max: 4,
  Track: [{ Queue: queueUrl('jobs'), PerInstance: 100 }],
  ScaleIn: { After: '10m' },
};
const web = (size: number) => cattle(ID, size, { properties: { Scaling } });

const until = (world: World, watch: string) =>
  world.until(watch, async () => (await world.record(ID)).watch === watch, 600);

export const scalingAgain = () =>
  describe('scaling after a pause', () => {
    scenario(
      'it does not count unwatched time towards a scale-in',
      async (world) => {
        world.cloud.createQueue('jobs');
        await world.commit(web(3));
        await world.settle(ID);
        await world.api('Group.Unwatch', { ID });
        await until(world, 'free');
        await world.advance(900);
        await world.commit(web(3));
        await world.advance(540);
        expect(world.members(ID)).toHaveLength(3);
        await world.until('one is left', () => world.members(ID).length === 1, 600);
        await world.settle(ID);
      },
      { alone: true },
    );

    scenario(
      'it starts at its declared size after a group with its ID was destroyed while large and held',
      async (world) => {
        world.cloud.createQueue('jobs');
        fillQueue(world.cloud.sqs, 'jobs', 300);
        await world.commit(web(1));
        await world.settle(ID);
        await world.api('Group.SetSize', { ID, Size: 4, For: '1h' });
        await world.settle(ID);
        await world.api('Group.Destroy', { ID });
        await until(world, 'destroyed');
        fillQueue(world.cloud.sqs, 'jobs', 0);
        expect((await world.commit(web(1))).Plan).toContain('Managing 1 instance');
        await world.advance(60);
        expect(world.members(ID)).toHaveLength(1);
        await world.settle(ID);
      },
      { alone: true },
    );
  });
