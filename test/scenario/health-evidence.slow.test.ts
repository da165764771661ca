import { describe, expect } from 'vitest';
import { waitForGroupOfCustomResource } from '../../lib/app/group-resource.js';
import { holdfast } from '../advice/operator.js';
import { COMMANDS } from '../support/cluster-commands.js';
import { scenario } from '../support/scenario/scenario.js';
import { cattle, PET_ADDRESSES, pets } from '../support/scenario/scenario-specs.js';
import type { World } from '../support/world.js';

const ID = 'web';
const OPTIONS = { models: true, alone: true, cloud: { pages: 'real' } } as const;
const flavor = { HealthCheck: { HTTP: { Port: 80 } } };
const run = { ImageId: 'ami-0def' };
const Repair = { Grace: '5m', LaunchFirst: false };

const web = (more: Parameters<typeof cattle>[2] = {}) =>
  cattle(ID, 3, { flavor, ...more, properties: { Repair, ...more.properties } });
const idsOf = (world: World) => world.members(ID).map(({ id }) => id);
const shown = async (world: World, id: string) => (await world.view(ID)).Instances.find((it) => it.ID === id);
const problems = async (world: World) => (await world.view(ID)).State?.Problems.map(({ Name }) => Name);

const started = async (world: World, spec = web()): Promise<string> => {
  await world.commit(spec);
  await world.settle(ID);
  return idsOf(world)[0] ?? '';
};

const replaced = async (world: World, id: string) => {
  await world.until('its termination', () => !idsOf(world).includes(id), 900);
  await world.settle(ID);
};

describe('a silent member', () => {
  const silenced = async (world: World, agent: 'cut off' | 'full disk') => {
    const arn = world.cloud.elb.createTargetGroup({ name: 'web' });
    const id = await started(world, web({ instance: { TargetGroupARNs: [arn] } }));
    if (agent === 'cut off') world.software().cutOff(id);
    else world.faults.add({ kind: 'root-disk-full', reports: 'nothing', instance: id });
    world.cloud.elb.setTarget(arn, id, 'timeout');
    await world.advance(170);
    return { arn, id };
  };

  for (const agent of ['cut off', 'full disk'] as const)
    scenario(
      `is replaced if its target is unhealthy: ${agent}`,
      async (world) => {
        const { id } = await silenced(world, agent);
        expect((await shown(world, id))?.Reason).toMatch(
          /^unhealthy in target group web .*; the health check/,
        );
        await replaced(world, id);
      },
      OPTIONS,
    );

  scenario(
    'stays once its target is healthy again',
    async (world) => {
      const { arn, id } = await silenced(world, 'cut off');
      world.cloud.elb.setTarget(arn, id, undefined);
      await world.advance(120);
      expect((await shown(world, id))?.Reason).toMatch(/got no answer.*; healthy in target group web$/);
      await world.advance(600);
      expect(idsOf(world)).toContain(id);
    },
    OPTIONS,
  );
});

describe('an outdated member', () => {
  const properties = { Updating: { MaintenanceWindows: [{ Cron: '0 2 * * SUN', Duration: '4h' }] } };

  scenario(
    'is replaced when it fails a check that it has passed',
    async (world) => {
      const id = await started(world, web({ properties }));
      await world.commit(web({ properties, run }));
      await world.advance(60);
      world.software().kill(id);
      await world.until('its termination', () => !idsOf(world).includes(id), 600);
    },
    OPTIONS,
  );

  /** Commits another image while a successor of the first fails its check. @returns that successor. */
  const deadSuccessor = async (world: World, next: typeof flavor, Grace = Repair.Grace) => {
    const first = await started(world, web({ properties }));
    const old = idsOf(world);
    let successor = '';
    world.cloud.ec2.onBoot(({ id }) => {
      if (successor !== '' || old.includes(id)) return;
      successor = id;
      world.software().kill(id);
    });
    world.others.terminate(first);
    await world.until('a successor', () => successor !== '', 300);
    await world.commit(
      web({ properties: { ...properties, Repair: { ...Repair, Grace } }, run, flavor: next }),
    );
    await world.advance(200);
    return successor;
  };

  scenario(
    'is replaced when it never passes the check of its own config',
    async (world) => {
      const id = await deadSuccessor(world, flavor);
      expect((await shown(world, id))?.Health).toBe('unhealthy');
      await world.until('its termination', () => !idsOf(world).includes(id), 600);
    },
    OPTIONS,
  );

  scenario(
    'keeps the time for its boot when a faster release shortens the grace',
    async (world) => {
      const id = await deadSuccessor(world, flavor, '1m');
      expect(idsOf(world)).toContain(id);
    },
    OPTIONS,
  );

  scenario(
    'becomes healthy without a check that was committed during its boot',
    async (world) => {
      const id = await deadSuccessor(world, { HealthCheck: { HTTP: { Port: 81 } } });
      expect(await shown(world, id)).toMatchObject({ Health: 'healthy', CheckWaived: true });
    },
    OPTIONS,
  );

  scenario(
    'gets more than the grace while it boots in place of a failed release',
    async (world) => {
      await started(world);
      const old = idsOf(world);
      world.cloud.ec2.onBoot(({ id }) => {
        if (!old.includes(id)) world.software().kill(id);
      });
      await world.commit(web({ run, properties: { Updating: { HealthTimeout: '4m' } } }));
      const fallback = () =>
        world.members(ID).find((it) => it.imageId !== run.ImageId && !old.includes(it.id));
      await world.until('a fallback', () => fallback() !== undefined, 600);
      const id = fallback()?.id ?? '';
      await world.advance(2);
      await world.commit(web({ run, properties: { Updating: { HealthTimeout: '5m' } } }));
      expect((await shown(world, id))?.Bucket).toBe('booting');
      await world.advance(480);
      expect(idsOf(world)).toContain(id);
    },
    // The status checks keep the fallback booting until after the second commit.
    { ...OPTIONS, cloud: { ...OPTIONS.cloud, timing: { checksMs: 180_000 } } },
  );

  scenario(
    'stays when it fails a new check',
    async (world) => {
      const id = await started(world, web({ properties }));
      world.software().kill(id);
      await world.commit(web({ properties, run, flavor: { HealthCheck: { HTTP: { Port: 81 } } } }));
      await world.advance(700);
      expect(await shown(world, id)).toMatchObject({ Health: 'healthy', CheckWaived: true });
    },
    OPTIONS,
  );

  scenario(
    'is unknown while it is silent, and does not hold back the rollout of a fix',
    async (world) => {
      await started(world, web({ properties }));
      await world.commit(web({ properties, run }));
      for (const id of idsOf(world)) world.software().cutOff(id);
      await world.advance(900);
      expect(await problems(world)).toContain('health unknown');
      await world.commit(web({ run }));
      await world.settle(ID, 1800);
    },
    OPTIONS,
  );
});

