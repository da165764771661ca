import { expect } from 'vitest';
import { scenario } from '../../../support/scenario/scenario.js';
import { PET_ADDRESSES, pets } from '../../../support/scenario/scenario-specs.js';

const withKeep = (Keep: number) => {
  const { ID, Properties } = pets('kv', PET_ADDRESSES);
  const Backup = { Every: '1d', Keep, Bucket: 'shop-backups' };
  return { ID, Properties: { ...Object(Properties), Flavor: { Plugin: 'etcd' }, Backup, Protect: true } };
};

scenario(
  'a commit that lowers Backup.Keep is accepted, and warns once that it deletes backups',
  async (world) => {
    const warnings = async (keep: number) => (await world.commit(withKeep(keep))).Warnings.join();
    expect(await warnings(14)).not.toContain('deletes');
    expect(await warnings(1)).toContain('the next backup deletes older backups');
    expect(await warnings(1)).not.toContain('deletes');
  },
  { alone: true },
);
