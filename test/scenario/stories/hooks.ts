import { describe, expect } from 'vitest';
import type { ApiParams } from '../../../lib/app/api-types.js';
import { scenario } from '../../support/scenario/scenario.js';
import { cattle } from '../../support/scenario/scenario-specs.js';
import type { World } from '../../support/world.js';
import { once } from './at-a-call.js';
import { answer, asked, ID, ids, questions, replace, settled, told } from './hook-questions.js';

export const beforeEnd = () =>
  describe('a member whose group has a BeforeEnd hook', () => {
    scenario("it waits out of service for the hook's answer, and is then terminated", async (world) => {
      const arn = world.cloud.elb.createTargetGroup({ name: 'web', healthyAfterMs: 20_000 });
      await world.commit(
        cattle(ID, 2, {
          instance: { TargetGroupARNs: [arn] },
          properties: { Hooks: { BeforeEnd: { Timeout: '1h' } } },
        }),
      );
      await world.settle(ID);
      const first = ids(world)[0] ?? '';
      await replace(world, first);
      const question = await asked(world);
      expect(question).toMatchObject({ instance: first, hook: 'BeforeEnd', stack: 'holdfast-a', group: ID });
      expect(world.cloud.elb.targets(arn).map(({ id }) => id)).not.toContain(first);
      await world.advance(600);
      expect(ids(world)).toContain(first);
      expect((await world.view(ID)).Instances.find((it) => it.ID === first)).toMatchObject({
        Bucket: 'leaving',
        WaitsFor: { Hook: 'BeforeEnd', Until: question.deadline },
      });
      expect(JSON.stringify(await world.api('Group.Events', { ID }))).not.toContain(question.token);
      await expect(world.api('Group.Size', { ID }, { alias: 'hooks' })).rejects.toThrow('allows only');
      expect(await answer(world, question)).toMatchObject({ Accepted: true });
      await world.until('it has ended', () => !ids(world).includes(first), 30);
      expect(await answer(world, question)).toMatchObject({ Accepted: true });
      expect(await answer(world, question, 'fail')).toMatchObject({ Accepted: false });
      expect(questions(world)).toHaveLength(1);
      expect(await told(world, 'instance.waited')).toEqual(['BeforeEnd done']);
      await world.settle(ID);
    });

    scenario('it is terminated at the deadline when the hook is not answered, and says so', async (world) => {
      const first = await settled(world, 1, { BeforeEnd: { Timeout: '10m' } });
      await replace(world, first);
      const { deadline, instance, token } = await asked(world);
      const left = Date.parse(deadline) - world.now();
      expect(left).toBeGreaterThan(590_000);
      await world.until('it has ended', () => !ids(world).includes(first), 900);
      const late = world.now() - Date.parse(deadline);
      expect(late).toBeGreaterThanOrEqual(0);
      expect(late).toBeLessThan(15_000);
      expect(await told(world, 'instance.waited')).toEqual(['BeforeEnd was not answered in time']);
      expect(await answer(world, { instance, token })).toMatchObject({ Accepted: false });
      await world.settle(ID);
    });

    scenario('it has its hook event sent again when EventBridge rejected it', async (world) => {
      const first = await settled(world, 1, { BeforeEnd: { Timeout: '10m' } });
      world.faults.add({ kind: 'outage', service: 'EventBridge', forMs: 150_000 });
      await replace(world, first);
      await world.advance(100);
      expect((await world.view(ID)).Instances.find((it) => it.ID === first)?.WaitsFor?.Trouble).toBe(
        'EventBridge did not accept the hook event',
      );
      await answer(world, await asked(world));
      await world.until('it has ended', () => !ids(world).includes(first), 30);
      expect(questions(world)).toHaveLength(1);
      await world.settle(ID);
    });

    scenario('it waits longer when the hook is extended, three timeouts at most', async (world) => {
      const first = await settled(world, 1, { BeforeEnd: { Timeout: '10m' } });
      await replace(world, first);
      const question = await asked(world);
      const began = world.now();
      for (let times = 0; times < 4; times += 1) {
        await world.advance(420);
        expect(await answer(world, question, 'more')).toMatchObject({ Accepted: true });
      }
      expect(ids(world)).toContain(first);
      await world.until('it has ended', () => !ids(world).includes(first), 600);
      expect((world.now() - began) / 60_000).toBeCloseTo(30, 0);
      await world.settle(ID);
    });

    scenario('it accepts an answer that arrives before the hook event, and sends no event', async (world) => {
      const first = await settled(world, 1, { BeforeEnd: { Timeout: '1h' } });
      const early = { ID, Instance: first, Hook: 'BeforeEnd', Result: 'done', Reason: 'all saved' } as const;
      expect(await world.api('Group.CompleteHook', early)).toMatchObject({ Accepted: true });
      expect(await world.api('Group.CompleteHook', { ...early, Result: 'more' })).toMatchObject({
        Accepted: false,
      });
      await replace(world, first);
      await world.until('it has ended', () => !ids(world).includes(first), 60);
      expect(questions(world)).toEqual([]);
      expect(await told(world, 'instance.waited')).toEqual(['BeforeEnd done: all saved']);
      await world.settle(ID);
    });

    scenario('only its own token completes the hook, and other callers learn nothing', async (world) => {
      const first = await settled(world, 2, { BeforeEnd: { Timeout: '5m' } });
      const second = ids(world)[1] ?? '';
      await replace(world, first);
      const { token } = await asked(world);
      const refused = [
        await answer(world, { instance: first, token: 'guess' }),
        await answer(world, { instance: second, token }),
        await answer(world, { instance: 'i-0', token }),
      ];
      expect(new Set(refused.map(({ Reason }) => Reason)).size).toBe(1);
      expect(refused.every(({ Accepted }) => !Accepted)).toBe(true);
      const without = { ID, Instance: first, Hook: 'BeforeEnd', Result: 'done' } as const;
      await expect(world.api('Group.CompleteHook', without, { alias: 'hooks' })).rejects.toThrow('Token');
      await expect(world.api('Group.CompleteHook', without, { alias: 'read' })).rejects.toThrow('only read');
      await expect(world.api('Group.CompleteHook', { ...without, Instance: 'i-0' })).rejects.toThrow(
        'not a member',
      );
      expect(ids(world)).toContain(first);
      await world.settle(ID, 900);
    });

    scenario('a pass that takes over does not restart the deadline', async (world) => {
      const first = await settled(world, 1, { BeforeEnd: { Timeout: '10m' } });
      const died = once(
        world,
        ({ operation, input }) =>
          operation === 'PutEvents' && JSON.stringify(input).includes('instance.waiting'),
        () => {
          world.crash({ function: 'reconcile', call: 1, when: 'before' });
        },
      );
      await replace(world, first);
      const { deadline } = await asked(world);
      expect(died()).toBe(true);
      const wait = (await world.record(ID)).orders.flatMap((it) => (it.kind === 'drain' ? [it.hook] : []));
      expect(Date.parse(deadline)).toBe((wait[0]?.at ?? 0) + 600_000);
      expect(Date.parse(deadline) - world.now()).toBeLessThan(560_000);
      await world.until('it has ended', () => !ids(world).includes(first), 600);
      expect(world.now() - Date.parse(deadline)).toBeLessThan(15_000);
      await world.settle(ID);
    });

    scenario(
      'a Spot interruption does not wait for the hook, and a stopped instance gets no hook',
      async (world) => {
        const first = await settled(world, 2, { BeforeEnd: { Timeout: '1h' } }, { Spot: {} });
        await replace(world, first);
        await asked(world);
        world.others.interruptSpot(first);
        await world.until('it has ended', () => !ids(world).includes(first), 150);
        await world.settle(ID);
        const [other = ''] = ids(world);
        world.others.stop(other);
        await world.advance(60);
        await replace(world, other);
        await world.until('it has ended', () => !ids(world).includes(other), 120);
        expect(questions(world)).toHaveLength(1);
        await world.settle(ID);
      },
    );

    scenario('a group is destroyed without waiting when its user says so', async (world) => {
      await settled(world, 3, { BeforeEnd: { Timeout: '1h' } });
      await world.api('Group.Destroy', { ID });
      await asked(world, 3);
      await world.advance(300);
      expect(ids(world)).toHaveLength(3);
      await world.api('Group.Destroy', { ID, SkipHooks: true });
      await world.until('all have ended', () => ids(world).length === 0, 60);
      await world.until('it is gone', async () => (await world.record(ID)).watch === 'destroyed', 300);
      await settled(world, 1, { BeforeEnd: { Timeout: '1h' } });
      expect((await world.record(ID)).skipsHooks).toBeUndefined();
    });
  });

