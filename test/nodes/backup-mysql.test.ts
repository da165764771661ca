import { afterAll, beforeAll, expect, it } from 'vitest';
import { BACKUPS } from '../support/iam/node-policy.js';
import { pets } from '../support/scenario/scenario-specs.js';
import { restoreToEnd } from './restore-to-end.js';
import { agedCluster } from './support/aged-cluster.js';
import { mariadbAt } from './support/clients.js';
import { describeOnNodes } from './support/describe-on-nodes.js';
import { healthyAfterBoot } from './support/healthy-after-boot.js';
import { nodeProfile } from './support/node-profile.js';
import { type RealWorld, startRealWorld } from './support/real-world.js';
import { GALERA } from './support/software.js';

const ADDRESSES = ['10.0.1.31', '10.0.1.32', '10.0.1.33'];
const BACKUP_LOCK = '/run/holdfast-backup.lock';

const group = pets('db', ADDRESSES, {
  plugin: 'mysql',
  flavor: { Cluster: 'shop' },
  run: nodeProfile('shop', 'member'),
  properties: {
    Repair: { Grace: '1m' },
    Updating: { HealthTimeout: '3m' },
    Backup: { Every: '1m', Bucket: BACKUPS },
  },
});

/** Data that a plain dump loses or changes. The row of 20 MB is above the default `max_allowed_packet`. */
const FILL = `
  set global max_allowed_packet = 64 * 1024 * 1024; connect;
  create database t; create table t.words (n int primary key, word text); insert into t.words values (1, 'last');
  create table t.large (n int primary key, v longblob); insert into t.large values (1, repeat(unhex('00ff275c0d0a'), 3400000));
  set global max_allowed_packet = default;
  create table t.prices (n int primary key, price int) with system versioning;
  insert into t.prices values (1, 10), (2, 5); update t.prices set price = 11 where n = 1; delete from t.prices where n = 2;
  create database \`two words\`; use \`two words\`;
  create table exact (n int primary key, s bigint unsigned as row start, e bigint unsigned as row end, period for system_time (s, e)) with system versioning;
  insert into exact (n) values (7);
  create view numbers as select n from exact;
  create function t.answer() returns int deterministic return /* a comment */ 42;
  create user app@'%'; grant select on t.* to app@'%';`;

const CONTENTS = `
  set wsrep_sync_wait = 1;
  select * from t.words; select length(v), md5(v) from t.large;
  select 'version', n, price, row_start, row_end from t.prices for system_time all order by n, row_start;
  select * from \`two words\`.numbers;
  select routine_definition from information_schema.routines where routine_schema = 't';
  show grants for app@'%'; select @@global.max_allowed_packet;`;

