/** Groups that nobody looks at for months. */

import { describe, expect } from 'vitest';
import type { SpecDocument } from '../../lib/app/api-types.js';
import type { JsonObject } from '../../lib/core/base/json.js';
import { parseBootScriptSettings } from '../../lib/local/models/software.js';
import { holdfast } from '../advice/operator.js';
import { refusing, start } from '../advice/story.js';
import { scenario } from '../support/scenario/scenario.js';
import { ALIAS, publishImage } from '../support/scenario/scenario-images.js';
import { DAY_MS, jumpDays, jumpTo } from '../support/scenario/scenario-jumps.js';
import { cattle, pets } from '../support/scenario/scenario-specs.js';
import { chatTitles, raisedAlarms, topicMessages } from '../support/scenario/scenario-topics.js';
import type { World } from '../support/world.js';

const OPTIONS = { alone: true, models: true };
const ROLLS_BACK = { Updating: { OnFailure: 'rollback', HealthTimeout: '4m' } };
const FROM_STAGING = { ImagesFrom: { Group: 'staging', Healthy: '3d' } };

const web = (id: string, properties: JsonObject = {}, size = 1): SpecDocument =>
  cattle(id, size, {
    run: { ImageId: ALIAS },
    flavor: { HealthCheck: { TCP: { Port: 80 } } },
    properties: { Refresh: '30d', ...properties },
  });

const minutes = (world: World, count: number) => world.advance(count * 60);
const imageOf = (world: World, id: string) => [...new Set(world.members(id).map((it) => it.imageId))].join();
const status = async (world: World) => (await holdfast(world, 'status')).out.replace(/\s+/g, ' ');
const deregister = (world: World, id: string) => world.faults.add({ kind: 'deleted', id });
const afterDays = async (world: World, days: number, count = 3) => {
  await jumpDays(world, days);
  await minutes(world, count);
};

describe('a group that cannot replace its instances', () => {
  scenario(
    'sends one message to both topics while its members run, and raises no alarm',
    async (world) => {
      await start(world, pets('pet', ['10.0.1.30'], { properties: { Alarm: true } }));
      deregister(world, 'ami-0abc');
      await minutes(world, 90);
      expect(topicMessages(world)).toEqual([
        expect.stringMatching(
          /group pet cannot replace its instances: EC2 would refuse a launch: .*ami-0abc/,
        ),
      ]);
      expect(chatTitles(world)).toEqual(['holdfast-a: Group pet cannot replace its instances']);
      expect(raisedAlarms(world)).toEqual([]);
      expect(world.members('pet')).toHaveLength(1);
    },
    OPTIONS,
  );
});

describe('a missed refresh', () => {
  scenario(
    'sends a message once ImagesFrom has held it for 60 days, and then one a month',
    async (world) => {
      await start(world, web('staging', { Refresh: '7d' }));
      await start(world, web('prod', FROM_STAGING));
      await world.api('Group.Destroy', { ID: 'staging' });
      await minutes(world, 5);
      publishImage(world);
      await afterDays(world, 92);
      expect(topicMessages(world)).toEqual([]);
      for (let day = 0; day < 6; day += 1) {
        publishImage(world);
        await afterDays(world, 1);
      }
      expect(topicMessages(world)).toEqual([
        expect.stringMatching(
          /group prod has missed a refresh: the refresh has been due since 2026-01-31: .*'staging' has not been healthy/,
        ),
      ]);
      expect(await status(world)).toMatch(/refresh failing.*correct the alias or ImagesFrom/);
      await afterDays(world, 30);
      expect(topicMessages(world)).toHaveLength(2);

      await world.commit(web('prod'));
      await afterDays(world, 1, 10);
      expect(imageOf(world, 'prod')).not.toBe('ami-0def');
      expect(await status(world)).toMatch(/^All is well/);
      expect(topicMessages(world)).toHaveLength(2);
    },
    OPTIONS,
  );

  scenario(
    'sends one message to both topics when EC2 refuses each new image',
    async (world) => {
      await start(world, web('web'));
      refusing(world, 'RunInstances', 'InvalidParameterValue', ({ ImageId }) => ImageId !== 'ami-0def');
      await jumpDays(world, 31);
      for (let day = 0; day < 3; day += 1) {
        publishImage(world);
        await afterDays(world, 1);
      }
      expect(topicMessages(world)).toEqual([expect.stringContaining('group web has missed a refresh: ')]);
      expect(chatTitles(world)).toEqual(['holdfast-a: Group web has missed a refresh, and keeps its image']);
    },
    OPTIONS,
  );

  scenario(
    "sends a message for each rollback of a refresh, and none for that of a user's release",
    async (world) => {
      await start(world, web('web', ROLLS_BACK));
      for (const month of [1, 2]) {
        publishImage(world, true);
        await afterDays(world, 30.5, 1.5);
        // A scale creates another revision, which the rollout then has as its target.
        if (month === 2) await world.api('Group.SetSize', { ID: 'web', Size: 2 });
        await minutes(world, 15);
        expect(imageOf(world, 'web')).toBe('ami-0def');
        expect(topicMessages(world).filter((it) => it.includes('has missed a refresh'))).toHaveLength(month);
      }
      const before = topicMessages(world).length;
      await world.commit(cattle('web', 2, { run: { ImageId: 'ami-0bad' }, properties: ROLLS_BACK }));
      await minutes(world, 15);
      expect((await world.record('web')).rollout?.status).toBe('rolled-back');
      expect(topicMessages(world)).toHaveLength(before);
    },
    OPTIONS,
  );

  scenario(
    'is not reported for a freeze, or for an alias that does not move',
    async (world) => {
      await start(world, web('staging', { Refresh: '7d' }));
      await start(world, web('prod', FROM_STAGING));
      await afterDays(world, 120);
      await world.api('Group.Freeze', { ID: 'prod', Reason: 'audit' });
      const image = publishImage(world);
      await afterDays(world, 8, 8);
      await afterDays(world, 120);
      await world.api('Group.Thaw', { ID: 'prod' });
      await minutes(world, 8);
      expect(imageOf(world, 'prod')).toBe(image);
      expect(topicMessages(world)).toEqual([]);
    },
    OPTIONS,
  );
});

