import { describe, expect, it } from 'vitest';
import { groupId } from '../../../lib/core/base/ids.js';
import { describeOnNodes } from '../support/describe-on-nodes.js';
import { leaderCluster } from '../support/leader-cluster.js';
import { POSTGRES } from '../support/leader-examples.js';
import { blocksOf } from '../support/page-blocks.js';
import { CLONE, ID, postgresArchive, smaller } from '../support/postgres-archive.js';
import { STACK } from '../support/real-world.js';
import { staleData } from '../support/stale-data.js';

const NONE = { lost: 0 };
const CTL = 'patronictl -c /etc/patroni/config.yml';
const SERVER = 'head -n 1 /data/postgres/data/postmaster.pid';
/** `GET /config` answers from Patroni's last read of etcd (`do_GET_config` in api.py), so a change shows only after the next one. */
const NEXT_READ = `since=$EPOCHSECONDS; until patroni-api patroni | jq -e ".dcs_last_seen > $since + 1" >/dev/null; do sleep 1; done`;
const signal = (name: string) => `systemctl kill --kill-whom=main -s ${name} patroni`;

/** Nodes have no route to a mirror. */
const PGVECTOR = {
  name: 'pgvector',
  offers: ['postgresql-17-pgvector'],
  script: "find /etc/apt -name '*.sources' -delete -o -name sources.list -delete",
};

