import { expect, it, onTestFinished } from 'vitest';
import type { DebianRelease } from '../../../lib/local/real/guest-image.js';
import { pets } from '../../support/scenario/scenario-specs.js';
import { fetchCertificate } from '../support/clients.js';
import { ADDRESSES, clusterInUse, ID } from '../support/cluster-in-use.js';
import { describeOnNodes } from '../support/describe-on-nodes.js';
import { nodeProfile } from '../support/node-profile.js';
import { ETCD } from '../support/software.js';

const [OLD, NEW] = ['ami-0abc', 'ami-0def'];

/** Debian 12 has etcd 3.4, and Debian 13 has 3.5. */
const withEtcd = (release: DebianRelease) => ({
  release,
  layers: [{ name: 'etcd', packages: ['etcd-server', 'etcd-client'], script: 'systemctl disable etcd' }],
});

describeOnNodes('an upgrade from etcd 3.4 to 3.5 that fails at the last member', () => {
  it.each([
    ['rollback', `group rollback ${ID} 2`],
    ['pause', `group resume ${ID}`],
  ])('heals under writes with OnFailure: %s', async (OnFailure, command) => {
    const cluster = await clusterInUse(ETCD, `etcd upgrade, ${OnFailure}`, {
      amis: { [NEW]: withEtcd('trixie') },
      image: withEtcd('bookworm'),
    });
    onTestFinished(cluster.stop);
    const { world } = cluster;
    const commit = (ImageId: string) =>
      world.commit(
        pets(ID, ADDRESSES, {
          plugin: 'etcd',
          flavor: ETCD.properties,
          run: { ImageId, ...nodeProfile(ID, 'member') },
          properties: { Repair: { Grace: '3m' }, Updating: { HealthTimeout: '3m', OnFailure } },
        }),
      );
    const upgraded = () =>
      world.members(ID).filter(({ imageId, state }) => imageId === NEW && state === 'running');
    const reasons = new Set<string>();
    const isHealed = async () => {
      const { Instances } = await world.view(ID);
      for (const one of Instances) reasons.add(JSON.stringify(one));
      return (
        upgraded().filter(({ id }) => Instances.some((it) => it.ID === id && it.Health === 'healthy'))
          .length === 3
      );
    };
    await commit(OLD);
    await world.settle(ID, 300);
    await fetchCertificate(world, cluster.client, ID);

    await cluster.underWrites('encrypted', async () => {
      await commit(NEW);
      await world.until('the last successor', () => upgraded().length === 3, 300);
      await world.kill(upgraded().at(-1)?.id ?? '');
      cluster.seen.push(`healed: ${await world.until('three healthy members', isHealed, 300)} s`);
    });

    expect([...reasons].join('\n')).toContain('incompatible with current running cluster');
    expect(JSON.stringify(await world.api('Group.List', {}))).toContain(command);
    const healed = upgraded().map(({ id }) => id);
    await (OnFailure === 'pause'
      ? world.api('Group.Resume', { ID })
      : world.api('Group.Rollback', { ID, Revision: 2 }));
    await world.settle(ID, 120);
    expect(world.members(ID).map(({ id }) => id)).toEqual(healed);
  });
});