describe('ImagesFrom', () => {
  /** Staging takes an image that is healthy for minutes, and then fails for 3.5 days. The refresh of production is due meanwhile. */
  const breakStaging = async (world: World) => {
    await start(world, web('staging', { Refresh: '7d' }));
    await start(world, web('prod', FROM_STAGING));
    await jumpDays(world, 27);
    const image = publishImage(world);
    await afterDays(world, 1, 8);
    expect(imageOf(world, 'staging')).toBe(image);
    const failFor = async (count: number) => {
      for (let step = 0; step < count * 6; step += 1) {
        for (const { id, imageId, state } of world.members('staging'))
          if (imageId === image && state === 'running') world.software().kill(id);
        await world.advance(10);
      }
    };
    await failFor(8);
    await jumpDays(world, 3.5);
    await failFor(4);
    return { image, failFor };
  };

  scenario(
    'does not pass the image that broke staging when a newer one has fixed it',
    async (world) => {
      const { failFor } = await breakStaging(world);
      const fixed = publishImage(world);
      await world.api('Group.Restart', { ID: 'staging' });
      await failFor(15);
      await world.settle('staging');
      await afterDays(world, 0.1, 8);
      expect(imageOf(world, 'prod')).toBe('ami-0def');
      await afterDays(world, 3, 8);
      expect(imageOf(world, 'prod')).toBe(fixed);
    },
    OPTIONS,
  );

  scenario(
    'counts only the healthy time of an image with which staging has recovered',
    async (world) => {
      const { image } = await breakStaging(world);
      await minutes(world, 5);
      await world.settle('staging', 3_600);
      await afterDays(world, 0.1, 8);
      expect(imageOf(world, 'prod')).toBe('ami-0def');
      await afterDays(world, 3, 8);
      expect(imageOf(world, 'prod')).toBe(image);
    },
    OPTIONS,
  );

  scenario(
    'counts a rollout of staging that spans several maintenance windows',
    async (world) => {
      const Updating = {
        Duration: '50m',
        MaxSurge: 1,
        MaintenanceWindows: [{ Cron: '0 1 * * *', Duration: '40m' }],
      };
      await start(world, web('staging', { Refresh: '7d', Updating }, 6));
      await start(world, web('prod', { Refresh: '7d', ImagesFrom: { Group: 'staging', Healthy: '5d' } }));
      const midnight = world.now() - (world.now() % DAY_MS);
      const first = publishImage(world);
      for (let day = 7; day <= 21 && imageOf(world, 'prod') !== first; day += 1) {
        if (day === 12) publishImage(world);
        await jumpTo(world, midnight + day * DAY_MS + 3_600_000);
        await minutes(world, 5);
        await afterDays(world, 1 / 24);
      }
      expect(imageOf(world, 'prod')).toBe(first);
    },
    OPTIONS,
  );
});

describe('a pet whose volumes are renamed for each drill', () => {
  const drill = async (world: World, ...names: readonly string[]) => {
    const Volumes = Object.fromEntries(names.map((it) => [it, { Mount: `/${it}`, Ebs: { VolumeSize: 20 } }]));
    await world.commit(pets('drill', ['10.0.1.94'], { instance: { Volumes } }), { Confirm: true });
    await minutes(world, 3);
    const own = world.cloud.ec2.volumes().filter(({ tags }) => `${tags['holdfast.volume']}` in Volumes);
    expect(
      own.filter(({ attachment }) => attachment),
      names.join(),
    ).toHaveLength(2);
    const script = parseBootScriptSettings(world.members('drill')[0]?.userData).find(
      ({ flavor }) => flavor === 'disks',
    );
    for (const { id, attachment } of own)
      expect(script?.settings.Disks).toContain(`${id}:${attachment?.device.at(-1)}:`);
    await world.api('Group.Destroy', { ID: 'drill' });
    await minutes(world, 3);
  };

  scenario(
    'gets both volumes after its old names have used every device letter, even two that have had the same one',
    async (world) => {
      for (let count = 1; count <= 7; count += 1) await drill(world, `data${count}`, `log${count}`);
      const { volumes = [] } = await world.record('drill');
      const newest = volumes.at(-1);
      const sharing = volumes.filter(({ letter }) => letter === newest?.letter).map(({ name }) => name);
      await drill(world, ...sharing);
    },
    OPTIONS,
  );
});
