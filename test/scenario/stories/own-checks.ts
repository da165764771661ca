import { describe, expect } from 'vitest';
import { scenario } from '../../support/scenario/scenario.js';
import { cattle } from '../../support/scenario/scenario-specs.js';
import type { World } from '../../support/world.js';

const ID = 'web';
const HealthCheck = { HTTP: { Port: 8080, Path: '/healthz' } };
const StopCommand = { Command: 'systemctl stop worker' };

const web = (size: number, flavor: Parameters<typeof cattle>[2] = {}) =>
  cattle(ID, size, { properties: { Repair: { Grace: '2m' } }, ...flavor });

const settled = async (world: World, spec: ReturnType<typeof web>): Promise<readonly string[]> => {
  await world.commit(spec);
  await world.settle(ID);
  return world.members(ID).map(({ id }) => id);
};

/** Rolls out software that dies at once on each instance, until the first of them has been checked a few times. */
const rollOutDeadSoftware = async (world: World): Promise<string> => {
  await world.commit(web(2, { flavor: { HealthCheck, Tags: { release: 'dead' } } }));
  const dead = () =>
    world.members(ID).find(({ tags, state }) => tags.release === 'dead' && state === 'running');
  await world.until('a new instance', () => dead() !== undefined);
  const id = dead()?.id ?? '';
  world.software().kill(id);
  await world.advance(90);
  return id;
};

export const ownChecks = () =>
  describe("a user's health check and stop command", () => {
    scenario(
      'it replaces an instance whose check fails, after its stop command',
      async (world) => {
        const [first = '', ...others] = await settled(
          world,
          web(3, { flavor: { HealthCheck, StopCommand } }),
        );
        world.software().kill(first);
        await world.until('its end', () => !world.members(ID).some(({ id }) => id === first), 600);
        await world.settle(ID);
        expect(world.members(ID).map(({ id }) => id)).toEqual(expect.arrayContaining([...others]));
        const events = await world.events(ID);
        expect(events.find(({ event }) => event === 'instance.unhealthy')?.reason).toMatch(
          /the health check failed \d+ times in a row/,
        );
        expect(events.find(({ event }) => event === 'instance.destroyed')?.reason).toContain('drained');
      },
      { models: true },
    );

    scenario.slow(
      'it terminates no instance whose node does not answer',
      async (world) => {
        const members = await settled(world, web(3, { flavor: { HealthCheck } }));
        for (const id of members) world.software().cutOff(id);
        await world.advance(1800);
        expect(world.members(ID).map(({ id }) => id)).toEqual(members);
        expect((await world.record(ID)).status.converged).toBe(false);
        for (const id of members) world.software().reconnect(id);
        await world.settle(ID);
        expect(world.members(ID).map(({ id }) => id)).toEqual(members);
      },
      { models: true },
    );

    scenario(
      'it does not verify a new instance whose check has never passed',
      async (world) => {
        await settled(world, web(2, { flavor: { HealthCheck } }));
        const dead = await rollOutDeadSoftware(world);
        const events = (await world.events(ID)).filter(({ instance }) => instance === dead);
        expect(events.map(({ event }) => event)).toEqual(['instance.launched']);
      },
      { models: true },
    );

    scenario.slow(
      'it keeps the last working instance when a fix outdates one that never passed its check',
      async (world) => {
        await settled(world, web(2, { flavor: { HealthCheck } }));
        await rollOutDeadSoftware(world);
        await world.api('Group.StopUpdate', { ID });
        await world.advance(5);
        await world.commit(web(2, { flavor: { HealthCheck, Tags: { release: 'fix' } } }));
        await world.until('two instances of the fix', () => {
          const serving = world.members(ID).filter(({ id }) => world.software().serves(id));
          expect(serving).not.toEqual([]);
          return serving.filter(({ tags }) => tags.release === 'fix').length === 2;
        });
        await world.settle(ID);
      },
      { models: true },
    );

    scenario.slow(
      'it begins to check running instances without replacing them',
      async (world) => {
        const members = await settled(world, web(3));
        const { Plan } = await world.commit(web(3, { flavor: { HealthCheck, StopCommand } }));
        expect(Plan).toContain('Changes without a roll: Flavor.Properties.HealthCheck');
        await world.settle(ID);
        expect(world.members(ID).map(({ id }) => id)).toEqual(members);
        const { Instances } = await world.api('Flavor.Healthy', { ID });
        expect(Instances[0]).toMatchObject({ Reason: 'the health check passes' });
      },
      { models: true },
    );
  });
