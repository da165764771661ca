import { describe, expect } from 'vitest';
import type { SpecDocument } from '../../lib/app/api-types.js';
import { holdfast } from '../advice/operator.js';
import { ALIAS, publish } from '../scenario/stories/refresh.js';
import { scenario } from '../support/scenario/scenario.js';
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
      await world.upload('groups/web.json', JSON.stringify(tagged), { holdfast: 'strict' });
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

  for (const image of ['ami-0def', ALIAS])
    scenario(
      `conflicts if it rolls out a stopped release of ${image}, and not if it corrects it`,
      async (world) => {
        publish(world, 'ami-0abc');
        await merge(world, web(ALIAS));
        publish(world, 'ami-0def');
        await send(world, image === ALIAS ? 'restart web --yes' : 'commit - --changed', web(image));
        await world.until('a canary', () => world.members('web').some((it) => it.imageId === 'ami-0def'));
        await operate(world, 'group stop-update web');
        expect(await merge(world, web(image, SCRIPT))).toMatchObject(
          refused(/stop-update.*group resume web/),
        );
        expect(await plan(world, web(image, TAG))).toMatchObject(PASSES);
        expect(await plan(world, web('ami-0111', SCRIPT))).toMatchObject(PASSES);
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
