import { describe, expect } from 'vitest';
import { holdfast } from '../advice/operator.js';
import { scenario } from '../support/scenario/scenario.js';
import { idsOf, told } from '../support/scenario/scenario-clusters.js';
import { foundStore } from '../support/scenario/scenario-shards.js';
import { shardedGroup } from '../support/sharded-store.js';
import type { World } from '../support/world.js';

const ID = 'store';
const MINUTE = 60;
const FIVE = [31, 32, 33, 34, 35];
const NO_BREAKER = { Repair: { Grace: '2m', MaxUnhealthy: '100%' } };

const story = (title: string, play: (world: World) => Promise<void>) =>
  scenario(title, play, { models: true, alone: true });

const status = async (world: World) => {
  const { out, exitCode } = await holdfast(world, 'status');
  return { text: out.replace(/\s+/g, ' '), exitCode };
};
const alarms = (world: World) =>
  world.cloud.cloudwatch
    .alarms()
    .flatMap(({ state, definition }) => (state === 'ALARM' ? definition.AlarmName : []));

describe('a failed member of a sharded store', () => {
  story('stays while it has the last copy of a shard, and a lost member is still replaced', async (world) => {
    const { store } = await foundStore(world, ID, { places: FIVE, properties: NO_BREAKER });
    const [lost, hung] = [store.at(32), store.at(33)];
    world.others.terminate(lost.id);
    const end = store.hang(hung);
    await world.advance(25 * MINUTE);
    expect(idsOf(world, ID)).toContain(hung.id);
    expect(store.live()).toContain(store.at(32));
    expect((await status(world)).text).toMatch(new RegExp(`${hung.id} .* may have the last copy of a shard`));
    expect(alarms(world).join()).toMatch(/divergent/i);
    const warningsFor = async (id: string) =>
      (await world.api('Group.ReplaceInstances', { ID, Instances: [id], Pretend: true })).Warnings;
    expect(await warningsFor(hung.id)).toEqual([
      expect.stringContaining('may have the last copy of a shard'),
    ]);
    expect(await warningsFor(store.at(35).id)).toEqual([]);
    end();
    await world.settle(ID, 3_600);
    expect(store.losses).toEqual([]);
  });

  story('stays if the other copy fails during its drain', async (world) => {
    const { store } = await foundStore(world, ID, { places: FIVE, properties: NO_BREAKER });
    const first = store.at(32);
    store.hang(first);
    await world.until('its drain', async () => (await world.record(ID)).orders.length > 0, 20 * MINUTE);
    const end = store.crash(store.at(33));
    await world.advance(10 * MINUTE);
    expect(idsOf(world, ID)).toContain(first.id);
    end();
    await world.until('its end', () => !idsOf(world, ID).includes(first.id), 15 * MINUTE);
  });

  story('is replaced at once if it returns with its volume', async (world) => {
    const { store } = await foundStore(world, ID, { places: FIVE, volumes: true, properties: NO_BREAKER });
    const hung = [store.at(32), store.at(33)];
    for (const member of hung) store.hang(member);
    await world.until('the loss', () => store.offline.ms > 0, MINUTE);
    await world.until('all shards', store.isComplete, 15 * MINUTE);
    await world.settle(ID, 3_600);
    expect(hung.filter(({ id }) => idsOf(world, ID).includes(id))).toEqual([]);
  });

  story('does not hold up a destroy', async (world) => {
    const { store } = await foundStore(world, ID, { places: FIVE });
    for (const place of [32, 33]) store.crash(store.at(place));
    await world.advance(2 * MINUTE);
    await world.api('Group.Destroy', { ID });
    await world.until('no member', () => idsOf(world, ID).length === 0, 10 * MINUTE);
  });
});

