import { describe, expect } from 'vitest';
import type { SetAsideKind } from '../../../lib/core/member/set-aside.js';
import { scenario } from '../../support/scenario/scenario.js';
import type { Call } from '../../support/scenario/scenario-calls.js';
import { cattle, PET_ADDRESSES, pets } from '../../support/scenario/scenario-specs.js';
import type { World } from '../../support/world.js';
import { once } from './at-a-call.js';

const ID = 'web';
const Reason = 'a long job';

const settled = async (world: World, size: number): Promise<readonly string[]> => {
  await world.commit(cattle(ID, size));
  await world.settle(ID);
  return ids(world);
};

const ids = (world: World): readonly string[] => world.members(ID).map(({ id }) => id);

const set = (world: World, As: SetAsideKind, Instance = '', For = '30m') =>
  world.api('Group.SetAside', { ID, Instance, As, For, Reason });

const told = async (world: World, event: string) =>
  (await world.events(ID)).filter((it) => it.event === event);

export const setAside = () =>
  describe('a member that a user protects', () => {
    scenario('it survives a scale-in until its protection expires, and both are reported', async (world) => {
      const [first] = await settled(world, 3);
      const { Until } = await set(world, 'protected', first);
      expect(Date.parse(Until) - world.now()).toBeGreaterThan(29 * 60_000);
      await world.api('Group.SetSize', { ID, Size: 0, Confirm: true });
      await world.advance(600);
      expect(ids(world)).toEqual([first]);
      const view = await world.view(ID);
      expect(view.Instances.find((it) => it.ID === first)?.Aside).toEqual([
        { As: 'protected', Until, Reason },
      ]);
      expect(view).toMatchObject({ Converged: false, Divergence: 0 });
      expect(view.Reasons.join()).toContain(`${first} is protected until ${Until} (a long job)`);
      await world.until('its end', () => ids(world).length === 0, 1800);
      expect(world.now()).toBeGreaterThanOrEqual(Date.parse(Until));
      await world.settle(ID);
      expect(await told(world, 'instance.set-aside')).toHaveLength(1);
      expect(await told(world, 'instance.taken-back')).toEqual([
        expect.objectContaining({
          instance: first,
          reason: 'no longer protected: expired (a long job)',
        }),
      ]);
      expect((await world.record(ID)).aside).toBeUndefined();
    });

    scenario('it can have its protection renewed, and removed early', async (world) => {
      const [first] = await settled(world, 2);
      for (let times = 0; times < 4; times += 1) {
        await set(world, 'protected', first, '5m');
        await world.advance(240);
      }
      expect((await world.record(ID)).aside).toHaveLength(1);
      await world.api('Group.SetSize', { ID, Size: 0, Confirm: true });
      await world.advance(30);
      expect(ids(world)).toEqual([first]);
      const back = { ID, Instance: first ?? '', As: 'protected' } as const;
      expect(await world.api('Group.TakeBack', back)).toMatchObject({ Changed: true });
      expect(await world.api('Group.TakeBack', back)).toMatchObject({ Changed: false });
      await world.until('its end', () => ids(world).length === 0, 60);
    });

    scenario('it is repaired and terminated by name like any other member', async (world) => {
      const [first = '', second = ''] = await settled(world, 3);
      for (const id of [first, second]) await set(world, 'protected', id);
      await world.api('Group.ReplaceInstances', { ID, Instances: [first] });
      await world.until('its end', () => !ids(world).includes(first), 120);
      await world.settle(ID);
      world.cloud.ec2.others.terminate(second);
      await world.settle(ID);
      expect(ids(world)).toHaveLength(3);
      expect((await world.record(ID)).aside).toBeUndefined();
    });

    scenario('it is refused for longer than a week, and for non-members', async (world) => {
      const [first] = await settled(world, 1);
      await expect(set(world, 'protected', first, '169h')).rejects.toThrow('longer than a week');
      await expect(set(world, 'protected', 'i-0')).rejects.toThrow('not a member');
    });
  });

