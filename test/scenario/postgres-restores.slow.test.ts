import { describe, expect } from 'vitest';
import type { JsonObject } from '../../lib/core/base/json.js';
import { holdfast } from '../advice/operator.js';
import { changeOutputs } from '../support/change-outputs.js';
import { postgresGroup } from '../support/postgres-group.js';
import { scenario } from '../support/scenario/scenario.js';
import { stackResource } from '../support/scenario/scenario-stack.js';
import type { World } from '../support/world.js';

const ID = 'copy';
const REFUSAL = 'would restore nothing';

const copy = (Restore?: JsonObject, volume = 'data', properties: JsonObject = {}) =>
  postgresGroup(ID, {
    first: 41,
    volume,
    flavor: Restore ? { Restore } : {},
    properties: { Allocation: { LogicalIDs: ['10.0.1.41'] }, ...properties },
  });
const create = async (world: World, spec: ReturnType<typeof copy>) => {
  await world.commit(spec, { Confirm: true });
  await world.settle(spec.ID, 3_600);
};
const destroy = async (world: World) => {
  await world.api('Group.Destroy', { ID });
  await world.until('the destroy', async () => (await world.record(ID)).watch === 'destroyed', 900);
};
const source = async (world: World) => (await world.view(ID)).RestoredFrom;

/** Starts with an archive, and two times that it can restore. */
type Times = Record<'early' | 'late', { From: string; Time: string }>;
const story = (title: string, play: (world: World, times: Times) => Promise<void>) =>
  scenario(
    title,
    async (world) => {
      await create(world, postgresGroup('db', { properties: { Allocation: { LogicalIDs: ['10.0.1.31'] } } }));
      await world.advance(400);
      const { URL: From = '', At: Time = '' } = (await world.view('db')).Backup?.Newest ?? {};
      const late = { From, Time: new Date(Date.parse(Time) + 1_000).toISOString() };
      await play(world, { early: { From, Time }, late });
    },
    { models: true, alone: true },
  );

describe('a Restore for a destroyed group whose volumes have data', () => {
  story('fails a deployment with another time, whose rollback succeeds', async (world, { early, late }) => {
    const send = stackResource(world, 'Db/Copy', copy(late));
    await send('Create');
    await world.settle(ID, 3_600);
    await destroy(world);
    expect(await send('Update', { spec: copy(early) })).toMatchObject({
      Status: 'FAILED',
      Reason: expect.stringContaining(REFUSAL),
    });
    expect(await send('Update', { spec: copy(late), rollsBack: true })).toMatchObject({ Status: 'SUCCESS' });
    expect(await send('Update', { spec: copy(early, 'again') })).toMatchObject({ Status: 'SUCCESS' });
    await world.settle(ID, 3_600);
    expect(await source(world)).toEqual(early);

    await destroy(world);
    await expect(world.commit(copy(early, 'data')), 'the volumes of the other time').rejects.toThrow(REFUSAL);
    await create(world, copy(undefined, 'data'));
    expect(await source(world)).toBeUndefined();
  });

  story('is accepted if it created the group, however long ago', async (world, { early, late }) => {
    await world.commit(copy(early));
    expect(await source(world)).toEqual({ ...early, Pending: true });
    await world.settle(ID, 3_600);
    for (let minutes = 13; minutes < 30; minutes++)
      await world.commit(copy(late, 'data', { Repair: { Grace: `${minutes}m` } }));
    await destroy(world);
    await expect(world.commit(copy(late)), 'the running group has ignored it').rejects.toThrow(REFUSAL);
    await create(world, copy(early));
    await create(world, copy());
    await world.advance(400);
    const { out } = await holdfast(world, `group describe ${ID}`);
    expect(out).toMatch(/^ {2}restored from the archive shop-backups\/\S+\/db-\w+, as of 2026-\S+ \S+ UTC$/m);
    expect(out.match(/s3:\/\/.*/g)).toEqual([(await world.view(ID)).Backup?.Newest?.URL]);
  });

  story('is refused without Time and Backup, as a repeated drill', async (world, { early: { From } }) => {
    await create(world, copy({ From }, 'data', { Backup: null }));
    await destroy(world);
    await expect(world.commit(copy({ From }, 'data', { Backup: null }))).rejects.toThrow(REFUSAL);
    await create(world, copy({ From }));
    expect(await source(world)).toEqual({ From });
  });

  story('is accepted, and named as the source, once they are deleted', async (world, { early, late }) => {
    await create(world, copy(early));
    await destroy(world);
    const Volume = (await world.record(ID)).volumes?.[0]?.id ?? '';
    world.cloud.ec2.others.deleteVolume(Volume);
    await world.advance(360);
    await world.commit(copy(late));
    await world.advance(60);
    await world.api('Volume.Forget', { ID, Volume });
    await world.settle(ID, 3_600);
    expect(await source(world)).toEqual(late);
  });

  story('is accepted if an earlier release has created the group with it', async (world, { early, late }) => {
    await create(world, copy(early));
    await create(world, copy(late));
    await destroy(world);
    const { id, intent } = await world.record(ID);
    await world.plane.store.command(id, { restoredFrom: undefined }, { intent });
    expect((await world.record(ID)).restoredFrom).toBeUndefined();
    await expect(world.commit(copy(late))).rejects.toThrow(REFUSAL);
    await create(world, copy(early));
  });
});

story(
  'a restore that runs out of space names VolumeSize, and its steps lead to the data',
  async (world, { early }) => {
    // The model's restore fails for a time before the archive.
    const end = changeOutputs(world, /look/, (output) =>
      output.stdout.includes('cannot restore')
        ? { ...output, stderr: `holdfast: disk too-small /data\n${output.stderr}` }
        : output,
    );
    await world.commit(copy({ ...early, Time: '2020-01-01T00:00:00Z' }));
    await world.advance(1_800);
    expect((await holdfast(world, 'status')).out.replace(/\s+/g, ' ')).toMatch(
      /ran out of space at \/data.*group destroy copy.*raise Instance.Properties.Volumes.data.Ebs.VolumeSize/,
    );
    end();
    await destroy(world);
    await create(world, copy(early));
    expect(await source(world)).toMatchObject({ From: early.From });
  },
);
