import { readFileSync } from 'node:fs';
import { InvalidDocument } from '@aws-sdk/client-ssm';
import { describe, expect, it } from 'vitest';
import type { NodeCommandResult } from '../../lib/local/ssm/agent.js';
import { nodeScript } from '../../lib/plugin/instances/node-script.js';
import { EVERY_CAPABILITY } from '../support/memory-instances.js';
import { onPlugin, pluginPlane, runModels } from '../support/plugin-plane.js';
import { scenario } from '../support/scenario/scenario.js';
import { idsOf } from '../support/scenario/scenario-clusters.js';
import { cattle } from '../support/scenario/scenario-specs.js';
import type { World } from '../support/world.js';

const ID = 'workers';
const OPTIONS = { models: true, alone: true } as const;
const PLANNED = 'swarm-drain-planned';
const flavor = { Cluster: 'shop' };
const AGAIN = { exitCode: 70, stdout: '', stderr: '' };

type Planned = (secondsLeft: number, run: () => Promise<NodeCommandResult>) => Promise<NodeCommandResult>;

/** Starts a swarm with one worker, whose planned drain `planned` answers. @returns the drains that reach a node. */
const swarm = async (world: World, planned: Planned, properties = {}) => {
  await world.commit(cattle('managers', 1, { plugin: 'swarm/manager', flavor }));
  await world.commit(cattle(ID, 1, { plugin: 'swarm/worker', flavor, properties }));
  await world.settle(ID);
  const models = world.software();
  const sent: { document: string; left: number; workers: number }[] = [];
  world.cloud.ssm.useNodes({
    managed: models.managed,
    runOnNode: (id, document, parameters, delivery) => {
      const run = () => models.runOnNode(id, document, parameters, delivery);
      const left = Number(parameters.Until?.[0]) - world.clock.now() / 1000;
      const workers = models.clusters().flatMap(({ members }) => members).length - 1;
      if (document.includes('drain')) sent.push({ document, left, workers });
      return document === PLANNED ? planned(left, run) : run();
    },
  });
  return sent;
};

/** Answers as the script does for a service that never starts. */
const neverMoves =
  ({ clock }: World): Planned =>
  async (left, run) => {
    await clock.sleep((left >= 120 ? 30 : left - 40) * 1000);
    return left >= 120 ? AGAIN : { ...(await run()), stderr: 'holdfast: no more time to wait for web\n' };
  };

const restart = (world: World) => world.api('Group.Restart', { ID, Confirm: true });
const succeeds = async (world: World) => {
  await world.settle(ID, 3_600);
  expect((await world.view(ID)).Rollout?.Status).toBe('succeeded');
};
const reports = async (world: World) =>
  (await world.events(ID))
    .filter(({ event }) => /drain-|kept|unhealthy/.test(event))
    .map(({ event, reason }) => `${event}: ${reason}`);
const REPORT = ['instance.drain-forced: no more time to wait for web'];

