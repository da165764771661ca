import { describe, expect } from 'vitest';
import type { SpecDocument } from '../../lib/app/api-types.js';
import { holdfast } from '../advice/operator.js';
import { scenario } from '../support/scenario/scenario.js';
import { idsOf } from '../support/scenario/scenario-clusters.js';
import { spreadCattle } from '../support/scenario/scenario-specs.js';
import type { World } from '../support/world.js';

const ID = 'db';
const OPTIONS = { alone: true, models: true };
const HTTP = { HealthCheck: { HTTP: { Port: 80, Path: '/' } } };
const ADDRESSES = ['10.0.1.40', '10.0.1.41', '10.0.2.40', '10.0.2.41', '10.0.3.40'];

const cattle = (size: number) => spreadCattle(ID, size, { flavor: HTTP });
const licensed = (size: number) =>
  spreadCattle(ID, size, { flavor: HTTP, properties: { Repair: { LaunchFirst: false } } });
const pets = (LogicalIDs: readonly string[], Flavor: object = { Plugin: 'vanilla', Properties: HTTP }) =>
  spreadCattle(ID, 0, { properties: { Allocation: { LogicalIDs }, Flavor } as never });

/** Two members of one zone are silent. */
const silence = async (
  world: World,
  spec: SpecDocument,
  how = (id: string): unknown => world.software().cutOff(id),
) => {
  await world.commit(spec);
  await world.settle(ID, 1_800);
  const all = world.members(ID);
  const { zone = '' } = all.find((one) => all.filter((it) => it.zone === one.zone).length === 2) ?? {};
  const silent = (zone === '' ? all.slice(0, 2) : all.filter((it) => it.zone === zone)).map(({ id }) => id);
  for (const id of silent) how(id);
  await world.until('both are silent', async () => (await world.record(ID)).status.divergence === 2, 1_500);
  const left = () => world.members(ID).filter(({ id }) => silent.includes(id)).length;
  expect(left()).toBe(2);
  return { zone, silent, left };
};

const healthy = async (world: World) => (await world.view(ID)).Counts?.Healthy;
const commands = async (world: World) => JSON.stringify((await world.view(ID)).State?.Problems);
const name = (world: World, Instances: readonly string[]) =>
  world.api('Group.ReplaceInstances', { ID, Instances });

