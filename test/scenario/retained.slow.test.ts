import { describe, expect } from 'vitest';
import type { Json } from '../../lib/core/base/json.js';
import { holdfast } from '../advice/operator.js';
import { scenario } from '../support/scenario/scenario.js';
import { cattle } from '../support/scenario/scenario-specs.js';
import type { World } from '../support/world.js';

const ID = 'web';
/** Retained instances do not count against the maximum size. */
const OPTIONS = { alone: true, except: { ceilings: true } };
type More = NonNullable<Parameters<typeof cattle>[2]>;

const web = (size: number, more: More = {}, OnFailure: Json = 'retain') =>
  cattle(ID, size, {
    ...more,
    properties: {
      Hooks: { BeforeEnd: { Timeout: '1m', OnFailure } },
      Repair: { Grace: '2m' },
      ...more.properties,
    },
  });

const ids = (world: World) => world.members(ID).map(({ id }) => id);
const retained = async (world: World) =>
  (await world.view(ID)).Instances.filter(({ Retained }) => Retained).map((it) => it.ID);
const eventsOf = async (world: World, name: string) =>
  (await world.events(ID)).filter(({ event }) => event === name);
const answer = (world: World, Instance: string, Result: 'done' | 'fail') =>
  world.api('Group.CompleteHook', { ID, Instance, Hook: 'BeforeEnd', Result, Reason: 'upload' });
const replace = (world: World, ...Instances: string[]) =>
  world.api('Group.ReplaceInstances', { ID, Instances });

const start = async (world: World, size: number, more: More = {}) => {
  await world.commit(web(size, more));
  await world.settle(ID);
  return ids(world);
};

/** Converges a group, and has its first member retained. */
const withRetained = async (world: World, more: More = {}): Promise<string> => {
  const [first = ''] = await start(world, 2, more);
  await replace(world, first);
  await world.advance(420);
  expect(await retained(world)).toEqual([first]);
  return first;
};

const expectConverged = async (world: World, size: number, live: number) => {
  const view = await world.view(ID);
  expect(view, view.Reasons.join('; ')).toMatchObject({ Converged: true, Counts: { Healthy: size } });
  expect(ids(world)).toHaveLength(live);
};

