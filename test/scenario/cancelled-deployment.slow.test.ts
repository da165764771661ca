import { describe, expect, it } from 'vitest';
import { looksLikeGeneratedPhysicalId } from '../../lib/app/group-resource.js';
import { scenario } from '../support/scenario/scenario.js';
import { cattle } from '../support/scenario/scenario-specs.js';
import { stackResource } from '../support/scenario/scenario-stack.js';
import type { World } from '../support/world.js';

const ALONE = { alone: true, cloud: { pages: 'real' } } as const;
const POINTS = ['before it starts', 'before its commit', 'in its wait'] as const;
const WAIT = { Wait: 'true' };
const BACK = { rollsBack: true };
const WEB = cattle('web', 1);
const NEXT = cattle('web', 1, { run: { ImageId: 'ami-0def' } });

const imagesLater = async (world: World, group = 'web') => {
  await world.advance(300);
  return world.members(group).map(({ imageId }) => imageId);
};

for (const cancelled of POINTS)
  describe(`a request that is cancelled ${cancelled}`, () => {
    for (const stack of [BACK, { status: 'DELETE_IN_PROGRESS' }])
      scenario(
        `leaves no new group, and the next deployment owns its own ${stack === BACK ? 'after a rollback' : 'after a deletion'}`,
        async (world) => {
          const web = stackResource(world, 'Shop/Web', WEB, WAIT);
          const { PhysicalResourceId } = await web('Create', { cancelled });
          await world.advance(20);
          expect(await web('Delete', stack)).toMatchObject({ Status: 'SUCCESS', PhysicalResourceId });
          expect(world.members('web')).toEqual([]);
          await web.goOn();
          expect(await imagesLater(world)).toEqual([]);
          expect(await web('Create')).toMatchObject({ Status: 'SUCCESS', PhysicalResourceId: 'web' });
          await web('Delete');
          expect(world.members('web')).toEqual([]);
        },
        ALONE,
      );

    scenario(
      'hands a moved group back',
      async (world) => {
        const old = stackResource(world, 'Shop/Web', WEB, WAIT);
        const moved = stackResource(world, 'Shop/Moved', NEXT, WAIT);
        await old('Create');
        await moved('Create', { cancelled });
        expect(await moved('Delete', BACK)).toMatchObject({ Status: 'SUCCESS' });
        await moved.goOn();
        expect(await imagesLater(world)).toEqual(['ami-0abc']);
        await old('Delete');
        expect(world.members('web')).toEqual([]);
      },
      ALONE,
    );

    for (const owner of ['a user', 'an identical retained resource', 'an identical retained takeover'])
      scenario(
        `keeps the group of ${owner}`,
        async (world) => {
          if (owner.endsWith('takeover')) await world.commit(cattle('web', 0));
          if (owner === 'a user') await world.commit(WEB);
          else await stackResource(world, 'Shop/Web', WEB, WAIT)('Create');
          await world.settle('web');
          const web = stackResource(world, 'Shop/Web', WEB, WAIT);
          await web('Create', { cancelled });
          await web('Delete', BACK);
          await web.goOn();
          await web('Delete', BACK);
          expect(await imagesLater(world)).toEqual(['ami-0abc']);
          expect(world.books.all()).toHaveLength(1);
        },
        ALONE,
      );

    for (const spec of [NEXT, cattle('renamed', 1)])
      scenario(
        `undoes an Update to group ${spec.ID}`,
        async (world) => {
          const web = stackResource(world, 'Shop/Web', WEB, WAIT);
          await web('Create');
          await web('Update', { spec, cancelled });
          expect(await web('Update', { spec: WEB, ...BACK })).toMatchObject({
            Status: 'SUCCESS',
            PhysicalResourceId: 'web',
          });
          await web.goOn();
          expect(await imagesLater(world)).toEqual(['ami-0abc']);
          expect(world.members('renamed')).toEqual([]);
        },
        ALONE,
      );
  });