scenario(
  'adopted members that never passed fail a deployment, and are judged once they pass',
  async (world) => {
    const tags = { 'infrakit.group': ID, 'infrakit.config.hash': 'old' };
    const ids = [0, 1, 2].map(() => world.others.launchForeign({ tags }));
    const [first = ''] = ids;
    await world.advance(120);
    for (const id of ids) world.software().cutOff(id);
    await world.commit(web());
    const clock = { now: world.now, sleep: (ms: number) => world.advance(ms / 1000) };
    const deployment = (rollsBack = false) =>
      waitForGroupOfCustomResource(
        { api: { call: world.api }, clock, isRollingBack: async () => rollsBack },
        {
          type: 'Update',
          requestId: 'request',
          address: 'Prod Web',
          groupId: ID,
          properties: {},
          wait: true,
          onDelete: 'free',
        },
        ID,
        { wanted: 'converged', changed: true, idIfFailed: ID, ...(rollsBack && { rollsBack }) },
        { startedAt: world.now(), until: Number.POSITIVE_INFINITY, deadline: world.now() + 1_200_000 },
      );
    await expect(deployment()).rejects.toThrow('has never passed the HealthCheck');
    expect(await problems(world)).toEqual(['check never passed']);
    expect((await holdfast(world, `group wait ${ID}`)).exitCode).toBe(3);
    expect(await deployment(true)).toBe(true);
    world.software().reconnect(first);
    await world.advance(180);
    expect(await deployment()).toBe(true);
    world.software().kill(first);
    await replaced(world, first);
    expect(idsOf(world)).toEqual(expect.arrayContaining(ids.slice(1)));
  },
  OPTIONS,
);

describe.each([10, 28])('an answer that takes %i seconds', (seconds) => {
  const slowDown = (world: World) => {
    const nodes = world.software();
    world.cloud.ssm.useNodes({
      managed: () => nodes.managed(),
      runOnNode: async (id, document, ...rest) => {
        const result = await nodes.runOnNode(id, document, ...rest);
        if (document.endsWith('look')) await world.clock.sleep(seconds * 1000);
        return result;
      },
    });
  };
  const etcd = pets(ID, PET_ADDRESSES, { plugin: 'etcd', properties: { Repair: { Grace: '5m' } } });
  const replicas = pets(ID, PET_ADDRESSES, {
    plugin: 'cluster',
    flavor: { ...COMMANDS, Quorum: 'leader' },
    properties: { Repair: { Grace: '2m' } },
  });

  for (const [name, spec] of Object.entries(
    seconds === 10 ? { cattle: web(), replicas } : { cattle: web(), etcd },
  ))
    scenario(
      `gets a failed member of ${name} replaced, and makes no other unknown`,
      async (world) => {
        const id = await started(world, spec);
        slowDown(world);
        world.software().kill(id);
        await replaced(world, id);
        const events = (await world.events(ID)).filter(({ instance }) => instance !== id);
        expect(events.filter(({ event }) => /^instance.un(known|healthy)/.test(event))).toEqual([]);
      },
      OPTIONS,
    );

  scenario(
    'verifies the new instances of a rollout',
    async (world) => {
      await started(world);
      slowDown(world);
      await world.commit(web({ run, properties: { Updating: { Count: 2 } } }));
      await world.settle(ID, 1500);
    },
    OPTIONS,
  );
});