describe('an instance whose hook BeforeEnd fails under OnFailure: retain', () => {
  scenario(
    'is terminated without a replacement by destroy-instance, which says so',
    async (world) => {
      const first = await withRetained(world);
      const other = ids(world).find((id) => id !== first);
      expect((await holdfast(world, `group destroy-instance ${ID} ${first} ${other} --pretend`)).out).toMatch(
        /Replacing 1 instance\s+Terminating 1 retained instance without a replacement/,
      );
      const { out } = await holdfast(world, `group destroy-instance ${ID} ${first}`);
      expect(out).toContain(`Terminating ${first} of group ${ID}`);
      expect(out).not.toContain('Replacing');
      await world.advance(300);
      await expectConverged(world, 2, 2);
    },
    OPTIONS,
  );

  scenario(
    'stays out of service, has a successor, and is listed until a user terminates it',
    async (world) => {
      const arn = world.cloud.elb.createTargetGroup({ name: 'web', healthyAfterMs: 20_000 });
      const [failing = '', silent = '', fine = ''] = await start(world, 3, {
        instance: { TargetGroupARNs: [arn] },
      });
      await answer(world, failing, 'fail');
      await answer(world, fine, 'done');
      await replace(world, failing, silent, fine);
      await world.advance(3 * 3_600);
      expect(await retained(world)).toEqual([failing, silent]);
      await expectConverged(world, 3, 5);
      const registered = world.cloud.elb.targets(arn).map(({ id }) => id);
      expect(registered.sort()).toEqual(ids(world).slice(2).sort());
      expect((await holdfast(world, 'status')).out.replace(/\s+/g, ' ')).toContain(
        `${failing}, ${silent} are retained`,
      );
      expect((await holdfast(world, `group describe ${ID}`)).out).toContain(
        'retained (BeforeEnd failed: upload)',
      );
      expect(await eventsOf(world, 'instance.retained')).toHaveLength(2);
      expect((await eventsOf(world, 'instance.destroyed')).map(({ instance }) => instance)).toEqual([fine]);

      const aside = { ID, Instance: failing, As: 'standby' } as const;
      await expect(world.api('Group.TakeBack', aside)).rejects.toThrow('is retained');
      await expect(world.api('Group.SetAside', { ...aside, Reason: 'x' })).rejects.toThrow('is retained');

      await world.api('Group.DestroyInstances', { ID, Instances: [failing] });
      world.others.terminate(silent);
      await world.advance(50);
      await expectConverged(world, 3, 3);
      await world.settle(ID);
      expect((await holdfast(world, 'status')).exitCode).toBe(0);
    },
    OPTIONS,
  );

  scenario(
    'is terminated by default',
    async (world) => {
      await world.commit(web(1, {}, null));
      await world.settle(ID);
      const [first = ''] = ids(world);
      await replace(world, first);
      await world.until('its end', () => !ids(world).includes(first), 120);
    },
    OPTIONS,
  );

  scenario(
    'holds a rollout at the limit, which does not hold a repair and is lifted by a termination',
    async (world) => {
      const Updating = { MaxUnavailable: 12, MaxFailures: 1 };
      await start(world, 14, { properties: { Updating } });
      await world.commit(web(14, { run: { InstanceType: 'm5.large' }, properties: { Updating } }));
      await world.advance(1_800);
      const held = await retained(world);
      expect(held).toHaveLength(10);
      expect(ids(world)).toHaveLength(24);
      expect((await world.view(ID)).Rollout?.WaitsFor).toContain('10 instances are retained');

      const sick = ids(world).at(-1) ?? '';
      world.others.impair(sick);
      await world.until('its end', () => !ids(world).includes(sick), 900);
      await world.advance(300);
      expect((await world.view(ID)).Counts?.Healthy).toBe(14);
      expect(await retained(world)).toEqual(held);
      expect((await eventsOf(world, 'instance.destroyed'))[0]?.reason).toContain('not retained');

      await replace(world, ...held);
      await world.advance(1_200);
      await expectConverged(world, 14, 18);
    },
    OPTIONS,
  );

  scenario(
    'holds a scale-in at the limit until the key is removed, and stays retained then',
    async (world) => {
      await start(world, 12);
      await world.api('Group.SetSize', { ID, Size: 0, Confirm: true });
      await world.advance(600);
      expect(ids(world)).toHaveLength(12);
      expect((await world.view(ID)).Reasons.join()).toContain(
        ': 10 instances are retained, which is the limit',
      );
      await world.commit(web(0, {}, 'terminate'));
      await world.advance(300);
      expect(new Set(ids(world))).toEqual(new Set(await retained(world)));
      expect(ids(world)).toHaveLength(10);
    },
    OPTIONS,
  );

  scenario(
    'is not retained after a Spot interruption',
    async (world) => {
      const [first = ''] = await start(world, 1, { run: { InstanceMarketOptions: { MarketType: 'spot' } } });
      await answer(world, first, 'fail');
      world.others.interruptSpot(first);
      await world.advance(300);
      expect(await eventsOf(world, 'instance.retained')).toEqual([]);
      await expectConverged(world, 1, 1);
    },
    OPTIONS,
  );

  scenario(
    'is named by a destroy, which retains nothing',
    async (world) => {
      const first = await withRetained(world);
      const asked = await holdfast(world, `group destroy ${ID}`);
      expect(asked.err.replace(/\s+/g, ' ')).toContain(`the retained ${first}`);
      expect((await holdfast(world, `group destroy ${ID} --yes`)).out).toContain(first);
      await world.advance(30);
      expect(ids(world)).not.toContain(first);
      await world.until('the end', async () => (await world.record(ID)).watch === 'destroyed', 400);
      expect(await eventsOf(world, 'instance.retained')).toHaveLength(1);
      expect((await eventsOf(world, 'group.destroying'))[0]?.reason).toContain(first);
    },
    OPTIONS,
  );

  scenario(
    'stays retained through an unwatch, a rollout and a change of Tags',
    async (world) => {
      const first = await withRetained(world);
      await world.api('Group.Unwatch', { ID });
      await world.advance(400);
      await world.commit(web(2));
      await world.advance(300);
      expect(await retained(world)).toEqual([first]);
      await expectConverged(world, 2, 3);
      for (const id of ids(world).slice(1)) await answer(world, id, 'done');
      const { Plan } = await world.commit(
        web(1, { run: { InstanceType: 'm5.large' }, properties: { Tags: { team: 'a' } } }),
      );
      expect(Plan).toMatch(/^Terminating 1 instances .* rolling update on 1 instances/);
      await world.advance(900);
      await expectConverged(world, 1, 2);
      expect(world.members(ID)[0]).toMatchObject({ id: first, tags: { team: 'a' } });
    },
    OPTIONS,
  );

  scenario(
    'as a failed canary does not keep its rollout from continuing',
    async (world) => {
      const Updating = { MaxUnavailable: 0, MaxSurge: 1, HealthTimeout: '3m', MaxFailures: 1 };
      for (const id of await start(world, 2, { properties: { Updating } })) await answer(world, id, 'done');
      const fault = world.faults.add({ kind: 'checks-never-pass', status: 'impaired' });
      await world.commit(web(2, { run: { InstanceType: 'm5.large' }, properties: { Updating } }));
      await world.until('a canary', () => ids(world).length === 3);
      world.faults.remove(fault);
      const canary = ids(world)[2];
      await world.advance(1_500);
      expect(await retained(world)).toEqual([canary]);
      await expectConverged(world, 2, 3);
      expect((await world.record(ID)).rollout).toMatchObject({ status: 'succeeded', failures: 1 });
      expect((await world.plane.store.findInstance(Object(canary)))?.record.proving).toBeUndefined();
    },
    OPTIONS,
  );

  scenario(
    'does not trip the breaker when a user stops and terminates several',
    async (world) => {
      const first = await start(world, 3);
      await replace(world, ...first);
      await world.advance(1_500);
      for (const id of first) world.others.stop(id);
      await world.advance(120);
      for (const id of first) world.others.terminate(id);
      await world.advance(300);
      expect(await eventsOf(world, 'breaker.tripped')).toEqual([]);
      await expectConverged(world, 3, 3);
    },
    OPTIONS,
  );

  scenario(
    'can be detached',
    async (world) => {
      const Instance = await withRetained(world);
      await world.api('Group.SetAside', { ID, Instance, As: 'detached', Reason: 'forensics' });
      await world.advance(300);
      expect(await retained(world)).toEqual([]);
      expect(world.cloud.ec2.instance(Instance)?.state).toBe('running');
      await expectConverged(world, 2, 2);
    },
    OPTIONS,
  );

  scenario(
    'counts for the breaker if it had failed',
    async (world) => {
      const [first = '', second = ''] = await start(world, 3);
      world.others.impair(first);
      await world.until('its retention', async () => (await world.record(ID)).aside !== undefined);
      world.others.terminate(second);
      await world.advance(30);
      expect(await eventsOf(world, 'breaker.tripped')).toHaveLength(1);
      await world.advance(900);
      await expectConverged(world, 3, 4);
    },
    OPTIONS,
  );

  scenario(
    'gets its StopCommand only when it is terminated',
    async (world) => {
      const stops = () =>
        world.seen.filter(
          ({ operation, input }) => operation === 'SendCommand' && /stop/i.test(Object(input).DocumentName),
        );
      const first = await withRetained(world, { flavor: { StopCommand: { Command: 'halt-app' } } });
      expect(stops()).toEqual([]);
      await replace(world, first);
      await world.until('its end', () => !ids(world).includes(first), 50);
      expect(stops()).toHaveLength(1);
    },
    { ...OPTIONS, models: true },
  );

  scenario(
    'leaves its cluster, which would give it work',
    async (world) => {
      const Cluster = 'shop';
      await world.commit(cattle('managers', 1, { plugin: 'swarm/manager', flavor: { Cluster } }));
      await world.settle('managers');
      const first = await withRetained(world, { plugin: 'swarm/worker', flavor: { Cluster } });
      expect(JSON.stringify(world.software().clusters())).not.toContain(first);
      await expectConverged(world, 2, 3);
      await replace(world, first);
      await world.until('its end', () => !ids(world).includes(first), 400);
    },
    { ...OPTIONS, models: true },
  );
});
