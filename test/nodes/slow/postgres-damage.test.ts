import { gunzipSync, gzipSync } from 'node:zlib';
import { afterEach, beforeAll, expect, it } from 'vitest';
import { postgresBackupDocument } from '../../../lib/flavors/postgres/documents.js';
import { BACKUPS } from '../../support/iam/node-policy.js';
import { archiveObjects, type Damage } from '../support/archive-objects.js';
import { describeOnNodes } from '../support/describe-on-nodes.js';
import { leaderCluster } from '../support/leader-cluster.js';
import { POSTGRES } from '../support/leader-examples.js';
import {
  CLONE,
  faultyS3,
  ID,
  PROOF_NEXT_PAGE,
  postgresArchive,
  smaller,
} from '../support/postgres-archive.js';

const SEGMENT = /\/[0-9A-F]{24}-/;
const BACKREST = 'cd /; runuser -u postgres -- pgbackrest --stanza=db';
const READER_ENDS = 'while systemctl -q is-active holdfast-read-back; do sleep 0.3; done';

describeOnNodes("the proof of PostgreSQL's archive", () => {
  const s3 = faultyS3();
  const cluster = leaderCluster({
    ...POSTGRES,
    world: { buckets: s3.buckets, realTime: true, sweepMs: 60_000 },
    edit: smaller(1),
  });
  const { sql, proof, fill, restore, destroy } = postgresArchive(cluster);
  const { keys, get, set, damage } = archiveObjects(cluster.world);
  const run = (script: string) => cluster.world().exec(cluster.ids()[0] ?? '', script, 600_000);
  const last = async (pattern: RegExp, back = 1) => (await keys(pattern)).at(-back) ?? expect.fail();

  /** Runs the proof's document without waiting for its turn, and then waits for the reader. */
  const prove = async () => {
    const { stdout, stderr } = await run(
      `(Bucket=${BACKUPS} Keep=14 BaseSeconds=86400 Deadline=none\n${postgresBackupDocument.script}\n)\n${READER_ENDS}`,
    );
    const [from, gap] = [/^restorable (\d+)/m, /^gap (\d+)/m].map((it) => it.exec(stdout)?.[1]);
    return from === undefined ? { failed: stderr.trim() } : { from: Number(from), gap: gap && Number(gap) };
  };
  /** Wrong content shows in the proof after the one that has started the reader. */
  const proveRead = () => prove().then(prove);
  /** The first second that each base backup restores. */
  const bases = async (): Promise<number[]> =>
    JSON.parse(
      (await run(`${BACKREST} info --output=json | jq '[.[0].backup[].timestamp.stop + 1]'`)).stdout,
    );
  const restart = async () => {
    await run('systemctl restart patroni');
    const isWritable = async () =>
      (await run("cd /; runuser -u postgres -- psql -c 'select txid_current()'")).exitCode === 0;
    await cluster.world().until('a primary', isWritable, 60);
  };

  let [first, second] = [0, 0];
  let older = '';
  let repair = async () => {};
  const whole = () => ({ from: first, gap: undefined });
  const broken = () => ({ from: second, gap: expect.toSatisfy((at) => at >= first - 5 && at < second) });

  beforeAll(async () => {
    const [member = ''] = cluster.ids();
    await prove();
    await restart();
    await fill(member, 3);
    await prove();
    older = await last(SEGMENT, 2);
    await run(`${BACKREST} backup --type=full`);
    await restart();
    await restart();
    [first = 0, second = 0] = await bases();
    expect(await proveRead()).toEqual(whole());
  });
  afterEach(async () => {
    Object.assign(s3, { mode: 'ok', only: /./ });
    await repair();
    repair = async () => {};
  });

  it('reads each object once, also on a primary that has not read it', async () => {
    const reads = (await keys(SEGMENT)).map((key) =>
      s3.requests.filter((it) => it === `GET /${BACKUPS}/${key}`),
    );
    expect(reads.filter(({ length }) => length > 0).length).toBeGreaterThan(5);
    await prove();
    await run('rm -r /var/cache/holdfast-proof');
    s3.requests.length = 0;
    await prove();
    expect(
      s3.requests.filter((it) => /^GET .*(?:\.zst|\.history|bundle\/\d+)$/.test(it)).length,
    ).toBeLessThanOrEqual(2);
  });

  it.each<Damage>(['deleted', 'empty'])('begins after an older segment that is %s, at once', async (how) => {
    repair = await damage(how, older);
    expect(await prove()).toEqual(broken());
    await repair();
    expect(await prove()).toEqual(whole());
  });

  it.each<Damage>(['cut', 'flipped', 'junk'])('begins after an older segment that is %s', async (how) => {
    repair = await damage(how, older);
    expect(await proveRead()).toEqual(broken());
  });

  it('begins after a segment that is stored twice, or is a copy of another with its checksum', async () => {
    const other = await last(SEGMENT);
    const copy = older.slice(0, older.lastIndexOf('-')) + other.slice(other.lastIndexOf('-'));
    const sound = await get(older);
    repair = () => set(copy, undefined).then(() => set(older, sound));
    await set(copy, await get(other));
    expect(await prove()).toEqual(broken());
    await set(older, undefined);
    expect(await proveRead()).toEqual(broken());
  });

  it.each<[Damage, RegExp, typeof prove]>([
    ['deleted', /bundle\/1$/, prove],
    ['cut', /bundle\/1$/, prove],
    ['flipped', /bundle\/1$/, proveRead],
    ['flipped', /F\/backup\.manifest/, proveRead],
    ['empty', /F\/backup\.manifest/, proveRead],
  ])('begins after a base backup that has %s objects like %s', async (how, pattern, proving) => {
    const all = await keys(pattern);
    repair = await damage(how, ...all.slice(0, all.length / 2));
    expect(await proving()).toEqual(broken());
  });

  it("begins after a base backup whose manifest has a byte that pgBackRest's error quotes, and that is not UTF-8", async () => {
    const copies = (await keys(/F\/backup\.manifest/)).slice(0, 2);
    const content = await get(copies[0] ?? expect.fail());
    content[content.indexOf('"size":') + '"size"'.length] = 0xff;
    repair = await damage('deleted', ...copies);
    for (const key of copies) await set(key, content);
    expect(await proveRead()).toEqual(broken());
  });

  it.each<[Damage, string]>([
    ['deleted', '00000003'],
    ['junk', '00000004'],
  ])('archives a history file again that is %s', async (how, timeline) => {
    const key = await last(new RegExp(`${timeline}.history`));
    const sound = await get(key);
    repair = await damage(how, key);
    expect(await proveRead()).toEqual(whole());
    expect(await get(key)).toEqual(sound);
  });

  it('fails while the archive has a timeline above that of the primary, until its step is taken', async () => {
    const key = await last(/00000004.history/);
    await set(key.replace('4.history', '5.history'), Buffer.from('1\t0/1000000\tof another primary\n'));
    expect((await prove()).failed).toMatch(/has 00000005.history.*restart patroni .* above 5$/);
    await restart();
    await restart();
    expect(await proveRead()).toEqual(whole());
  });

  it('lists more than one page, and fails if S3 refuses one', async () => {
    const fillers = Array.from({ length: 1_000 }, (_, n) => older.replace(/archive\/.*/, `a/${n}`));
    repair = async () => {
      for (const key of fillers) await set(key, undefined);
    };
    for (const key of fillers) await set(key, Buffer.from('x'));
    expect(await prove()).toEqual(whole());
    Object.assign(s3, { mode: 'deny', only: PROOF_NEXT_PAGE });
    expect((await prove()).failed).toMatch(/cannot list the archive: .*403/);
  });

  it('takes no refusal for damage, and fails after three hourly attempts', async () => {
    const verdicts = await last(/verdicts\.gz$/);
    const passAnHour = async () => {
      const text = gunzipSync(await get(verdicts)).toString();
      await set(verdicts, gzipSync(text.replace(/unread (\d+)/g, (_, at) => `unread ${at - 3_700}`)));
    };
    for (const key of [older, await last(/F\/backup\.manifest$/, 2)]) await set(key, await get(key));
    Object.assign(s3, { mode: 'deny', only: new RegExp(`^GET .*(?:${older}|F/backup.manifest)`) });
    for (const _ of [1, 2]) {
      expect(await proveRead()).toEqual(whole());
      await passAnHour();
    }
    expect((await proveRead()).failed).toMatch(/three hourly attempts have failed: .*403/);
    s3.mode = 'ok';
    await passAnHour();
    expect(await proveRead()).toEqual(whole());
  });

  it('takes a base backup for damage to the newest one or its WAL, but not for a third in a day', async () => {
    for (const harm of [
      async () => damage('deleted', await last(/bundle\/1$/)),
      async () => damage('flipped', await last(SEGMENT)),
    ]) {
      const before = await bases();
      await harm();
      expect(await proveRead()).toEqual({ from: (await bases())[before.length], gap: expect.any(Number) });
    }
    await damage('empty', await last(SEGMENT));
    const { failed = '' } = await prove();
    expect([failed, (await bases()).length]).toEqual([expect.stringContaining('for the third time'), 4]);
    await run(`cd /; ${failed.replace(/.*: sudo -u postgres/, 'runuser -u postgres --')}`);
    expect((await prove()).from).toBe((await bases())[4]);
  });

  it("never takes another primary's segment for its own", async () => {
    await run('rm -f /var/cache/holdfast-proof/closed');
    const [before, own] = [await bases(), await last(SEGMENT)];
    const ahead = own.replace(/\w\w(?=-\w{40}\.)/, (n) =>
      (Number.parseInt(n, 16) + 5).toString(16).toUpperCase().padStart(2, '0'),
    );
    await set(ahead, await get(own));
    expect((await prove()).failed).toContain('is ahead of the primary');
    await fill(cluster.ids()[0] ?? '', 6);
    await restart();
    expect(await prove()).toEqual({ from: (await bases())[before.length], gap: expect.any(Number) });
  });

  it('reports the gap to the user, and restores the first time after it', async () => {
    await sql(cluster.ids()[0] ?? '', 'insert into numbers values (1)');
    const { URL: From, From: Time = '', GapFrom = '' } = await proof();
    expect([Date.parse(Time) / 1000, GapFrom > '2020' && GapFrom < Time]).toEqual([
      (await bases()).at(-1),
      true,
    ]);
    await destroy(ID);
    await restore(CLONE, { From, Time }, ['10.0.1.80']);
    await cluster.world().settle(CLONE, 200);
  });
});
