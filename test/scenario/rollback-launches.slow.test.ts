import { describe, expect } from 'vitest';
import { scenario } from '../support/scenario/scenario.js';
import {
  AS_ON_AWS,
  BAD,
  breakImage,
  deploy,
  NEW,
  OLD,
  release,
  running,
} from '../support/scenario/scenario-rollbacks.js';
import { became, ID, replaced } from '../support/scenario/scenario-rollouts.js';
import { cattle } from '../support/scenario/scenario-specs.js';
import type { World } from '../support/world.js';

const scale = async (world: World, Size: number, seconds = 60) => {
  await world.api('Group.SetSize', { ID, Size });
  await world.advance(seconds);
};

const rollBack = async (world: World, meanwhile: () => void = () => {}, more = {}) => {
  await deploy(world, release(OLD, more, 3), release(NEW, more, 3));
  const launched = () => world.books.all().filter(({ imageId }) => imageId === NEW).length;
  const before = launched();
  meanwhile();
  await world.api('Group.Rollback', { ID });
  return { added: () => launched() - before };
};

describe('the empty places of a group that rolls back', () => {
  scenario(
    'get the target before its canary is verified, while one member at a time is terminated',
    async (world) => {
      const { added } = await rollBack(world, undefined, { Updating: { MaxUnavailable: 3 } });
      await world.advance(60);
      await scale(world, 6);
      expect([added(), running(world, OLD).length, running(world, NEW).length]).toEqual([0, 4, 2]);
    },
    AS_ON_AWS,
  );

  scenario(
    'get the target after one failure beside an instance that works, and so does the warm pool',
    async (world) => {
      const { added } = await rollBack(world, undefined, { Warm: { Size: 1 } });
      await became(world, 'running', 3);
      await replaced(world, 1, 600);
      const second = () =>
        world.members(ID).find(({ state, checks }) => state === 'running' && checks.instance !== 'ok');
      await world.until('a second instance boots', () => second() !== undefined, 600);
      world.others.impair(second()?.id ?? '');
      await became(world, 'paused');
      await scale(world, 5, 1_200);
      expect([added(), running(world, OLD).length]).toEqual([0, 5]);
      expect((await world.view(ID)).State?.Problems[0]?.Steps?.[0]).toMatchObject({
        Command: 'holdfast group resume web',
      });
    },
    AS_ON_AWS,
  );

  scenario(
    'get the withdrawn release only while the target has no capacity',
    async (world) => {
      const { added } = await rollBack(world, () =>
        world.faults.add({ kind: 'no-capacity', instanceType: 't3.micro', forMs: 900_000 }),
      );
      await scale(world, 6, 90);
      expect(world.members(ID)).toHaveLength(5);
      await world.advance(1_200);
      expect(running(world, NEW)).toHaveLength(6);
      const before = added();
      await scale(world, 8);
      expect([added(), running(world, OLD).length]).toEqual([before, 2]);
    },
    AS_ON_AWS,
  );

  scenario(
    'get the withdrawn release while EC2 refuses the target',
    async (world) => {
      await rollBack(world);
      world.faults.add({ kind: 'deleted', id: OLD });
      await world.advance(600);
      await scale(world, 6);
      expect(running(world, NEW)).toHaveLength(6);
    },
    AS_ON_AWS,
  );

  scenario(
    'get the withdrawn release once the instances of the target have failed',
    async (world) => {
      await rollBack(world, () => breakImage(world, OLD));
      await scale(world, 6, 1_200);
      expect(running(world, NEW)).toHaveLength(6);
    },
    AS_ON_AWS,
  );

  scenario(
    'get the withdrawn release if the target has failed before a scale to zero',
    async (world) => {
      await rollBack(world, () => breakImage(world, OLD));
      await became(world, 'paused');
      await world.api('Group.SetSize', { ID, Size: 0, Confirm: true });
      await world.advance(1_200);
      await scale(world, 3);
      expect(running(world, NEW)).toHaveLength(3);
    },
    AS_ON_AWS,
  );

  scenario(
    'get the withdrawn release after stop-update',
    async (world) => {
      const { added } = await rollBack(world);
      await world.advance(60);
      await world.api('Group.StopUpdate', { ID });
      await scale(world, 5);
      expect(added()).toBe(2);
    },
    AS_ON_AWS,
  );
});

scenario(
  'a failed fix goes to the target of a failed rollback, and the withdrawn release keeps the group up',
  async (world) => {
    await rollBack(world, () => breakImage(world, OLD));
    await became(world, 'paused');
    await world.commit(release(BAD, { Updating: { OnFailure: 'rollback' } }, 3));
    await became(world, 'failed', 5, 3_600);
    expect((await world.api('Group.Inspect', { ID })).Spec).toEqual(release(OLD, {}, 3));
    await world.advance(900);
    expect(running(world, NEW)).toHaveLength(3);
  },
  AS_ON_AWS,
);

