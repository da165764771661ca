import { describe, expect } from 'vitest';
import type { SpecDocument } from '../../lib/app/api-types.js';
import type { Json } from '../../lib/core/base/json.js';
import type { ResourceTags } from '../../lib/core/tags/tag-limits.js';
import { defaultWorld } from '../../lib/local/ec2/world.js';
import { reportPolicyUsage } from '../support/policy-usage.js';
import { scenario } from '../support/scenario/scenario.js';
import { cattle, pets, spreadCattle } from '../support/scenario/scenario-specs.js';
import { denyTags, userTags } from '../support/tag-policy.js';
import type { World } from '../support/world.js';

reportPolicyUsage('tags');

const ID = 'web';
const alone = { alone: true };
type More = NonNullable<Parameters<typeof cattle>[2]>;

const withTags = (tags: ResourceTags | undefined, more: More): More => ({
  ...more,
  properties: { ...more.properties, ...(tags && { Tags: tags }) },
});
const web = (tags?: ResourceTags, more: More = {}, size = 2) => cattle(ID, size, withTags(tags, more));
const VOLUMES = { data: { Mount: '/data', Ebs: { VolumeSize: 10 } } };
const db = (tags?: ResourceTags, slots = ['a']) =>
  pets(ID, slots, withTags(tags, { instance: { Volumes: VOLUMES, Tags: { env: 'base' } } }));

const LARGE = {
  ...defaultWorld(),
  subnets: defaultWorld()
    .subnets.slice(0, 1)
    .map((subnet) => ({ ...subnet, cidr: '10.0.0.0/20' })),
};

const apply = async (world: World, spec: SpecDocument) => {
  const committed = await world.commit(spec);
  await world.advance(5);
  await world.settle(ID, 1_800);
  return committed;
};
const ids = (world: World) => world.members(ID).map(({ id }) => id);
const tagsOf = (world: World) => world.members(ID).map(({ tags }) => userTags(tags));
const volumeTags = (world: World) => world.cloud.ec2.volumes().map(({ tags }) => userTags(tags));
const tagCalls = (world: World) =>
  world.seen.filter(({ operation }) => /^(Create|Delete)Tags$/.test(operation));
const warning = async (world: World) =>
  (await world.record(ID)).status.problems?.find(({ name }) => name === 'tags refused')?.why;

/** Terminates a member. @returns the tags that its successor was launched with. */
const repair = async (world: World): Promise<ResourceTags> => {
  const before = ids(world);
  const successor = () => ids(world).find((id) => !before.includes(id));
  world.others.terminate(before[0] ?? '');
  await world.until('a successor', () => successor() !== undefined, 14);
  await world.settle(ID);
  return userTags(world.books.get(successor() ?? '')?.tagsAtLaunch ?? {});
};

