import { describe, expect } from 'vitest';
import type { Json } from '../../../lib/core/base/json.js';
import { scenario } from '../../support/scenario/scenario.js';
import { ALIAS, age, publish } from '../../support/scenario/scenario-images.js';
import { cattle, spreadCattle } from '../../support/scenario/scenario-specs.js';
import type { World } from '../../support/world.js';

const images = (world: World, id: string): string =>
  [...new Set(world.members(id).map(({ imageId }) => imageId))].sort().join();

export const becomes = (world: World, id: string, revision: number, seconds = 180) =>
  world.until(`revision ${revision}`, async () => (await world.record(id)).revision === revision, seconds);

export const refreshing = () =>
  describe('images that Refresh resolves again', () => {
    scenario(
      'it rolls when an image has changed, waits for a thaw, and skips an image that was rolled back',
      async (world) => {
        const { Plan } = await world.commit(
          spreadCattle('web', 2, { run: { ImageId: ALIAS }, properties: { Refresh: '30d' } }),
        );
        expect(Plan).toMatch(/Looks up its images again on 2026-01-31, and then each 30 days/);
        await world.settle('web');
        expect(await world.view('web')).toMatchObject({
          Refresh: { Due: expect.stringContaining('2026-01-31') },
        });

        await age(world, 'web', 31);
        await world.advance(120);
        expect((await world.record('web')).revision, 'nothing has moved').toBe(1);
        expect((await world.view('web')).Refresh?.Due).toContain('2026-01-31');

        publish(world, 'ami-0001');
        await world.api('Group.Freeze', { ID: 'web', Reason: 'sale' });
        await age(world, 'web', 31);
        await world.advance(120);
        expect((await world.record('web')).revision).toBe(1);
        expect((await world.view('web')).Refresh?.WaitsFor).toBe('frozen: sale');
        await world.api('Group.Thaw', { ID: 'web' });
        await becomes(world, 'web', 2);
        await world.settle('web', 1800);
        expect(images(world, 'web')).toBe('ami-0001');
        const [newest] = (await world.api('Group.History', { ID: 'web' })).Revisions;
        expect(newest).toMatchObject({ Revision: 2, Origin: 'refresh' });
        const told = (await world.events('web')).filter(({ event }) => event === 'group.committed');
        expect(told.at(-1)?.reason).toContain(`${ALIAS}: ami-0001, was ami-0def`);

        await world.api('Group.Rollback', { ID: 'web' });
        await world.settle('web', 1800);
        expect(images(world, 'web')).toBe('ami-0def');
        await age(world, 'web', 31);
        await world.advance(120);
        expect((await world.record('web')).revision, 'somebody went back from it').toBe(3);
        publish(world, 'ami-0002');
        await age(world, 'web', 31);
        await becomes(world, 'web', 4);
        await world.settle('web', 1800);
        expect(images(world, 'web')).toBe('ami-0002');
      },
    );

    scenario.slow(
      'it takes only an image that another group has been healthy with for long enough',
      async (world) => {
        const version = (number: number) => ({
          ImageId: `ami-000${number}`,
          InstanceType: 't3.small' as const,
        });
        const template = { id: 'lt-2', name: 'golden', defaultVersion: 1, versions: [version(1)] };
        for (const number of [1, 2, 3]) publish(world, `ami-000${number}`);
        const release = (latest: number) =>
          world.cloud.ec2.changeWorld((known) => ({
            ...known,
            launchTemplates: [
              ...known.launchTemplates.filter(({ id }) => id !== template.id),
              { ...template, versions: Array.from({ length: latest }, (_, index) => version(index + 1)) },
            ],
          }));
        release(1);
        const group = (id: string, properties: Readonly<Record<string, Json>>, name = 'golden') => {
          const spec = cattle(id, 1, { properties });
          const LaunchTemplate = { LaunchTemplateName: name, Version: '$Latest' };
          const RunInstancesInput = { LaunchTemplate, SubnetId: 'subnet-1' };
          const Instance = { Plugin: 'aws/ec2-instance', Properties: { RunInstancesInput } };
          return { ...spec, Properties: { ...Object(spec.Properties), Instance } };
        };
        const ImagesFrom = { Group: 'staging', Healthy: '1h' };
        await world.commit(group('staging', { Refresh: '1d' }));
        await world.commit(group('web', { Refresh: '30d', ImagesFrom }));
        await world.settle('staging');
        await world.settle('web');

        release(2);
        await age(world, 'staging', 1);
        await becomes(world, 'staging', 2);
        await world.settle('staging', 1800);
        expect(images(world, 'staging')).toBe('ami-0002');
        await age(world, 'web', 31);
        await world.advance(120);
        expect((await world.view('web')).Refresh?.WaitsFor).toBe(
          'launch template golden is 2 now, with which "staging" has not been healthy for 1 hour',
        );
        await world.api('Group.Restart', { ID: 'web' });
        await world.settle('web', 1800);
        expect(images(world, 'web'), 'nor does a restart take it').toBe('ami-0001');

        release(3);
        await age(world, 'web', 31);
        await becomes(world, 'web', 3, 2 * 3600);
        await world.settle('web', 1800);
        expect(images(world, 'web')).toBe('ami-0002');
        await expect(world.commit(group('web', { ImagesFrom }, 'web'))).rejects.toThrow(
          '"staging" has not been healthy with launch template web for 1 hour: commit it there first',
        );
      },
    );

    scenario.slow('it says why images could not be resolved, and tries again', async (world) => {
      const properties = { Refresh: '30d' };
      await world.commit(cattle('web', 1, { run: { ImageId: ALIAS }, properties }));
      await world.settle('web');
      const { images: known } = world.cloud.ec2.world();
      world.cloud.ec2.changeWorld((now) => ({ ...now, images: [] }));
      await age(world, 'web', 31);
      await world.advance(240);
      const failed = (await world.events('web')).filter(({ event }) => event === 'group.refresh-failed');
      expect(failed).toHaveLength(1);
      expect((await world.view('web')).Refresh?.WaitsFor).toContain('no SSM parameter');
      world.cloud.ec2.changeWorld((now) => ({ ...now, images: known }));
      publish(world, 'ami-0001');
      await becomes(world, 'web', 2, 3600);
      await world.settle('web', 1800);
    });
  });
