import { describe, expect } from 'vitest';
import type { Json } from '../../lib/core/base/json.js';
import { holdfast } from '../advice/operator.js';
import { COMMANDS } from '../support/cluster-commands.js';
import { interceptCommands } from '../support/cluster-faults.js';
import { putParameter } from '../support/cluster-parameters.js';
import { scenario } from '../support/scenario/scenario.js';
import { idsOf } from '../support/scenario/scenario-clusters.js';
import { PET_ADDRESSES, pets } from '../support/scenario/scenario-specs.js';
import type { World } from '../support/world.js';

const ID = 'store';
const FLAVORS: Readonly<Record<string, Readonly<Record<string, Json>>>> = {
  etcd: {},
  zookeeper: {},
  mysql: { Cluster: ID },
  cluster: { ...COMMANDS, Recover: 'recover' },
  'swarm/manager': { Cluster: ID },
};

const story = (title: string, play: (world: World) => Promise<void>) =>
  scenario(title, play, { models: true, alone: true });

/** A freeze keeps repair from ending a split. */
const frozenCluster = async (world: World, plugin: string) => {
  await world.commit(pets(ID, PET_ADDRESSES, { plugin, flavor: FLAVORS[plugin] ?? {} }));
  await world.settle(ID, 3_600);
  await world.api('Group.Freeze', { ID, Reason: 'no repair' });
  const [survivor = '', ...others] = idsOf(world, ID);
  return { survivor, others: others.sort() };
};

/** Cuts off two members of three. */
const partition = async (world: World, plugin: string) => {
  const { survivor, others } = await frozenCluster(world, plugin);
  for (const id of others) world.software().cutOff(id);
  await world.advance(300);
  const reconnect = () => {
    for (const id of others) world.software().reconnect(id);
  };
  return { survivor, others, reconnect };
};

const recover = (world: World, survivor: string) =>
  holdfast(world, `flavor recover ${ID} --survivor ${survivor} --confirm ${ID}`);
const status = async (world: World) => {
  const { exitCode, out } = await holdfast(world, 'status');
  return { exitCode, text: out.replace(/\s+/g, ' ') };
};
const stopped = async (world: World) =>
  (await world.events(ID))
    .flatMap((it) => (it.event === 'cluster.member-stopped' ? [it.instance] : []))
    .sort();
/** The reachable members of each cluster that accepts writes. */
const writable = (world: World) =>
  world
    .software()
    .clusters()
    .filter(({ decides }) => decides)
    .map(({ members }) => members.flatMap((it) => (it.reachable ? [it.instance] : [])).sort());
const parameterOf = (world: World) => `/holdfast/${world.plane.stack}/${ID}/cluster`;

const failRecovery = async (world: World, survivor: string) => {
  const denial = world.faults.add({ kind: 'deny', operation: 'PutParameter' });
  expect((await recover(world, survivor)).exitCode).toBe(1);
  world.faults.remove(denial);
};

describe.each(Object.keys(FLAVORS))('a recovery of %s', (plugin) => {
  story('stops the members that it has left out when they answer, and only once', async (world) => {
    const { survivor, others, reconnect } = await partition(world, plugin);
    expect((await recover(world, survivor)).exitCode).toBe(0);
    await world.advance(600);
    expect((await status(world)).text).toContain(`stop ${others.join(' ')}. The recovery has left them out`);

    reconnect();
    await world.advance(60);
    expect([await stopped(world), writable(world)]).toEqual([others, [[survivor]]]);
    expect((await status(world)).text).not.toContain('has not stopped their servers');

    await world.api('Group.Thaw', { ID });
    await world.settle(ID, 7_200);
    expect([await stopped(world), (await world.record(ID)).refounding?.leftOut]).toEqual([others, undefined]);
  });

  story('shows its failure at once, accepts no write, and lets the others return', async (world) => {
    const { survivor, others, reconnect } = await partition(world, plugin);
    await failRecovery(world, survivor);
    await world.advance(20);
    expect([await status(world), writable(world)]).toEqual([
      { exitCode: 6, text: expect.stringMatching(/recovery failed.* it failed on i-/) },
      [],
    ]);

    reconnect();
    await world.advance(300);
    expect([await stopped(world), writable(world)]).toEqual([[], [expect.arrayContaining(others)]]);
    await world.api('Group.Thaw', { ID });
    await world.settle(ID, 7_200);
    expect((await status(world)).text).not.toContain('recovery failed');
  });
});

