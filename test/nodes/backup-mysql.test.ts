import { afterAll, beforeAll, expect, it } from 'vitest';
import { BACKUPS } from '../support/iam/node-policy.js';
import { pets } from '../support/scenario-specs.js';
import { describeOnNodes } from './support/describe-on-nodes.js';
import { nodeProfile } from './support/node-profile.js';
import { type RealWorld, startRealWorld } from './support/real-world.js';

const ADDRESSES = ['10.0.1.31', '10.0.1.32', '10.0.1.33'];

const group = pets('db', ADDRESSES, {
  plugin: 'mysql',
  flavor: { Cluster: 'shop' },
  run: nodeProfile('shop', 'member'),
  properties: {
    Repair: { Grace: '1m' },
    Updating: { HealthTimeout: '3m' },
    Backup: { Every: '1m', Keep: 2, Bucket: BACKUPS },
  },
});

describeOnNodes('the backups of a Galera cluster', () => {
  let world: RealWorld;

  const sql = async (address: string, statement: string) => {
    const member = world.members('db').find(({ privateIp }) => privateIp === address)?.id ?? '';
    return (await world.exec(member, `mariadb -u root -N -B -e "${statement}" 2>&1`, 20_000)).stdout.trim();
  };
  const newest = async () => (await world.view('db')).Backup?.Newest;

  beforeAll(async () => {
    world = await startRealWorld();
    world.cloud.createBucket(BACKUPS);
  });
  afterAll(() => world?.stop());

  it('hold what was written, and go into no cluster that holds anything', async () => {
    await world.commit(group);
    await world.settle('db', 240);
    await sql('10.0.1.31', 'create database t; create table t.words (n int primary key, word text)');
    await sql(
      '10.0.1.32',
      "insert into t.words values (1, 'last'); create user app@'%'; grant select on t.* to app@'%'",
    );
    const now = new Date(world.now()).toISOString();
    await world.until('a backup', async () => ((await newest())?.At ?? '') > now, 200);
    const From = (await newest())?.URL ?? '';
    await expect(world.api('Flavor.Restore', { ID: 'db', From, Confirm: 'db' })).rejects.toThrow(
      'the cluster holds 1 tables: a backup goes into an empty one only',
    );
  });

  it('bring back everything on all members, also a second time, and replace none', async () => {
    const From = (await newest())?.URL ?? '';
    const before = world.members('db').map(({ id }) => id);
    for (const time of [1, 2]) {
      await sql('10.0.1.33', "drop database t; drop user if exists app@'%'");
      await world.insist('Flavor.Restore', { ID: 'db', From, Confirm: 'db' }, 200);
      for (const address of ADDRESSES)
        await world.until(
          `the data of restore ${time} at ${address}`,
          async () => (await sql(address, 'select word from t.words')) === 'last',
          60,
        );
    }
    await world.settle('db', 60);
    expect(world.members('db').map(({ id }) => id)).toEqual(before);
    expect([world.problems, world.denials]).toEqual([[], []]);
  });
}, ['mariadbd', 'mariabackup']);
