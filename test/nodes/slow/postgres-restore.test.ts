import { PutParameterCommand } from '@aws-sdk/client-ssm';
import { expect, it } from 'vitest';
import { restsBetweenSweeps } from '../support/at-rest.js';
import { describeOnNodes } from '../support/describe-on-nodes.js';
import { killAndAwaitRestart } from '../support/kill-unit.js';
import { leaderCluster } from '../support/leader-cluster.js';
import { ETCDCTL, POSTGRES } from '../support/leader-examples.js';
import { STACK } from '../support/real-world.js';
import { restoredData } from '../support/restored-data.js';

const ID = 'postgres';
const SECRETS = `/postgres/${STACK}/${ID}`;

describeOnNodes('PostgreSQL through its first year', () => {
  const cluster = leaderCluster(POSTGRES);
  const { Volumes: original } = cluster.groups[ID].Properties.Instance.Properties;
  const steps = restoredData(cluster, ID);
  const sql = (id: string, text: string) =>
    cluster.on(id, `cd /; runuser -u postgres -- psql -XqAt shop -c "${text}"`);
  const replicaOf = (leader: string) => cluster.ids().find((id) => id !== leader) ?? '';
  const succeeds = (id: string, script: string) =>
    cluster.world().until(script, async () => (await cluster.world().exec(id, script)).exitCode === 0, 60);

  /** The publisher refuses, so each attempt of the subscription shows in the log. */
  const SUBSCRIBE = `create subscription feed connection 'host=127.0.0.1 port=1' publication feed with (connect = false);
    alter subscription feed enable`;
  const expectUnsubscribed = async (id: string) => {
    expect(await sql(id, 'select subenabled from pg_subscription')).toBe('f');
    expect(await cluster.on(id, 'cat /var/log/holdfast.log; journalctl -u patroni')).not.toContain(
      'to the publisher',
    );
  };

  /** Takes a snapshot that has the table `orders` and a subscription, and then drops both. */
  const snapshotThenDrop = async (leader: string, source: string) => {
    await sql(leader, SUBSCRIBE);
    await sql(leader, 'create table orders as select generate_series(1, 1000)');
    await succeeds(source, "cd /; runuser -u postgres -- psql shop -c 'select from orders'");
    const snapshot = await steps.snapshotOf(source);
    await sql(leader, 'drop table orders');
    await sql(leader, 'alter subscription feed disable; alter subscription feed set (slot_name = none)');
    await sql(leader, 'drop subscription feed');
    return snapshot;
  };

  it("serves a dropped table from a replica's snapshot in a second group, which never contacts production", async () => {
    const world = cluster.world();
    const before = cluster.ids();
    const { lost } = await cluster.underWrites('clone', async (leader) => {
      for (const id of before)
        for (const text of ['alter system set log_connections = on', 'select pg_reload_conf()'])
          await sql(id, text);
      const addresses = ['10.0.1.80', '10.0.2.80'];
      const clone = await steps.clone(await snapshotThenDrop(leader, replicaOf(leader)), addresses);
      await world.settle(clone, 200);
      for (const id of cluster.ids(clone)) expect(await sql(id, 'select count(*) from orders')).toBe('1000');
      const [seed = ''] = cluster.ids(clone);
      for (const id of cluster.ids(clone)) await expectUnsubscribed(id);
      await sql(seed, 'delete from numbers');

      const logs = await Promise.all(
        before.map((id) => cluster.on(id, 'journalctl -u patroni | grep -o "host=[0-9.]*" | sort -u')),
      );
      const keys = await cluster.on(
        cluster.ids('postgres-etcd')[0] ?? '',
        `${ETCDCTL} get --prefix /service/${await cluster.on(leader, 'cat /data/postgres/scope')}/`,
      );
      for (const text of [logs.join(), keys]) {
        expect(text).toMatch(/10\.0\./);
        for (const address of addresses) expect(text).not.toContain(address);
      }
      expect(await sql(leader, "select to_regclass('orders')")).toBe('');
      expect(await cluster.settled()).toBe(leader);
      await steps.destroy(clone);
    });
    expect([lost, cluster.ids()]).toEqual([0, before]);
  });

  it('is woken by no sweep while it is sound', async () => {
    await cluster.underWrites('rest', () => restsBetweenSweeps(cluster.world(), ID));
  });

  it('restarts Patroni on the same instance after SIGKILL', async () => {
    const before = cluster.ids();
    const { lost } = await cluster.underWrites('killed', (leader) =>
      cluster.on(replicaOf(leader), killAndAwaitRestart('patroni')),
    );
    expect([lost, cluster.ids()]).toEqual([0, before]);
  });

  it('requires TLS, and rotates its password and its CA without a restart', async () => {
    const { cloud, plane } = cluster.world();
    const put = async (values: Record<string, string>) => {
      for (const [name, Value] of Object.entries(values))
        await cloud.clients('user').ssm.send(
          new PutParameterCommand({
            Name: `${SECRETS}/${name}`,
            Value,
            ...(name === 'ca.crt' ? { Type: 'String' } : { Type: 'SecureString', KeyId: plane.secretsKey }),
            Overwrite: true,
          }),
        );
      // The first start may join a run that has read the old values.
      await Promise.all(
        cluster.ids().map((id) => cluster.on(id, 'for n in 1 2; do systemctl start patroni-secrets; done')),
      );
    };
    const { lost } = await cluster.underWrites('rotation', async (leader) => {
      const started = () =>
        Promise.all(cluster.ids().map((id) => sql(id, 'select pg_postmaster_start_time()')));
      const login = (password: string, mode: string) =>
        cluster.on(
          leader,
          `PGPASSWORD='${password}' psql 'host=127.0.0.1 user=replicator dbname=shop sslmode=${mode} sslrootcert=/etc/patroni/ca.crt' -c ''`,
        );
      const [before, old] = [await started(), cloud.ssm.value(`${SECRETS}/password`) ?? ''];
      await login(old, 'verify-full');
      await expect(login(old, 'disable')).rejects.toThrow('no encryption');

      const pem = await cluster.on(
        leader,
        'openssl req -x509 -newkey rsa:2048 -noenc -keyout - -days 999 -subj /CN=next',
      );
      const certificate = pem.slice(pem.indexOf('-----BEGIN CERTIFICATE'));
      const password = 'new: "pass" $word\\#';
      await put({ 'ca.crt': `${cloud.ssm.value(`${SECRETS}/ca.crt`)}\n${certificate}` });
      await put({ 'ca.pem': pem, password });
      await put({ 'ca.crt': certificate });
      await login(password, 'verify-full');
      await expect(login(old, 'require')).rejects.toThrow('password authentication failed');
      await sql(leader, 'select pg_terminate_backend(pid, 5000) from pg_stat_replication');
      const streams = async () =>
        (await sql(leader, "select count(*) from pg_stat_replication where state = 'streaming'")) === '2';
      await cluster.world().until('the replicas have reconnected', streams, 30);
      expect(await started()).toEqual(before);
    });
    expect(lost).toBe(0);
  });

  it('hands over and admits a member after the loss of etcd, and reports the data that the member sets aside', async () => {
    const world = cluster.world();
    const { lost } = await cluster.underWrites('new etcd, shrink and growth', async () => {
      await steps.destroy('postgres-etcd');
      await steps.commitWithNewVolume('postgres-etcd');
      await world.settle('postgres-etcd', 120);
      await cluster.on(
        cluster.ids('postgres-etcd')[0] ?? '',
        "pgrep -ax etcd | grep -e '--auto-compaction-retention'",
      );
      const all: readonly string[] = cluster.groups[ID].Properties.Allocation.LogicalIDs;
      const address = world.cloud.ec2.instance(await cluster.settled())?.privateIp;
      await cluster.declare(all.filter((other) => other !== address));
      await cluster.settled();
      expect(JSON.stringify(await cluster.declare(all))).toContain('is set aside');
      await cluster.settled();

      const events = (await world.events(ID)).filter(({ event }) => event === 'cluster.data-set-aside');
      expect(events).toMatchObject([
        { reason: expect.stringMatching(/\b\d{2,3} MiB .* rm -r \/data\/\.holdfast-old-\w+$/) },
      ]);
      const { instance = '', reason = '' } = events[0] ?? {};
      const command = reason.slice(reason.indexOf('rm -r'));
      const advises = async () => JSON.stringify(await world.api('Group.List', {})).includes(command);
      await cluster.on(
        instance,
        'fallocate -l $(($(df -m --output=avail /data | tail -n 1) - 1000))M /data/ballast',
      );
      await world.until('the advice has the command', advises, 90);
      await cluster.on(instance, command);
      await world.until('the advice has dropped it', async () => !(await advises()), 90);
      await cluster.on(instance, 'rm /data/ballast');
    });
    expect(lost).toBe(0);
  });

  it("restores the leader's snapshot in place, with every write before it", async () => {
    let [snapshot, written] = ['', [] as readonly string[]];
    await cluster.underWrites('snapshot', async (leader) => {
      written = await cluster.lines('cut -d " " -f 1 /srv/acknowledged');
      snapshot = await snapshotThenDrop(leader, leader);
    });
    await steps.destroy(ID);
    await steps.commitWithNewVolume(ID, { SnapshotId: snapshot });
    await cluster.settled();
    for (const id of cluster.ids()) expect(await sql(id, 'select count(*) from orders')).toBe('1000');
    for (const id of cluster.ids()) await expectUnsubscribed(id);
    expect(await cluster.lines(POSTGRES.keys)).toEqual(expect.arrayContaining([...written]));
  });

  it.each([
    ['returns to the volumes from before that restore', original, 'numbers'],
    ['founds an empty cluster under the name that it has used', { empty: original.data }, ''],
  ])('%s', async (_, Volumes, table) => {
    await steps.destroy(ID);
    Object.assign(cluster.groups[ID].Properties.Instance.Properties, { Volumes });
    await cluster.commit(ID);
    const leader = await cluster.settled();
    expect(await sql(leader, "select to_regclass('numbers'), to_regclass('orders')")).toBe(`${table}|`);
  });
});
