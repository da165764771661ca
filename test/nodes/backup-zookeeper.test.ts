import { afterAll, beforeAll, expect, it } from 'vitest';
import { BACKUPS } from '../support/iam/node-policy.js';
import { pets } from '../support/scenario/scenario-specs.js';
import { restoreToEnd } from './restore-to-end.js';
import { agedCluster } from './support/aged-cluster.js';
import { fetchCertificate, launchClient, zkCliAt } from './support/clients.js';
import { describeOnNodes } from './support/describe-on-nodes.js';
import { nodeProfile } from './support/node-profile.js';
import { type RealWorld, startRealWorld } from './support/real-world.js';
import { ZOOKEEPER } from './support/software.js';

const ADDRESSES = ['10.0.1.20', '10.0.1.21', '10.0.1.22'];

const group = pets('zk', ADDRESSES, {
  plugin: 'zookeeper',
  flavor: { Type: 'member', HeapMegabytes: 64, TickTime: 1000 },
  run: nodeProfile('zk', 'member'),
  properties: {
    Repair: { Grace: '60s' },
    Updating: { HealthTimeout: '3m' },
    Backup: { Every: '1m', Keep: 2, Bucket: BACKUPS },
  },
});

describeOnNodes('the backups of a ZooKeeper ensemble', () => {
  let world: RealWorld;
  let client: string;
  const seen: string[] = [];

  const ask = async (...commands: readonly string[]) => {
    const lines = [...commands, 'quit'].join('\\n');
    const ran = await world.exec(client, `printf '${lines}\\n' | timeout 40 ${zkCliAt(ADDRESSES)}`, 60_000);
    return ran.stdout;
  };
  const newest = async () => (await world.view('zk')).Backup?.Newest;

  beforeAll(async () => {
    world = await startRealWorld();
    world.cloud.createBucket(BACKUPS);
    client = await launchClient(world, 'zk');
  });
  afterAll(async () => {
    process.stderr.write(`backups of ZooKeeper on real nodes\n  ${seen.join('\n  ')}\n`);
    await world?.stop();
  });

  it('contain the written data, and are not restored into a non-empty ensemble', async () => {
    await world.commit(group);
    await world.settle('zk', 200);
    await fetchCertificate(world, client, 'zk');
    await ask('create /last words');
    const now = new Date(world.now()).toISOString();
    await world.until('a backup', async () => ((await newest())?.At ?? '') > now, 150);
    const From = (await newest())?.URL ?? '';
    await expect(world.api('Flavor.Restore', { ID: 'zk', From, Confirm: 'zk' })).rejects.toThrow(
      'the ensemble holds 6 nodes: a backup can be restored only into an empty one',
    );
  });

  it('restore all data into an empty ensemble, on all its members', async () => {
    const From = (await newest())?.URL ?? '';
    const stat = async () => (await ask('get -s /last')).match(/^\w+ = .*/gm);
    const saved = await stat();
    expect(saved).toContain('dataLength = 5');
    await ask('delete /last');
    const from = world.now();
    const { Instance } = await restoreToEnd(world, { ID: 'zk', From, Confirm: 'zk' }, 100);
    const kept = await world.exec(Instance, "find /var/lib /data -path '*/version-2.lost-*/log.*'");
    expect(kept.stdout).not.toBe('');
    await world.until('the data', async () => (await ask('get /last')).includes('words'), 60);
    await world.settle('zk', 300);
    expect(await stat()).toEqual(saved);
    seen.push(`restored, three members: ${((world.now() - from) / 1000).toFixed(1)} s`);
    for (const address of ADDRESSES) {
      const read = `printf 'get /last\\nquit\\n' | timeout 40 ${zkCliAt([address])}`;
      const follows = async () => (await world.exec(client, read, 60_000)).stdout.includes('words');
      await world.until(`${address} follows`, follows, 200);
    }
    expect([world.problems, world.denials]).toEqual([[], []]);
  });
}, ['java']);

agedCluster(ZOOKEEPER, {
  empty: `printf '%s\\n' 'deleteall /written' 'delete /fill'{0..19} quit | timeout 60 ${zkCliAt(ADDRESSES)}`,
});