describe('ResourceTags', () => {
  scenario(
    'override Instance and Flavor, change in place, and restore those values when removed',
    async (world) => {
      const base = {
        instance: { Tags: { env: 'instance', app: 'shop' } },
        flavor: { Tags: { role: 'flavor' } },
      };
      await apply(world, web({ env: 'a', role: 'a', team: 'a' }, base));
      expect(tagsOf(world)).toEqual(Array(2).fill({ env: 'a', role: 'a', team: 'a', app: 'shop' }));
      expect(tagCalls(world)).toEqual([]);
      const before = ids(world);
      world.others.tag(before[0] ?? '', { backup: 'daily' });

      const { Plan } = await apply(world, web({ team: 'b' }, base));
      expect(Plan).toContain('Updates the tags of 2 instances in place');
      const restored = { env: 'instance', role: 'flavor', app: 'shop' };
      expect(tagsOf(world)).toEqual([
        { ...restored, team: 'b', backup: 'daily' },
        { ...restored, team: 'b' },
      ]);
      expect(await repair(world)).toEqual({ ...restored, team: 'b' });

      await apply(world, web(undefined, base));
      expect(tagsOf(world)).toEqual([restored, restored]);
      expect(await repair(world)).toEqual(restored);
      expect((await world.record(ID)).tagging).toBeUndefined();
      expect((await world.record(ID)).rollout).toBeUndefined();
    },
  );

  scenario(
    'leave a key alone that a user sets after its removal, and correct a declared one',
    async (world) => {
      await apply(world, web({ team: 'a', env: 'a' }));
      await apply(world, web({ env: 'a' }));
      world.others.tag(ids(world)[1] ?? '', { team: 'a', env: 'edited' });
      await repair(world);
      expect(tagsOf(world)).toEqual([{ team: 'a', env: 'a' }, { env: 'a' }]);
    },
    alone,
  );

  scenario(
    'take one call for each 500 members, a few when refused, and none at rest',
    async (world) => {
      await world.commit(web({ old: 'x' }, {}, 520), { Confirm: true });
      await world.settle(ID, 3_600);
      await apply(world, web({ team: 'a' }, {}, 520));
      expect(new Set(tagsOf(world).map((tags) => JSON.stringify(tags)))).toEqual(new Set(['{"team":"a"}']));
      await world.advance(420);
      expect(tagCalls(world)).toHaveLength(4);
      const { denied } = denyTags(world, ({ team }) => team === 'b');
      await apply(world, web({ team: 'b' }, {}, 520));
      expect(denied).toHaveLength(3);
    },
    { ...alone, cloud: { world: LARGE } },
  );

  scenario(
    "are put on a pet's volumes at their creation and in place",
    async (world) => {
      await apply(world, db({ env: 'a', team: 'a' }));
      expect(volumeTags(world)).toEqual([{ env: 'a', team: 'a' }]);
      expect(tagCalls(world)).toEqual([]);
      await apply(world, db({ cost: '1' }));
      expect([...tagsOf(world), ...volumeTags(world)]).toEqual(Array(2).fill({ env: 'base', cost: '1' }));
    },
    alone,
  );

  scenario(
    'reach the warm pool and a member in standby',
    async (world) => {
      const more = { properties: { Warm: { Size: 1, Ready: '1m' } } };
      await apply(world, web({ team: 'a' }, more));
      await world.api('Group.SetAside', {
        ID,
        Instance: ids(world)[0] ?? '',
        As: 'standby',
        Reason: 'debug',
      });
      await world.advance(600);
      await world.commit(web({ cost: '1' }, more));
      await world.advance(10);
      expect(tagsOf(world)).toEqual(Array(4).fill({ cost: '1' }));
    },
    alone,
  );

  scenario(
    'restore the value of its own config on an outdated member',
    async (world) => {
      const of = (env: string) => ({
        instance: { Tags: { env } },
        properties: { Updating: { Strategy: 'opportunistic' } },
      });
      await apply(world, web({ env: 'x' }, of('old')));
      await apply(world, web({ env: 'x' }, of('new')));
      await repair(world);
      await apply(world, web(undefined, of('new')));
      expect(tagsOf(world)).toEqual([{ env: 'old' }, { env: 'new' }]);
    },
    alone,
  );

  scenario(
    'are those of the declared revision when a repair launches the steady one',
    async (world) => {
      await apply(world, web({ team: 'a' }));
      const Updating = { MaxSurge: 1, MaxUnavailable: 0, HealthTimeout: '2m' };
      const fault = world.faults.add({ kind: 'checks-never-pass', status: 'impaired' });
      await world.commit(web({ cost: '1' }, { run: { InstanceType: 'm5.large' }, properties: { Updating } }));
      await world.until('a pause', async () => (await world.record(ID)).rollout?.status === 'paused');
      world.faults.remove(fault);
      world.others.terminate(ids(world)[0] ?? '');
      await world.advance(600);
      const last = world.members(ID).at(-1);
      expect(last?.instanceType).toBe('t3.small');
      expect(userTags(world.books.get(last?.id ?? '')?.tagsAtLaunch ?? {})).toEqual({ cost: '1' });
      await world.api('Group.Rollback', { ID });
      await world.advance(5);
      await world.settle(ID, 1_800);
      expect(tagsOf(world)).toEqual(Array(2).fill({ team: 'a' }));
    },
    alone,
  );

  scenario(
    'wait for the thaw',
    async (world) => {
      await apply(world, web({ team: 'a' }));
      await world.api('Group.Freeze', { ID, Reason: 'audit', For: '20m' });
      await world.commit(web({ cost: '1' }));
      await world.advance(600);
      expect(tagCalls(world)).toEqual([]);
      expect(JSON.stringify((await world.view(ID)).State?.Problems)).toContain(
        'does not let Holdfast update the tags of 2 instances',
      );
      await world.advance(700);
      expect(tagsOf(world)).toEqual(Array(2).fill({ cost: '1' }));
    },
    alone,
  );

  scenario(
    'are changed on the instances that a commit adopts after an unwatch',
    async (world) => {
      await apply(world, web({ team: 'a' }));
      await world.api('Group.FreeGroup', { ID });
      await world.advance(400);
      expect(tagCalls(world)).toEqual([]);
      await apply(world, web({ cost: '1' }));
      expect(tagsOf(world)).toEqual(Array(2).fill({ cost: '1' }));
    },
    alone,
  );

  scenario(
    'are not decided by a read from before the last change',
    async (world) => {
      await apply(world, web({ team: 'a' }));
      await world.advance(600);
      world.faults.add({ kind: 'stale-read', ms: 120_000, operation: 'DescribeInstances' });
      await apply(world, web({ team: 'b', cost: '1' }));
      await apply(world, web({ team: 'a' }));
      expect(tagsOf(world)).toEqual(Array(2).fill({ team: 'a' }));
    },
    alone,
  );

  scenario(
    'are removed after a crash that left no record of the call',
    async (world) => {
      await apply(world, web());
      world.faults.add({ kind: 'crash', when: 'after', operation: 'CreateTags' });
      await world.commit(web({ team: 'a' }));
      await world.until('the call', () => tagsOf(world)[0]?.team === 'a');
      await apply(world, web({ cost: '1' }));
      expect(tagsOf(world)).toEqual(Array(2).fill({ cost: '1' }));
    },
    alone,
  );

  scenario(
    'are corrected on an instance whose order was written before the change',
    async (world) => {
      await apply(world, web({ team: 'a' }));
      const fault = world.faults.add({ kind: 'throttle', operation: 'RunInstances' });
      world.others.terminate(ids(world)[0] ?? '');
      await world.until('an order', async () => (await world.record(ID)).orders.length > 0);
      await world.commit(web({ cost: '1' }));
      await world.advance(420);
      world.faults.remove(fault);
      await world.settle(ID);
      expect(tagsOf(world)).toEqual(Array(2).fill({ cost: '1' }));
    },
    alone,
  );

  scenario(
    'are sent again after throttling',
    async (world) => {
      await apply(world, web());
      const fault = world.faults.add({ kind: 'throttle', operation: 'CreateTags' });
      await apply(world, web({ team: 'a' }));
      world.faults.remove(fault);
      await world.advance(45);
      expect(tagsOf(world)).toEqual(Array(2).fill({ team: 'a' }));
    },
    alone,
  );
});