/** Answers whoever is asked, as a function of the user's would, until it dies. */
const answering = (world: World, Result: ApiParams<'Group.CompleteHook'>['Result'] = 'done') => {
  const answered = new Set<string>();
  const pending = () => questions(world).filter(({ token }) => !answered.has(token));
  return async (): Promise<void> => {
    for (const question of pending()) {
      answered.add(question.token);
      await answer(world, question, Result);
    }
  };
};

const healthy = (world: World): number =>
  world.members(ID).filter(({ state, checks }) => state === 'running' && checks.instance === 'ok').length;

export const beforeService = () =>
  describe('a new member whose group has a BeforeService hook', () => {
    scenario('it enters service once the hook is answered, and gets the hook only once', async (world) => {
      const arn = world.cloud.elb.createTargetGroup({ name: 'web', healthyAfterMs: 20_000 });
      const Hooks = { BeforeService: { Timeout: '30m' } };
      await world.commit(
        cattle(ID, 2, {
          instance: { TargetGroupARNs: [arn] },
          properties: { Hooks, Repair: { LaunchFirst: false } },
        }),
      );
      await asked(world, 2);
      await world.advance(900);
      expect(world.cloud.elb.targets(arn)).toEqual([]);
      const [first] = (await world.view(ID)).Instances;
      expect(first).toMatchObject({ Bucket: 'booting', WaitsFor: { Hook: 'BeforeService' } });
      const answerAll = answering(world);
      await answerAll();
      await world.settle(ID);
      expect(world.cloud.elb.targets(arn)).toHaveLength(2);
      const [id = ''] = ids(world);
      world.cloud.ec2.others.impair(id);
      await world.advance(180);
      world.cloud.ec2.others.heal(id);
      await world.settle(ID);
      expect(ids(world)).toContain(id);
      expect(questions(world)).toHaveLength(2);
      expect(await told(world, 'instance.waited')).toEqual(['BeforeService done', 'BeforeService done']);
    });

    scenario('a dead handler stops a rollout, and costs no more than its budget', async (world) => {
      const Hooks = { BeforeService: { Timeout: '2m' } };
      await world.commit(cattle(ID, 3, { properties: { Hooks } }));
      await asked(world, 3);
      await answering(world)();
      await world.settle(ID);
      const spec = (OnTimeout: string) =>
        cattle(ID, 3, {
          run: { InstanceType: 't3.medium' },
          properties: { Hooks: { BeforeService: { Timeout: '2m', OnTimeout } } },
        });
      const old = ids(world);
      await world.commit(spec('fail'));
      for (let minute = 0; minute < 15; minute += 1) {
        await world.advance(60);
        expect(ids(world).filter((id) => old.includes(id)).length).toBeGreaterThanOrEqual(2);
      }
      const view = await world.view(ID);
      expect(view.Rollout).toMatchObject({ Status: 'paused', Failures: 1 });
      expect(JSON.stringify(view)).toContain('BeforeService');
      await world.commit(spec('continue'));
      await world.api('Group.Resume', { ID });
      await world.settle(ID, 3600);
      expect(ids(world).some((id) => old.includes(id))).toBe(false);
      expect(healthy(world)).toBe(3);
    });

    scenario('a member whose hook fails is replaced like one that never became healthy', async (world) => {
      await world.commit(cattle(ID, 1, { properties: { Hooks: { BeforeService: {} } } }));
      const question = await asked(world);
      await answer(world, question, 'fail');
      await world.until('it has ended', () => !ids(world).includes(question.instance), 60);
      expect((await world.record(ID)).backoff).toMatchObject({ failures: 1, byHook: true });
      await answer(world, await asked(world, 2));
      await world.settle(ID);
      expect((await world.record(ID)).backoff.failures).toBe(0);
    });
  });
