import { readFileSync } from 'node:fs';
import { expect, it } from 'vitest';
import { describeOnNodes } from '../support/describe-on-nodes.js';
import { leaderCluster } from '../support/leader-cluster.js';
import { POSTGRES } from '../support/leader-examples.js';
import { holdfastOn } from '../support/page-on-nodes.js';
import {
  CLONE,
  faultyS3,
  ID,
  PROOF_NEXT_PAGE,
  postgresArchive,
  smaller,
} from '../support/postgres-archive.js';

/** A check takes the base backup itself after twice this time, so a busy machine needs some room. */
const EVERY_SECONDS = 150;

/** The share of the volume that outlasts a failing archive, according to the manual. */
const FREE_PERCENT = Number(
  /keep (\d+)% of the volume/i.exec(
    readFileSync(new URL('../../../docs/tasks/postgres-restore.md', import.meta.url), 'utf8'),
  )?.[1],
);

describeOnNodes('an aged PostgreSQL', () => {
  const s3 = faultyS3();
  const cluster = leaderCluster({
    ...POSTGRES,
    world: { aged: true, buckets: s3.buckets },
    edit: (text) => smaller(1)(text.replace('Every: 1d, Keep: 14', `Every: ${EVERY_SECONDS}s, Keep: 1`)),
  });
  const { sql, backup, proof, checksUntil, restore, destroy, reasonOf, now } = postgresArchive(cluster);

  const status = async () => (await holdfastOn(cluster.world(), ['status'])).out.replace(/\s+/g, ' ');

  it('reports a certificate that was not renewed, until it is', async () => {
    const { until, aged } = cluster.world();
    const isReported = async () => (await status()).includes(` on ${cluster.ids()[0]} ends `);
    try {
      await until('the report of a certificate', isReported, 30);
      expect(await status()).toContain('systemctl status patroni-secrets');
    } finally {
      await aged.renewCertificates();
    }
    await until('the end of that report', async () => !(await isReported()), 120);
  });

  it('lists an archive of several pages', async () => {
    const refusal = (view: Awaited<ReturnType<typeof backup>>) =>
      view?.Failed?.Reason.match(/cannot list.*/)?.[0];
    expect(refusal(await checksUntil((view) => Boolean(view?.Newest ?? refusal(view))))).toBeUndefined();
    expect(s3.requests.filter((it) => PROOF_NEXT_PAGE.test(it)).length).toBeGreaterThan(1);
  });

  it('restarts after its first certificates have expired, and serves a client that verifies it', async () => {
    await cluster.world().aged.untilCertificatesExpire();
    const written = await cluster.underWrites('a restart', (id) =>
      cluster.on(id, 'systemctl restart patroni'),
    );
    expect(written.lost).toBe(0);
    const insert = `PGPASSWORD=shop psql -XqAt -c 'insert into numbers values (2) returning n' \\
      'host=127.0.0.1 user=shop dbname=shop sslmode=verify-full sslrootcert=/etc/patroni/ca.crt'`;
    expect(await cluster.on(await cluster.settled(), insert)).toBe('2');
  });

  it(`fails no write while S3 refuses, on a volume with ${FREE_PERCENT}% available`, async () => {
    const member = await cluster.settled();
    // The backlog reuses the segments that exist, and a quiet database has few. So they count as available.
    const size = await cluster.on(member, 'df -k --output=size /data | tail -n 1');
    const walPercent = `du -sk /data/postgres/data/pg_wal | awk '{ print 100 * $1 / ${size} }'`;
    const present = Math.ceil(Number(await cluster.on(member, walPercent)));
    await cluster.world().aged.fillVolume(member, '/data', FREE_PERCENT - present);
    s3.mode = 'deny';
    try {
      // Each round writes one segment of 16 MB, and prints the share of the volume that the WAL takes.
      const shares = await sql(
        member,
        `select pg_logical_emit_message(true, '', '') as a, pg_switch_wal() as b, pg_sleep(1) as c \\gset
        \\! ${walPercent}\n`.repeat(60),
      );
      const peak = Math.max(...shares.split('\n').map(Number));
      process.stderr.write(`${ID}, the WAL of a failing archive took ${peak.toFixed(1)}% of the volume\n`);
      expect(await cluster.on(member, 'journalctl -u patroni')).toContain('dropped WAL');
    } finally {
      s3.mode = 'ok';
      await cluster.on(member, 'rm /data/filler');
    }
    expect([await cluster.settled(), (await proof()).GapFrom]).toEqual([member, expect.any(String)]);
  });

  it('takes base backups in the background, expires the oldest, and leaves the reported span restorable', async () => {
    const [member = ''] = cluster.ids();
    const { URL: From, From: first = '' } = await proof();
    await sql(member, 'insert into numbers values (1)');
    const expired = now();

    await checksUntil((view) => (view?.Newest?.From ?? '') > first);
    expect(await cluster.on(member, 'journalctl -u holdfast-base-backup')).toContain('--type=full');
    const { From: start = '', GapFrom } = await proof();
    expect([start > expired, GapFrom]).toEqual([true, undefined]);
    await destroy(ID);

    await restore(CLONE, { From, Time: expired }, ['10.0.1.80']);
    expect(await reasonOf(CLONE, /^cannot restore/)).toContain('no base backup before that time');
    await destroy(CLONE);
    await restore(CLONE, { From, Time: start }, ['10.0.1.80']);
    await cluster.world().settle(CLONE, 200);
    expect(await sql(cluster.ids(CLONE)[0] ?? '', 'select min(n) from numbers')).toBe('1');
  });
});