export const standBy = () =>
  describe('a member that a user puts in standby', () => {
    scenario(
      'it leaves its target group, has a stand-in, and is registered again when the standby expires',
      async (world) => {
        const arn = world.cloud.elb.createTargetGroup({ name: 'web', healthyAfterMs: 20_000 });
        await world.commit(cattle(ID, 3, { instance: { TargetGroupARNs: [arn] } }));
        await world.settle(ID);
        const [first = ''] = ids(world);
        const stateOf = () => world.cloud.elb.targets(arn).find(({ id }) => id === first)?.state ?? 'absent';
        await set(world, 'standby', first);
        const isWhole = async () => ids(world).length === 4 && (await world.record(ID)).status.healthy === 3;
        await world.until('its stand-in serves', isWhole, 300);
        expect(['absent', 'draining']).toContain(stateOf());
        const view = await world.view(ID);
        expect(view.Instances.find((it) => it.ID === first)).toMatchObject({
          Bucket: 'standby',
          Aside: [{ As: 'standby', Reason }],
        });
        world.cloud.ec2.others.impair(first);
        await world.advance(900);
        expect(ids(world)).toContain(first);
        expect(stateOf()).toBe('absent');
        world.cloud.ec2.others.heal(first);
        await world.until('it serves again', () => stateOf() === 'healthy', 1800);
        await world.settle(ID);
        expect(ids(world)).toHaveLength(3);
        expect(ids(world)).toContain(first);
        expect(
          (await told(world, 'instance.deregistered')).filter((it) => it.instance === first),
        ).toHaveLength(1);
      },
    );

    scenario('it is deregistered although the first attempts fail', async (world) => {
      const arn = world.cloud.elb.createTargetGroup({ name: 'web', healthyAfterMs: 20_000 });
      await world.commit(cattle(ID, 2, { instance: { TargetGroupARNs: [arn] } }));
      await world.settle(ID);
      const [first = ''] = ids(world);
      world.faults.add({
        kind: 'throttle',
        service: 'Elastic Load Balancing v2',
        operation: 'DeregisterTargets',
        forMs: 90_000,
      });
      await set(world, 'standby', first);
      await world.advance(60);
      expect(world.cloud.elb.targets(arn).find(({ id }) => id === first)?.state).toBe('healthy');
      await world.until(
        'it is out',
        () => world.cloud.elb.targets(arn).every(({ id, state }) => id !== first || state === 'draining'),
        300,
      );
    });
  });