describe('the members that a recovery has left out', () => {
  story('are named if no pass had seen the outage before the recovery', async (world) => {
    const { survivor, others } = await frozenCluster(world, 'zookeeper');
    for (const id of others) world.software().kill(id);
    expect((await recover(world, survivor)).exitCode).toBe(0);
    await world.advance(300);
    expect((await status(world)).text).toContain(`destroy-instance ${ID} ${others.join(' ')}`);
  });

  for (const plugin of ['zookeeper', 'mysql'])
    story(`of ${plugin} keep running if the ID is overwritten after a failed recovery`, async (world) => {
      const { survivor, others, reconnect } = await partition(world, plugin);
      await failRecovery(world, survivor);
      await putParameter(world.cloud, parameterOf(world), 'another');
      reconnect();
      await world.advance(600);
      expect([await stopped(world), writable(world)]).toEqual([[], [expect.arrayContaining(others)]]);
    });

  story('keep running while the parameter names another cluster than the recovered one', async (world) => {
    const { survivor, others, reconnect } = await partition(world, 'etcd');
    await recover(world, survivor);
    const recovered = world.cloud.ssm.value(parameterOf(world)) ?? '';
    await putParameter(world.cloud, parameterOf(world), 'another');
    reconnect();
    await world.advance(300);
    expect(await stopped(world)).toEqual([]);
    await putParameter(world.cloud, parameterOf(world), recovered);
    await world.advance(60);
    expect(await stopped(world)).toEqual(others);
  });

  story('are stopped once the ID is published, although the command still runs', async (world) => {
    const { survivor, others, reconnect } = await partition(world, 'etcd');
    interceptCommands(world.cloud, world.software(), async ({ name, run }) => {
      const result = await run();
      if (name === 'recover') await world.clock.sleep(900_000);
      return result;
    });
    await world.api('Flavor.Recover', { ID, Instance: survivor, Confirm: ID });
    reconnect();
    await world.advance(90);
    expect(await stopped(world)).toEqual(others);
  });

  story('are stopped if the command fails after it has published the ID', async (world) => {
    const { survivor, others, reconnect } = await partition(world, 'zookeeper');
    interceptCommands(world.cloud, world.software(), async ({ name, run }) => ({
      ...(await run()),
      ...(name === 'recover' && { exitCode: 1 }),
    }));
    expect((await recover(world, survivor)).exitCode).toBe(1);
    reconnect();
    await world.advance(90);
    expect([await stopped(world), writable(world)]).toEqual([others, [[survivor]]]);
  });

  story('return if a slow Recover fails, and withdraws the ID that it has published', async (world) => {
    const { survivor, reconnect } = await partition(world, 'cluster');
    const old = world.cloud.ssm.value(parameterOf(world)) ?? '';
    interceptCommands(world.cloud, world.software(), async ({ name, run, exit }) => {
      if (name !== 'Recover') return run();
      const failure = exit(1, 'holdfast: Recover exited with 1');
      await world.clock.sleep(400_000);
      return failure;
    });
    await world.api('Flavor.Recover', { ID, Instance: survivor, Confirm: ID });
    await putParameter(world.cloud, parameterOf(world), 'r1-1');
    reconnect();
    await world.advance(200);
    await putParameter(world.cloud, parameterOf(world), old);
    await world.api('Group.Thaw', { ID });
    await world.advance(300);
    await world.settle(ID, 3_600);
    expect([await stopped(world), (await status(world)).exitCode]).toEqual([[], 0]);
  });

  story('return if the survivor dies while Recover runs, although the ID stays', async (world) => {
    const { survivor, reconnect } = await partition(world, 'cluster');
    interceptCommands(world.cloud, world.software(), async ({ name, run, exit }) => {
      if (name !== 'Recover') return run();
      const failure = exit(1);
      await world.clock.sleep(3_000_000);
      return failure;
    });
    await world.api('Flavor.Recover', { ID, Instance: survivor, Confirm: ID });
    await putParameter(world.cloud, parameterOf(world), 'r1-1');
    world.others.terminate(survivor);
    await world.advance(180);
    reconnect();
    await world.advance(180);
    expect([await stopped(world), writable(world).length]).toEqual([[], 1]);
  });

  story('are named as stopped if the survivor is lost later', async (world) => {
    const { survivor, others, reconnect } = await partition(world, 'zookeeper');
    await recover(world, survivor);
    world.others.terminate(survivor);
    reconnect();
    await world.advance(1_200);
    expect((await status(world)).text).toContain(`Holdfast has stopped the servers of ${others.join(' ')}`);
  });

  story('show as two leaders at once while they cannot be stopped', async (world) => {
    const { survivor, reconnect } = await partition(world, 'mysql');
    interceptCommands(world.cloud, world.software(), ({ name, run, exit }) =>
      name === 'fence' ? exit(1) : run(),
    );
    await recover(world, survivor);
    reconnect();
    await world.advance(45);
    const { exitCode, text } = await status(world);
    expect([exitCode, text]).toEqual([6, expect.stringContaining('two leaders')]);
    expect(text).not.toContain('network');
  });
});
