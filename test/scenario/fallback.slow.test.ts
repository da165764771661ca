import { describe, expect, it, onTestFinished } from 'vitest';
import type { SpecDocument } from '../../lib/app/api-types.js';
import { ENVIRONMENT_VARIABLES } from '../../lib/core/deployment.js';
import { startLocalPlane } from '../support/local-plane.js';
import { scenario } from '../support/scenario/scenario.js';
import { AS_ON_AWS, BAD, release, running } from '../support/scenario/scenario-rollbacks.js';
import { cattle } from '../support/scenario/scenario-specs.js';
import { ada, eve, signedNow } from '../support/signed-plane.js';
import type { World } from '../support/world.js';

const ALONE = { alone: true };
const [OLD, NEW] = ['ami-0abc', 'ami-0def'];
const web = (ImageId: string, size: number, Updating = {}, id = 'web') =>
  cattle(id, size, { run: { ImageId }, properties: { Updating } });
const images = (world: World, id = 'web') =>
  world
    .members(id)
    .map(({ imageId }) => imageId)
    .sort();

/** The template gives the keys only to the functions that take documents. */
const commitAs = async (world: World, signer: typeof ada, ...specs: SpecDocument[]) => {
  world.plane.redeploy(
    { [ENVIRONMENT_VARIABLES.signers]: JSON.stringify({ threshold: 1, keys: [signer.line] }) },
    ['group-api', 'config-uploaded'],
  );
  const signed = signedNow(world, specs, [signer], world.plane.stack);
  return (await world.api('Group.CommitGroups', { ...signed, Confirm: true })).Groups[0]?.Plan;
};
const scale = (world: World, Size: number, ID = 'web') =>
  world.api('Group.SetSize', { ID, Size, Confirm: true });
const emptied = async (world: World, id = 'web') => {
  await commitAs(world, eve, web(OLD, 1, {}, id));
  await world.settle(id);
  await scale(world, 0, id);
  await world.settle(id);
};

describe('a revision that was signed with a removed key', () => {
  for (const [size, Strategy] of [
    [0, 'rolling'],
    [4, 'rolling'],
    [4, 'opportunistic'],
  ] as const)
    scenario(
      `is not launched for growth after a commit at size ${size}, ${Strategy}`,
      async (world) => {
        await emptied(world);
        expect(await commitAs(world, ada, web(NEW, size, { Strategy }))).toContain('does not grow from it');
        await scale(world, 4);
        await world.advance(20);
        expect(images(world)).toEqual([NEW]);
        await world.settle('web');
        expect(images(world)).toEqual(Array(4).fill(NEW));
      },
      ALONE,
    );

  scenario(
    'is not launched when reconcile completes an interrupted commit',
    async (world) => {
      await emptied(world);
      const stop = world.before(({ function: name, input }) => {
        if (name !== 'group-api' || !JSON.stringify(input).includes('fallbackLimit')) return;
        world.crash({ function: 'group-api', call: 1, when: 'before' });
      });
      await expect(commitAs(world, ada, web(NEW, 4), web(NEW, 0, {}, 'other'))).rejects.toThrow(
        'group-api failed',
      );
      stop();
      expect((await world.record('web')).declared).toBe(0);
      await world.until('it launches', () => images(world).length > 0);
      await world.advance(10);
      expect(images(world)).toEqual([NEW]);
      await world.settle('web');
    },
    ALONE,
  );

  for (const OnFailure of ['pause', 'rollback'])
    scenario(
      `still replaces the members that ran it, with OnFailure ${OnFailure}`,
      async (world) => {
        await commitAs(world, eve, web(OLD, 2));
        await world.settle('web');
        world.faults.add({ kind: 'launch-dies', code: 'Client.InternalError', times: 1 });
        await commitAs(world, ada, web(NEW, 2, { OnFailure }));
        await world.advance(600);
        for (const { id } of world.members('web')) world.others.terminate(id);
        await world.advance(900);
        expect(images(world)).toEqual([OLD, OLD]);
      },
      ALONE,
    );
});

for (const OnFailure of ['pause', 'rollback'])
  scenario(
    `a withdrawn release of a removed key stands in for its target only up to its limit, with OnFailure ${OnFailure}`,
    async (world) => {
      const spec = (image: string) => release(image, { Updating: { OnFailure } }, 3);
      const { ID } = spec(OLD);
      for (const image of [OLD, NEW]) {
        await commitAs(world, eve, spec(image));
        await world.settle(ID, 3_600);
      }
      await world.api('Group.Rollback', { ID });
      await world.advance(60);
      await commitAs(world, ada, spec(BAD));
      world.faults.add({ kind: 'no-capacity', instanceType: 't3.micro', forMs: 9_000_000 });
      await world.advance(900);
      expect(running(world, NEW)).toHaveLength(2);
      for (const id of running(world, NEW).slice(1)) world.others.terminate(id);
      await world.advance(600);
      expect(running(world, NEW)).toHaveLength(2);
      await scale(world, 6, ID);
      await world.advance(300);
      expect(running(world, NEW)).toHaveLength(2);
    },
    AS_ON_AWS,
  );

it("does not grow a team's group from a revision with another team's profile", async () => {
  const plane = await startLocalPlane({
    strict: false,
    teams: { web: { groups: ['web'], clusters: [], profiles: ['web'] } },
  });
  onTestFinished(() => plane.stop());
  const as = (Name: string, ImageId: string, size: number) => ({
    Spec: cattle('web', size, { run: { ImageId, IamInstanceProfile: { Name } } }),
    Confirm: true,
  });
  for (const size of [1, 0]) {
    await plane.api('Group.CommitGroup', as('db', OLD, size));
    await plane.clock.advance(180_000);
  }
  await plane.apiBy('team-web', 'Group.CommitGroup', as('web', NEW, 0));
  await plane.api('Group.SetSize', { ID: 'web', Size: 3 });
  await plane.clock.advance(20_000);
  expect(plane.members('web').map(({ imageId }) => imageId)).toEqual([NEW]);
});

describe('the plan', () => {
  scenario(
    'says that launches come from an older revision',
    async (world) => {
      await emptied(world);
      expect(await commitAs(world, eve, web(NEW, 0))).toContain('are launched from revision 1');
      await scale(world, 3);
      await world.advance(20);
      expect(images(world)).toEqual([OLD, OLD, NEW]);
      await world.settle('web');
    },
    ALONE,
  );

  scenario(
    "says that the fallback's image is gone, or that there is no fallback",
    async (world) => {
      await world.commit(web(OLD, 1));
      const plan = async () =>
        (await world.api('Group.CommitGroup', { Spec: web(NEW, 1), Pretend: true })).Plan;
      expect(await plan()).toContain('No fallback, because no earlier revision has converged');
      await world.settle('web');
      world.faults.add({ kind: 'deleted', id: OLD });
      expect(await plan()).toContain(`cannot use revision 1: image "${OLD}" does not exist`);
      await world.api('Group.Unwatch', { ID: 'web' });
      await world.advance(60);
      expect(await plan()).toContain('No fallback, because the group was unwatched');
    },
    ALONE,
  );
});
