import { ListObjectsV2Command } from '@aws-sdk/client-s3';
import { afterAll, beforeAll, expect, it } from 'vitest';
import { BACKUPS } from '../support/iam/node-policy.js';
import { pets } from '../support/scenario/scenario-specs.js';
import { restoreToEnd } from './restore-to-end.js';
import { agedCluster } from './support/aged-cluster.js';
import { etcdctlAt, fetchCertificate, launchClient } from './support/clients.js';
import { describeOnNodes } from './support/describe-on-nodes.js';
import { nodeProfile } from './support/node-profile.js';
import { type RealWorld, startRealWorld } from './support/real-world.js';
import { ETCD } from './support/software.js';

const ADDRESSES = ['10.0.1.20', '10.0.1.21', '10.0.1.22'] as const;
const ETCDCTL = etcdctlAt(ADDRESSES);
const KEEP = 2;

const group = pets('kv', ADDRESSES, {
  plugin: 'etcd',
  run: nodeProfile('kv', 'member'),
  properties: {
    Repair: { Grace: '1m' },
    Updating: { HealthTimeout: '2m' },
    Backup: { Every: '1m', Keep: KEEP, Bucket: BACKUPS },
  },
});

describeOnNodes('the backups of an etcd cluster', () => {
  let world: RealWorld;
  let client: string;
  const seen: string[] = [];
  const note = (what: string, seconds: number) => void seen.push(`${what}: ${seconds.toFixed(1)} s`);

  const ask = async (words: string) =>
    (await world.exec(client, `${ETCDCTL} --command-timeout=5s ${words}`, 30_000)).stdout.trim();
  /** Every key with its value, version and revisions. */
  const contents = async () => JSON.parse(await ask("get '' --prefix -w json")).kvs;
  const revision = async () => Number(JSON.parse(await ask('get last -w json')).header.revision);
  /** Restores, and checks the data and that no client can miss a write without being warned. */
  const restore = async (From: string, saved: unknown, seenRevision: number) => {
    const request = { ID: 'kv', From, Confirm: 'kv' };
    const { Warnings = [] } = await restoreToEnd(world, request, 100);
    expect(await contents()).toEqual(saved);
    const help = await world.exec(
      client,
      '{ etcdutl snapshot restore --help; etcdctl snapshot restore --help; } 2>&1',
    );
    if (!help.stdout.includes('--bump-revision'))
      return expect(Warnings).toEqual([expect.stringContaining('restart all clients')]);
    expect(Warnings).toEqual([]);
    expect(await revision()).toBeGreaterThan(seenRevision);
    const watch = await world.exec(client, `timeout 5 ${ETCDCTL} watch last --rev ${seenRevision} 2>&1`);
    expect(watch.stdout).toContain('required revision has been compacted');
  };
  const newest = async () => (await world.view('kv')).Backup?.Newest;
  const keys = async () => {
    const { Contents = [] } = await world.cloud
      .clients('user')
      .s3.send(new ListObjectsV2Command({ Bucket: BACKUPS }));
    return Contents.map(({ Key = '' }) => Key);
  };
  /** One that began after now, so that it holds all that is written. */
  const nextBackup = async () => {
    const now = new Date(world.now()).toISOString();
    await world.until('a backup', async () => ((await newest())?.At ?? '') > now, 150);
    return (await newest())?.URL ?? '';
  };

  beforeAll(async () => {
    world = await startRealWorld();
    world.cloud.createBucket(BACKUPS);
    client = await launchClient(world, 'kv');
  });
  afterAll(async () => {
    process.stderr.write(`backups on real nodes\n  ${seen.join('\n  ')}\n`);
    await world?.stop();
  });

  it('are taken at the configured interval, and only the newest are kept', async () => {
    await world.commit(group);
    await world.settle('kv', 200);
    await fetchCertificate(world, client, 'kv');
    await ask('put first one');
    await nextBackup();
    await nextBackup();
    await ask('put last draft');
    await ask('put last words');
    const url = await nextBackup();
    const names = await keys();
    expect(names).toHaveLength(KEEP);
    expect(url).toBe(`s3://${BACKUPS}/${names.at(-1)}`);
  });

  it('are not restored into a non-empty cluster', async () => {
    const From = (await newest())?.URL ?? '';
    await expect(world.api('Flavor.Restore', { ID: 'kv', From, Confirm: 'kv' })).rejects.toThrow(
      'the cluster holds 2 keys: a backup can be restored only into an empty one',
    );
    expect(await ask('get last --print-value-only')).toBe('words');
  });

  it('restore all data after every member is lost', async () => {
    const From = (await newest())?.URL ?? '';
    const saved = await contents();
    const seenRevision = await revision();
    for (const { id } of world.members('kv')) world.terminate(id);
    await world.until('it is seen', async () => (await world.view('kv')).QuorumLost !== undefined, 200);
    const from = world.now();
    await restore(From, saved, seenRevision);
    note('restored, one voter', (world.now() - from) / 1000);
    expect(await ask('get last --print-value-only')).toBe('words');
    await world.settle('kv', 280);
    note('restored, three voters', (world.now() - from) / 1000);
    expect(await ask('get first --print-value-only')).toBe('one');
  });

  it('are restored into a new, empty cluster, on all its members', async () => {
    const From = (await newest())?.URL ?? '';
    const saved = await contents();
    await ask('del "" --prefix');
    const from = world.now();
    await restore(From, saved, await revision());
    expect(await ask('get last --print-value-only')).toBe('words');
    for (const address of ADDRESSES) {
      const read = `${etcdctlAt([address])} --command-timeout=5s get last --print-value-only`;
      await world.until(
        `${address} follows`,
        async () => (await world.exec(client, read)).stdout === 'words\n',
        280,
      );
    }
    await world.settle('kv', 280);
    note('restored into an empty cluster of three, three voters', (world.now() - from) / 1000);
    expect(await ask('get last --print-value-only')).toBe('words');
  });

  it('ran without unexpected errors or denied calls', () => {
    expect([world.problems, world.denials]).toEqual([[], []]);
  });
}, ['etcd', 'etcdctl']);

agedCluster(ETCD, { empty: `${ETCDCTL} del '' --prefix` });
