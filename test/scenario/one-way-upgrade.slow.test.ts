import { describe, expect } from 'vitest';
import type { Json } from '../../lib/core/base/json.js';
import { ENVIRONMENT_VARIABLES } from '../../lib/core/deployment.js';
import { holdfast } from '../advice/operator.js';
import { scenario } from '../support/scenario/scenario.js';
import { idsOf } from '../support/scenario/scenario-clusters.js';
import { ALIAS, age, publish } from '../support/scenario/scenario-images.js';
import { cattle, PET_ADDRESSES, pets } from '../support/scenario/scenario-specs.js';
import { ada, eve, signedNow } from '../support/signed-plane.js';
import type { World } from '../support/world.js';

const ID = 'kv';
const [OLD, NEW] = ['ami-0001', 'ami-0002'];
const OPTIONS = { models: true, alone: true };

const group = (plugin: string, ImageId: string, OnFailure: string, more: Record<string, Json> = {}) => {
  const properties = { Updating: { OnFailure, HealthTimeout: '2m' }, Repair: { Grace: '2m' }, ...more };
  const rest = { plugin, flavor: { Cluster: ID }, run: { ImageId }, properties };
  return plugin === 'etcd' ? pets(ID, PET_ADDRESSES, rest) : cattle(ID, 3, rest);
};

/** The software of the last successor exits, and so does that of later instances of the `broken` images. */
const failAtLastMember = async (world: World, broken = [OLD]) => {
  const upgraded = () => world.members(ID).filter(({ imageId }) => imageId === NEW);
  await world.until('the last successor', () => upgraded().length === 3, 3_600);
  const known = world.books.all().length;
  const later = () => world.books.all().slice(known);
  world.before(() => {
    for (const [at, { id, imageId, state }] of world.books
      .all()
      .slice(known - 1)
      .entries())
      if (state === 'running' && (at === 0 || broken.includes(imageId))) world.software().kill(id);
  });
  return () => later().map(({ imageId }) => imageId);
};

const healed = async (world: World) => {
  await world.advance(60);
  const serving = () => idsOf(world, ID).filter((id) => world.software().serves(id));
  await world.until('three members', () => serving().length === 3, 1_800);
  await world.advance(180);
};

/** The first step of `status` is this command, and it replaces no member. */
const expectKeptBy = async (world: World, command: string) => {
  const ids = idsOf(world, ID);
  expect((await holdfast(world, 'status')).out.match(/1\. holdfast (.*)/)?.[1]).toBe(command);
  await holdfast(world, command);
  await world.settle(ID, 600);
  expect(idsOf(world, ID)).toEqual(ids);
};

describe.each([
  ['pause', `group resume ${ID}`],
  ['rollback', `group rollback ${ID} 2`],
])('an upgrade that fails at the last member, with OnFailure: %s,', (onFailure, command) => {
  const upgrade = async (world: World, plugin: string) => {
    for (const image of [OLD, NEW]) publish(world, image);
    await world.commit(group(plugin, OLD, onFailure));
    await world.settle(ID, 1_800);
    await world.commit(group(plugin, NEW, onFailure));
  };

  scenario(
    'heals managers from the revision that they run',
    async (world) => {
      await upgrade(world, 'swarm/manager');
      const launched = await failAtLastMember(world);
      await healed(world);
      expect(launched()).toEqual([OLD, NEW]);
      await expectKeptBy(world, command);
    },
    OPTIONS,
  );

  scenario(
    'alternates while both images fail',
    async (world) => {
      await upgrade(world, 'etcd');
      const broken = [OLD, NEW];
      const launched = await failAtLastMember(world, broken);
      await world.until('three launches', () => launched().length === 3, 1_800);
      broken.pop();
      await healed(world);
      expect(launched()).toEqual([OLD, NEW, OLD, NEW]);
      await expectKeptBy(world, command);
    },
    OPTIONS,
  );

  scenario(
    'heals if the image came from an alias',
    async (world) => {
      publish(world, OLD);
      await world.commit(group('etcd', ALIAS, onFailure, { Refresh: '30d' }));
      await world.settle(ID, 1_800);
      publish(world, NEW);
      await age(world, ID, 31);
      const launched = await failAtLastMember(world);
      await healed(world);
      expect(launched()).toEqual([OLD, NEW]);
      expect((await holdfast(world, 'status')).out).toContain(`1. holdfast ${command}`);
    },
    OPTIONS,
  );
});

describe('a paused upgrade whose last member has moved to a new subnet', () => {
  scenario(
    'retries the revision that the others run, with a back-off',
    async (world) => {
      const commit = (ImageId: string, last: string, Subnets = ['subnet-1', 'subnet-2']) =>
        world.commit(
          pets(ID, ['10.0.1.20', '10.0.2.20', last], {
            plugin: 'etcd',
            run: { ImageId, SubnetId: null },
            instance: { Subnets },
            properties: { Updating: { HealthTimeout: '2m' }, Repair: { Grace: '2m' } },
          }),
          { Confirm: true },
        );
      for (const image of [OLD, NEW]) publish(world, image);
      await commit(OLD, '10.0.2.21');
      await world.settle(ID, 1_800);
      await commit(NEW, '10.0.2.21');
      await world.advance(12);
      await commit(NEW, '10.0.3.20', ['subnet-1', 'subnet-2', 'subnet-3']);
      const broken = [NEW];
      const launched = await failAtLastMember(world, broken);
      expect(world.books.all().at(-1)?.subnet).toBe('subnet-3');
      await world.advance(1_800);
      // Each attempt lasts two minutes, so there is time for over ten.
      expect(launched().length).toBeLessThan(8);
      broken.pop();
      await healed(world);
      expect(new Set(launched())).toEqual(new Set([NEW]));
      await expectKeptBy(world, `group resume ${ID}`);
    },
    OPTIONS,
  );
});

describe('a withdrawn revision', () => {
  for (const [title, keys, second] of [
    ['heals its cluster while its signature counts', [ada, eve], NEW],
    ['is not launched after the removal of its key', [ada], OLD],
  ] as const)
    scenario(
      title,
      async (world) => {
        const trust = (...signers: (typeof ada)[]) =>
          world.plane.redeploy(
            {
              [ENVIRONMENT_VARIABLES.signers]: JSON.stringify({
                threshold: 1,
                keys: signers.map(({ line }) => line),
              }),
            },
            ['group-api', 'config-uploaded'],
          );
        const commit = (signer: typeof ada, image: string) =>
          world.api(
            'Group.CommitGroups',
            signedNow(world, [group('etcd', image, 'pause')], [signer], world.plane.stack),
          );
        for (const image of [OLD, NEW]) publish(world, image);
        trust(ada, eve);
        await commit(ada, OLD);
        await world.settle(ID, 1_800);
        await commit(eve, NEW);
        const launched = await failAtLastMember(world);
        trust(...keys);
        await world.api('Group.Rollback', { ID });
        await world.until('two launches', () => launched().length === 2, 1_800);
        expect(launched()).toEqual([OLD, second]);
        expect((await holdfast(world, 'status')).out.includes(`rollback ${ID} 2`)).toBe(second === NEW);
      },
      OPTIONS,
    );
});