describe('Tags that EC2 refuses', () => {
  scenario(
    'are a warning, repairs get the last accepted ones, and all get the declared ones when the policy allows it',
    async (world) => {
      await apply(world, web({ team: 'first' }));
      await apply(world, web({ team: 'a' }));
      const { lift } = denyTags(world, ({ team }) => team === 'b');
      await apply(world, web({ team: 'b' }));
      expect(await warning(world)).toMatch(/^EC2 refuses to change the tags of i-.*UnauthorizedOperation/);
      expect(await repair(world)).toEqual({ team: 'a' });
      expect((await world.events(ID)).filter(({ event }) => event === 'launch.failed')).toEqual([]);
      lift();
      await world.advance(660);
      expect(tagsOf(world)).toEqual(Array(2).fill({ team: 'b' }));
      expect(await warning(world)).toBeUndefined();
      expect(await repair(world)).toEqual({ team: 'b' });
    },
    alone,
  );

  scenario(
    'only in launches cause no back-off',
    async (world) => {
      await apply(world, web({ required: 'yes' }));
      const { lift } = denyTags(world, ({ required }) => required === undefined, ['RunInstances']);
      await apply(world, web({ team: 'a' }));
      expect(await repair(world)).toEqual({ required: 'yes' });
      expect(await warning(world)).toContain('new instances get the last accepted tags');
      expect(await world.record(ID)).toMatchObject({ backoff: { failures: 0 }, noRoom: [] });
      expect(tagsOf(world)).toEqual(Array(2).fill({ team: 'a' }));
      lift();
      await world.advance(960);
      expect(await warning(world)).toBeUndefined();
      expect(await repair(world)).toEqual({ team: 'a' });
    },
    alone,
  );

  scenario(
    'do not keep a new group from getting its instances and volumes',
    async (world) => {
      denyTags(world, ({ team }) => team !== undefined);
      const { Warnings } = await apply(world, db({ team: 'a' }));
      expect(Warnings?.join()).toContain('Tags: EC2 would refuse this launch');
      expect([...tagsOf(world), ...volumeTags(world)]).toEqual(Array(2).fill({ env: 'base' }));
      expect(await warning(world)).toBeDefined();
      await apply(world, db({ cost: '1' }));
      expect(await warning(world)).toBeUndefined();
    },
    alone,
  );

  scenario(
    'in place are still set at launch when a policy requires them',
    async (world) => {
      await apply(world, web());
      denyTags(world, () => true, ['CreateTags']);
      denyTags(world, ({ required }) => required === undefined, ['RunInstances']);
      await apply(world, web({ required: 'yes' }));
      expect(await repair(world)).toEqual({ required: 'yes' });
    },
    alone,
  );

  scenario(
    'after a rollback to a formerly accepted set are replaced by the newer set in repairs',
    async (world) => {
      await apply(world, web({ team: 'a' }));
      await apply(world, web({ team: 'b' }));
      denyTags(world, ({ team }) => team === 'a');
      await world.api('Group.Rollback', { ID, Revision: 1 });
      await world.advance(5);
      expect(await repair(world)).toEqual({ team: 'b' });
    },
    alone,
  );

  scenario(
    'are not blamed when every launch is refused',
    async (world) => {
      await apply(world, web());
      await apply(world, web({ team: 'a' }));
      const { lift, denied } = denyTags(world, () => true, ['RunInstances']);
      world.others.terminate(ids(world)[0] ?? '');
      await world.advance(10);
      expect(denied).toHaveLength(2);
      expect((await world.record(ID)).backoff.failures).toBe(1);
      expect(await warning(world)).toBeUndefined();
      lift();
      await world.settle(ID);
      expect(userTags(world.books.get(ids(world)[1] ?? '')?.tagsAtLaunch ?? {})).toEqual({ team: 'a' });
    },
    alone,
  );

  scenario(
    'on some instances are still set on the others',
    async (world) => {
      await apply(world, web(undefined, {}, 9));
      const [full = '', ...others] = ids(world);
      const guarded = others.slice(2, 5);
      world.others.tag(full, Object.fromEntries(Array.from({ length: 47 }, (_, n) => [`other-${n}`, ''])));
      denyTags(world, (_, resources) => resources.some((id) => guarded.includes(id)));
      await apply(world, web({ team: 'a' }, {}, 9));
      await world.advance(600);
      const untagged = world.members(ID).filter(({ tags }) => tags.team === undefined);
      expect(untagged.map(({ id }) => id)).toEqual([full, ...guarded]);
      expect(await warning(world)).toContain('and 1 more');
      expect(await repair(world)).toEqual({ team: 'a' });
    },
    alone,
  );
});