describe('a member that leaves a sharded store', () => {
  for (const Leave of ['refuse', 'block'])
    story(`stays until it is empty, without an alarm, if its Leave is "${Leave}"`, async (world) => {
      const { store, commit } = await foundStore(
        world,
        ID,
        { places: FIVE, flavor: { Leave } },
        { copyMinutes: 35 },
      );
      await commit({ places: [31, 32, 33] });
      await world.advance(65 * MINUTE);
      const { text, exitCode } = await status(world);
      expect([idsOf(world, ID).length, exitCode, alarms(world)], text).toEqual([5, 0, []]);
      expect(text).toMatch(/has been moving its data away for 6\d minutes/);
      expect(text).not.toMatch(/destroy-instance|cannot be read/);
      store.settings.copyMinutes = 1;
      await world.settle(ID, 3 * 3_600);
      expect([store.losses, store.offline.ms]).toEqual([[], 0]);
    });

  story('raises no alarm behind a target group either', async (world) => {
    const instance = { TargetGroupARNs: [world.cloud.elb.createTargetGroup({ name: 'store' })] };
    const { store, commit } = await foundStore(world, ID, { instance }, { copyMinutes: 15 });
    await commit({ places: [31, 32, 33] });
    await world.advance(28 * MINUTE);
    const { text, exitCode } = await status(world);
    expect([idsOf(world, ID).length, exitCode, alarms(world)], text).toEqual([4, 0, []]);
    await world.settle(ID, 3_600);
    expect(store.offline.ms).toBe(0);
  });

  story('is replaced in spite of its Leave when EC2 reclaims it', async (world) => {
    const run = { InstanceMarketOptions: { MarketType: 'spot' } };
    const { store } = await foundStore(
      world,
      ID,
      { run, volumes: true, flavor: { Leave: 'exit 1' } },
      { copyMinutes: 1 },
    );
    const { id } = store.at(34);
    world.others.interruptSpot(id);
    await world.until('its termination', () => !idsOf(world, ID).includes(id), 90);
    await world.settle(ID, 3_600);
  });

  story('gets the new address as room first', async (world) => {
    const { store, commit } = await foundStore(
      world,
      ID,
      { places: [31, 32, 33] },
      { copies: 3, copyMinutes: 1 },
    );
    const { Plan } = await commit({ places: [31, 32, 36] });
    expect(Plan).toContain('Exchanging logical IDs: adding 10.0.3.36 first, then terminating 10.0.3.33');
    await world.settle(ID, 30 * MINUTE);
    expect([store.shardsOn(store.at(36)), store.offline.ms]).toEqual([3, 0]);
  });

  story('gets room from a member that is added during its rollout', async (world) => {
    const { store, commit } = await foundStore(
      world,
      ID,
      { places: [31, 32, 33] },
      { copies: 3, copyMinutes: 0.2 },
    );
    const before = idsOf(world, ID);
    const flavor = { Init: 'start anew' };
    await commit({ flavor });
    await world.advance(5 * MINUTE);
    expect(idsOf(world, ID)).toEqual(before);
    await commit({ flavor, places: [31, 32, 33, 34] });
    await world.settle(ID, 3_600);
    expect([idsOf(world, ID).filter((id) => before.includes(id)), store.offline.ms]).toEqual([[], 0]);
  });

  story('does not delay the repair of another member', async (world) => {
    const { store, commit } = await foundStore(world, ID, { volumes: true }, { copyMinutes: 60 });
    await commit({ places: [31, 32, 33] });
    await world.advance(5 * MINUTE);
    const hung = store.at(31);
    store.hang(hung);
    await world.until(
      'its successor',
      () => store.at(31) !== hung && store.isLive(store.at(31)),
      12 * MINUTE,
    );
    expect(store.isLive(store.at(34))).toBe(true);
  });

  story('stays although it is named, while its Leave fails', async (world) => {
    const { store, commit } = await foundStore(
      world,
      ID,
      { flavor: { Leave: 'exit 1' } },
      { copyMinutes: 1 },
    );
    const { id } = store.at(34);
    await world.api('Group.ReplaceInstances', { ID, Instances: [id] });
    await world.advance(25 * MINUTE);
    expect((await status(world)).text).toMatch(/move stuck \(blocked\).*Flavor.Properties.Leave/);
    expect(alarms(world).join()).toMatch(/divergent/i);
    await commit({ flavor: { Leave: 'refuse' } });
    await world.settle(ID, 3_600);
    expect([idsOf(world, ID).includes(id), store.offline.ms]).toEqual([false, 0]);
  });

  story('is reported if its Leave blocks and nothing can move', async (world) => {
    const { commit } = await foundStore(world, ID, { flavor: { Leave: 'block' } }, { copies: 4 });
    await commit({ places: [31, 32, 33] });
    await world.advance(35 * MINUTE);
    expect((await status(world)).text).toMatch(/move stuck \(blocked\).*add a member/);
    expect([idsOf(world, ID).length, alarms(world).join()]).toEqual([4, expect.stringMatching(/divergent/i)]);
  });

  story('is not offered for termination when its disk fails', async (world) => {
    const { store, commit } = await foundStore(world, ID, { volumes: true }, { copyMinutes: 60 });
    await commit({ places: [31, 32, 33] });
    await world.advance(3 * MINUTE);
    world.software().setDisk(store.at(34).id, 'read-only');
    await world.advance(5 * MINUTE);
    const { text } = await status(world);
    expect(text).toContain('disk failing');
    expect(text).not.toContain('destroy-instance');
  });
});