describe("a swarm's planned drain", () => {
  scenario(
    'is sent again until DrainTimeout is near, and reports its fallback without failing',
    async (world) => {
      const sent = await swarm(world, neverMoves(world), { Updating: { DrainTimeout: '15m' } });
      await restart(world);
      await succeeds(world);
      expect(sent[0]?.left).toBeGreaterThan(880);
      expect(sent.at(-1)?.left).toBeGreaterThan(60);
      expect(await reports(world)).toEqual(REPORT);
    },
    OPTIONS,
  );

  scenario(
    'gets its time again after a freeze',
    async (world) => {
      const sent = await swarm(world, neverMoves(world));
      await restart(world);
      await world.until('a drain', () => sent.length > 0);
      await world.api('Group.Freeze', { ID, Reason: 'test', For: '10m' });
      await succeeds(world);
      expect(await reports(world)).toEqual(REPORT);
    },
    OPTIONS,
  );

  scenario(
    'leaves half of the time to a later step',
    async (world) => {
      const Properties = [
        { Plugin: 'swarm/worker', Properties: flavor },
        { Plugin: 'vanilla', Properties: { StopCommand: { Command: 'sync' } } },
      ];
      const sent = await swarm(world, (_, run) => run(), { Flavor: { Plugin: 'combo', Properties } });
      await restart(world);
      await succeeds(world);
      expect(sent.map(({ left }) => Math.round(left / 10))).toEqual([15]);
    },
    OPTIONS,
  );

  scenario(
    'does not report its member as unhealthy',
    async (world) => {
      await swarm(
        world,
        async (_, run) => {
          const result = await run();
          await world.clock.sleep(240_000);
          return result;
        },
        { Allocation: { Size: 2 } },
      );
      await restart(world);
      await world.advance(30);
      // After a termination, each pass checks the members.
      world.others.terminate(
        (await world.view(ID)).Instances.find(({ Bucket }) => Bucket === 'healthy')?.ID ?? '',
      );
      await world.advance(120);
      expect((await world.view(ID)).Instances).toContainEqual(
        expect.objectContaining({ Health: 'unhealthy' }),
      );
      await succeeds(world);
      expect(await reports(world)).toEqual([]);
    },
    OPTIONS,
  );

  const URGENT: Record<string, (world: World, id: string) => unknown> = {
    'a destroy': (world) => world.api('Group.Destroy', { ID }),
    'a Spot interruption': (world, id) => world.others.interruptSpot(id),
  };
  for (const [cause, happen] of Object.entries(URGENT))
    scenario(
      `stops waiting for ${cause}`,
      async (world) => {
        const sent = await swarm(world, () => world.clock.sleep(200_000).then(() => AGAIN), { Spot: {} });
        const [id = ''] = idsOf(world, ID);
        await restart(world);
        await world.until('a drain', () => sent.length > 0);
        await happen(world, id);
        await world.until('its end', () => !idsOf(world, ID).includes(id), 60);
        expect(sent.map(({ document }) => document)).toEqual([PLANNED, 'swarm-drain']);
      },
      OPTIONS,
    );

  scenario(
    "begins after the successor has joined, with the example's budget",
    async (world) => {
      const { Updating } = JSON.parse(readFileSync('examples/swarm.json', 'utf8')).groups['shop-workers']
        .Properties;
      const sent = await swarm(world, (_, run) => run(), { Updating, Allocation: { Size: 2 } });
      await restart(world);
      await succeeds(world);
      expect(sent.map(({ workers }) => workers)).toEqual([3, 3]);
    },
    OPTIONS,
  );

  scenario(
    'does not wait, and says so, while the stack lacks its document',
    async (world) => {
      const sent = await swarm(world, (_, run) => run());
      world.before(({ input }) => {
        if (String(Object(input).DocumentName).endsWith(PLANNED))
          throw new InvalidDocument({ message: 'it does not exist', $metadata: { httpStatusCode: 400 } });
      });
      await restart(world);
      await succeeds(world);
      expect(sent).toMatchObject([{ document: 'swarm-drain' }]);
      expect(await reports(world)).toEqual([expect.stringContaining('drained without waiting')]);
    },
    OPTIONS,
  );

  it('does not wait, and says so, on an instance plugin of an earlier release', async () => {
    const { plane, plugin, start, converged, ids, events } = await pluginPlane(EVERY_CAPABILITY);
    runModels(plane, plugin);
    const refusal = await nodeScript('unheard', {}, 60).catch((error: unknown) => error);
    const { run } = plugin.nodes;
    plugin.nodes.run = (machine, command, done) => {
      if (command.Document === PLANNED) throw refusal;
      run(machine, command, done);
    };
    await start(
      onPlugin('managers', ['10.0.0.11'], { Flavor: { Plugin: 'swarm/manager', Properties: flavor } }),
    );
    await start(onPlugin(ID, ['10.0.0.12'], { Flavor: { Plugin: 'swarm/worker', Properties: flavor } }));
    const before = ids(ID);
    await plane.api('Group.Restart', { ID, Confirm: true });
    await converged(ID);
    expect(ids(ID)).not.toEqual(before);
    expect(await events(ID, 'instance.drain-forced')).toMatchObject([
      { Reason: expect.stringContaining('build the plugin') },
    ]);
  });
});

describe("the drain of a single manager whose successor's SSM agent has not registered", () => {
  const surge = async (world: World, agentSeconds: number) => {
    const properties = { Updating: { MaxSurge: 1 } };
    await world.commit(cattle(ID, 1, { plugin: 'swarm/manager', flavor, properties }));
    await world.settle(ID);
    const [old] = idsOf(world, ID);
    const { managed, runOnNode } = world.software();
    const registers = world.now() + agentSeconds * 1000;
    world.cloud.ssm.useNodes({
      managed: () => managed().filter(({ instanceId }) => instanceId === old || world.now() >= registers),
      runOnNode,
    });
    await restart(world);
    return old;
  };

  scenario(
    'waits for that agent',
    async (world) => {
      const old = await surge(world, 120);
      await succeeds(world);
      expect(idsOf(world, ID)).not.toContain(old);
    },
    OPTIONS,
  );

  scenario(
    'fails at DrainTimeout, and keeps the manager',
    async (world) => {
      const old = await surge(world, 3_600);
      await world.advance(420);
      expect((await world.view(ID)).Rollout?.Status).toBe('paused');
      expect(await reports(world)).toContainEqual(expect.stringMatching(/kept: .* in time: no node/));
      expect(idsOf(world, ID)).toContain(old);
    },
    OPTIONS,
  );

  scenario(
    'keeps the manager if the successor is terminated meanwhile',
    async (world) => {
      const old = await surge(world, 3_600);
      await world.advance(90);
      world.others.terminate(idsOf(world, ID).find((id) => id !== old) ?? '');
      await world.advance(600);
      expect(idsOf(world, ID)).toContain(old);
    },
    OPTIONS,
  );
});