describe('two silent members', () => {
  scenario(
    'named cattle are terminated after their stand-ins are healthy',
    async (world) => {
      const { silent, left } = await silence(world, cattle(6));
      expect((await name(world, silent)).Plan).toMatch(/^Replacing 2 instances/);
      await world.until('one is terminated', () => left() < 2, 600);
      expect(await healthy(world)).toBeGreaterThanOrEqual(5);
      await world.settle(ID, 900);
      expect(left()).toBe(0);
    },
    OPTIONS,
  );

  scenario(
    'named cattle stay while their stand-ins fail, and status offers the report that ends the wait',
    async (world) => {
      const { silent, left } = await silence(world, licensed(3));
      const original = world.members(ID).map(({ id }) => id);
      await name(world, silent);
      const failed = new Set<string>();
      for (let seconds = 0; seconds < 1_200; seconds += 10) {
        for (const { id, state } of world.members(ID))
          if (state === 'running' && !original.includes(id) && !failed.has(id)) {
            await world.software().kill(id);
            failed.add(id);
          }
        await world.advance(10);
        expect(world.members(ID).length).toBeLessThanOrEqual(original.length + silent.length);
      }
      expect(failed.size).toBeGreaterThan(0);
      expect(left()).toBe(2);
      for (const remaining of [1, 0]) {
        const [report = ''] =
          /group report-unhealthy [^"]*/.exec((await holdfast(world, 'status --json')).out) ?? [];
        expect(report).toContain('--now');
        expect((await holdfast(world, report)).exitCode).toBe(0);
        await world.until('its termination', () => left() <= remaining, 60);
        await world.advance(120);
        if (left() === 0) break;
      }
      await world.settle(ID, 3_600);
    },
    // Without a majority, each named member gets a stand-in despite `LaunchFirst: false`, so the story checks its own limit.
    { ...OPTIONS, except: { ceilings: true } },
  );

  scenario(
    'named cattle with LaunchFirst: false are terminated first, while a majority answers',
    async (world) => {
      await world.commit(licensed(5));
      await world.settle(ID);
      // Two silent members of one zone would get the stand-ins of a failing zone.
      const silent = ['subnet-1', 'subnet-2'].map(
        (subnet) => world.members(ID).find((it) => it.subnet === subnet)?.id ?? '',
      );
      const left = () => idsOf(world, ID).filter((id) => silent.includes(id)).length;
      for (const id of silent) world.software().cutOff(id);
      await world.advance(840);
      let most = 0;
      await name(world, silent);
      await world.until(
        'both are replaced',
        async () => {
          most = Math.max(most, world.members(ID).length);
          return left() === 0 && (await world.record(ID)).status.healthy === 5;
        },
        600,
      );
      expect(most).toBe(5);
    },
    OPTIONS,
  );

  scenario(
    'named cattle with LaunchFirst: false do not wait for the stand-ins of their failing zone',
    async (world) => {
      await world.commit(licensed(5));
      await world.settle(ID);
      const [silent = []] = ['subnet-1', 'subnet-2']
        .map((subnet) => world.members(ID).flatMap((it) => (it.subnet === subnet ? it.id : [])))
        .filter(({ length }) => length === 2);
      world.faults.add({ kind: 'slow-boot', ms: 3_600_000 });
      for (const id of silent) world.software().cutOff(id);
      await world.advance(840);
      await name(world, silent);
      await world.until(
        'the first termination',
        () => silent.some((id) => !idsOf(world, ID).includes(id)),
        240,
      );
    },
    OPTIONS,
  );

  for (const [size, count] of [
    [1, 1],
    [2, 1],
    [3, 3],
  ] as const)
    scenario(
      `${count} of ${size} named cattle with LaunchFirst: false are replaced without a majority`,
      async (world) => {
        await world.commit(licensed(size));
        await world.settle(ID);
        const silent = idsOf(world, ID).slice(0, count);
        for (const id of silent) world.software().cutOff(id);
        await world.advance(840);
        await name(world, silent);
        await world.until('their end', () => !idsOf(world, ID).some((id) => silent.includes(id)), 240);
      },
      { ...OPTIONS, except: { ceilings: true } },
    );

  for (const how of ['named', 'evacuated'])
    scenario(
      `${how} pets are terminated one at a time, each after the previous successor is healthy`,
      async (world) => {
        const { zone, silent, left } = await silence(world, pets(['a', 'b', 'c', 'd', 'e']));
        if (how === 'named') await name(world, silent);
        else await world.api('Group.Evacuate', { Zone: zone, Reason: 'silent' });
        await world.until('one is terminated', () => left() < 2, 120);
        expect(left()).toBe(1);
        await world.until('the other is terminated', () => left() === 0, 900);
        expect(await healthy(world)).toBe(4);
        await world.settle(ID, 900);
      },
      OPTIONS,
    );

  scenario(
    'pets stay without a confirmed majority, the command says so, and status offers the report that ends the wait',
    async (world) => {
      const { silent, left } = await silence(world, pets(['a', 'b', 'c']));
      const { Plan, Waits } = await name(world, silent);
      expect([Plan, Waits]).toEqual([
        `Waiting to replace 2 instances: ${Waits}`,
        '2 of 3 members are silent, so no confirmed majority would stay',
      ]);
      await world.advance(600);
      expect(left()).toBe(2);
      expect(await commands(world)).toContain('report-unhealthy');
      expect(await commands(world)).not.toContain('destroy-instance');
      await world.api('Group.SetInstanceHealth', {
        ID,
        Instance: silent[0] ?? '',
        HealthStatus: 'Unhealthy',
        Reason: 'dead',
        ShouldRespectGracePeriod: false,
      });
      await world.settle(ID, 1_800);
    },
    OPTIONS,
  );

  scenario(
    'a report says that the breaker keeps its member',
    async (world) => {
      const { silent } = await silence(world, pets(['a', 'b', 'c', 'd', 'e']));
      await world.api('Group.Freeze', { ID, Reason: 'keeps the first' });
      const report = (Instance = '') =>
        world.api('Group.SetInstanceHealth', {
          ID,
          Instance,
          HealthStatus: 'Unhealthy',
          Reason: 'dead',
          ShouldRespectGracePeriod: false,
        });
      expect((await report(silent[0])).Waits).toBe('frozen: keeps the first');
      await world.api('Group.Thaw', { ID });
      expect((await report(silent[1])).Waits).toMatch(/^breaker: /);
      await name(world, silent);
      await world.settle(ID, 1_800);
    },
    OPTIONS,
  );

  scenario(
    'voters that their peers reach get no advice to terminate them, and stay while no successor can be launched',
    async (world) => {
      const lost = new Set<string>();
      const nodes = world.software();
      world.cloud.ssm.useNodes({
        runOnNode: nodes.runOnNode,
        managed: () =>
          nodes
            .managed()
            .map((it) => (lost.has(it.instanceId) ? { ...it, pingStatus: 'ConnectionLost' } : it)),
      });
      const etcd = pets(ADDRESSES, { Plugin: 'etcd', Properties: { Cluster: 'db' } });
      const { zone, silent, left } = await silence(world, etcd, (id) => lost.add(id));
      expect(await commands(world)).toContain('its peers reach it');
      expect(await commands(world)).not.toMatch(/destroy-instance|report-unhealthy/);
      await world.api('Group.Evacuate', { Zone: zone, Reason: 'silent', For: '30m' });
      await world.advance(120);
      expect((await name(world, silent)).Plan).toMatch(
        /^Waiting to replace 2 instances: its address .* is evacuated/,
      );
      await world.advance(600);
      expect(left()).toBe(2);
      await world.settle(ID, 3_600);
      expect(left()).toBe(0);
    },
    OPTIONS,
  );
});