describe('a rollout that moves shards', () => {
  const RELEASE = { flavor: { Init: 'start anew' } };
  const behindTargetGroup = (world: World) => ({
    TargetGroupARNs: [world.cloud.elb.createTargetGroup({ name: 'store', deregistrationDelaySeconds: 300 })],
  });
  /** Every problem and alarm that shows in that time, with a look every ten seconds. */
  const reportedIn = async (world: World, minutes: number) => {
    const seen = new Set<string>();
    for (let look = 0; look < minutes * 6; look++) {
      await world.advance(10);
      const { problems = [], rollout } = (await world.record(ID)).status;
      for (const { name } of [...problems, ...(rollout?.problem ? [rollout.problem] : [])]) seen.add(name);
      for (const alarm of alarms(world)) seen.add(String(alarm));
    }
    return [...seen];
  };

  story('raises nothing before copy slow', async (world) => {
    const { store, commit } = await foundStore(world, ID, {}, { copyMinutes: 400 });
    await commit(RELEASE);
    await world.advance(350 * MINUTE);
    expect(await reportedIn(world, 5)).toEqual([]);
    await world.advance(10 * MINUTE);
    const { alarmingSince } = (await world.record(ID)).status;
    await world.advance(20 * MINUTE);
    expect((await world.record(ID)).status.alarmingSince).toBe(alarmingSince ?? 0);
    const { text } = await status(world);
    expect(text).toMatch(/copy slow \(blocked\).*still refuses, and the rollout has waited for 6 hours/);
    expect(text).not.toMatch(/rollout stuck|destroy-instance/);
    expect(alarms(world).join()).toMatch(/divergent/i);
    expect(store.losses).toEqual([]);
  });

  story('raises nothing between two attempts behind a target group', async (world) => {
    const instance = behindTargetGroup(world);
    const { commit } = await foundStore(world, ID, { instance }, { copyMinutes: 60 });
    await commit(RELEASE);
    expect(await reportedIn(world, 50)).toEqual([]);
  });

  story('is reported if its Leave breaks during the move', async (world) => {
    const instance = behindTargetGroup(world);
    const { commit } = await foundStore(world, ID, { instance }, { copyMinutes: 60 });
    await commit(RELEASE);
    await world.advance(10 * MINUTE);
    await commit({ flavor: { ...RELEASE.flavor, Leave: 'exit 1' } });
    expect(await reportedIn(world, 20)).toContain('move stuck');
    expect(await reportedIn(world, 35)).toContain('rollout stuck');
  });

  story('is stuck if Stop keeps refusing, which moves nothing', async (world) => {
    const { commit } = await foundStore(world, ID, { volumes: true }, { copies: 1 });
    await commit(RELEASE);
    await world.advance(45 * MINUTE);
    expect((await status(world)).text).toMatch(/rollout stuck.*Stop refused/);
  });
});

story('a step that loses data says that this can be a shard', async (world) => {
  const { store } = await foundStore(world, ID);
  world.software().setDisk(store.at(34).id, 'read-only');
  await world.advance(3 * MINUTE);
  expect((await status(world)).text).toContain('outside Volumes, which can include the last copy of a shard');
});

story(
  'a running group switches to shards without a replacement, and cannot skip its drain',
  async (world) => {
    const { commit } = await foundStore(world, ID, { flavor: { Quorum: 'majority' } });
    const before = idsOf(world, ID);
    await commit({ flavor: { Quorum: 'shards' } });
    await world.advance(5 * MINUTE);
    expect(idsOf(world, ID)).toEqual(before);
    const properties = { Updating: { SkipBeforeInstanceDestroy: 'drain' } };
    await expect(world.commit(shardedGroup(ID, { properties }))).rejects.toThrow(/"Quorum": "shards"/);
  },
);

story('a majority shows a refused Leave as a refusal, with the released event', async (world) => {
  const { commit } = await foundStore(world, ID, { flavor: { Quorum: 'majority', Leave: 'exit 65' } });
  await commit({ places: [31, 32, 33] });
  await world.advance(15 * MINUTE);
  const { text } = await status(world);
  expect(text).toContain('Leave refused with exit code 65');
  expect(text).not.toMatch(/cannot be read|SSM agent/);
  expect(await told(world, ID, 'instance.kept')).toContainEqual(
    expect.stringMatching(/its cluster keeps it: holdfast: Leave refused with exit code 65$/),
  );
});
