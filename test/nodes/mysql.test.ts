import { afterAll, beforeAll, expect, it } from 'vitest';
import { pets } from '../support/scenario/scenario-specs.js';
import { describeOnNodes } from './support/describe-on-nodes.js';
import { nodeProfile } from './support/node-profile.js';
import { type RealWorld, startRealWorld } from './support/real-world.js';
import { softwareImageWith } from './support/test-image.js';

const ADDRESSES = ['10.0.1.31', '10.0.1.32', '10.0.1.33'];

const BATCH = 20;

const pause = (ms: number) => new Promise((resolve) => setTimeout(resolve, ms));
const say = (text: string) => process.stderr.write(`mysql: ${text}\n`);

describeOnNodes('a MariaDB Galera cluster', () => {
  let world: RealWorld;
  const db = (tags: Readonly<Record<string, string>> = {}, Grace = '1m') =>
    pets('db', ADDRESSES, {
      plugin: 'mysql',
      flavor: { Cluster: 'shop' },
      run: nodeProfile('shop', 'member'),
      instance: { Tags: tags },
      properties: {
        // As earlier releases founded it; the suites of disks and backups have encrypted ones.
        Encryption: 'none',
        Repair: { Grace },
        // One command in ten is lost, and so may be that of a drain.
        Updating: { HealthTimeout: '3m', DrainTimeout: '1m', MaxFailures: 3 },
      },
    });
  const idAt = (address: string): string =>
    world.members('db').find(({ privateIp }) => privateIp === address)?.id ?? '';
  const sql = async (address: string, statement: string, timeoutMs = 20_000) =>
    world.exec(idAt(address), `mariadb -u root -N -B -e "${statement}"`, timeoutMs);

  let turn = 0;
  /** Writes numbers through whichever member takes them, until it is stopped; returns those that were acknowledged. */
  const writer = () => {
    const acknowledged: number[] = [];
    let stopped = false;
    const ended = (async () => {
      for (; !stopped; turn += 1) {
        const numbers = Array.from({ length: BATCH }, (_, index) => turn * BATCH + index);
        // One after the other: what is selected was inserted before. A member that is gone acknowledges nothing.
        const inserts = numbers.map((n) => `insert into t.acks values (${n}); select ${n};`).join(' ');
        const done = await sql(ADDRESSES[turn % 3] ?? '', inserts).catch(() => undefined);
        acknowledged.push(...(done?.stdout.match(/^\d+$/gm) ?? []).map(Number));
        await pause(500);
      }
    })();
    return async () => {
      stopped = true;
      await ended;
      return acknowledged;
    };
  };

  beforeAll(async () => {
    world = await startRealWorld({ image: softwareImageWith(), loseEvery: 10 });
    // The nodes of four suites boot at once, which can take longer than the grace that the tests wait for.
    await world.commit(db({}, '5m'));
    say(`3 members healthy after ${await world.settle('db', 240)} s`);
    await world.commit(db());
    await sql(ADDRESSES[0] ?? '', 'create database t; create table t.acks (n int primary key)');
  });
  afterAll(() => world?.stop());

  it('is one cluster, founded by the member that claimed it', async () => {
    const sizes = await Promise.all(
      ADDRESSES.map((address) => sql(address, "show status like 'wsrep_cluster_size'")),
    );
    expect(sizes.map(({ stdout }) => stdout.trim())).toEqual(Array(3).fill('wsrep_cluster_size\t3'));
    expect(world.denials).toEqual([]);
  });

  /** Every insert that a member acknowledged while `act` ran is on the first member. */
  const losingNothing = async (act: () => Promise<void>) => {
    const stop = writer();
    await act();
    const acknowledged = await stop();
    const { stdout } = await sql(ADDRESSES[0] ?? '', 'select n from t.acks');
    const kept = new Set(stdout.trim().split('\n').map(Number));
    say(`${acknowledged.length} acknowledged inserts, ${kept.size} kept`);
    expect(acknowledged.length).toBeGreaterThan(BATCH);
    expect(acknowledged.filter((number) => !kept.has(number))).toEqual([]);
  };

  it(
    'replaces a member that is killed, and loses no acknowledged insert',
    () =>
      losingNothing(async () => {
        const [, victim = ''] = ADDRESSES;
        const dead = idAt(victim);
        const from = world.now();
        await world.kill(dead);
        await world.until('another member', () => ![dead, ''].includes(idAt(victim)), 240);
        say(`replacement launched ${(world.now() - from) / 1000} s after the kill`);
        await world.settle('db', 240);
        say(`whole ${(world.now() - from) / 1000} s after the kill`);
      }),
    500_000,
  );

  it(
    'rolls all members, and loses no acknowledged insert',
    () =>
      losingNothing(async () => {
        const before = world.members('db').map(({ id }) => id);
        await world.commit(db({ release: '2' }));
        const isOver = async () =>
          world.members('db').every(({ id }) => !before.includes(id)) &&
          (await world.view('db')).Rollout?.Status === 'succeeded';
        say(`rolled 3 members in ${await world.until('every member replaced', isOver, 480)} s`);
      }),
    500_000,
  );

  const quorum = async () => (await world.api('Flavor.Healthy', { ID: 'db' })).Cluster?.Quorum;
  const sizeAt = async (address: string) =>
    (await sql(address, "show status like 'wsrep_cluster_size'")).stdout.trim();
  const untilSize = (size: number) =>
    world.until(`${size} members`, async () => (await sizeAt(ADDRESSES[0] ?? '')).endsWith(`\t${size}`), 60);

  it('returns by itself after all members were rebooted at once, and loses no acknowledged insert', () =>
    losingNothing(async () => {
      const ids = ADDRESSES.map(idAt);
      await pause(2_000);
      await Promise.all(ids.map((id) => world.reboot(id)));
      await untilSize(3);
      // A member counts in the size while it still copies data. The next test must not reboot it then.
      const isSynced = async (address: string) =>
        (await sql(address, "show status like 'wsrep_local_state_comment'")).stdout.includes('Synced');
      const allSynced = async () => (await Promise.all(ADDRESSES.map(isSynced))).every(Boolean);
      await world.until('all members synced', allSynced, 60);
      await world.until('the quorum', async () => (await quorum()) === 'kept', 60);
      await world.settle('db', 60);
      expect(ADDRESSES.map(idAt)).toEqual(ids);
    }));

  it('waits for a member that does not come back from the reboot, and is recovered from a survivor', async () => {
    const [survivor = '', other = '', dead = ''] = ADDRESSES.map(idAt);
    const rows = async (address = '') => (await sql(address, 'select count(*) from t.acks')).stdout;
    const before = await rows(ADDRESSES[0]);
    await Promise.all([world.kill(dead), world.reboot(survivor), world.reboot(other)]);
    const waits = async () =>
      (await world.exec(survivor, 'cat /run/holdfast-mysql.waits')).stdout.includes(
        `that of ${ADDRESSES[2]}`,
      );
    await world.until('the survivor waits', waits, 60);
    await world.until('a lost quorum', async () => (await quorum()) === 'lost', 60);
    await world.recover('db', survivor);
    await untilSize(2);
    await world.until('a copy', async () => (await rows(ADDRESSES[1])) === before, 60);
    expect((await world.exec(other, 'ls -d /var/lib/mysql.old-*/t')).exitCode).toBe(0);
  });

  it('is recovered from a survivor that still runs, without a restart of its server', async () => {
    const survivor = idAt(ADDRESSES[0] ?? '');
    const server = async () => (await world.exec(survivor, 'pgrep -x mariadbd')).stdout;
    const before = await server();
    const others = world.members('db').filter(({ id }) => id !== survivor);
    await Promise.all(others.map(({ id }) => world.kill(id)));
    await world.until('a lost quorum', async () => (await quorum()) === 'lost', 60);
    await world.recover('db', survivor);
    expect((await sql(ADDRESSES[0] ?? '', 'insert into t.acks values (-1)')).exitCode).toBe(0);
    expect(await server()).toBe(before);
  });

  it('ran without unexpected errors', () => {
    expect(world.problems).toEqual([]);
  });
}, ['mariadbd', 'galera_new_cluster', 'rsync']);
