import { describe, expect } from 'vitest';
import { accessDenied } from '../../lib/local/service-errors.js';
import { holdfast } from '../advice/operator.js';
import { scenario } from '../support/scenario/scenario.js';
import { clusterOf, idsOf, instancesIn } from '../support/scenario/scenario-clusters.js';
import { pets } from '../support/scenario/scenario-specs.js';
import type { World } from '../support/world.js';

const etcd = (id: string, hosts: readonly number[]) =>
  pets(
    id,
    hosts.map((host) => `10.0.1.${host}`),
    { plugin: 'etcd', flavor: { Cluster: 'shop' }, properties: { Repair: { Grace: '2m' } } },
  );
const [A, B] = [etcd('a', [20, 21, 22, 23]), etcd('b', [30, 31, 32])];

const story = (title: string, play: (world: World) => Promise<void>) =>
  scenario(
    title,
    async (world) => {
      for (const spec of [A, B]) {
        await world.commit(spec);
        await world.settle(spec.ID, 1_800);
      }
      await world.advance(120);
      await play(world);
    },
    { models: true, alone: true },
  );

const loseMajority = async (world: World) => {
  for (const id of [...idsOf(world, 'a').slice(1), ...idsOf(world, 'b').slice(2)]) world.others.terminate(id);
  await world.advance(180);
};

const recover = async (world: World, group = 'a') => {
  const { exitCode, err } = await holdfast(
    world,
    `flavor recover ${group} --survivor ${idsOf(world, group)[0]} --confirm ${group}`,
  );
  return { exitCode, said: err.replace(/\s+/g, ' ') };
};

const expectOneCluster = async (world: World) => {
  await world.advance(120);
  for (const id of ['a', 'b']) await world.settle(id, 1_800);
  expect(instancesIn(clusterOf(world, 'etcd'))).toEqual([...idsOf(world, 'a'), ...idsOf(world, 'b')].sort());
};

describe('the recovery of a cluster of two groups', () => {
  story('names the other group, and heals both when it is repeated after a failed write', async (world) => {
    await loseMajority(world);
    const allow = world.before(({ input }) => {
      if (/^(?=.*refounding).*#b"/.test(JSON.stringify(input))) throw accessDenied('DynamoDB', 'denied');
    });
    expect((await recover(world)).exitCode).not.toBe(0);
    expect(clusterOf(world, 'etcd').decides).toBe(false);
    allow();
    expect(await recover(world)).toEqual({
      exitCode: 0,
      said: expect.stringContaining('may be replaced: b'),
    });
    await expectOneCluster(world);
  });

  story('holds for a group that is unwatched meanwhile', async (world) => {
    await loseMajority(world);
    await holdfast(world, 'group unwatch b');
    await world.advance(360);
    expect((await recover(world)).said).toContain('may be replaced: b');
    await world.settle('a', 1_800);
    await world.commit(B);
    await world.advance(120);
    expect((await holdfast(world, 'status')).out).not.toContain('identity lost');
  });

  story('is refused while the other group has the quorum', async (world) => {
    const { managed, runOnNode } = world.software();
    const partitioned = { exitCode: 67, stdout: '', stderr: 'holdfast: is running, but has no quorum' };
    world.cloud.ssm.useNodes({
      managed,
      runOnNode: async (...call) => (idsOf(world, 'b').includes(call[0]) ? partitioned : runOnNode(...call)),
    });
    await world.advance(90);
    expect((await recover(world, 'b')).said).toContain('group "a" have the quorum');
  });

  story('founds no empty cluster while the other group has the data', async (world) => {
    for (const id of idsOf(world, 'a')) world.others.terminate(id);
    await world.advance(420);
    const clusters = world.software().clusters().length;
    expect((await recover(world)).said).toContain('recover that group');
    expect(world.software().clusters()).toHaveLength(clusters);
  });
});
