import { describe, expect } from 'vitest';
import type { SpecDocument } from '../../lib/app/api-types.js';
import { groupId } from '../../lib/core/base/ids.js';
import { holdfast } from '../advice/operator.js';
import { scenario } from '../support/scenario/scenario.js';
import { cattle, pets } from '../support/scenario/scenario-specs.js';
import type { World } from '../support/world.js';

const KEY = 'groups/web.json';
const OVERWRITE = { Allow: ['overwrite'] };

const story = (title: string, play: (world: World) => Promise<void>) =>
  scenario(title, play, { alone: true, cloud: { pages: 'real' } });

const web = (ImageId = 'ami-0abc', properties = {}) => cattle('web', 1, { run: { ImageId }, properties });
const images = (world: World) => world.members('web').map(({ imageId }) => imageId);

const upload = async (world: World, spec: SpecDocument, metadata?: Record<string, string>) => {
  await world.upload(KEY, JSON.stringify(spec), metadata);
  await world.advance(400);
  return world.result(KEY);
};

const operate = async (world: World, line: string, spec?: SpecDocument) => {
  const { exitCode, err } = await holdfast(world, line, { stdin: JSON.stringify(spec ?? {}) });
  expect(exitCode, err).toBe(0);
  await world.advance(400);
};

const COMMITTED = { outcome: 'committed' };
const ignored = (why: RegExp) => ({ outcome: 'ignored', issues: [expect.stringMatching(why)] });

describe('an unchanged upload', () => {
  story("keeps an operator's edit, and its result and event say how to apply the file", async (world) => {
    await upload(world, web());
    await operate(world, 'group commit -', web('ami-0def'));
    expect(await upload(world, web())).toMatchObject(ignored(/ImageId.*add "Allow": \["overwrite"\]$/));
    expect(images(world)).toEqual(['ami-0def']);
    const { Events } = await world.api('Group.Events', { ID: 'config-files' });
    expect(Events.at(-1)).toMatchObject({
      Event: 'upload.ignored',
      Reason: expect.stringContaining('overwrite'),
    });
    expect(await upload(world, web('ami-0abc', { Alarm: true }))).toMatchObject({ outcome: 'refused' });
    expect(await upload(world, web('ami-0abc', OVERWRITE))).toMatchObject(COMMITTED);
    expect(images(world)).toEqual(['ami-0abc']);
  });

  story('keeps an unwatch and a destroy, also with a leftover Allow', async (world) => {
    const file = web('ami-0abc', OVERWRITE);
    await upload(world, file);
    await operate(world, 'group unwatch web');
    expect(await upload(world, file)).toMatchObject(ignored(/is unwatched.*change any value/));
    await operate(world, 'group watch web');
    await operate(world, 'group destroy web --yes');
    expect([await upload(world, file), images(world)]).toMatchObject([ignored(/is destroyed/), []]);
    expect(await upload(world, web('ami-0abc', { ...OVERWRITE, Tags: { a: 'b' } }))).toMatchObject(COMMITTED);
    expect(images(world)).toEqual(['ami-0abc']);
  });

  story('is committed after a scale, whatever its metadata says', async (world) => {
    await upload(world, web());
    await operate(world, 'group scale web 2');
    expect(await upload(world, web(), { holdfast: 'lax' })).toMatchObject(COMMITTED);
    expect(await upload(world, web('ami-0def'))).toMatchObject(COMMITTED);
    await world.settle('web', 1800);
    expect(images(world)).toEqual(['ami-0def', 'ami-0def']);
  });

  story(
    'is ignored after an exchange of pets, and not after a shrink or a change of Allow',
    async (world) => {
      const named = (ids: string[], properties = {}) =>
        pets('web', ids, { properties: { Backup: { Snapshots: false }, ...properties } });
      const file = named(['a', 'b']);
      await upload(world, file);
      await operate(world, 'group commit -', named(['a'], { Allow: ['shrink'] }));
      expect(await upload(world, file)).toMatchObject(COMMITTED);
      await operate(world, 'group commit -', named(['a', 'c']));
      expect(await upload(world, file)).toMatchObject(ignored(/upload it first with the LogicalIDs/));
      for (const next of [named(['a', 'c']), file]) await upload(world, next);
      expect((await world.view('web')).LogicalIDs).toEqual(['a', 'b']);
    },
  );

  story('keeps an automatic rollback, which a revert and a fix follow', async (world) => {
    const release = web('ami-0bad', { Updating: { HealthTimeout: '2m', OnFailure: 'rollback' } });
    await upload(world, web());
    await upload(world, release);
    await world.advance(600);
    expect(await upload(world, release)).toMatchObject(ignored(/ImageId/));
    for (const image of ['ami-0abc', 'ami-0def'])
      expect(await upload(world, web(image))).toMatchObject(COMMITTED);
    expect(images(world)).toEqual(['ami-0def']);
  });

  story('keeps an edit that has followed a plain upload of an earlier release', async (world) => {
    await upload(world, web());
    const { intent } = await world.record('web');
    await world.plane.store.command(groupId('web'), { applied: undefined }, { intent });
    await operate(world, 'group commit -', web('ami-0def'));
    expect((await world.record('web')).applied).toBeUndefined();
    expect([await upload(world, web()), images(world)]).toMatchObject([ignored(/ImageId/), ['ami-0def']]);
  });
});
