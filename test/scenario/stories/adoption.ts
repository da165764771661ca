import { describe, expect } from 'vitest';
import { scenario } from '../../support/scenario/scenario.js';
import { cattle, PET_ADDRESSES, pets } from '../../support/scenario/scenario-specs.js';
import type { World } from '../../support/world.js';

const launchedByUs = (world: World) => world.books.launchedWith('holdfast.stack', 'holdfast-a');
const idsOf = (world: World, group: string) =>
  world
    .members(group)
    .map(({ id }) => id)
    .sort();
const infrakit = (world: World, group: string, count: number) =>
  Array.from({ length: count }, () =>
    world.others.launchForeign({ tags: { 'infrakit.group': group, 'infrakit.config.hash': 'old' } }),
  ).sort();

export const adoption = () =>
  describe('an adoption', () => {
    scenario('it adopts the instances of an InfraKit group, and replaces none', async (world) => {
      const old = infrakit(world, 'legacy', 3);
      await world.advance(120);
      const { Plan } = await world.commit(cattle('legacy', 3));
      expect(Plan).toContain('Adopting 3 instances');
      await world.until('they are ours', () => world.members('legacy').length === 3, 60);
      await world.advance(600);
      expect(idsOf(world, 'legacy')).toEqual(old);
      expect(launchedByUs(world)).toHaveLength(0);
      const events = await world.events('legacy');
      expect(events.filter(({ event }) => event === 'instance.adopted')).toHaveLength(3);
    });

    scenario(
      "it keeps adopted instances with another config until the group's config changes, and says how to replace them",
      async (world) => {
        const old = infrakit(world, 'legacy', 3);
        await world.advance(120);
        const first = await world.commit(cattle('legacy', 3));
        const named = `Adopted with another config, and left as they are: ${old.join(', ')}; holdfast group restart legacy replaces all instances`;
        expect(first.Plan.split('\n')).toEqual(['Managing 3 instances', 'Adopting 3 instances', named]);
        await world.settle('legacy');
        const view = await world.api('Group.DescribeGroup', { ID: 'legacy' });
        expect(view).toMatchObject({ Converged: true, Divergence: 0, Reasons: [] });
        expect(view.Instances).toMatchObject(old.map(() => ({ UpToDate: false, AdoptedAsIs: true })));
        const again = await world.commit(cattle('legacy', 3));
        expect(again).toMatchObject({ Plan: `Noop\n${named}`, Changed: false });
        // Another size is no other config, and launches what it adds.
        expect((await world.commit(cattle('legacy', 4))).Plan).not.toContain('rolling');
        await world.settle('legacy');
        expect(idsOf(world, 'legacy')).toEqual(expect.arrayContaining(old));
        const changed = await world.commit(cattle('legacy', 4, { run: { InstanceType: 't3.large' } }));
        expect(changed.Plan).toMatch(/^Performing a rolling update on 4 instances\n/);
        expect(changed.Plan).not.toContain('Adopted');
        await world.settle('legacy');
        expect(idsOf(world, 'legacy').filter((id) => old.includes(id))).toEqual([]);
      },
    );

    scenario(
      'it adopts into a group that has rolled, and replaces nothing before a restart',
      async (world) => {
        await world.commit(cattle('web', 1));
        await world.settle('web');
        await world.commit(cattle('web', 1, { run: { InstanceType: 't3.large' } }));
        await world.settle('web');
        const old = infrakit(world, 'web', 2);
        await world.advance(120);
        const { Plan } = await world.commit(cattle('web', 3, { run: { InstanceType: 't3.large' } }));
        expect(Plan).toMatch(
          /^Increasing the group size to 3\nAdopting 2 instances\nAdopted with another config/,
        );
        await world.settle('web');
        expect(idsOf(world, 'web')).toEqual(expect.arrayContaining(old));
        const restarted = await world.api('Group.Restart', { ID: 'web' });
        expect(restarted.Plan).toBe('Performing a rolling update on 3 instances');
        await world.settle('web');
        expect(idsOf(world, 'web').filter((id) => old.includes(id))).toEqual([]);
      },
    );

    scenario('it counts the members when it says how many to declare', async (world) => {
      await world.commit(cattle('legacy', 2));
      await world.settle('legacy');
      infrakit(world, 'legacy', 1);
      await expect(world.commit(cattle('legacy', 2))).rejects.toThrow(
        /beside 2 members.* declare at least 3 /,
      );
    });

    scenario('it refuses more ownerless instances than are declared, and touches none', async (world) => {
      const old = infrakit(world, 'legacy', 4);
      await expect(world.commit(cattle('legacy', 3))).rejects.toThrow(
        /4 instances carry the tag infrakit.group=legacy .* declare at least 4 /,
      );
      await world.advance(180);
      for (const id of old) expect(world.cloud.ec2.instance(id)?.tags['holdfast.stack']).toBeUndefined();
    });

    scenario(
      'it does not exempt instances from a later change, even one back to the config at the adoption',
      async (world) => {
        const large = { run: { InstanceType: 't3.large' } };
        await world.commit(cattle('web', 2));
        await world.settle('web');
        const old = idsOf(world, 'web');
        await world.api('Group.Unwatch', { ID: 'web' });
        await world.until('it is free', async () => (await world.record('web')).watch === 'free', 120);
        expect((await world.commit(cattle('web', 2, large))).Plan).toContain('Adopted with another config');
        await world.settle('web');
        expect((await world.commit(cattle('web', 2))).Plan).not.toContain('dopt');
        await world.settle('web');
        expect(idsOf(world, 'web')).toEqual(old);
        expect((await world.commit(cattle('web', 2, large))).Plan).toMatch(
          /^Performing a rolling update on 2/,
        );
        await world.settle('web');
        expect(idsOf(world, 'web').filter((id) => old.includes(id))).toEqual([]);
      },
    );

    scenario('it refuses a pet without a slot, and names the tag that gives it one', async (world) => {
      const tagged = (tags: Record<string, string>) =>
        world.others.launchForeign({ tags: { 'infrakit.group': 'db', ...tags } });
      const nameless = tagged({});
      await world.advance(120);
      const commit = () => world.commit(pets('db', ['a', 'b']));
      await expect(commit()).rejects.toThrow(
        `${nameless} carries the tag infrakit.group=db and has no logical ID: to adopt it, set its tag infrakit.logical_id`,
      );
      world.others.tag(nameless, { 'infrakit.logical_id': 'c' });
      await world.advance(120);
      await expect(commit()).rejects.toThrow('the logical ID c, which is not declared: declare it, or');
      world.others.tag(nameless, { 'infrakit.logical_id': 'a' });
      const twin = tagged({ 'infrakit.logical_id': 'a' });
      await world.advance(120);
      await expect(commit()).rejects.toThrow(/the logical ID a, which i-\w+ has: set its tag/);
      world.others.tag(twin, { 'infrakit.logical_id': 'b' });
      await world.advance(120);
      expect((await commit()).Plan).toContain('Adopting 2 instances');
      await world.settle('db');
      expect(idsOf(world, 'db')).toEqual([nameless, twin].sort());
    });

    scenario('it finds a pet that had lost its tag when its group was watched again', async (world) => {
      await world.commit(pets('db', PET_ADDRESSES));
      await world.settle('db');
      const before = idsOf(world, 'db');
      await world.api('Group.Unwatch', { ID: 'db' });
      await world.until('it is free', async () => (await world.record('db')).watch === 'free', 120);
      const [lost = ''] = before;
      world.others.untag(lost, ['infrakit.group']);
      await world.advance(120);
      await world.commit(pets('db', PET_ADDRESSES));
      await world.advance(180);
      expect((await world.record('db')).status.converged).toBe(false);
      world.others.tag(lost, { 'infrakit.group': 'db' });
      await world.advance(120);
      expect((await world.commit(pets('db', PET_ADDRESSES))).Plan).toContain('Adopting 1 instance');
      await world.settle('db');
      expect(idsOf(world, 'db')).toEqual(before);
      expect((await world.record('db')).orders).toEqual([]);
    });

    scenario(
      'it is refused until EC2 lists the instances that the group has just launched',
      async (world) => {
        world.faults.add({ kind: 'read-lag', ms: 120_000, forMs: 150_000 });
        await world.commit(cattle('web', 2));
        await world.until('both are launched', () => world.members('web').length === 2, 30);
        const before = idsOf(world, 'web');
        await world.api('Group.Unwatch', { ID: 'web' });
        await world.until('it is free', async () => (await world.record('web')).watch === 'free', 60);
        await expect(world.commit(cattle('web', 2))).rejects.toThrow(
          /EC2 does not list i-\w+ yet.*try again/,
        );
        world.others.terminate(before[0] ?? '');
        await world.advance(180);
        expect((await world.commit(cattle('web', 2))).Plan).toContain('Adopting 1 instance');
        await world.settle('web');
        expect(idsOf(world, 'web')).toContain(before[1]);
        expect((await world.record('web')).young).toBeUndefined();
      },
      { alone: true },
    );

    scenario(
      'it keeps the slots of pets that are shutting down, and counts no failure for them',
      async (world) => {
        await world.commit(pets('db', PET_ADDRESSES));
        await world.settle('db');
        const ending = idsOf(world, 'db').slice(0, 2);
        await world.api('Group.Unwatch', { ID: 'db' });
        await world.until('it is free', async () => (await world.record('db')).watch === 'free', 120);
        world.faults.add({ kind: 'slow-shutdown', ms: 120_000, times: 2 });
        for (const id of ending) world.others.terminate(id);
        await world.advance(10);
        await world.commit(pets('db', PET_ADDRESSES));
        await world.advance(90);
        expect((await world.record('db')).orders).toEqual([]);
        await world.until('both places are filled', () => world.members('db').length === 3, 120);
        const { backoff, breaker } = await world.record('db');
        expect(backoff.failures).toBe(0);
        expect(breaker).toEqual({});
        await world.settle('db');
      },
      { alone: true },
    );

    scenario(
      'it finds a pet that had lost its tag, also in a commit that drops the other logical IDs',
      async (world) => {
        const alone = pets('db', PET_ADDRESSES.slice(0, 1));
        await world.commit(alone);
        await world.settle('db');
        const [lost = ''] = idsOf(world, 'db');
        await world.api('Group.Unwatch', { ID: 'db' });
        await world.until('it is free', async () => (await world.record('db')).watch === 'free', 120);
        world.others.untag(lost, ['infrakit.group']);
        await world.commit(pets('db', PET_ADDRESSES));
        await world.advance(180);
        world.others.tag(lost, { 'infrakit.group': 'db' });
        expect((await world.commit(alone, { Confirm: true })).Plan).toContain('Adopting 1 instance');
        await world.settle('db');
        expect(idsOf(world, 'db')).toEqual([lost]);
      },
    );
  });
