import { describe, expect } from 'vitest';
import { scenario } from '../support/scenario/scenario.js';
import { cattle } from '../support/scenario/scenario-specs.js';
import type { World } from '../support/world.js';

const ID = 'web';
const OPTIONS = { alone: true, models: true };

const start = async (world: World, size: number) => {
  const Flavor = { Plugin: 'vanilla', Properties: { HealthCheck: { HTTP: { Port: 80, Path: '/' } } } };
  await world.commit(cattle(ID, size, { properties: { Flavor } }));
  await world.settle(ID);
  return world.members(ID).map(({ id }) => id);
};

const unknownIn = async (world: World) =>
  (await world.api('Group.Events', { ID, Limit: 1000 })).Events.filter(
    ({ Event }) => Event === 'instance.unknown',
  );

describe('a member that becomes unknown', () => {
  scenario(
    'leaves one event for each silence',
    async (world) => {
      const [member = ''] = await start(world, 2);
      for (const count of [1, 2]) {
        world.software().cutOff(member);
        await world.advance(14 * 60);
        expect((await unknownIn(world)).map(({ Instance }) => Instance)).toEqual(Array(count).fill(member));
        world.software().reconnect(member);
        await world.settle(ID);
      }
    },
    OPTIONS,
  );

  scenario(
    'shares an event with others in an outage that spreads',
    async (world) => {
      const members = await start(world, 24);
      for (const some of [members.slice(0, 6), members.slice(6, 16), members.slice(16)]) {
        for (const id of some) world.software().cutOff(id);
        await world.advance(8 * 60);
      }
      const events = await unknownIn(world);
      expect(events.filter(({ Instance }) => Instance !== undefined)).toHaveLength(10);
      expect(events.flatMap(({ Instances }) => Instances?.length ?? [])).toEqual([6, 8]);
      expect(new Set(events.flatMap((it) => it.Instances ?? it.Instance))).toEqual(new Set(members));
      for (const id of members) world.software().reconnect(id);
      await world.settle(ID);
    },
    OPTIONS,
  );

  scenario(
    'leaves an event if it was never healthy',
    async (world) => {
      const arn = world.cloud.elb.createTargetGroup({ name: 'unused', attached: false });
      await world.commit(cattle(ID, 1, { instance: { TargetGroupARNs: [arn] } }));
      await world.advance(25 * 60);
      expect(await unknownIn(world)).toMatchObject([{ Instance: world.members(ID)[0]?.id }]);
    },
    OPTIONS,
  );
});