describeOnNodes('the members of a PostgreSQL cluster', () => {
  const cluster = leaderCluster({
    ...POSTGRES,
    layers: [PGVECTOR],
    world: { sweepMs: 45_000 },
    edit: (text) =>
      smaller(
        3,
        4,
      )(text).replace(/^( *)Version: 17/m, '$1Version: "17"\n$1Packages: [postgresql-17-pgvector]'),
  });
  const { on, ids, settled, world } = cluster;
  const { sql, fill, proof, restore, destroy, reasonOf } = postgresArchive(cluster);
  const steps = staleData(cluster, ID);

  /** The node waits, so the control plane's clock skips nothing, and no repair does the work. */
  const waitOn = async (id: string, condition: string, seconds: number) => {
    const loop = `until { ${condition}; } >/dev/null 2>&1; do ((SECONDS < ${seconds})) || exit 1; sleep 1; done`;
    const { exitCode } = await world().exec(id, loop, (seconds + 60) * 1000);
    if (exitCode !== 0)
      expect.fail(`${condition}: not within ${seconds} s\n${await on(id, 'journalctl -u patroni -n 40')}`);
  };
  const streams = (id: string) =>
    waitOn(id, `patroni-api 'replica?lag=1MB' | grep '"replication_state": "streaming"'`, 180);
  const having = async (path: string) => {
    for (const id of ids()) if ((await world().exec(id, `patroni-api ${path}`)).exitCode === 0) return id;
    return expect.fail(`no member is ${path}`);
  };
  const withStandby = async (leader: string) => {
    await waitOn(leader, 'patroni-api cluster | grep sync_standby', 90);
    return leader;
  };
  const address = (id: string) => world().cloud.ec2.instance(id)?.privateIp ?? '';
  const retention = async (leader: string) =>
    JSON.parse(
      await on(
        leader,
        `patroni-secrets; ${NEXT_READ}; patroni-api config | jq '[.postgresql.parameters.wal_keep_size, .member_slots_ttl]'`,
      ),
    );
  const setByHand = async (leader: string, keep: string, ttl: string) => {
    await on(leader, `${CTL} edit-config --force -q -p wal_keep_size=${keep} -s member_slots_ttl=${ttl}`);
    // `patroni-secrets` reads that cache too.
    await on(leader, NEXT_READ);
    return retention(leader);
  };

  /** Stops a replica until its slot is gone, and the primary has written and checkpointed 320 MB. */
  const absence = async (leader: string) => {
    const away = await having('async');
    await on(away, 'systemctl stop patroni');
    await waitOn(
      leader,
      `[ ! -e /data/postgres/data/pg_replslot/${address(away).replaceAll('.', '_')} ]`,
      90,
    );
    await on(leader, POSTGRES.load ?? '');
    await sql(leader, 'checkpoint; checkpoint');
    await on(away, 'systemctl start patroni');
    return away;
  };

  /** Takes the step of `status` for a replica that cannot catch up. Its instance stays until then. */
  const copyAgain = async (stuck: string, evidence: string) => {
    expect((await steps.reported('replica stuck', 90)).why).toMatch(new RegExp(`${stuck}.*${evidence}`));
    const since = world().now();
    const isLater = () => {
      world().skipIfIdle(60_000);
      return world().now() > since + 600_000;
    };
    await world().until('ten minutes have passed', isLater, 120);
    const [command = ''] =
      /patronictl [^"]* --force/.exec(JSON.stringify(await world().api('Group.List', {}))) ?? [];
    await on(stuck, command.replaceAll('sudo ', ''));
    await streams(stuck);
  };

  it('have their Packages, held like the server', async () => {
    const leader = await settled();
    await sql(leader, "create extension vector; create table items as select '[1,2]'::vector v");
    for (const id of ids()) {
      await waitOn(id, `cd /; runuser -u postgres -- psql shop -c "select v <-> '[0,0]' from items"`, 30);
      expect(await on(id, 'apt-mark showhold')).toContain('postgresql-17-pgvector');
    }
  });

  it('keep more WAL, unless it is set by hand or the volume lacks the space', async () => {
    const leader = await settled();
    const usual = [await sql(leader, 'show max_wal_size'), '7d'];
    expect(await retention(leader)).toEqual(usual);
    await on(leader, 'fallocate -l 3G /data/ballast');
    expect(await retention(leader)).toEqual([null, null]);
    await on(leader, 'rm /data/ballast');
    expect(await retention(leader)).toEqual(usual);
    expect(await setByHand(leader, '200MB', '1h')).toEqual(['200MB', '1h']);
    expect(await setByHand(leader, 'null', 'null')).toEqual(usual);
  });

  it.each([
    ['Patroni hangs', signal('STOP')],
    ['Patroni and the postmaster hang', `${signal('STOP')}; kill -STOP $(${SERVER})`],
    ['all processes of the service hang', 'systemctl kill -s STOP patroni'],
  ])('stop the old primary when another is promoted after %s', async (what, hang) => {
    const written = await cluster.underWrites(what, async (leader) => {
      const server = await on(await withStandby(leader), SERVER);
      const standby = await having('sync');
      await on(leader, hang);
      try {
        await waitOn(standby, 'patroni-api primary', 90);
        await waitOn(leader, `[ ! -e /proc/${server} ]`, 10);
      } catch (error) {
        await world().exec(leader, 'systemctl kill -s CONT patroni');
        throw error;
      }
      await streams(leader);
    });
    expect(written).toMatchObject(NONE);
  });

  it('keep a primary whose Patroni hangs while no other member leads', async () => {
    const leader = await settled();
    const server = await on(leader, SERVER);
    await on(leader, `${CTL} pause --wait && ${signal('STOP')}`);
    await waitOn(
      ids().find((id) => id !== leader) ?? '',
      'patroni-api cluster | jq -e \'all(.members[]; .role != "leader")\'',
      90,
    );
    await on(leader, signal('CONT'));
    await waitOn(leader, 'patroni-api primary', 60);
    await on(leader, `${CTL} resume --wait`);
    expect([await settled(), await on(leader, SERVER)]).toEqual([leader, server]);
  });

  it('rejoin after a partition under load', async () => {
    await withStandby(await settled());
    expect(await cluster.partition()).toMatchObject(NONE);
  });

  it('rejoin after an absence that has outlasted their slot', async () => {
    const leader = await withStandby(await settled());
    await setByHand(leader, 'null', '0');
    await streams(await absence(leader));
  });

  it('are reported with a step that works when the WAL that they need is removed', async () => {
    const leader = await withStandby(await settled());
    await setByHand(leader, '16MB', '0');
    await copyAgain(await absence(leader), 'has removed');
  });

  it('are reported with a step that works when their rewind has failed', async () => {
    const leader = await withStandby(await settled());
    await setByHand(leader, '16MB', '0');
    const standby = await having('sync');
    const others = [...ids('postgres-etcd'), ...ids().filter((id) => id !== leader)];
    const routes = (verb: string) =>
      on(leader, others.map((id) => `ip route ${verb} blackhole ${address(id)}/32`).join(' && '));
    await on(leader, POSTGRES.load ?? '');
    await routes('add');
    await waitOn(standby, 'patroni-api primary', 90);
    await routes('del');
    await waitOn(leader, "journalctl -u patroni | grep 'Failed to rewind'", 120);
    await copyAgain(leader, 'pg_rewind');
    await setByHand(standby, 'null', 'null');
  });

  it("keep a lost instance's log on its volume, in two files of at most 64 MiB", async () => {
    await withStandby(await settled());
    const lost = await having('async');
    const place = address(lost);
    await on(
      lost,
      'cd /data/postgres; systemctl stop patroni-log; truncate -s 64M patroni.log; systemctl start patroni-log',
    );
    await sql(lost, "do $$ begin raise log 'last words'; end $$");
    await waitOn(lost, "grep 'last words' /data/postgres/patroni.log && sync", 30);
    await cluster.lose([lost]);
    await settled();
    const successor = ids().find((id) => address(id) === place) ?? '';
    expect(await on(successor, 'cd /data/postgres; cat patroni.log')).toMatch(
      /last words[\s\S]*started streaming/,
    );
    expect(await on(successor, 'cd /data/postgres; stat -c %s patroni.log.1')).toBe(String(64 << 20));
  });

  describe('by the steps of the manual', () => {
    /** The image has no sudo. */
    const paste = (id: string, block: string) =>
      on(
        id,
        `set -eo pipefail; cd /; sudo() { if [ "$1" = -u ]; then runuser -u "$2" -- "\${@:3}"; else "$@"; fi; }\n${block}`,
      );
    const RIGHT = {
      wal_level: 'logical',
      max_connections: 60,
      ssl_min_protocol_version: 'TLSv1.3',
      ssl_ciphers: 'HIGH:!aNULL',
      shared_preload_libraries: 'pg_stat_statements',
      'pg_stat_statements.max': 1000,
      'shop.note': `it's \\ é`,
      log_checkpoints: false,
      random_page_cost: 1.1,
      wal_keep_size: '200MB',
    };
    const rollOut = async (Parameters: object) => {
      const before = ids();
      cluster.groups[ID].Properties.Flavor.Properties.Parameters = Parameters;
      await cluster.commit(ID);
      await withStandby(await settled());
      expect(ids().filter((id) => before.includes(id))).toEqual([]);
    };
    const notice = async () =>
      (await world().store.read(groupId(ID)))?.status.notices?.find(
        ({ name }) => name === 'parameters not applied',
      )?.why;
    const noticeIs = async (why: string | undefined) => {
      await world()
        .until('the notice', async () => (await notice()) === why, 120)
        .catch(() => {});
      expect(await notice()).toBe(why);
    };

    it('name their ignored parameters and a pending restart, and restart', async () => {
      await rollOut({
        ...RIGHT,
        shared_buffers: '96mb',
        statement_timeout: '10 minutes',
        log_min_duration_statment: 500,
        jit: 't',
        max_wal_senders: 1,
        work_mem: 1,
        'pg_stat_statements.track': 'everything',
        'pg_stat_statements.maxx': 1,
      });
      const ignored = [
        'these Parameters are not in effect: jit: t',
        'log_min_duration_statment: 500',
        'max_wal_senders: 1 (it is 10)',
        'pg_stat_statements.maxx: 1',
        'pg_stat_statements.track: everything',
        'shared_buffers: 96mb',
        'statement_timeout: "10 minutes"',
        'work_mem: 1 (it is 64)',
      ].join(', ');
      await noticeIs(`${ignored}; PostgreSQL needs a restart to apply max_connections`);

      const [restarts = ''] = blocksOf('postgres', 'Change the configuration');
      const advice = JSON.stringify(await world().api('Group.List', {}));
      expect(advice.match(/sudo patronictl [^"]* --force/g)).toEqual(restarts.match(/^sudo .*/gm));
      const restart = (leader: string) => paste(leader, restarts);
      expect(await cluster.underWrites('restarts', restart)).toMatchObject(NONE);
      for (const id of ids()) expect(await sql(id, 'show max_connections')).toBe('60');
      await noticeIs(ignored);

      const connect = (most: string) =>
        cluster.lines(`PGPASSWORD=shop psql -XAtc 'select 1' 2>&1 \\
          "host=\${members%% *} user=shop dbname=shop sslmode=require ssl_max_protocol_version=${most}"`);
      expect([await connect('TLSv1.3'), (await connect('TLSv1.2'))[0]]).toEqual([
        ['1'],
        expect.stringContaining('protocol version'),
      ]);
    });

    it('keep a declared slot through restarts, failovers, a repair and a rollout', async () => {
      const [declare = '', check = '', subscribe = '', remove = ''] = blocksOf(
        'postgres',
        'Stream changes out',
      );
      const finish = blocksOf('postgres', 'Move your data in').at(-1) ?? '';
      const [switchover = ''] = blocksOf('postgres', 'Operate it');
      const hosts = ids().map(address).join();
      const onSubscriber = (script: string) =>
        cluster.lines(`cd /; runuser -u postgres -- bash -eo pipefail 2>&1 <<'SCRIPT'
          NEW=port=5433 OLD='postgresql://cdc:choose-one@${hosts}/shop?target_session_attrs=read-write&connect_timeout=3&keepalives_idle=2&keepalives_interval=1'
          ${script}\nSCRIPT`);
      const slotsAre = async (status: string) => {
        const all = async () => await Promise.all(ids().map((id) => paste(id, check).catch(String)));
        await world().until(`slots "${status}"`, async () => (await all()).every((it) => it === status), 90);
      };
      const ROWS = 'select count(*), sum(n) from numbers';
      const hasAllRows = async (leader: string) => {
        const rows = await sql(leader, ROWS);
        const copied = async () => (await onSubscriber(`psql "$NEW" -Atc '${ROWS}'`)).join();
        await world()
          .until('the rows', async () => (await copied()) === rows, 90)
          .catch(() => {});
        expect(await copied()).toBe(rows);
      };

      await paste(await withStandby(await settled()), declare);
      await slotsAre('reserved');
      await cluster.lines('pg_createcluster 17 new -p 5433 --start');
      // The subscriber lacks the extension of an earlier test.
      await sql(await settled(), 'drop table if exists items; drop extension if exists vector');
      await onSubscriber(`psql "$NEW" -c 'create role shop' -c 'grant create on schema public to shop'`);
      expect(await onSubscriber(subscribe)).toEqual(['CREATE SUBSCRIPTION']);
      await hasAllRows(await settled());

      const events: Readonly<Record<string, (leader: string) => Promise<unknown>>> = {
        restart: (leader) => on(leader, `${CTL} restart $(cat /data/postgres/scope) --force`),
        switchover: (leader) => paste(leader, switchover),
        'failover and repair': (leader) => cluster.lose([leader]),
        rollout: () => rollOut({ ...RIGHT, shared_buffers: '64MB' }),
      };
      for (const [what, happen] of Object.entries(events)) {
        await withStandby(await settled());
        expect(await cluster.underWrites(what, happen)).toMatchObject(NONE);
        await slotsAre('reserved');
        await hasAllRows(await settled());
      }
      await noticeIs(undefined);

      expect(await onSubscriber(finish)).toContain('DROP SUBSCRIPTION');
      await paste(await settled(), remove);
      await slotsAre('');
    });
  });

  it('recover from a survivor that has missed a failover, on a new timeline that restores', async () => {
    const { ec2 } = world().cloud;
    const first = await withStandby(await settled());
    const [second, survivor] = [await having('sync'), await having('async')];
    const routes = (verb: string) =>
      on(survivor, [first, second].map((id) => `ip route ${verb} blackhole ${address(id)}/32`).join(' && '));
    await proof();
    await routes('add');
    await on(first, `${CTL} switchover --force --candidate ${address(second)} | grep Successfully`);
    await waitOn(second, "cd /; runuser -u postgres -- psql shop -c 'create table abandoned ()'", 90);
    await fill(second, 2);
    await on(second, 'cd /; runuser -u postgres -- pgbackrest --stanza=db check');
    const timeline = async (id: string) => Number(await on(id, 'patroni-api patroni | jq .timeline'));
    const abandoned = await timeline(second);

    for (const id of [first, second]) {
      await world().kill(id);
      ec2.others.stop(id);
    }
    await routes('del');
    await world().until('the loss', async () => (await world().view(ID)).QuorumLost !== undefined, 90);
    await world().recover(ID, survivor);
    expect(await timeline(survivor)).toBe(abandoned + 1);
    for (const id of [first, second]) if (ec2.instance(id)?.state === 'stopped') world().terminate(id);
    expect(await settled()).toBe(survivor);
    await sql(survivor, 'create table recovered ()');
    await fill(survivor, 4);
    const { URL: From } = await proof();

    await destroy(ID);
    await restore(CLONE, { From }, ['10.0.1.80']);
    await world().settle(CLONE, 200);
    const tables = "select to_regclass('abandoned'), to_regclass('recovered')";
    expect(await sql(ids(CLONE)[0] ?? '', tables)).toBe('|recovered');
    await destroy(CLONE);
  });

  it('name a package that does not exist', async () => {
    cluster.groups[ID].Properties.Flavor.Properties.Packages = ['postgresql-17-pgvektor'];
    await restore(CLONE, { From: `s3://shop-backups/holdfast/${STACK}/${ID}/none` }, ['10.0.1.80']);
    expect(await reasonOf(CLONE, /^Packages/)).toBe(
      'Packages has postgresql-17-pgvektor, but the package sources of its image do not',
    );
  });
});