scenario(
  'a pet returns with the withdrawn release if a failed fix has interrupted a rollback without capacity',
  async (world) => {
    const pet = { Allocation: { LogicalIDs: ['10.0.1.20'] } };
    await rollBack(
      world,
      () => world.faults.add({ kind: 'no-capacity', instanceType: 't3.micro', forMs: 9_000_000 }),
      pet,
    );
    await world.advance(180);
    await world.commit(release(BAD, pet));
    await world.advance(1_200);
    expect(running(world, NEW)).toHaveLength(1);
  },
  AS_ON_AWS,
);

scenario(
  'the probe of an open breaker gets the target of an opportunistic rollback',
  async (world) => {
    await deploy(world, release(OLD, { Updating: { Strategy: 'opportunistic' } }, 3), release(NEW, {}, 3));
    await world.api('Group.Rollback', { ID });
    await world.advance(60);
    for (const id of running(world, NEW)) world.others.impair(id);
    await world.until('a probe is launched', () => world.members(ID).length > 3, 300);
    expect(running(world, OLD)).toHaveLength(1);
  },
  AS_ON_AWS,
);

describe("a fix that interrupts a rollback's surge canary", () => {
  const SURGE = { MaxSurge: 1, MaxUnavailable: 0 };
  const FIX = cattle(ID, 3, {
    run: { ImageId: NEW, InstanceType: 't3.large' },
    properties: { Updating: { ...SURGE, Canary: { Size: 1, Bake: '30m' } } },
  });
  const healthy = (world: World) => world.members(ID).filter(({ checks }) => checks.instance === 'ok');

  scenario(
    'grows from the release that runs',
    async (world) => {
      await rollBack(world, () => breakImage(world, OLD), { Updating: SURGE });
      await world.advance(120);
      await world.commit(FIX);
      await world.advance(240);
      await scale(world, 6, 240);
      expect([running(world, OLD).length, healthy(world).length >= 6]).toEqual([0, true]);
    },
    AS_ON_AWS,
  );

  scenario(
    'grows from the target if a member of the withdrawn release has failed',
    async (world) => {
      await rollBack(world, undefined, { Updating: SURGE });
      world.others.impair(running(world, NEW)[0] ?? '');
      await world.advance(100);
      await world.commit(FIX);
      await world.advance(240);
      await scale(world, 6, 240);
      expect(running(world, OLD).length).toBeGreaterThanOrEqual(2);
    },
    AS_ON_AWS,
  );

  scenario(
    'heals from the target if the withdrawn release and the fix fail afterwards',
    async (world) => {
      await rollBack(world, () => breakImage(world, NEW), { Updating: SURGE });
      const withdrawn = running(world, NEW);
      await world.advance(120);
      await world.commit(FIX);
      await world.advance(60);
      for (const id of withdrawn) world.others.impair(id);
      await world.until('a healthy member', () => healthy(world).some((it) => it.imageId === OLD), 600);
    },
    AS_ON_AWS,
  );

  for (const [why, fault] of [
    ['its image is deregistered', { kind: 'deleted', id: NEW }],
    ['it lacks capacity', { kind: 'no-capacity', instanceType: 't3.small' }],
  ] as const)
    scenario(
      `grows from the target if the withdrawn release cannot be launched, because ${why}`,
      async (world) => {
        await rollBack(world, undefined, { Updating: SURGE });
        await world.advance(60);
        await world.commit(FIX);
        await world.advance(60);
        world.faults.add(fault);
        await scale(world, 6, 60);
        expect(running(world, OLD).length).toBeGreaterThanOrEqual(2);
      },
      AS_ON_AWS,
    );

  scenario(
    "heals from the target if EC2 refuses the withdrawn release's probes",
    async (world) => {
      const sized = (image: string) => release(image, { Updating: SURGE }, 5);
      await deploy(world, sized(OLD), sized(NEW));
      await world.api('Group.Rollback', { ID });
      await world.advance(60);
      await world.commit(sized(BAD));
      await world.advance(420);
      world.faults.add({ kind: 'deleted', id: NEW });
      // Two failures open the breaker, and are less than half of the members.
      for (const id of running(world, NEW).slice(0, 2)) world.others.impair(id);
      await world.until('five healthy members', () => healthy(world).length >= 5, 900);
    },
    AS_ON_AWS,
  );

  scenario(
    'grows from the target if a closed window holds the rollback',
    async (world) => {
      const Updating = { ...SURGE, MaintenanceWindows: [{ Cron: '0 0 * * *', Duration: '30m' }] };
      await deploy(world, release(OLD, { Updating }, 3), release(NEW, { Updating }, 3));
      await world.advance(1_200);
      await world.api('Group.Rollback', { ID });
      await world.advance(120);
      await world.commit(release(BAD, { Updating }, 3));
      await world.advance(60);
      await scale(world, 6, 240);
      expect(running(world, NEW)).toHaveLength(3);
    },
    AS_ON_AWS,
  );
});

