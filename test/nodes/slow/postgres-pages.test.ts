import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterAll, beforeAll, expect, it } from 'vitest';
import { parse, stringify } from 'yaml';
import { flavorWithUserData } from '../../../lib/infra/group/beside-flavor.js';
import { buildGuestImage } from '../../../lib/local/real/guest-image.js';
import { imageWithPackages } from '../../../lib/local/real/own-image.js';
import { describeOnNodes } from '../support/describe-on-nodes.js';
import { blocksOf } from '../support/page-blocks.js';
import { openTerminals } from '../support/terminals.js';

const POLL = { timeout: 300_000, interval: 5_000 };

describeOnNodes("PostgreSQL's pages, word for word on holdfast up --real-nodes", () => {
  const [up = '', mistake, count] = blocksOf('postgres-restore', 'Try it with real rows');
  let terminals: Awaited<ReturnType<typeof openTerminals>>;
  const paste = (script: string) => terminals.paste(script);
  const inShell = (where: string, script: string) =>
    paste(
      `sudo --preserve-env=HOLDFAST_URL npx holdfast shell ${where} <<'SHELL'\n{ set -eo pipefail; cd /\n${script}\n} </dev/null\nSHELL`,
    );
  const superuser = (sql: string, group = 'postgres') =>
    inShell(group, `sudo -u postgres psql -XqAt -v ON_ERROR_STOP=1 shop <<'SQL'\n${sql}\nSQL`);
  const status = async () => (await paste('npx holdfast status || true')).replace(/\s+/g, ' ');
  const health = () => paste('npx holdfast flavor healthy postgres');

  beforeAll(async () => {
    await buildGuestImage(
      imageWithPackages('trixie', /--node-packages (\S+)/.exec(up)?.[1]?.split(',') ?? []),
    );
    terminals = await openTerminals(up);
  });
  afterAll(() => terminals?.close());

  it('inserts rows, loses the primary, deletes the rows, and restores them', async () => {
    const [inPlace] = blocksOf('postgres-restore', 'Restore to a point in time');
    const printed = await paste([mistake, inPlace, count].join(''));
    expect(printed.match(/^(?:SELECT |DELETE )?\d+$/gm)).toEqual([
      'SELECT 1000',
      '1000',
      'DELETE 1000',
      '1000',
    ]);
  });

  it('shows the synchronous standby, the lags and the disks', async () => {
    await expect.poll(health, POLL).toMatch(/ synchronous +\d.* \/data \d+% of \d+ GB, \/ \d+%/);
    expect(await health()).toMatch(/ asynchronous +\d/);
  });

  /** `NEW` is the administrator's connection. Without its comment, the role keeps the password that the test gives it. */
  const asAdmin = async (script: string, source = '') => {
    await superuser("comment on role holdfast_admin is null; alter role holdfast_admin password 'admin'");
    const NEW =
      'postgresql://holdfast_admin:admin@127.0.0.1/shop?sslmode=verify-full&sslrootcert=/etc/patroni/ca.crt';
    return inShell('postgres', `NEW='${NEW}' OLD=postgresql://postgres:old@${source}/postgres\n${script}`);
  };

  it('adds a database, a user that can only read, and pgvector', async () => {
    const [, users, extension = ''] = blocksOf('postgres', 'Add databases, users and extensions');
    await inShell('postgres', extension);
    await superuser('alter table orders owner to shop');
    await asAdmin(`psql -v ON_ERROR_STOP=1 "$NEW" <<'SQL'\n${users}SQL`);
    await superuser("set role shop; create table later as select '[1,2]'::vector as v");
    const printed = await inShell(
      'postgres',
      `psql -At postgresql://blog:choose-one@127.0.0.1/blog -c 'create table posts ()'
      psql -At postgresql://reports:choose-another@127.0.0.1/shop -c 'table later' -c 'delete from later' 2>&1 || true`,
    );
    expect(printed).toMatch(/^CREATE TABLE\n\[1,2\]\nERROR: +permission denied/);
  });

  it('moves data in by a dump, and by a subscription', async () => {
    const [dump, subscribe, finish] = blocksOf('postgres', 'Move your data in');
    const source = await inShell(
      'postgres-etcd',
      `install -d -o postgres /srv/old; old() { sudo -u postgres "/usr/lib/postgresql/17/bin/$@" >/dev/null; }
      old initdb -N -D /srv/old -E UTF8; echo 'host all all all scram-sha-256' >>/srv/old/pg_hba.conf
      old pg_ctl -D /srv/old -l /srv/old/log -o "-h '*' -c wal_level=logical" start
      old psql -c "alter role postgres password 'old'" -c 'create table items (id serial primary key)' -c 'insert into items default values'
      ip -4 -o address show scope global | grep -oP 'inet \\K[0-9.]+'`,
    );
    const moving = (script = '') => asAdmin(script, source.trim());
    const rows = async () => (await superuser('set role shop; select count(*) from items')).trim();
    await moving(dump);
    expect(await rows()).toBe('1');
    await superuser('drop table items');
    await moving(`${subscribe}psql "$OLD" -c 'insert into items default values'`);
    await expect.poll(rows, POLL).toBe('2');
    await moving(finish);
    expect(await superuser('set role shop; insert into items default values returning id')).toBe('3\n');
  });

  it('switches over', async () => {
    const [switchover = ''] = blocksOf('postgres', 'Operate it');
    expect(await inShell('postgres', switchover)).toContain('Successfully switched over');
    await expect
      .poll(async () => (await health()).match(/healthy +(?:leader|replica)/g), POLL)
      .toHaveLength(3);
  });

  it('repeats a drill, the second time with commands beside the flavor', async () => {
    const [where = '', drill = '', end = ''] = blocksOf('postgres-restore', 'Run a drill');
    await paste('npx holdfast group wait postgres --for cluster.backed-up --since 1h');
    expect(await paste(where + drill)).toContain('restored from the archive');
    expect(await superuser('select count(*) from orders', 'postgres-drill')).toBe('1000\n');
    await superuser('create table first_drill ()', 'postgres-drill');
    await paste(end);

    const file = join(terminals.folder, 'examples/tasks/postgres-drill.yaml');
    const document = parse(readFileSync(file, 'utf8'));
    const { Properties } = document.groups['postgres-drill'];
    Properties.Flavor.Properties.Restore = 'set by the page';
    Properties.Flavor = flavorWithUserData(
      Properties.Flavor,
      '#!/bin/bash\nsystemctl is-active patroni >/run/agent',
    );
    writeFileSync(file, stringify(document));
    await paste(where + drill);
    expect(await superuser("select to_regclass('first_drill') is null", 'postgres-drill')).toBe('t\n');
    expect(await inShell('postgres-drill', 'cat /run/agent')).toBe('active\n');
    await paste(end);
  });

  it('names a paused Patroni, and its step ends the pause', async () => {
    await inShell('postgres', 'patronictl -c /etc/patroni/config.yml pause');
    await expect.poll(status, POLL).toContain('Patroni is paused');
    await paste('npx holdfast cloud terminate --leader postgres');
    await expect.poll(status, POLL).toContain('quorum lost');
    const advice = await status();
    expect(advice).not.toMatch(/flavor recover|destroy-instance/);
    await inShell('postgres', /run "(sudo patronictl [^"]+)"/.exec(advice)?.[1] ?? 'false');
    await expect.poll(status, POLL).toContain('All is well');
  });

  it('names an unreachable etcd', async () => {
    const members = (await health()).match(/^i-\w+(?= +healthy)/gm) ?? [];
    const routes = async (verb: string) => {
      for (const id of members)
        await inShell(
          `postgres ${id}`,
          `for at in 1.91 2.92 3.93; do ip route ${verb} blackhole 10.0.$at/32; done`,
        );
    };
    await routes('add');
    await expect.poll(status, POLL).toContain('Patroni cannot reach the etcd cluster "postgres-etcd"');
    expect(await status()).not.toContain('Members');
    await routes('del');
    await expect.poll(status, POLL).toContain('All is well');
  });
});
