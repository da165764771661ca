import { readFileSync } from 'node:fs';
import { afterAll, beforeAll, expect, it } from 'vitest';
import { parse } from 'yaml';
import { DISABLE_SERVICES_LAYER } from '../../../lib/local/real/own-image.js';
import { BACKUPS } from '../../support/iam/node-policy.js';
import { describeOnNodes } from '../support/describe-on-nodes.js';
import { ID, smaller } from '../support/postgres-archive.js';
import { type RealWorld, STACK, startRealWorld } from '../support/real-world.js';

const OFFERS = ['jq', 'patroni', 'python3-etcd', 'postgresql-17', 'pgbackrest'];

describeOnNodes('the boot of PostgreSQL on an image without it', () => {
  const { groups } = parse(
    smaller(1)(readFileSync(new URL('../../../examples/postgres.yaml', import.meta.url), 'utf8')),
  );
  const { Backup: _, Updating: __, ...usual } = groups[ID].Properties;
  let world: RealWorld;

  beforeAll(async () => {
    const layers = [
      { name: 'postgres-offers', packages: ['etcd-server', 'etcd-client'], offers: OFFERS },
      DISABLE_SERVICES_LAYER,
    ];
    world = await startRealWorld({
      image: { release: 'trixie', layers },
      ports: [5432, 8008],
      amis: { 'ami-0def': { release: 'bookworm', layers: [] } },
    });
    world.cloud.createBucket(BACKUPS);
    await world.commit({ ID: 'postgres-etcd', Properties: groups['postgres-etcd'].Properties });
  });
  afterAll(() => world?.stop());

  /** Commits the group on its earlier volume, waits for this reason of its health check, and destroys it. */
  const boots = async (Version: number, ImageId: string, reason: string, Restore?: { From: string }) => {
    const Properties = structuredClone(usual);
    Object.assign(Properties.Flavor.Properties, Restore && { Restore });
    Properties.Flavor.Properties.Version = Version;
    Properties.Instance.Properties.RunInstancesInput.ImageId = ImageId;
    await world.commit({ ID, Properties }, { Confirm: true });
    const reported = async () => (await world.view(ID)).Instances[0]?.Reason === reason;
    await world.until(`"${reason}"`, reported, 300);
    await world.api('Group.Destroy', { ID });
    const isDestroyed = async () =>
      (await world.store.list()).every((it) => it.id !== ID || it.watch === 'destroyed');
    await world.until('it is destroyed', isDestroyed, 120);
  };

  it('names another distribution, a version that has no package, and a URL without an archive', async () => {
    await boots(17, 'ami-0def', 'the flavor postgres needs Debian 13, but its image is debian 12');
    await boots(16, 'ami-0abc', 'Version is 16, but the package sources of its image have no postgresql-16');
    const From = `s3://${BACKUPS}/holdfast/${STACK}/${ID}/none`;
    await boots(17, 'ami-0abc', `cannot restore the archive: ${From} has no archive`, { From });
    expect(world.problems).toEqual([]);
  });

  it('installs Version and founds the cluster on the volume of the failed attempts, and refuses its data for another', async () => {
    await boots(17, 'ami-0abc', 'leader');
    await boots(18, 'ami-0abc', 'its volume has data of PostgreSQL 17, but Version is 18');
    expect([world.problems, world.denials]).toEqual([[], []]);
  });
});
