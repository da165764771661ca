import { describe, expect } from 'vitest';
import type { Json } from '../../lib/core/base/json.js';
import { POSTGRES_KEYS } from '../support/postgres-group.js';
import { scenario } from '../support/scenario/scenario.js';
import { PET_ADDRESSES, pets } from '../support/scenario/scenario-specs.js';
import { stackResource } from '../support/scenario/scenario-stack.js';
import type { World } from '../support/world.js';

const ID = 'db';
const Backup = { Every: '1d', Keep: 2, Bucket: 'shop-backups' };

const group = (properties: Record<string, Json>, volume = 'data', flavor: Record<string, Json> = {}) =>
  pets(ID, PET_ADDRESSES, {
    plugin: 'postgres',
    flavor: { ...POSTGRES_KEYS, ...flavor },
    instance: { Volumes: { [volume]: { Mount: '/data', Ebs: { VolumeSize: 20 } } } },
    properties,
  });

const story = (title: string, play: (world: World) => Promise<void>) =>
  scenario(title, play, { models: true, alone: true });

describe("a stack's rollback of a postgres group", () => {
  story('undoes a new bucket without waiting for an approval', async (world) => {
    const Updating = { Checkpoints: [{ At: '30%', Wait: 'approval' }] };
    const send = stackResource(world, 'Shop/Db', group({ Updating }));
    await send('Create');
    await world.settle(ID);
    const { configHash } = await world.record(ID);
    await send('Update', { spec: group({ Updating, Backup }) });
    await world.advance(400);
    await world.api('Group.Resume', { ID });
    await world.settle(ID, 900);
    await send('Update', { spec: group({ Updating }), rollsBack: true });
    await world.settle(ID, 900);
    expect(world.members(ID).map(({ tags }) => tags['infrakit.config.hash'])).toEqual(
      Array(3).fill(configHash),
    );
  });

  for (const [stage, fault, volume] of [
    ['has ended', undefined, 'restored'],
    ['is running', { kind: 'slow-join', ms: 600_000 }, 'restored'],
    ['is booting', { kind: 'slow-boot', ms: 200_000 }, 'restored'],
    ['never started', { kind: 'no-capacity' }, 'data'],
  ] as const)
    story(`sets no data aside if a restore in place ${stage}`, async (world) => {
      const original = group({ Backup });
      const send = stackResource(world, 'Shop/Db', original);
      await send('Create');
      await world.settle(ID);
      await world.advance(400);
      const { URL: From = '', At: Time = '' } = (await world.view(ID)).Backup?.Newest ?? {};
      await world.api('Group.Destroy', { ID });
      await world.advance(600);
      if (fault) world.faults.add({ ...fault, forMs: 150_000 });
      await send('Update', { spec: group({ Backup }, 'restored', { Restore: { From, Time } }) });
      await world.advance(140);

      expect(await send('Update', { spec: original, rollsBack: true })).toMatchObject({ Status: 'SUCCESS' });
      await world.settle(ID, 1_800);
      const used = world.cloud.ec2.volumes().filter(({ state }) => state === 'in-use');
      expect(used.map(({ tags }) => tags['holdfast.volume'])).toEqual(Array(3).fill(volume));
      const reasons = (await world.events(ID)).map(({ reason }) => reason).join('\n');
      expect(reasons).not.toContain('old-');
      expect(reasons.includes('Destroy the group before')).toBe(volume === 'restored');
    });
});
