/** The proof of PostgreSQL's archive at the age of one week, and with ten times as much WAL. */
import { execFile } from 'node:child_process';
import { once } from 'node:events';
import { mkdirSync, writeFileSync } from 'node:fs';
import { createServer } from 'node:http';
import { promisify } from 'node:util';
import { gzipSync } from 'node:zlib';
import { expect, it, onTestFinished } from 'vitest';
import { postgresBackupDocument } from '../../lib/flavors/postgres/documents.js';
import { testFolder } from '../support/test-folder.js';

const BASE_BACKUPS = 7;
const FILES_OF_A_BASE_BACKUP = 100;
const PAGE_KEYS = 1_000;
const STORED_AT = '2027-01-01T00:00:00.000Z';

/** These stubs replace the metadata service, systemd, PostgreSQL and pgBackRest. */
const NODE_STUBS = `
curl() {
  case $* in
    *security-credentials/db) echo '{"AccessKeyId":"test","SecretAccessKey":"test","Token":"test"}' ;;
    *169.254.169.254*) echo db ;;
    *) command curl "$@" ;;
  esac
}
systemctl() { echo inactive; return 3; }
systemd-run() { :; }
runuser() { case $* in *' info') cat "$TMPDIR/info" ;; *psql*) cat "$TMPDIR/last" ;; esac; }
Bucket=backups Keep=all BaseSeconds=172800`;

const hex = (n: number, digits = 8) => n.toString(16).toUpperCase().padStart(digits, '0');
const segmentName = (n: number) => `${hex(1)}${hex(n >> 8)}${hex(n % 256)}`;
const times = <T>(length: number, make: (n: number) => T) => Array.from({ length }, (_, n) => make(n));

/** An archive with a base backup for each day. All but its newest five segments have been read back. */
function anArchive(segments: number) {
  const now = Math.floor(Date.now() / 1000);
  const names = times(segments, segmentName);
  const bases = times(BASE_BACKUPS, (day) => {
    const [first, start] = [(day * segments) / BASE_BACKUPS, now - (BASE_BACKUPS - day) * 86_400];
    return {
      label: `2027010${day + 1}-000000F`,
      archive: { start: names[first] },
      lsn: { stop: `${hex(first >> 8, 1)}/${hex(first % 256, 2)}000100` },
      timestamp: { start, stop: start + 60 },
      info: { repository: { delta: 1_000 } },
    };
  });
  const files = ['backup.manifest', ...times(FILES_OF_A_BASE_BACKUP, (n) => `pg_data/base/5/${n}.zst`)];
  return {
    bases,
    last: names.at(-1) ?? '',
    keys: [
      ...names.map((name) => `archive/db/17-1/${name.slice(0, 16)}/${name}-${'a'.repeat(40)}.zst`),
      ...bases.flatMap(({ label }) => files.map((file) => `backup/db/${label}/${file}`)),
      'verdicts.gz',
    ],
    verdicts: gzipSync(
      names
        .slice(0, -5)
        .map((name) => `${name} ${STORED_AT},1,10 ok\n`)
        .join(''),
    ),
  };
}

const pageOf = (keys: readonly string[], start: number): string => {
  const end = start + PAGE_KEYS;
  const next = `<IsTruncated>true</IsTruncated><NextContinuationToken>${end}</NextContinuationToken>`;
  const objects = keys
    .slice(start, end)
    .map(
      (key) =>
        `<Contents><Key>db/${key}</Key><LastModified>${STORED_AT}</LastModified><Size>10</Size></Contents>`,
    );
  return `<ListBucketResult>${end < keys.length ? next : ''}${objects.join('')}</ListBucketResult>`;
};

/** Runs one proof, which must find the whole span restorable. @returns its CPU seconds. */
async function prove(segments: number): Promise<number> {
  const { bases, last, keys, verdicts } = anArchive(segments);
  let requests = 0;
  const server = createServer((request, response) => {
    requests += 1;
    const { pathname, searchParams } = new URL(request.url ?? '', 'http://s3');
    const start = Number(searchParams.get('continuation-token'));
    const body = pathname.endsWith('verdicts.gz') ? verdicts : pageOf(keys, start);
    request.resume().on('end', () => response.end(request.method === 'GET' ? body : ''));
  }).listen(0, '127.0.0.1');
  onTestFinished(() => void server.close());
  await once(server, 'listening');

  const cwd = testFolder();
  mkdirSync(`${cwd}/data/pg_wal`, { recursive: true });
  writeFileSync(`${cwd}/pgbackrest.conf`, 'repo1-s3-bucket=backups\nrepo1-path=/db\n');
  writeFileSync(
    `${cwd}/info`,
    JSON.stringify([{ status: { code: 0 }, archive: [{ id: '17-1' }], backup: bases }]),
  );
  writeFileSync(`${cwd}/last`, last);
  const script = postgresBackupDocument.script
    .replaceAll('/usr/local/bin/patroni-api', 'true')
    .replaceAll(/\/(?:etc\/pgbackrest|run|var\/cache|data\/postgres)\//g, `${cwd}/`);
  const AWS_ENDPOINT_URL_S3 = `http://127.0.0.1:${Object(server.address()).port}`;
  const { stdout, stderr } = await promisify(execFile)(
    'bash',
    ['--norc', '-c', `${NODE_STUBS}\nTIMEFORMAT='%U %S'; time (\n${script}\n)`],
    { cwd, env: { PATH: process.env.PATH, TMPDIR: cwd, AWS_ENDPOINT_URL_S3 } },
  );

  const [, from] = /^restorable (\d+) \d+ 0$/m.exec(stdout) ?? [];
  expect(Number(from) - (bases[0]?.timestamp.stop ?? 0), stdout).toBeOneOf([0, 1]);
  expect(requests).toBeLessThanOrEqual(keys.length / PAGE_KEYS + 5);
  const [user = Number.NaN, system = Number.NaN] = stderr.split(' ').map(Number);
  return user + system;
}

it('takes a request for each 1,000 objects, and CPU time in proportion to them', async () => {
  const [small, large] = [await prove(2_016), await prove(20_160)];
  expect(large).toBeLessThan(20 * small);
});
