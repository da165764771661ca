import { describe, expect } from 'vitest';
import { holdfast } from '../advice/operator.js';
import { scenario } from '../support/scenario/scenario.js';
import { cattle } from '../support/scenario/scenario-specs.js';
import { ONLY_UNCHECKED } from '../support/status-text.js';
import type { World } from '../support/world.js';

const KEY = 'groups/web.json';
const VALID = JSON.stringify(cattle('web', 0));
const INVALID = JSON.stringify(cattle('web', -1));

const alone = (title: string, play: (world: World) => Promise<void>) =>
  scenario(title, play, { alone: true });

const upload = async (world: World, text: string, key = KEY) => {
  await world.upload(key, text);
  await world.advance(10);
};

const uploadLate = async (world: World, text: string) => {
  const late = world.faults.add({ kind: 'events', how: 'late', ms: 30_000, detailType: 'Object Created' });
  await world.upload(KEY, text);
  world.faults.remove(late);
};

const remove = async (world: World) => {
  await world.removeUpload(KEY);
  await world.advance(60);
};

const entries = async (world: World) =>
  ((await world.api('Group.List', {})).Fleet ?? [])
    .filter(({ Name }) => Name.startsWith('upload'))
    .map(({ Name, Cause }) => `${Name}: ${Cause}`);

describe('status', () => {
  alone('lists a refused file until it is corrected or deleted', async (world) => {
    await upload(world, INVALID);
    await world.advance(1800);
    expect(await holdfast(world, 'status')).toMatchObject({
      exitCode: 6,
      out: expect.stringMatching(/upload refused \(warning\) since .*groups\/web.json:1:.*Size/s),
    });
    await upload(world, VALID);
    expect(await entries(world)).toEqual([]);
    await upload(world, INVALID);
    await upload(world, '{');
    expect(await entries(world)).toEqual([expect.not.stringContaining('Size')]);
    await remove(world);
    expect((await holdfast(world, 'status')).out).toContain('All is well');
  });

  alone('lists each refused proposal as a notice', async (world) => {
    for (const key of ['proposed/a.json', 'proposed/b.json']) await upload(world, INVALID, key);
    const { exitCode, out } = await holdfast(world, 'status');
    expect([exitCode, out.match(/upload refused/g)?.length]).toEqual([0, 2]);
  });

  alone('counts only the newest version of a file, in any order of events', async (world) => {
    for (const [older, newer, outcome] of [
      [VALID, INVALID, 'refused'],
      [INVALID, VALID, 'committed'],
    ] as const) {
      await uploadLate(world, older);
      await upload(world, newer);
      await world.advance(60);
      expect(await world.result(KEY)).toMatchObject({ outcome });
      expect(await entries(world)).toHaveLength(Number(outcome === 'refused'));
    }
    await uploadLate(world, INVALID);
    await remove(world);
    expect(await entries(world)).toEqual([]);
  });

  alone("lists an unreadable file with S3's words", async (world) => {
    world.faults.add({ kind: 'deny', service: 'S3', operation: 'GetObject' });
    await upload(world, VALID);
    world.faults.clear();
    const denial = expect.stringMatching(/cannot read the file: AccessDenied.*not authorized/);
    expect(await entries(world)).toEqual([denial]);
    expect(await world.result(KEY)).toMatchObject({ outcome: 'refused', issues: [denial] });
  });

  scenario(
    'lists an upload that keeps failing, which gets its result after the last attempt',
    async (world) => {
      world.before((call) => {
        if (call.function === 'config-uploaded' && call.operation === 'GetObject') throw new Error('broken');
      });
      await upload(world, VALID);
      expect(await world.result(KEY)).toBeUndefined();
      await world.advance(600);
      expect(await entries(world)).toEqual([`upload failed: ${KEY}: Error: broken`]);
      expect(await world.result(KEY)).toMatchObject({ outcome: 'failed' });
    },
    { alone: true, except: { deadLetters: true } },
  );

  alone('lists an upload whose function is killed, until a retry succeeds', async (world) => {
    const stop = world.before((call) => {
      if (call.operation === 'ListObjectVersions')
        world.crash({ function: 'config-uploaded', call: 1, when: 'before' });
    });
    await upload(world, VALID);
    expect(await entries(world)).toEqual([]);
    await world.advance(120);
    expect(await entries(world)).toEqual([expect.stringContaining('ended without a result')]);
    stop();
    await world.advance(300);
    expect(await entries(world)).toEqual([]);
  });

  alone('lists a file whose name is too long for a sort key', async (world) => {
    await upload(world, INVALID, `groups/${'x'.repeat(990)}.json`);
    expect(await entries(world)).toEqual([expect.stringMatching(/^upload refused/)]);
    expect((await world.events('config-files'))[0]?.key.length).toBeLessThan(1000);
  });

  alone("names an instance with a member's tags in a notice", async (world) => {
    await world.commit(cattle('web', 1));
    await world.settle('web');
    const copy = world.others.launchForeign({ tags: world.members('web')[0]?.tags ?? {} });
    await world.advance(120);
    expect(await holdfast(world, 'status')).toMatchObject({
      exitCode: 0,
      out: expect.stringContaining(
        `web: unmanaged instance\n  1 of 1 running, unchecked\n  Holdfast did not launch ${copy}`,
      ),
    });
    world.others.terminate(copy);
    await world.advance(180);
    expect((await holdfast(world, 'status')).out).toMatch(ONLY_UNCHECKED);
  });
});