export const detaching = () =>
  describe('a member that a user detaches', () => {
    const balanced = async (world: World) => {
      const arn = world.cloud.elb.createTargetGroup({
        name: 'web',
        deregistrationDelaySeconds: 40,
        healthyAfterMs: 20_000,
      });
      await world.commit(cattle(ID, 2, { instance: { TargetGroupARNs: [arn] } }));
      await world.settle(ID);
      return { arn, first: ids(world)[0] ?? '' };
    };
    const ownerOf = (world: World, id: string) => world.cloud.ec2.instance(id)?.tags['holdfast.stack'];
    const isWhole = (world: World) => async () => {
      const { status, aside } = await world.record(ID);
      return status.converged && status.healthy === 2 && aside?.some(({ left }) => left) === true;
    };

    scenario(
      'it drains its connections, leaves its group, keeps running, and is reported until it is terminated',
      async (world) => {
        const { arn, first } = await balanced(world);
        await set(world, 'detached', first, '1h');
        await world.advance(20);
        expect(ownerOf(world, first), 'while its connections end').toBeDefined();
        await world.until('it has left', isWhole(world), 600);
        expect(ownerOf(world, first)).toBeUndefined();
        expect(world.cloud.elb.targets(arn).map(({ id }) => id)).not.toContain(first);
        const view = await world.view(ID);
        expect(view.Instances.map((it) => it.ID)).not.toContain(first);
        expect(view.Foreign).toEqual([]);
        expect(view.Reasons.join()).toContain(`1 detached: ${first} is detached until`);
        // No commit takes it in again by itself.
        await world.commit(cattle(ID, 3, { instance: { TargetGroupARNs: [arn] } }));
        await world.advance(4000);
        expect(ownerOf(world, first)).toBeUndefined();
        expect(await told(world, 'instance.detached')).toHaveLength(2);
        expect(await told(world, 'instance.untagged')).toEqual([]);
        expect(await told(world, 'instance.foreign')).toEqual([]);
        const { aside: [left] = [], lookAgainAt } = await world.record(ID);
        expect(lookAgainAt, 'it is told of again a day later').toBe(left?.until);
      },
      { except: { ceilings: true } },
    );

    scenario('it is forgotten when it is terminated', async (world) => {
      const { first } = await balanced(world);
      await set(world, 'detached', first, '1h');
      await world.until('it has left', isWhole(world), 600);
      world.cloud.ec2.others.terminate(first);
      await world.advance(4000);
      expect((await world.record(ID)).aside).toBeUndefined();
    });

    scenario('it becomes a member again when it is taken back', async (world) => {
      const { arn, first } = await balanced(world);
      await set(world, 'detached', first);
      await world.until('it has left', isWhole(world), 600);
      await world.api('Group.TakeBack', { ID, Instance: first, As: 'detached' });
      await world.settle(ID);
      expect(ownerOf(world, first)).toBeDefined();
      expect(world.cloud.elb.targets(arn).filter(({ state }) => state === 'healthy')).toHaveLength(2);
    });

    const detachedFirst = async (world: World, For = '30m') => {
      const [first = ''] = await settled(world, 2);
      await world.advance(600);
      await set(world, 'detached', first, For);
      await world.until('it has left', isWhole(world), 600);
      return first;
    };
    const takeBack = (world: World, Instance: string) =>
      world.api('Group.TakeBack', { ID, Instance, As: 'detached' });

    scenario('it gets its tag back although stale reads still show it with the tag', async (world) => {
      const first = await detachedFirst(world);
      world.faults.add({ kind: 'read-lag', ms: 180_000, forMs: 10_000 });
      await takeBack(world, first);
      await world.advance(5);
      expect(ownerOf(world, first)).toBe('holdfast-a');
    });

    scenario('it loses its tag again although stale reads still show it without the tag', async (world) => {
      const first = await detachedFirst(world);
      await world.advance(300);
      await world.api('Group.SetSize', { ID, Size: 3 });
      await takeBack(world, first);
      await world.advance(60);
      const lags = once(
        world,
        ({ operation, input }) => operation === 'DescribeInstances' && JSON.stringify(input).includes(first),
        () => world.faults.add({ kind: 'read-lag', ms: 180_000, forMs: 10_000 }),
      );
      await set(world, 'detached', first);
      await world.advance(600);
      expect(lags()).toBe(true);
      expect((await world.record(ID)).aside).toMatchObject([{ instance: first, left: true }]);
      expect(ownerOf(world, first)).toBeUndefined();
    });

    scenario('it is not forgotten because one read does not show it', async (world) => {
      const [first = ''] = await settled(world, 2);
      const { Until } = await set(world, 'detached', first, '2m');
      await world.until('it has left', isWhole(world), 100);
      await world.advance((Date.parse(Until) - world.now()) / 1000 - 1);
      world.faults.add({ kind: 'read-lag', ms: 280_000, forMs: 10_000 });
      await world.advance(600);
      await world.commit(cattle(ID, 3));
      await world.advance(60);
      expect(ownerOf(world, first)).toBeUndefined();
      expect(await told(world, 'instance.detached')).toHaveLength(2);
    });

    scenario('it is not reported as detached before its tag is removed', async (world) => {
      const [first = ''] = await settled(world, 2);
      world.faults.add({ kind: 'throttle', service: 'EC2', operation: 'DeleteTags', forMs: 120_000 });
      await set(world, 'detached', first);
      await world.advance(100);
      expect(await told(world, 'instance.detached')).toEqual([]);
      await world.until('it has left', isWhole(world), 600);
      expect(await told(world, 'instance.detached')).toHaveLength(1);
    });

    for (const operation of [
      'DeregisterTargets',
      'DeleteTags',
      'UpdateItem',
      'DeleteItem',
      'BatchWriteItem',
    ] as const)
      scenario(
        `it leaves although the pass dies before ${operation}, and is not reported as a stray`,
        async (world) => {
          const { first } = await balanced(world);
          await set(world, 'detached', first);
          const isNext = ({ function: name, operation: called }: Call) =>
            name === 'reconcile' &&
            called === operation &&
            (operation === 'DeregisterTargets' ||
              operation === 'DeleteTags' ||
              ownerOf(world, first) === undefined);
          const died = once(world, isNext, () =>
            world.crash({ function: 'reconcile', group: ID, call: 1, when: 'after' }),
          );
          await world.until('it has left', isWhole(world), 900);
          expect(died()).toBe(true);
          expect(ownerOf(world, first)).toBeUndefined();
          expect((await world.view(ID)).Foreign).toEqual([]);
          expect(await told(world, 'instance.untagged')).toEqual([]);
        },
      );

    scenario('it is refused for a pet whose logical ID is declared', async (world) => {
      await world.commit(pets(ID, PET_ADDRESSES));
      await world.settle(ID);
      await expect(set(world, 'detached', ids(world)[0])).rejects.toThrow('which is wanted again');
    });
  });