describe('the plan', () => {
  const planOf = async (world: World, more: More) =>
    (await world.api('Group.CommitGroup', { Spec: spreadCattle(ID, 2, more), Pretend: true })).Plan;
  const subnets = (...numbers: number[]): Record<string, Json> => ({
    Subnets: numbers.map((n) => `subnet-${n}`),
  });

  scenario(
    'says how to keep the instances when a commit only changes tags, or only adds subnets or types',
    async (world) => {
      await apply(world, spreadCattle(ID, 2, { instance: subnets(1, 2) }));
      const TAGS = 'use the key Tags, beside Instance';
      const KEEP = 'set Updating.Strategy to "opportunistic" to keep the running instances';
      const tagged = { ...subnets(1, 2), Tags: { team: 'a' } };
      const types = (...InstanceTypes: string[]) => ({
        instance: { ...subnets(1, 2), InstanceTypes },
        run: { InstanceType: null },
      });
      const cases: readonly (readonly [More, string | undefined])[] = [
        [{ instance: tagged }, TAGS],
        [{ instance: tagged, run: { InstanceType: 'm5.large' } }, undefined],
        [{ instance: subnets(1, 2, 3) }, KEEP],
        [types('t3.small', 'm5.large'), KEEP],
        [types('m5.large', 't3.medium'), undefined],
        [{ instance: subnets(1, 3) }, undefined],
        [{ instance: subnets(2, 1) }, undefined],
        [{ instance: { ...tagged, ...subnets(1, 2, 3) } }, undefined],
        [{ instance: subnets(1, 2, 3), properties: { Updating: { Strategy: 'opportunistic' } } }, undefined],
      ];
      for (const [more, hint] of cases) {
        const plan = await planOf(world, more);
        expect(
          [TAGS, KEEP].filter((it) => plan.includes(it)),
          plan,
        ).toEqual(hint ? [hint] : []);
      }
    },
    alone,
  );
});
