import { describe, expect } from 'vitest';
import { addAccountResource } from '../../lib/local/account/account.js';
import { reportPolicyUsage } from '../support/policy-usage.js';
import { scenario } from '../support/scenario/scenario.js';
import { cattle, pets } from '../support/scenario/scenario-specs.js';
import type { World } from '../support/world.js';

reportPolicyUsage('windows');

const run = { ImageId: 'ami-0ff1ce' };
const HealthCheck = { Command: 'true' };
const becomesWindows = async ({ cloud }: World) =>
  expect(await addAccountResource(cloud, 'images', run.ImageId, { platform: 'windows' })).toEqual([]);

describe('a Windows image', () => {
  scenario('is refused with the keys that need Linux, and accepted without them', async (world) => {
    await becomesWindows(world);
    const Volumes = { data: { Mount: '/srv', Ebs: { VolumeSize: 10 } } };
    const Flavors = [{ Plugin: 'flavor-vanilla', Properties: { StopCommand: { Command: 'true' } } }];
    for (const [key, group] of [
      ['HealthCheck', cattle('web', 1, { run, flavor: { HealthCheck } })],
      ['StopCommand', cattle('web', 1, { run, plugin: 'combo', flavor: { Flavors } })],
      ['Volumes', pets('web', ['10.0.1.10'], { run, instance: { Volumes } })],
    ] as const)
      await expect(world.commit(group)).rejects.toThrow(
        `${key} needs Linux, and ami-0ff1ce is a Windows image`,
      );
    await world.commit(cattle('web', 1, { run }));
    await world.settle('web');
  });

  scenario('is refused in an upload, too', async (world) => {
    await becomesWindows(world);
    const { Properties } = cattle('web', 1, { run, flavor: { HealthCheck } });
    await world.upload('groups/web.json', JSON.stringify({ groups: { web: { Properties } } }));
    await world.until('a result', async () => (await world.result('groups/web.json')) !== undefined, 60);
    expect(JSON.stringify(await world.result('groups/web.json'))).toContain('HealthCheck needs Linux');
  });

  scenario(
    'does not keep a stored group from changing, except to add another key that needs Linux',
    async (world) => {
      await addAccountResource(world.cloud, 'images', run.ImageId, {});
      await world.commit(cattle('web', 0, { run, flavor: { HealthCheck } }));
      await becomesWindows(world);
      await addAccountResource(world.cloud, 'images', 'ami-0ff1cf', { platform: 'windows' });
      const newer = { ImageId: 'ami-0ff1cf' };
      await world.commit(cattle('web', 0, { run: newer, flavor: { HealthCheck } }));
      const more = cattle('web', 0, {
        run: newer,
        flavor: { HealthCheck, StopCommand: { Command: 'true' } },
      });
      await expect(world.commit(more)).rejects.toThrow(/^(?!.*HealthCheck needs).*StopCommand needs Linux/s);
      await world.settle('web');
    },
  );
});