describeOnNodes('the backups of a Galera cluster', () => {
  let world: RealWorld;

  /** Waits for the member's backup, during which the server refuses schema changes. */
  const sql = async (address: string, statement: string) => {
    const member = world.members('db').find(({ privateIp }) => privateIp === address)?.id ?? '';
    return (
      await world.exec(
        member,
        `flock ${BACKUP_LOCK} mariadb -u root -N -B --comments 2>&1 <<'SQL'\n${statement}\nSQL`,
        120_000,
      )
    ).stdout.trim();
  };
  const newest = async () => (await world.view('db')).Backup?.Newest;
  const backupFails = (reason: string) =>
    world.until(reason, async () => !!(await world.view('db')).Backup?.Failed?.Reason.includes(reason), 60);
  const onMembers = (script: string) =>
    Promise.all(world.members('db').map(async ({ id }) => (await world.exec(id, script, 120_000)).stdout));
  const wrap = (program: string, script: string) =>
    onMembers(`install /dev/stdin /usr/local/bin/${program} <<'END'\n#!/bin/bash\n${script}\nEND`);
  const dropAll = async () => {
    const drop = "drop database t; drop database `two words`; drop user if exists app@'%'";
    expect(await sql('10.0.1.33', `${drop}; select 'dropped'`)).toBe('dropped');
  };

  beforeAll(async () => {
    world = await startRealWorld();
    world.cloud.createBucket(BACKUPS);
  });
  afterAll(() => world?.stop());

  it('contain the written data, and are not restored into a non-empty cluster', async () => {
    await world.commit(group);
    await world.settle('db', 240);
    expect(await sql('10.0.1.31', FILL)).toBe('');
    const now = new Date(world.now()).toISOString();
    await world.until('a backup', async () => ((await newest())?.At ?? '') > now, 200);
    const From = (await newest())?.URL ?? '';
    await expect(world.api('Flavor.Restore', { ID: 'db', From, Confirm: 'db' })).rejects.toThrow(
      'the cluster holds 5 tables: a backup can be restored only into an empty one',
    );
  });

  it('restore all data on all members, even twice, and replace no member', async () => {
    const From = (await newest())?.URL ?? '';
    const before = world.members('db').map(({ id }) => id);
    const saved = await sql('10.0.1.32', CONTENTS);
    expect(saved.match(/^version/gm)).toHaveLength(3);
    expect(saved).toMatch(/^20400000\t.*a comment.*GRANT SELECT/ms);
    for (const time of [1, 2]) {
      await dropAll();
      const { Warnings } = await restoreToEnd(world, { ID: 'db', From, Confirm: 'db' }, 200);
      expect(Warnings).toEqual([expect.stringContaining('cannot copy the history of two words.exact:')]);
      for (const address of ADDRESSES)
        expect(await sql(address, CONTENTS), `restore ${time} at ${address}`).toBe(saved);
    }
    const repeated = await restoreToEnd(world, { ID: 'db', From, Confirm: 'db' }, 60);
    expect(repeated.Warnings).toEqual([expect.stringContaining('cannot copy the history')]);
    await world.settle('db', 60);
    expect(world.members('db').map(({ id }) => id)).toEqual(before);
    expect([world.problems, world.denials]).toEqual([[], []]);
  });

  it('are paused from the start of a load until a restore has succeeded', async () => {
    const request = { ID: 'db', From: (await newest())?.URL ?? '', Confirm: 'db' };
    const saved = await sql('10.0.1.32', CONTENTS);
    await dropAll();
    await restoreToEnd(world, request, 200);
    await dropAll();
    await wrap(
      'mariadb-dump',
      `[[ $* = *--system=users* ]] || exec /usr/bin/mariadb-dump "$@"
      flock -n ${BACKUP_LOCK} true || echo locked >/run/seen; exit 1`,
    );
    await expect(restoreToEnd(world, request, 200)).rejects.toThrow('not all of it was loaded');
    expect((await onMembers('cat /run/seen; rm /usr/local/bin/mariadb-dump')).join('')).toBe('locked\n');
    await backupFails('DROP TABLE mysql.holdfast_restoring');
    await expect(restoreToEnd(world, request, 60)).rejects.toThrow('5 tables of an unfinished restore');

    await dropAll();
    await restoreToEnd(world, request, 200);
    expect(await sql('10.0.1.32', CONTENTS)).toBe(saved);
    const now = new Date(world.now()).toISOString();
    await world.until('a backup', async () => ((await newest())?.At ?? '') > now, 200);
  });

  /** Begins a restore whose load keeps writing rows and changing the schema until /run/go exists on its member. */
  const longLoad = async () => {
    const request = { ID: 'db', From: (await newest())?.URL ?? '', Confirm: 'db' };
    const saved = await sql('10.0.1.32', CONTENTS);
    await dropAll();
    await onMembers('rm -f /run/go /run/loading');
    await wrap(
      'mariadb-dump',
      `[[ $* != *--system=users* ]] || until [ -e /run/go ]; do
        touch /run/loading; echo 'create table t.more (n int primary key); insert into t.more values (1); drop table t.more;'; sleep 0.2
      done
      exec /usr/bin/mariadb-dump "$@"`,
    );
    const { Instance, Resume } = await world.insist('Flavor.Restore', request, 200);
    await world.until(
      'the load',
      async () => (await world.exec(Instance, '[ -e /run/loading ]')).exitCode === 0,
      120,
    );
    await onMembers('rm /usr/local/bin/mariadb-dump');
    return { request, saved, Instance, Resume };
  };

  it('are loaded whole while the loading member donates a state transfer', async () => {
    const { request, saved, Instance, Resume } = await longLoad();
    const joiner = world.members('db').find(({ id }) => id !== Instance)?.id ?? '';
    const donor = (await world.exec(Instance, "mariadb -NBe 'select @@wsrep_node_name'")).stdout.trim();
    const rejoin = `set -e; data=$(mariadb -NBe 'select @@datadir'); systemctl stop mariadb; rm "$data/grastate.dat"
      printf '[mysqld]\\nwsrep_sst_donor = ${donor}\\n' >/etc/mysql/conf.d/donor.cnf; systemctl start mariadb || journalctl -u mariadb -n 70
      rm /etc/mysql/conf.d/donor.cnf`;
    expect(await world.exec(joiner, rejoin, 180_000)).toMatchObject({ exitCode: 0, stdout: '' });
    expect(
      (await world.exec(Instance, 'touch /run/go; journalctl -u mariadb --since -3min | grep DONOR')).stdout,
    ).toContain('DONOR');
    await restoreToEnd(world, { ...request, Resume }, 200);
    await world.settle('db', 120);
    for (const address of ADDRESSES) expect(await sql(address, CONTENTS)).toBe(saved);
  });

  it('stay paused after a reboot during a load, which a repeated restore reports', async () => {
    const { request, saved, Instance, Resume } = await longLoad();
    await world.reboot(Instance);
    await healthyAfterBoot(world, 'db', [Instance], 180);
    // The command's result may be lost with the agent, as docs/tasks/backup.md says.
    expect((await world.api('Flavor.Restore', { ...request, Resume })).Reason).not.toContain('has restored');
    await expect(restoreToEnd(world, request, 120)).rejects.toThrow('tables of an unfinished restore');
    await backupFails('DROP TABLE mysql.holdfast_restoring');
    await dropAll();
    await restoreToEnd(world, request, 200);
    for (const address of ADDRESSES) expect(await sql(address, CONTENTS)).toBe(saved);
  });

  it('discard a copy during which a restore began and ended', async () => {
    await wrap(
      'mariabackup',
      `mariadb -e 'create table mysql.holdfast_restoring (n int primary key)'
      /usr/bin/mariabackup "$@" && mariadb -e 'drop table mysql.holdfast_restoring'`,
    );
    await backupFails('a restore began during the backup');
  });

  it('discard a copy without tables, if they were dropped after the backup began', async () => {
    await wrap(
      'mariabackup',
      `mariadb -e 'drop database if exists t; drop database if exists \`two words\`'
      exec /usr/bin/mariabackup "$@"`,
    );
    const before = await newest();
    await backupFails('all tables were dropped during the backup');
    expect(await newest()).toEqual(before);
  });
}, ['mariadbd', 'mariabackup']);

/** Inserts rows of 1 MB that no archive can compress. */
const insertRandom = (megabytes: number) =>
  `insert into t.random (v) select group_concat(random_bytes(1000) separator '') from t.seq_1_to_${megabytes}000 group by seq % ${megabytes};`;

agedCluster(GALERA, {
  empty: `${mariadbAt('10.0.1.20')} -e 'drop database t'`,
  outgrow: `mariadb -e "create table t.random (n serial, v mediumblob); ${insertRandom(10).repeat(15)}"`,
  keepGrowing: `mariadb -e "insert into t.random (v) select random_bytes(1000) from t.seq_1_to_200"`,
  recoversLive: true,
});
