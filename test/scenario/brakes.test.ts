import { describe, expect } from 'vitest';
import { scenario } from '../support/scenario/scenario.js';
import { cattle, spreadCattle } from '../support/scenario/scenario-specs.js';
import type { World } from '../support/world.js';

const ALONE = { alone: true };
/** More instances than declared are expected: replacements of unseen ones, or stand-ins. */
const BEYOND_CEILING = { ...ALONE, except: { ceilings: true } };
const ids = (world: World) => world.members('web').map(({ id }) => id);
const reasons = async (world: World) => (await world.view('web')).Reasons.join('\n');

/** Reads are older than the group, so they show none of its instances. */
const blind = (world: World) =>
  world.faults.add({ kind: 'read-lag', operation: 'DescribeInstances', ms: 86_400_000 });

describe('while DescribeInstances answers with nothing', () => {
  scenario(
    'a group is replaced once at most, says why, and recovers',
    async (world) => {
      await world.commit(cattle('web', 3));
      await world.settle('web');
      const fault = blind(world);
      await world.advance(3600);
      expect(ids(world)).toHaveLength(6);
      expect(await reasons(world)).toMatch(
        /EC2 has never listed i-\w+, i-\w+, i-\w+, .* holdfast group destroy-instance web i-/,
      );
      expect((await world.record('web')).status.divergence).toBe(3);
      world.faults.remove(fault);
      await world.settle('web');
      expect(ids(world)).toHaveLength(3);
    },
    BEYOND_CEILING,
  );

  scenario.slow(
    'the block ends with a termination event or when a user names the instance, and the group can be destroyed',
    async (world) => {
      blind(world);
      await world.commit(cattle('web', 2));
      await world.advance(400);
      const [ended = '', named = ''] = ids(world);
      await world.commit(cattle('web', 3));
      world.others.terminate(ended);
      await world.advance(200);
      expect(ids(world)).toEqual([named]);
      expect(await reasons(world)).toContain(`EC2 has never listed ${named}, launched`);
      await world.api('Group.ReplaceInstances', { ID: 'web', Instances: [named] });
      await world.until(
        'it is terminated, and others are launched',
        () => !ids(world).includes(named) && ids(world).length > 0,
      );
      await world.advance(400);
      await world.api('Group.Destroy', { ID: 'web' });
      await world.until(
        'the group is destroyed',
        async () => (await world.record('web')).watch === 'destroyed',
      );
      expect(ids(world)).toEqual([]);
    },
    ALONE,
  );
});

describe('rebalance recommendations for every instance', () => {
  const SPOT = [
    ['Spot', { properties: { Spot: { OnRebalance: 'replace' } } }],
    ['InstanceMarketOptions', { run: { InstanceMarketOptions: { MarketType: 'spot' } } }],
  ] as const;
  for (const [key, more] of SPOT)
    scenario.slow(
      `a group with ${key} replaces a few members, then pauses`,
      async (world) => {
        await world.commit(spreadCattle('web', 4, more));
        await world.settle('web');
        const first = ids(world);
        const advised = new Set<string>();
        for (let minute = 0; minute < 30; minute += 1) {
          for (const { id } of world
            .members('web')
            .filter((it) => it.state === 'running' && !advised.has(it.id))) {
            world.others.recommendRebalance(id);
            advised.add(id);
          }
          await world.advance(60);
        }
        expect(advised.size).toBeGreaterThan(4);
        expect(advised.size).toBeLessThanOrEqual(7);
        // Without the key `Spot`, an instance is terminated before its successor is launched, so there are no stand-ins.
        if (key === 'Spot')
          expect([...advised].filter((id) => !ids(world).includes(id) && !first.includes(id))).toEqual([]);
        expect(await reasons(world)).toContain('rebalance recommendations are not followed until');
        await world.until('they are followed again', () => ids(world).some((id) => !advised.has(id)), 3600);
      },
      ALONE,
    );
});

describe('an evacuation', () => {
  scenario.slow(
    'it counts instances that wait for BeforeEnd, and names those in standby',
    async (world) => {
      await world.commit(
        spreadCattle('web', 6, { properties: { Hooks: { BeforeEnd: { Timeout: '30m' } } } }),
      );
      await world.settle('web');
      const Zone = 'eu-west-1a';
      const [waiting, aside = ''] = world
        .members('web')
        .flatMap(({ id, zone }) => (zone === Zone ? [id] : []));
      await world.api('Group.SetAside', { ID: 'web', Instance: aside, As: 'standby', Reason: 'debugging' });
      await world.api('Group.Evacuate', { Zone });
      await world.until('it waits for its hook', async () =>
        (await world.record('web')).orders.some(({ kind }) => kind === 'drain'),
      );
      const { Evacuations } = await world.api('Group.Evacuations', {});
      expect(Evacuations[0]?.Groups).toEqual([
        {
          ID: 'web',
          Leaving: [waiting],
          Draining: [waiting],
          Staying: [{ Instance: aside, Why: expect.stringContaining('in standby') }],
        },
      ]);
      await world.api('Group.CompleteHook', {
        ID: 'web',
        Instance: waiting ?? '',
        Hook: 'BeforeEnd',
        Result: 'done',
      });
      await world.advance(30);
    },
    BEYOND_CEILING,
  );
});
