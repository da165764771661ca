import { describe, expect } from 'vitest';
import type { SpecDocument } from '../../lib/app/api-types.js';
import { holdfast } from '../advice/operator.js';
import { scenario } from '../support/scenario/scenario.js';
import { ALIAS, publish } from '../support/scenario/scenario-images.js';
import { cattle } from '../support/scenario/scenario-specs.js';
import { stackResource } from '../support/scenario/scenario-stack.js';
import type { World } from '../support/world.js';

const ALONE = { alone: true, cloud: { pages: 'real' } } as const;
const TAG = { Tags: { team: 'shop' } };
const ALLOW = { Allow: ['overwrite'] };
const SCRIPT = { Flavor: { Plugin: 'vanilla', Properties: { Init: ['#!/bin/sh', 'true'] } } };
const PASSES = { exitCode: 0, out: expect.not.stringContaining('conflict') };

const web = (ImageId: string, properties = {}) => cattle('web', 2, { run: { ImageId }, properties });
const send = (world: World, line: string, spec: SpecDocument) =>
  holdfast(world, `group ${line}`, { stdin: JSON.stringify(spec) });
const plan = (world: World, spec: SpecDocument, flags = '--strict') =>
  send(world, `diff - --changed ${flags}`, spec);
const merge = (world: World, spec: SpecDocument) =>
  send(world, 'commit - --changed --strict --wait --timeout 30m', spec);
const refused = (why: RegExp) => ({ exitCode: 1, err: expect.stringMatching(why) });
const warned = (why: RegExp) => ({ exitCode: 0, out: expect.stringMatching(why) });
const operate = async (world: World, line: string) => {
  const { exitCode, err } = await holdfast(world, line);
  expect(exitCode, err).toBe(0);
  await world.advance(400);
};

describe('a changed file', () => {
  scenario(
    'conflicts with an unwatch, and only warns after a destroy',
    async (world) => {
      await merge(world, web('ami-0abc'));
      await operate(world, 'group unwatch web');
      const tagged = web('ami-0abc', TAG);
      expect(await merge(world, tagged)).toMatchObject(refused(/unwatch.*holdfast group watch web/));
      await world.upload('groups/web.json', JSON.stringify(tagged));
      await world.advance(60);
      expect((await world.view('web')).Watch).toBe('free');
      expect(await plan(world, tagged, '--markdown')).toMatchObject(warned(/Undoes the unwatch/));
      expect(await plan(world, web('ami-0abc', ALLOW))).toMatchObject(warned(/Allow accepts/));
      await operate(world, 'group watch web');
      expect(await merge(world, tagged)).toMatchObject(PASSES);
      await operate(world, 'group destroy web --yes');
      expect(await merge(world, web('ami-0def'))).toMatchObject(warned(/was destroyed/));
    },
    ALONE,
  );

  scenario(
    "takes over a group that a stack's Delete has unwatched",
    async (world) => {
      const resource = stackResource(world, 'Shop/Web', web('ami-0abc'), { OnDelete: 'free', Wait: 'true' });
      await resource('Create');
      await resource('Delete');
      await world.advance(400);
      expect(await merge(world, web('ami-0abc', TAG))).toMatchObject(PASSES);
    },
    ALONE,
  );

  for (const image of ['ami-0222', ALIAS])
    scenario(
      `conflicts if it rolls out a stopped release of ${image}, and not if it corrects it`,
      async (world) => {
        await merge(world, web(ALIAS));
        publish(world, 'ami-0222');
        await send(world, image === ALIAS ? 'restart web --yes' : 'commit - --changed', web(image));
        await world.until('a canary', () => world.members('web').some((it) => it.imageId === 'ami-0222'));
        await operate(world, 'group stop-update web');
        expect(await merge(world, web(image, SCRIPT))).toMatchObject(
          refused(/stop-update.*take that change back(?!.*resume)/),
        );
        expect(await plan(world, web(image, TAG))).toMatchObject(PASSES);
        expect(await plan(world, web('ami-0abc', SCRIPT))).toMatchObject(PASSES);
        await holdfast(world, 'group resume web');
        expect(await merge(world, web(image, SCRIPT))).toMatchObject(PASSES);
      },
      ALONE,
    );

  scenario(
    'conflicts with a restored spec, until a file has followed it',
    async (world) => {
      await merge(world, web('ami-0abc'));
      await world.loseTable();
      await operate(world, 'freeze --reason restore');
      await world.api('Group.CommitGroups', { Specs: [web('ami-0abc'), cattle('idle', 0)] });
      await world.commit(cattle('fresh', 0));
      await operate(world, 'thaw');
      expect(await merge(world, web('ami-0def'))).toMatchObject(refused(/restored spec.*ImageId.*ami-0abc/));
      expect(await plan(world, cattle('idle', 2))).toMatchObject(refused(/restored spec.*Size/));
      expect(await plan(world, cattle('fresh', 2))).toMatchObject(PASSES);
      expect(await merge(world, web('ami-0abc'))).toMatchObject(PASSES);
      expect(await merge(world, web('ami-0def'))).toMatchObject(PASSES);
    },
    ALONE,
  );

  scenario(
    "states a conflict once in a pull request's plan",
    async (world) => {
      await merge(world, web('ami-0abc'));
      await merge(world, web('ami-0def'));
      await operate(world, 'group rollback web');
      for (const flags of ['--strict --markdown', '--markdown']) {
        const { out } = await plan(world, web('ami-0def', TAG), flags);
        expect(out.match(/Undoes.*/g)).toEqual([expect.stringMatching(/ImageId.*config of revision 2/)]);
      }
    },
    ALONE,
  );
});