describe("the rollback of a change of the group's ID", () => {
  scenario(
    'keeps a group that an earlier change has retained',
    async (world) => {
      const web = stackResource(world, 'Shop/Web', WEB, WAIT);
      const spec = cattle('renamed', 1);
      await web('Create');
      await web('Update', { spec });
      await web('Update', { spec: WEB, cancelled: 'before it starts' });
      await web('Update', { spec, ...BACK });
      expect(await imagesLater(world)).toEqual(['ami-0abc']);
    },
    ALONE,
  );

  for (const [id, address] of [
    ['shop-web-green', 'Shop/web'],
    ['shop-web-production', 'Shop/web1A2B3C4D'],
  ] as const)
    scenario(
      `deletes by the physical ID ${id}, which resembles an invented one for ${address}`,
      async (world) => {
        const spec = cattle('shop-web-blue', 1);
        const web = stackResource(world, address, spec, WAIT);
        await web('Create');
        await web('Update', { spec: cattle(id, 1) });
        await web('Delete', { spec, ...BACK });
        expect(await imagesLater(world, spec.ID)).toEqual(['ami-0abc']);
        expect(world.members(id)).toEqual([]);
      },
      ALONE,
    );
});

describe('a cancelled Create', () => {
  it('is recognized by a long ID whose parts are shortened', () => {
    const address = 'ShopProductionFrankfurtApplication swarmWorkersfrontendGroup1A2B3C4D';
    expect(
      looksLikeGeneratedPhysicalId(
        address,
        'ShopProductionFrankfurtAp-swarmWorkersfrontendGrou-1K7Q2ZP0XW3MB',
      ),
    ).toBe(true);
  });

  scenario(
    "destroys a group of the last hour if the deployment's start is unknown",
    async (world) => {
      const web = stackResource(world, 'Shop/Web', WEB, WAIT);
      await web('Create', { cancelled: 'in its wait' });
      await web('Delete', { ...BACK, isUndated: true });
      expect(await imagesLater(world)).toEqual([]);
    },
    ALONE,
  );

  scenario(
    "keeps and reports an older group if the deployment's start is unknown",
    async (world) => {
      const web = stackResource(world, 'Shop/Web', WEB, WAIT);
      await web('Create', { cancelled: 'in its wait' });
      await world.advance(3_660);
      expect(await web('Delete', { ...BACK, isUndated: true })).toMatchObject({ Status: 'SUCCESS' });
      expect(await imagesLater(world)).toEqual(['ami-0abc']);
      expect(JSON.stringify((await world.view('web')).State)).toContain('left running');
    },
    ALONE,
  );

  scenario(
    'unwatches its group each time, if that is its removal policy',
    async (world) => {
      const web = stackResource(world, 'Shop/Web', WEB, { ...WAIT, OnDelete: 'free' });
      for (const _ of ['first', 'second']) {
        await web('Create', { cancelled: 'in its wait' });
        await world.advance(20);
        await web('Delete', BACK);
        expect(await web('Delete', BACK)).toMatchObject({ Status: 'SUCCESS' });
        await web.goOn();
        expect(await imagesLater(world)).toEqual(['ami-0abc']);
        expect((await world.view('web')).Watch).toBe('free');
      }
    },
    ALONE,
  );

  scenario(
    'keeps the group of a later Create that has succeeded',
    async (world) => {
      const first = stackResource(world, 'Shop/Web', WEB, WAIT);
      await first('Create', { cancelled: 'before it starts' });
      await stackResource(world, 'Shop/Web', WEB, WAIT)('Create');
      await first('Delete', { status: 'UPDATE_COMPLETE_CLEANUP_IN_PROGRESS' });
      expect(await imagesLater(world)).toEqual(['ami-0abc']);
    },
    ALONE,
  );

  scenario(
    "does not withdraw the next deployment's takeover when its wait times out",
    async (world) => {
      const old = stackResource(world, 'Shop/Web', WEB, WAIT);
      const moved = stackResource(world, 'Shop/Moved', NEXT, WAIT);
      await old('Create');
      await moved('Create', { cancelled: 'in its wait', timeoutSeconds: 15 });
      await moved('Delete', BACK);
      await stackResource(world, 'Shop/Moved', NEXT)('Create');
      await moved.goOn();
      await old('Delete');
      expect(await imagesLater(world)).toEqual(['ami-0def']);
    },
    ALONE,
  );
});
