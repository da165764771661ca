import { execFile } from 'node:child_process';
import { once } from 'node:events';
import { createServer, type Server } from 'node:http';
import { promisify } from 'node:util';
import { PutObjectCommand } from '@aws-sdk/client-s3';
import { afterEach, expect, it } from 'vitest';
import { postgresBackupDocument } from '../../lib/flavors/postgres/documents.js';
import { s3EndpointForNodes } from '../../lib/local/real/bucket-endpoint.js';
import { newRoleCredentials } from '../../lib/local/real/metadata-service.js';
import { archivePagesAnswer, archivePagesScript } from '../account/archive-pages.js';
import { aCloud } from '../local/a-cloud.js';
import { testFolder } from '../support/test-folder.js';

const KEYS = newRoleCredentials();
const CREDENTIALS = JSON.stringify({
  AccessKeyId: KEYS.accessKeyId,
  SecretAccessKey: KEYS.secretAccessKey,
  Token: KEYS.sessionToken,
});
const SEGMENT = '000000010000000000000001';

/** The only base backup is years old, so a proof that lists the archive starts another. */
const INFO = JSON.stringify([
  {
    status: { code: 0 },
    archive: [{ id: '17-1' }],
    backup: [
      {
        label: '20200101-000000F',
        archive: { start: SEGMENT },
        lsn: { stop: '0/1000100' },
        timestamp: { start: 1, stop: 2 },
        info: { repository: { delta: 1 } },
      },
    ],
  },
]);
const ARCHIVE = [
  ...['a', 'b', 'c', 'd', 'e'].map((name) => `archive/db/${name}`),
  `archive/db/17-1/${SEGMENT.slice(0, 16)}/${SEGMENT}-${'a'.repeat(40)}.zst`,
  'backup/db/20200101-000000F/backup.manifest',
  'backup/db/20200101-000000F/bundle/1',
];

/** These stubs replace the metadata service, systemd, PostgreSQL and pgBackRest. This curl signs a plus sign wrongly, as Debian 13's does. */
const NODE_STUBS = String.raw`
curl() {
  case $* in
    *api/token) echo token ;;
    *placement/region) echo eu-west-1 ;;
    *security-credentials/) echo db ;;
    *security-credentials/db) echo '${CREDENTIALS}' ;;
    *169.254.169.254*) return 22 ;;
    *--aws-sigv4*%2B*) echo 'curl: (22) The requested URL returned error: 403' >&2; return 22 ;;
    *) command curl "$@" ;;
  esac
}
systemctl() { return 3; }
runuser() {
  case $* in
    *' info') echo '${INFO}' ;;
    *' backup '*) echo 'a base backup begins'; exit ;;
    *psql*) echo ${SEGMENT} ;;
  esac
}
export -f curl
export Bucket=backups Keep=14 BaseSeconds=86400
printf 'repo1-s3-bucket=backups\nrepo1-path=/db\n' >pgbackrest.conf`;

let server: Server | undefined;
afterEach(() => server?.close());

/** Runs a member's script against an archive of several pages, in an S3 that checks signatures and denies the `denied` requests. */
async function runOnMember(script: string, denied?: RegExp) {
  const cloud = await aCloud();
  cloud.s3.createBucket('backups');
  for (const key of ARCHIVE)
    await cloud
      .clients('test')
      .s3.send(new PutObjectCommand({ Bucket: 'backups', Key: `db/${key}`, Body: 'x' }));
  const bucket = s3EndpointForNodes({
    instanceAt: () => ({
      id: 'i-1',
      privateIp: '127.0.0.1',
      zone: 'eu-west-1a',
      imageId: 'ami-1',
      instanceType: 't3.small',
      instanceProfile: 'db',
      keys: KEYS,
    }),
    clientOf: (id) => cloud.clients(`node/${id}`).s3,
  });
  const requests: string[] = [];
  server = createServer((request, response) => {
    requests.push(request.url ?? '');
    if (denied?.test(request.url ?? '')) response.writeHead(403).end();
    else bucket(request, response);
  }).listen(0, '127.0.0.1');
  await once(server, 'listening');
  const cwd = testFolder();
  const local = script
    .replaceAll('/usr/local/bin/patroni-api', 'true')
    .replaceAll(/\/(?:etc\/pgbackrest|run|var\/cache|data\/postgres)\//g, `${cwd}/`);
  const env = {
    PATH: process.env.PATH,
    TMPDIR: cwd,
    AWS_ENDPOINT_URL_S3: `http://127.0.0.1:${Object(server.address()).port}`,
  };
  const { stdout, stderr } = await promisify(execFile)('bash', ['--norc', '-c', `${NODE_STUBS}\n${local}`], {
    cwd,
    env,
  }).catch((failure) => failure);
  return { stdout, stderr, requests };
}

it('lists every page of the archive, and starts the base backup that is due', async () => {
  const { stdout, stderr, requests } = await runOnMember(postgresBackupDocument.script);
  expect({ stdout, stderr }).toEqual({ stdout: 'a base backup begins\n', stderr: '' });
  expect(requests.filter((url) => url.includes('continuation-token=%2B%2F')).length).toBeGreaterThan(1);
});

it('starts no base backup after a failed listing', async () => {
  const { stdout, stderr } = await runOnMember(postgresBackupDocument.script, /continuation-token/);
  expect(stdout).toBe('');
  expect(stderr).toMatch(/cannot list the archive: .*403/);
});

it('lets the trial of an account list one key on each page', async () => {
  const output = await runOnMember(archivePagesScript());
  expect(output.requests.filter((url) => !url.includes('max-keys=1&'))).toEqual([]);
  expect(archivePagesAnswer(output)).toBe('lists a second page');
});

it('fails the trial of an account if S3 refuses a token', async () => {
  expect(archivePagesAnswer(await runOnMember(archivePagesScript(), /continuation-token/))).toBe(
    'not listed',
  );
});
