import { PutParameterCommand } from '@aws-sdk/client-ssm';
import { expect, it } from 'vitest';
import { describeOnNodes } from './support/describe-on-nodes.js';
import { leaderCluster } from './support/leader-cluster.js';
import { POSTGRES } from './support/leader-examples.js';
import { CLONE, faultyS3, ID, postgresArchive, smaller } from './support/postgres-archive.js';
import { STACK } from './support/real-world.js';

const TEXT = `it's "$HOME" \\ \`id\`: #é {a}`;

describeOnNodes('the flavor postgres', () => {
  const s3 = faultyS3();
  const cluster = leaderCluster({
    ...POSTGRES,
    world: { buckets: s3.buckets },
    edit: (text) =>
      smaller(1)(text).replace(
        /^( *)shared_buffers.*/m,
        (line, indent) =>
          `${line}\n${indent}max_connections: 120\n${indent}shop.note: ${JSON.stringify(TEXT)}`,
      ),
    setUp: 'true',
  });
  const { sql, proof, restore, destroy, now } = postgresArchive(cluster);
  const secret = (group: string, name: string) =>
    cluster.world().cloud.ssm.value(`/postgres/${STACK}/${group}/${name}`) ?? '';

  /** Runs a statement as an application does. */
  const asClient = (group: string, text: string, [user, password] = ['shop', 'app-password']) =>
    cluster.lines(`echo '${secret(group, 'ca.crt')}' >/srv/ca.crt
      PGPASSWORD=$(base64 -d <<<${Buffer.from(secret(group, password)).toString('base64')}) psql -XqAt -c "${text}" 2>&1 \\
        'postgresql://${user}@${cluster.world().members(group)[0]?.privateIp}/shop?sslmode=verify-full&sslrootcert=/srv/ca.crt&target_session_attrs=read-write'`);

  const asAdmin = (group: string, text: string) =>
    asClient(group, text, ['holdfast_admin', 'admin-password']);

  it('founds a database that its owner can use, with the parameters as they were written', async () => {
    const shown = 'show max_connections; show shop.note; show tcp_keepalives_idle';
    expect(await asClient(ID, `create table orders (n int); ${shown}`)).toEqual(['120', TEXT, '120']);
    const [member = ''] = cluster.ids();
    expect(await cluster.on(member, 'apt-mark showhold')).toContain('postgresql-17');
    const logs = await cluster.on(member, 'journalctl; cat /var/log/holdfast.log /var/lib/holdfast/boot');
    for (const name of ['password', 'app-password', 'admin-password'])
      expect(logs).not.toContain(secret(ID, name));
    expect(await cluster.on(member, 'cat /data/postgres/patroni.log')).toContain(
      'ready to accept connections',
    );
  });

  it('keeps the WAL of one checkpoint', async () => {
    const [member = ''] = cluster.ids();
    const kept = "patroni-secrets; patroni-api config | jq -r '.postgresql.parameters.wal_keep_size'";
    expect(await cluster.on(member, kept)).toMatch(/^\d+MB/);
  });

  it('sorts by code point, and knows the case of every letter', async () => {
    const query = "select upper('é'), datlocprovider, datlocale from pg_database where datname = 'shop'";
    expect(await asClient(ID, query)).toEqual(['É|b|C.UTF-8']);
  });

  it("has an administrator, who creates roles and databases, but cannot run programs or alter the flavor's roles", async () => {
    for (const text of [
      "create role blog login password 'b'",
      'create database blog owner blog',
      'create role reader; grant select on orders to reader',
      'drop database blog',
      "grant shop to blog; alter role shop set statement_timeout = '1h'",
    ])
      expect(await asAdmin(ID, text)).toEqual([]);
    for (const text of [
      "copy orders to program 'id'",
      'alter role replicator nologin',
      'alter role shop superuser',
      'grant rewinder to blog',
    ])
      expect((await asAdmin(ID, text))[0]).toContain('permission denied');
  });

  it("shows no role the members' password while it sets that password", async () => {
    const [member = ''] = cluster.ids();
    const blocked = "select query from pg_stat_activity where wait_event = 'transactionid'";
    // An open transaction holds the role's row, so the statement waits where a monitor can see it.
    await cluster.on(
      member,
      `cd /; systemctl stop patroni-secrets.timer patroni-secrets
      sql() { runuser -u postgres -- psql -XAt "$@"; }
      sql -c "alter role rewinder password 'wrong'" -c 'begin; alter role rewinder login; select pg_sleep(100)' &>/dev/null &
      until sql -c 'select wait_event from pg_stat_activity' | grep PgSleep; do sleep 0.2; done
      systemctl start --no-block patroni-secrets patroni-secrets.timer
      until sql -c "${blocked}" | wc -l | grep -v '^0'; do sleep 0.2; done`,
    );
    const seen = await asAdmin(
      ID,
      `select count(*) from (${blocked}) it; select query from pg_stat_activity`,
    );
    await sql(member, "select pg_cancel_backend(pid) from pg_stat_activity where wait_event = 'PgSleep'");
    await cluster.on(member, 'systemctl start patroni-secrets');
    expect(await asClient(ID, 'select current_user', ['rewinder', 'password'])).toEqual(['rewinder']);
    expect([seen[0], seen.join().includes(secret(ID, 'password'))]).toEqual(['1', false]);
  });

  it("applies a new password of the application as text, unless the role is the user's own", async () => {
    const [member = ''] = cluster.ids();
    const rotate = async (Value: string) => {
      const parameter = { Name: `/postgres/${STACK}/${ID}/app-password`, Value, Overwrite: true };
      await cluster
        .world()
        .cloud.clients('user')
        .ssm.send(new PutParameterCommand({ ...parameter, Type: 'SecureString' }));
      await cluster.on(member, 'patroni-secrets');
      return (await asClient(ID, 'select 1')).join();
    };
    await sql(member, 'comment on role shop is null');
    expect(await rotate('ignored')).toContain('password authentication failed');
    await sql(member, "comment on role shop is 'holdfast'");
    expect(await rotate(TEXT)).toBe('1');
  });

  it('restores the time before a DELETE into a second group, which only reads the archive', async () => {
    const [member = ''] = cluster.ids();
    await proof();
    await sql(member, 'insert into orders select generate_series(1, 1000)');
    // The publisher refuses, so each attempt of the subscription shows in the log.
    await sql(
      member,
      `create subscription feed connection 'host=127.0.0.1 port=1' publication feed with (connect = false);
      alter subscription feed enable`,
    );
    const Time = now();
    await sql(member, 'delete from orders; insert into orders values (0)');
    const { URL: From, From: start = '' } = await proof();
    expect(start < Time).toBe(true);

    await destroy(ID);
    s3.requests.length = 0;
    await restore(CLONE, { From, Time }, ['10.0.1.80']);
    await cluster.world().settle(CLONE, 200);
    expect(await asClient(CLONE, 'select count(*), min(n) from orders')).toEqual(['1000|1']);
    expect(await asAdmin(CLONE, 'select subenabled from pg_subscription')).toEqual(['f']);
    const logs = 'cat /var/log/holdfast-restore.log; journalctl -u patroni';
    expect(await cluster.on(cluster.ids(CLONE)[0] ?? '', logs)).not.toContain('publisher');
    expect((await proof(CLONE)).URL).toContain(`/${CLONE}/`);
    const ofSource = s3.requests.filter((it) => it.includes(From.replace('s3:/', '')));
    expect(new Set(ofSource.map((it) => it.split(' ')[0]))).toEqual(new Set(['GET', 'HEAD']));
  });
});