describe('after a broken fix has interrupted a rollback', () => {
  const pet = { Allocation: { LogicalIDs: ['10.0.1.20'] } };
  const lack = (world: World, instanceType: string, forMs = 9_000_000) =>
    world.faults.add({ kind: 'no-capacity', instanceType, forMs });
  const interrupt = async (world: World, more = {}) => {
    await rollBack(world, undefined, more);
    await world.advance(60);
    await world.commit(release(BAD, more, 3));
    await world.advance(120);
  };
  const faults = {
    'never becomes healthy': (world: World) => breakImage(world, OLD),
    'lacks capacity': (world: World) => lack(world, 't3.micro'),
    'is refused': (world: World) => world.faults.add({ kind: 'deleted', id: OLD }),
  };

  for (const [fault, start] of Object.entries(faults))
    for (const [kind, more, size] of [
      ['a paused group', {}, 3],
      ['a group that rolls back again', { Updating: { OnFailure: 'rollback' } }, 3],
      ['a single pet', pet, 1],
      ['a pet that rolls back again', { ...pet, Updating: { OnFailure: 'rollback' } }, 1],
    ] as const)
      scenario(
        `the withdrawn release fills ${kind} if the target ${fault}`,
        async (world) => {
          await interrupt(world, more);
          start(world);
          await world.advance(1_800);
          expect(running(world, NEW)).toHaveLength(size);
        },
        AS_ON_AWS,
      );

  for (const fault of [
    { kind: 'no-capacity', instanceType: 't3.micro', forMs: 60_000 },
    { kind: 'launch-dies', code: 'Server.InternalError', forMs: 120_000 },
  ] as const)
    scenario(
      `the group grows from the target again after a short failure: ${fault.kind}`,
      async (world) => {
        await interrupt(world);
        await world.advance(840);
        world.faults.add(fault);
        await scale(world, 4, 720);
        await scale(world, 8);
        expect([running(world, OLD).length, running(world, NEW).length]).toEqual([5, 3]);
      },
      AS_ON_AWS,
    );

  scenario(
    'a target whose instances have timed out does not delay later growth',
    async (world) => {
      await interrupt(world);
      await world.advance(840);
      breakImage(world, OLD);
      await scale(world, 4, 10_800);
      await scale(world, 6);
      expect(running(world, NEW)).toHaveLength(5);
    },
    AS_ON_AWS,
  );

  scenario(
    'the withdrawn release fills no place while all its members are unhealthy',
    async (world) => {
      await interrupt(world);
      await world.advance(840);
      const failed = running(world, NEW);
      for (const id of failed) world.others.impair(id);
      await world.advance(120);
      lack(world, 't3.micro');
      await scale(world, 8, 120);
      expect(running(world, NEW)).toEqual(failed);
    },
    AS_ON_AWS,
  );

  for (const [fault, count, seconds] of [
    ['lacks capacity', 1, 180],
    ['is refused', 2, 480],
    ['lacks capacity', 2, 1_080],
  ] as const)
    scenario(
      `the withdrawn release stands in for ${count} of its 2 members if the target ${fault}`,
      async (world) => {
        await interrupt(world);
        await world.advance(840);
        faults[fault](world);
        const before = running(world, NEW);
        for (const id of before.slice(0, count)) world.others.impair(id);
        await world.advance(seconds);
        expect(running(world, NEW).filter((id) => !before.includes(id))).toHaveLength(count);
      },
      AS_ON_AWS,
    );

  scenario(
    'the withdrawn release restores the service if all members and the probes of the target fail',
    async (world) => {
      await interrupt(world);
      await world.advance(840);
      breakImage(world, OLD);
      for (const { id } of world.members(ID)) world.others.impair(id);
      await world.advance(1_920);
      expect(world.members(ID).filter(({ checks }) => checks.instance === 'ok')).toHaveLength(3);
    },
    AS_ON_AWS,
  );

  scenario(
    'one failed probe does not bring the withdrawn release back',
    async (world) => {
      await interrupt(world);
      await world.advance(840);
      world.faults.add({ kind: 'checks-never-pass', status: 'impaired', forMs: 300_000 });
      for (const { id } of world.members(ID)) world.others.impair(id);
      await world.advance(3_000);
      expect([running(world, OLD).length, running(world, NEW).length]).toEqual([3, 0]);
    },
    AS_ON_AWS,
  );

  scenario(
    'the group grows from the target again after a shared outage',
    async (world) => {
      await interrupt(world);
      await world.advance(840);
      world.faults.add({ kind: 'checks-never-pass', status: 'impaired', forMs: 2_400_000 });
      for (const { id } of world.members(ID)) world.others.impair(id);
      await world.advance(2_400);
      for (const { id } of world.members(ID)) world.others.heal(id);
      await world.advance(1_500);
      await scale(world, 8);
      expect([running(world, OLD).length, running(world, NEW).length]).toEqual([6, 2]);
    },
    AS_ON_AWS,
  );

  scenario(
    'the target fills the group after a shortage of both revisions',
    async (world) => {
      await deploy(world, release(OLD), cattle(ID, 2, { run: { ImageId: NEW, InstanceType: 't3.micro' } }));
      await world.api('Group.Rollback', { ID });
      await world.advance(60);
      await world.commit(release(BAD));
      lack(world, 't3.micro', 1_200_000);
      await world.advance(2_400);
      expect([running(world, OLD).length, running(world, NEW).length]).toEqual([1, 1]);
    },
    AS_ON_AWS,
  );
});
