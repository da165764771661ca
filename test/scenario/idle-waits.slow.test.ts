import { expect } from 'vitest';
import { refusing, start } from '../advice/story.js';
import { scenario } from '../support/scenario/scenario.js';
import { cattle, pets } from '../support/scenario/scenario-specs.js';
import type { World } from '../support/world.js';

const OPTIONS = { alone: true, models: true };

const passesIn = async (world: World, minutes: number): Promise<number> => {
  const { fence } = await world.record('app');
  await world.advance(minutes * 60);
  return (await world.record('app')).fence - fence;
};

scenario(
  'a refused volume change costs two passes in five minutes, and a corrected one is tried at once',
  async (world) => {
    const db = (VolumeSize: number) =>
      pets('app', ['a'], { instance: { Volumes: { data: { Mount: '/data', Ebs: { VolumeSize } } } } });
    await start(world, db(10));
    refusing(world, 'ModifyVolume', 'InvalidParameterValue', ({ Size }) => Size === 20);
    await world.commit(db(20));
    await world.advance(180);
    expect(await passesIn(world, 20)).toBe(8);
    await world.commit(db(30));
    await world.advance(120);
    expect(world.cloud.ec2.volumes()).toMatchObject([{ sizeGib: 30 }]);
    expect((await world.record('app')).status.problems).toBeUndefined();
  },
  OPTIONS,
);

for (const [what, more, healthy] of [
  ['status checks', {}, 1],
  ['a HealthCheck', { flavor: { HealthCheck: { HTTP: { Port: 80 } } } }, 3],
] as const)
  scenario(
    `members with insufficient data and ${what} cost no pass, and the sweep notices each change`,
    async (world) => {
      const [one, other] = await start(
        world,
        cattle('app', 3, { ...more, properties: { Repair: { LaunchFirst: false } } }),
      );
      const statusSoon = async () => {
        await world.advance(70);
        return (await world.record('app')).status;
      };
      await world.advance(60);
      for (const id of [one, other]) world.others.silence(id);
      expect(await statusSoon()).toMatchObject({ healthy });
      await world.advance(12 * 60);
      expect(await passesIn(world, 10)).toBe(0);
      world.others.impair(one);
      expect(await statusSoon()).toMatchObject({ members: { unhealthy: 1 } });
      world.others.heal(other);
      expect(await statusSoon()).toMatchObject({ healthy: 2 });
    },
    OPTIONS,
  );
