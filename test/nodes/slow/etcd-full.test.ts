import { afterAll, beforeAll, expect, it } from 'vitest';
import { BACKUPS } from '../../support/iam/node-policy.js';
import { pets } from '../../support/scenario/scenario-specs.js';
import { etcdctlAt, fetchCertificate, launchClient } from '../support/clients.js';
import { describeOnNodes } from '../support/describe-on-nodes.js';
import { nodeProfile } from '../support/node-profile.js';
import { type RealWorld, startRealWorld } from '../support/real-world.js';
import { ETCD } from '../support/software.js';

const ADDRESSES = ['10.0.1.20', '10.0.1.21', '10.0.1.22'];

const group = (flavor: { QuotaMegabytes: number; Compaction?: { KeepFor: string } }) =>
  pets('kv', ADDRESSES, {
    plugin: 'etcd',
    flavor,
    run: nodeProfile('kv', 'member'),
    properties: {
      Repair: { Grace: '1m' },
      Updating: { HealthTimeout: '3m' },
      Backup: { Every: '1m', Keep: 2, Bucket: BACKUPS },
    },
  });

describeOnNodes('an etcd cluster whose database is full', () => {
  let world: RealWorld;
  let client: string;

  const ask = async (words: string) =>
    (
      await world.exec(client, `${etcdctlAt(ADDRESSES)} --command-timeout=10s ${words} 2>&1`, 30_000)
    ).stdout.trim();
  const alarm = async () => (await world.view('kv')).ClusterAlarm;
  const ids = () => world.members('kv').map(({ id }) => id);

  beforeAll(async () => {
    world = await startRealWorld();
    world.cloud.createBucket(BACKUPS);
    client = await launchClient(world, 'kv');
  });
  afterAll(() => world?.stop());

  it('reports the alarm, and its members stay healthy', async () => {
    await world.commit(group({ QuotaMegabytes: 4 }));
    await world.settle('kv', 200);
    await fetchCertificate(world, client, 'kv');
    await ask('put word kept');
    await world.exec(client, ETCD.fill(ADDRESSES, 8), 120_000);
    expect(await ask('put more words')).toContain('database space exceeded');
    await world.until('the alarm', async () => (await alarm()) !== undefined, 60);
    expect(await alarm()).toContain('NOSPACE');
    const { Instances } = await world.api('Flavor.Healthy', { ID: 'kv' });
    expect(Instances.map(({ Health }) => Health)).toEqual(['healthy', 'healthy', 'healthy']);
  });

  it('is backed up', async () => {
    const now = new Date(world.now()).toISOString();
    await world.until('a backup', async () => ((await world.view('kv')).Backup?.Newest?.At ?? '') > now, 150);
  });

  it('is repaired', async () => {
    const [lost = ''] = ids();
    world.terminate(lost);
    await world.until('the successor', () => ids().length === 3, 100);
    await world.settle('kv', 200);
    expect((await ask('member list')).match(/, started, /g)).toHaveLength(3);
  });

  it('is rolled to a larger quota, and accepts writes once the alarm is disarmed', async () => {
    const old = ids();
    await world.commit(group({ QuotaMegabytes: 64, Compaction: { KeepFor: '5s' } }));
    await world.until('the end of the old members', () => !ids().some((id) => old.includes(id)), 300);
    await world.settle('kv', 200);
    await ask('alarm disarm');
    expect((await world.exec(client, ETCD.fill(ADDRESSES, 8), 120_000)).exitCode).toBe(0);
    expect(await ask('get word --print-value-only')).toBe('kept');
    await world.until('the end of the alarm', async () => (await alarm()) === undefined, 60);
    const events = (await world.events('kv')).map(({ event }) => event);
    expect(events.filter((name) => name.startsWith('cluster.alarm-')).sort()).toEqual([
      'cluster.alarm-cleared',
      'cluster.alarm-raised',
    ]);
  });

  it('compacts its history', async () => {
    await world.until(
      'a compaction',
      async () => (await ask('get word --rev 2')).includes('has been compacted'),
      60,
    );
    expect([world.problems, world.denials]).toEqual([[], []]);
  });
}, ['etcd', 'etcdctl']);
