import { describe, expect } from 'vitest';
import { leaderGroup } from '../support/leader-group.js';
import { scenario } from '../support/scenario/scenario.js';
import { ALIAS, publish } from '../support/scenario/scenario-images.js';
import { NEW, OLD, running } from '../support/scenario/scenario-rollbacks.js';
import { ID } from '../support/scenario/scenario-rollouts.js';
import { startSite } from '../support/scenario/scenario-site.js';
import { pets } from '../support/scenario/scenario-specs.js';
import type { World } from '../support/world.js';

const OPTIONS = { alone: true };
const THREE = ['a', 'b', 'c'];

const freezeAt = async (world: World, image: string) => {
  await world.until('a successor', () => running(world, image).length > 0);
  await world.api('Group.Freeze', { ID, Reason: 'incident' });
};

describe('a freeze while the successor of a pet boots', () => {
  scenario(
    'keeps a new release out while the others serve, until the thaw',
    async (world) => {
      const site = await startSite(world, THREE);
      await site.commit(NEW);
      await freezeAt(world, NEW);
      await world.advance(1_200);
      expect(site.serving()).toEqual([OLD, OLD]);
      await world.api('Group.Thaw', { ID });
      await world.settle(ID, 1_800);
      expect([site.serving(), world.books.all().length]).toEqual([[NEW, NEW, NEW], 6]);
    },
    OPTIONS,
  );

  scenario(
    'keeps out the new image of a restart, which has a converged config hash',
    async (world) => {
      const site = await startSite(world, THREE, { run: { ImageId: ALIAS } });
      const before = site.serving();
      publish(world, 'ami-0001');
      await site.holdfast(`group restart ${ID} --yes`);
      await freezeAt(world, 'ami-0001');
      await world.advance(480);
      expect(site.serving()).toEqual(before.slice(1));
    },
    OPTIONS,
  );

  scenario(
    'lets the release in when the other pet fails',
    async (world) => {
      const site = await startSite(world, ['a', 'b']);
      await site.commit(NEW);
      await freezeAt(world, NEW);
      await world.advance(1_200);
      expect(site.serving()).toEqual([OLD]);
      site.fails = (_, image) => image === OLD;
      await world.advance(240);
      expect(site.serving()).toEqual([NEW]);
    },
    OPTIONS,
  );

  scenario(
    'keeps out an only pet while another group serves in its target group',
    async (world) => {
      const { elb } = world.cloud;
      const arn = elb.createTargetGroup({ name: ID, deregistrationDelaySeconds: 0 });
      const commit = (id: string, ImageId: string) =>
        world.commit(pets(id, [id], { run: { ImageId }, instance: { TargetGroupARNs: [arn] } }));
      const isRegistered = () => elb.targets(arn).some(({ id }) => id === running(world, NEW)[0]);
      for (const id of [ID, 'other']) {
        await commit(id, OLD);
        await world.settle(id);
      }
      await commit(ID, NEW);
      await freezeAt(world, NEW);
      await world.advance(600);
      expect(isRegistered()).toBe(false);
      for (const { id } of world.members('other')) elb.setTarget(arn, id, 'HTTP 500');
      await world.until('it is registered', isRegistered, 120);
    },
    OPTIONS,
  );

  scenario(
    'lets in an only pet that boots for five minutes',
    async (world) => {
      const site = await startSite(world, ['a']);
      world.faults.add({ kind: 'slow-boot', ms: 300_000 });
      await site.commit(NEW);
      await freezeAt(world, NEW);
      await world.advance(600);
      expect(site.serving()).toEqual([NEW]);
    },
    { ...OPTIONS, models: true },
  );

  scenario(
    "lets in a rollback's target",
    async (world) => {
      const site = await startSite(world, THREE);
      await site.commit(NEW);
      await world.settle(ID, 1_800);
      await world.api('Group.Rollback', { ID });
      await freezeAt(world, OLD);
      await world.advance(300);
      expect(site.serving()).toEqual([OLD, NEW, NEW]);
    },
    OPTIONS,
  );

  scenario(
    'registers a replica, which may become the leader',
    async (world) => {
      const { elb } = world.cloud;
      const arn = elb.createTargetGroup({ name: ID, deregistrationDelaySeconds: 0 });
      const commit = (ImageId: string) =>
        world.commit(
          leaderGroup(ID, { volumes: true, run: { ImageId }, instance: { TargetGroupARNs: [arn] } }),
        );
      await commit(OLD);
      await world.settle(ID, 1_800);
      await commit(NEW);
      await freezeAt(world, NEW);
      await world.advance(480);
      expect(elb.targets(arn).map(({ id }) => id)).toContain(running(world, NEW)[0]);
    },
    { ...OPTIONS, models: true },
  );
});
