import { describe, expect } from 'vitest';
import { scenario } from '../../support/scenario/scenario.js';
import { cattle, PET_ADDRESSES, pets, spreadCattle } from '../../support/scenario/scenario-specs.js';
import type { World } from '../../support/world.js';

const ZONE = 'eu-west-1a';
const Reason = 'half of it is down';

const zonesOf = (world: World, id: string): readonly string[] => world.members(id).map(({ zone }) => zone);
const inOrder = (world: World, id: string) => [...world.members(id)].sort((a, b) => (a.id < b.id ? -1 : 1));
const evacuate = (world: World, more: { For?: string; Pretend?: boolean } = {}) =>
  world.api('Group.Evacuate', { Zone: ZONE, Reason, ...more });
const eventsOf = async (world: World, id: string, event: string) =>
  (await world.events(id)).filter((it) => it.event === event);

export const evacuating = () =>
  describe('a zone that is evacuated', () => {
    scenario(
      'it is left by all groups, replacements first, and gets no launch until the evacuation ends',
      async (world) => {
        await world.commit(spreadCattle('web', 6));
        await world.commit(pets('db', PET_ADDRESSES));
        await world.settle('web');
        await world.settle('db');
        const there = inOrder(world, 'web').filter(({ zone }) => zone === ZONE);
        expect(there).toHaveLength(2);
        const pretended = await evacuate(world, { For: '20m', Pretend: true });
        const told = pretended.Groups.map(({ ID, Leaving, Staying }) => ({
          ID,
          Leaving: [...Leaving].sort(),
          Staying: [...Staying].sort((a, b) => (a.Instance < b.Instance ? -1 : 1)),
        }));
        expect(told).toEqual([
          {
            ID: 'db',
            Leaving: [],
            Staying: inOrder(world, 'db').map(({ id, privateIp }) => ({
              Instance: id,
              Why: `its address ${privateIp} is in a subnet there`,
            })),
          },
          { ID: 'web', Leaving: there.map(({ id }) => id), Staying: [] },
        ]);
        expect(await world.api('Group.Evacuations', {})).toEqual({ Evacuations: [] });
        let fewest = 6;
        const watch = world.before(() => {
          fewest = Math.min(fewest, world.members('web').filter(({ state }) => state === 'running').length);
        });
        const { Until } = await evacuate(world, { For: '20m' });
        await world.until('web has left', () => !zonesOf(world, 'web').includes(ZONE), 300);
        watch();
        expect(fewest).toBeGreaterThanOrEqual(6);
        await world.settle('web');
        await world.settle('db');
        expect(world.members('db')).toHaveLength(3);
        expect((await world.view('db')).Reasons.join()).toMatch(
          `${ZONE} is evacuated until ${Until} (${Reason}): 3 stay: `,
        );
        world.others.terminate(world.members('web')[0]?.id ?? '');
        await world.commit(spreadCattle('late', 3));
        await world.settle('web');
        await world.settle('late');
        expect([...zonesOf(world, 'web'), ...zonesOf(world, 'late')]).not.toContain(ZONE);
        await world.until('its end', () => world.now() > Date.parse(Until) + 60_000, 4000);
        expect((await world.record('web')).evacuations).toBeUndefined();
        expect(await eventsOf(world, 'web', 'zone.evacuated')).toHaveLength(1);
        expect(await eventsOf(world, 'web', 'zone.reopened')).toHaveLength(1);
        await world.commit(spreadCattle('web', 8));
        await world.settle('web');
        expect(zonesOf(world, 'web')).toContain(ZONE);
      },
      { except: { ceilings: true } },
    );

    scenario.slow(
      'it is left although the command died between two groups, and can be reopened early',
      async (world) => {
        for (const id of ['a1', 'a2']) await world.commit(spreadCattle(id, 3));
        for (const id of ['a1', 'a2']) await world.settle(id);
        let writes = 0;
        world.before((call) => {
          if (call.stack !== 'holdfast-a' || call.function !== 'group-api') return;
          if (call.operation !== 'UpdateItem' || !JSON.stringify(call.input).includes(Reason)) return;
          writes += 1;
          if (writes === 2) world.crash({ function: 'group-api', call: 1, when: 'before' });
        });
        await expect(evacuate(world)).rejects.toThrow(/group-api failed/);
        await world.until(
          'both have left',
          () => ![...zonesOf(world, 'a1'), ...zonesOf(world, 'a2')].includes(ZONE),
          600,
        );
        expect(await world.api('Group.EndEvacuation', { Zone: ZONE })).toEqual({ Zone: ZONE, Changed: true });
        expect(await world.api('Group.EndEvacuation', { Zone: ZONE })).toEqual({
          Zone: ZONE,
          Changed: false,
        });
        for (const id of ['a1', 'a2']) {
          await world.settle(id);
          expect((await world.record(id)).evacuations).toBeUndefined();
        }
      },
      { except: { ceilings: true } },
    );

    scenario.slow('it keeps a group that has no other subnet, and names it', async (world) => {
      await world.commit(cattle('web', 2));
      await world.settle('web');
      const before = world.members('web').map(({ id }) => id);
      const { Groups } = await evacuate(world);
      expect(Groups[0]?.Staying).toEqual(
        before.map((Instance) => ({ Instance, Why: 'its group has no subnet elsewhere' })),
      );
      await world.advance(600);
      expect(world.members('web').map(({ id }) => id)).toEqual(before);
      expect(await world.view('web')).toMatchObject({ Converged: true, Divergence: 0 });
    });

    scenario.slow(
      'it is left by a frozen group after the thaw',
      async (world) => {
        await world.commit(spreadCattle('web', 3));
        await world.settle('web');
        await world.api('Group.Freeze', { ID: 'web', Reason: 'audit' });
        expect((await evacuate(world)).Groups).toMatchObject([{ ID: 'web', Frozen: 'audit' }]);
        await world.advance(300);
        expect(zonesOf(world, 'web')).toContain(ZONE);
        await world.api('Group.Thaw', { ID: 'web' });
        await world.until('it has left', () => !zonesOf(world, 'web').includes(ZONE), 300);
      },
      { except: { ceilings: true } },
    );

    scenario.slow('it is refused when no group uses it, and for longer than a week', async (world) => {
      await world.commit(spreadCattle('web', 1));
      await world.settle('web');
      await expect(world.api('Group.Evacuate', { Zone: 'eu-west-1x' })).rejects.toThrow(
        'no group has an instance or a subnet in zone "eu-west-1x"; known: eu-west-1a, eu-west-1b, eu-west-1c',
      );
      await expect(world.api('Group.Evacuate', { Zone: 'euw1-az1' })).rejects.toThrow(
        'aws ec2 describe-availability-zones --zone-ids euw1-az1',
      );
      await expect(evacuate(world, { For: '169h' })).rejects.toThrow('longer than a week');
    });
  });