describe('an automatic rollback', () => {
  const auto = (image: string, more = {}) =>
    web(image, { Updating: { OnFailure: 'rollback', HealthTimeout: '4m' }, ...more });
  const reaches = (world: World, status: string) =>
    world.until(status, async () => (await world.record('web')).rollout?.status === status, 1800);
  /** Fails the rollout that launches the next instance. */
  const failNext = async (world: World) => {
    const booting = () => world.members('web').find((it) => it.state === 'running' && it.launchedAt >= since);
    const since = world.now() - 1000;
    await world.until('a new instance', () => booting() !== undefined);
    world.others.impair(booting()?.id ?? '');
  };
  const exitCodes = async (world: World) => {
    await world.advance(30);
    return [(await holdfast(world, 'status')).exitCode, (await holdfast(world, 'group wait web')).exitCode];
  };
  const ROUTES = {
    merge,
    commit: (world: World, spec: SpecDocument) => world.commit(spec),
    upload: (world: World, spec: SpecDocument) => world.upload('groups/web.json', JSON.stringify(spec)),
  };

  for (const [route, apply] of Object.entries(ROUTES))
    scenario(
      `is acknowledged by the ${route} of a revert, and not of an unchanged file`,
      async (world) => {
        await apply(world, auto(ALIAS));
        await world.advance(400);
        await apply(world, auto('ami-0bad'));
        await reaches(world, 'rolled-back');
        expect(await exitCodes(world)).toEqual([6, 3]);
        await apply(world, auto(ALIAS));
        expect(await exitCodes(world)).toEqual([0, 0]);
        if (route !== 'commit')
          expect(await plan(world, auto('ami-0bad'))).toMatchObject(refused(/automatic rollback/));

        publish(world, 'ami-0222');
        await holdfast(world, 'group restart web --yes');
        await failNext(world);
        await reaches(world, 'rolled-back');
        await apply(world, auto(ALIAS));
        expect(await exitCodes(world)).toEqual([6, 3]);
      },
      ALONE,
    );

  scenario(
    'is acknowledged while it runs, and still fails the wait of its release',
    async (world) => {
      await merge(world, auto('ami-0abc'));
      await world.commit(auto('ami-0bad'));
      const waited = await holdfast(world, 'group wait web --timeout 30m', {
        onSleep: async () => {
          await world.advance(10);
          if ((await world.record('web')).revision === 3) await world.commit(auto('ami-0abc', TAG));
        },
      });
      expect(waited.exitCode).toBe(3);
      expect(await exitCodes(world)).toEqual([0, 0]);
    },
    ALONE,
  );

  scenario(
    'ends without a resume if it fails and repairs complete it',
    async (world) => {
      await merge(world, auto('ami-0abc'));
      await world.commit(auto('ami-0bad'));
      await reaches(world, 'rolling-back');
      await failNext(world);
      await reaches(world, 'failed');
      await reaches(world, 'rolled-back');
      await world.advance(60);
      expect(await world.view('web')).toMatchObject({
        Converged: true,
        State: { Problems: [{ Name: 'rolled back' }] },
      });
    },
    ALONE,
  );
});
