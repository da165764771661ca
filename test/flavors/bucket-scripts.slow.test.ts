import { execFile } from 'node:child_process';
import { once } from 'node:events';
import { writeFileSync } from 'node:fs';
import { createServer, type Server } from 'node:http';
import { promisify } from 'node:util';
import { GetObjectCommand, HeadObjectCommand, PutObjectCommand, S3Client } from '@aws-sdk/client-s3';
import { afterEach, describe, expect, it } from 'vitest';
import { shellFile } from '../../lib/flavors/shell-file.js';
import { s3EndpointForNodes } from '../../lib/local/real/bucket-endpoint.js';
import { newRoleCredentials } from '../../lib/local/real/metadata-service.js';
import { aCloud } from '../local/a-cloud.js';
import { testFolder } from '../support/test-folder.js';

const SCRIPTS = [
  'node.sh',
  'fetch.sh',
  'bucket.sh',
  'list-objects.sh',
  'backup.sh',
  'restore-notes.sh',
  'refound.sh',
  'restore.sh',
]
  .map((file) => shellFile(import.meta.url, `../../lib/flavors/node/${file}`))
  .join('\n');
const KEYS = newRoleCredentials();
const REGION = 'eu-west-1';
const FOLDER = 'holdfast/prod/kv';
/** This program also covers the tests that replace the function `curl`. */
const CURL = `#!/bin/bash
[[ $* != *169.254.169.254* ]] || exit 7
PATH=\${PATH#*:} exec curl "$@"`;

let server: Server | undefined;
afterEach(() => server?.close());

/** A bucket that checks signatures, and a bash that writes to it as a node does. */
const start = async () => {
  const cloud = await aCloud();
  cloud.s3.createBucket('shop-backups');
  const instance = {
    id: 'i-1',
    privateIp: '127.0.0.1',
    zone: `${REGION}a`,
    imageId: 'ami-1',
    instanceType: 't3.small',
    instanceProfile: 'kv',
    keys: KEYS,
  };
  const listener = s3EndpointForNodes({
    instanceAt: () => instance,
    clientOf: (id) => cloud.clients(`node/${id}`).s3,
  });
  server = createServer(listener).listen(0, '127.0.0.1');
  await once(server, 'listening');
  const address = server.address();
  const endpoint = `http://127.0.0.1:${typeof address === 'object' ? address?.port : ''}`;
  const { s3 } = cloud.clients('test');
  const Bucket = 'shop-backups';
  const programs = testFolder();
  writeFileSync(`${programs}/curl`, CURL, { mode: 0o755 });
  const run = async (...lines: readonly string[]) => {
    const metadata = [
      'metadata() {',
      '  case $1 in',
      '    */region) echo eu-west-1 ;;',
      '    iam/security-credentials/) echo kv ;;',
      `    iam/*) echo '${JSON.stringify({ AccessKeyId: KEYS.accessKeyId, SecretAccessKey: KEYS.secretAccessKey, Token: KEYS.sessionToken })}' ;;`,
      '  esac',
      '}',
    ];
    const settings = [`Bucket=${Bucket} Path=/${FOLDER} PartBytes=5242880`, 'scratch=$(mktemp -d)'];
    const script = [SCRIPTS, ...metadata, ...settings, ...lines, 'code=$?; rm -rf "$scratch"; exit "$code"'];
    const ran = promisify(execFile)('bash', ['--norc', '-c', script.join('\n')], {
      env: { PATH: `${programs}:${process.env.PATH}`, AWS_ENDPOINT_URL_S3: endpoint },
    });
    return ran.then(
      ({ stdout, stderr }) => ({ code: 0, stdout, stderr }),
      ({ code, stdout, stderr }) => ({ code, stdout, stderr }),
    );
  };
  const put = (Key: string) => s3.send(new PutObjectCommand({ Bucket, Key, Body: 'x' }));
  const sizeOf = async (Key: string) => (await s3.send(new HeadObjectCommand({ Bucket, Key }))).ContentLength;
  return { run, put, sizeOf, endpoint, s3, Bucket };
};

it('signs each request as the SDK does, and S3 accepts no other signature', async () => {
  const { run, put, endpoint, Bucket } = await start();
  await put('a/b');
  const ask = (secretAccessKey: string) =>
    new S3Client({
      endpoint,
      region: REGION,
      forcePathStyle: true,
      maxAttempts: 1,
      credentials: { ...KEYS, secretAccessKey },
    }).send(new GetObjectCommand({ Bucket, Key: 'a/b' }));
  expect(await (await ask(KEYS.secretAccessKey)).Body?.transformToString()).toBe('x');
  await expect(ask('another')).rejects.toMatchObject({ name: 'SignatureDoesNotMatch' });
  expect(await run('bytes_of a/b')).toMatchObject({ code: 0, stdout: '1\n' });
  expect(await run('bytes_of a/c')).toMatchObject({ code: 22, stdout: '' });
});

it('uploads single-part and multipart objects', async () => {
  const { run, sizeOf, s3, Bucket } = await start();
  const upload = (bytes: number) =>
    run(
      `head -c ${bytes} /dev/urandom >"$scratch/all"`,
      'sha256sum <"$scratch/all" | cut -c -64',
      `upload a/${bytes} "$scratch" <"$scratch/all"`,
    );
  for (const bytes of [0, 1_000, 5_242_880, 12_000_000]) {
    const { code, stdout } = await upload(bytes);
    expect([bytes, code, await sizeOf(`a/${bytes}`)]).toEqual([bytes, 0, bytes]);
    const { Body } = await s3.send(new GetObjectCommand({ Bucket, Key: `a/${bytes}` }));
    const stored = (await Body?.transformToByteArray()) ?? new Uint8Array();
    const { createHash } = await import('node:crypto');
    expect(createHash('sha256').update(stored).digest('hex')).toBe(stdout.trim());
  }
});

it('fails an upload on a full disk instead of treating it as the end of the data', async () => {
  const { run, sizeOf } = await start();
  const { code } = await run(
    'head -c 12000000 /dev/zero >"$scratch/all"',
    'head() { [ ! -e "$scratch/full" ] || return 1; touch "$scratch/full"; command head "$@"; }',
    'upload a/b "$scratch" <"$scratch/all"',
  );
  expect(code).toBe(1);
  await expect(sizeOf('a/b')).rejects.toThrow();
});

it('downloads a stored object into a temporary folder, and removes the folder', async () => {
  const { run, s3, Bucket } = await start();
  await s3.send(new PutObjectCommand({ Bucket, Key: `${FOLDER}/x.db`, Body: 'all that there was' }));
  const read = (from: string) =>
    run(
      `Bucket='' From=s3://${from}`,
      `(use_folder "$scratch/restoring"; download "$folder/file" || refuse 'cannot read it'; stat -c %a "$folder"; cat "$folder/file")`,
      'code=$?; [ ! -e "$scratch/restoring" ] || echo left; (exit "$code")',
    );
  expect(await read(`${Bucket}/${FOLDER}/x.db`)).toEqual({
    code: 0,
    stdout: '700\nall that there was',
    stderr: '',
  });
  expect(await read(`${Bucket}/${FOLDER}/y.db`)).toMatchObject({ code: 65, stdout: '' });
});

it('saves once for each name, keeps the newest, and touches nothing else', async () => {
  const { run, put, sizeOf } = await start();
  const old = ['20261220T000000Z.db', '20261221T000000Z.db', '20261222T000000Z.db', 'notes.txt'];
  for (const name of old) await put(`${FOLDER}/${name}`);
  await put('holdfast/prod/kv-2/20261201T000000Z.db');
  const save = () =>
    run(
      'Name=20261223T060000Z Keep=2',
      'make() { echo made >&2; echo all that there is >"$1/file"; }',
      'back_up db "$scratch/saving" make',
    );
  const url = `s3://shop-backups/${FOLDER}/20261223T060000Z.db`;
  expect(await save()).toEqual({ code: 0, stdout: `stored 18 ${url}\n`, stderr: 'made\n' });
  expect(await save()).toEqual({ code: 0, stdout: `stored 18 ${url}\n`, stderr: '' });
  for (const gone of old.slice(0, 2)) await expect(sizeOf(`${FOLDER}/${gone}`)).rejects.toThrow();
  for (const kept of old.slice(2)) expect(await sizeOf(`${FOLDER}/${kept}`)).toBe(1);
  expect(await sizeOf('holdfast/prod/kv-2/20261201T000000Z.db')).toBe(1);
});

describe('a listing with pages that cover only delete markers', () => {
  /** S3 answers `page` to each request that lacks a token. This curl signs a plus sign wrongly, as Debian 13's does. */
  const list = async (page: (listed: string) => string) => {
    const { run, put } = await start();
    const keys = [1, 2, 3, 4, 5, 6, 7, 8].map((n) => `a/${n}`);
    // A token from the keys before the prefix continues with its first key.
    for (const key of keys) await Promise.all([put(key), put(key.replace('/', '-'))]);
    const result = await run(
      `curl() {
        echo >>"$scratch/requests"; (($(wc -l <"$scratch/requests") < 30)) || return 99
        [[ $* != *--aws-sigv4*%2B* ]] || return 22
        [[ $* == *--aws-sigv4* && $* != *start-after* ]] || { command curl "$@"; return; }
        echo "${page('$(list_objects "list-type=2&prefix=a-" | grep -oP "<NextContinuationToken>[^<]+")')}"
      }`,
      'keys_under a/',
    );
    return { ...result, keys };
  };

  it('continues with the token of the empty page', async () => {
    const { code, stdout, keys } = await list((token) => `<IsTruncated>true</IsTruncated>${token}</`);
    expect([code, stdout]).toEqual([0, `${keys.join('\n')}\n`]);
  });

  it('fails at once if that page has no token', async () => {
    expect(await list(() => '<IsTruncated>true</IsTruncated>')).toMatchObject({ code: 1, stdout: '' });
  });
});

it('reads the first byte of a new backup, and deletes nothing if that is denied', async () => {
  const { run, put, sizeOf } = await start();
  await put(`${FOLDER}/20261220T000000Z.db`);
  const save = (onRead: string) =>
    run(
      'Name=20261223T060000Z Keep=1',
      `curl() { if [[ $* == *Range:* ]]; then ${onRead}; else command curl "$@"; fi; }`,
      'make() { echo data >"$1/file"; }',
      'back_up db "$scratch/saving" make',
    );
  const stored = `stored 5 s3://shop-backups/${FOLDER}/20261223T060000Z.db\n`;
  expect(await save('echo "curl: (22) The requested URL returned error: 403" >&2; return 22')).toEqual({
    code: 68,
    stdout: stored,
    stderr: expect.stringMatching(/cannot be read back.*kms:Decrypt.* 403\n$/),
  });
  expect(await sizeOf(`${FOLDER}/20261220T000000Z.db`)).toBe(1);

  const onlyOneByte = `[ "$(command curl "$@" -w '%{http_code} %{size_download}')" = '206 1' ]`;
  expect(await save(onlyOneByte)).toEqual({ code: 0, stdout: stored, stderr: '' });
  await expect(sizeOf(`${FOLDER}/20261220T000000Z.db`)).rejects.toThrow();
});

it('reports why a backup failed, and then deletes nothing', async () => {
  const { run, put, sizeOf } = await start();
  await put(`${FOLDER}/20261220T000000Z.db`);
  const failed = await run('Name=20261223T060000Z Keep=1', 'back_up db "$scratch/saving" false');
  expect(failed).toMatchObject({ code: 1, stdout: '' });
  const denied = await run(
    'Name=20261223T060000Z Keep=1 Bucket=payroll',
    'make() { echo x >"$1/file"; }',
    'back_up db "$scratch/saving" make',
  );
  expect(denied).toMatchObject({ code: 1, stdout: '' });
  expect(denied.stderr).toMatch(/cannot store it in s3:\/\/payroll\/.*: curl: \(22\).* 404/);
  expect(await sizeOf(`${FOLDER}/20261220T000000Z.db`)).toBe(1);
});

describe('a backup on a disk with little room', () => {
  /** The disk had `free` MiB before the scratch folder was filled. `least` gets the free space at each write of `grow`. */
  const save = async (free: number, make: string, ...then: readonly string[]) => {
    const { run } = await start();
    return run(
      'Name=20261223T060000Z Keep=all',
      `left() { echo $((${free} - $(du -sm --apparent-size "$scratch/saving" | cut -f 1))); }`,
      'df() { echo title; if [[ $* == *avail* ]]; then left; else echo /data; fi; }',
      'grow() { for n in {1..300}; do truncate -s "+$2M" "$1/copy"; left >>"$scratch/least"; sleep 0.02; done; }',
      `make() { ${make}; }`,
      ...(then.length > 0
        ? then
        : [
            '(back_up db "$scratch/saving" make); code=$?',
            'tail -n 1 "$scratch/least"; ls "$scratch"; (exit "$code")',
          ]),
    );
  };

  it.each([
    [2_000, 10, 400, 512],
    [200, 2, 70, 100],
    // etcd and ZooKeeper allocate 64 MiB for each log file.
    [100, 1, 63, 68],
  ])(
    'with %i MiB free is ended in time, names the disk, and leaves no file',
    async (free, step, least, most) => {
      const { code, stdout, stderr } = await save(free, `grow "$1" ${step}`);
      const [note, left, ...files] = stdout.trim().split('\n');
      expect([code, note, files]).toEqual([69, 'no-room /data', ['least']]);
      expect(stderr).toMatch(/^holdfast: the file system at \/data is too small .*VolumeSize\n$/);
      expect(Number(left)).toBeGreaterThan(least);
      expect(Number(left)).toBeLessThanOrEqual(most + step);
    },
  );

  it('counts the part that the upload copies', async () => {
    const { code } = await save(16, 'head -c 5M /dev/zero >"$1/file"; put() { sleep 5; }');
    expect(code).toBe(69);
  });

  it('needs no room for a second copy if it has only one part', async () => {
    const { code, stdout } = await save(
      12,
      'head -c 4M /dev/zero >"$1/file"; md5sum() { sleep 0.3; command md5sum; }',
    );
    expect([code, stdout]).toEqual([0, expect.stringMatching(/^stored 4194304 /)]);
  });

  it('is stored if it is small', async () => {
    const { code, stdout } = await save(70, 'head -c 5000000 /dev/urandom >"$1/file"');
    expect([code, stdout]).toEqual([0, expect.stringMatching(/^stored 5000000 /)]);
  });

  it('stops writing, and deletes its copy, when the agent kills its script', async () => {
    const { stdout } = await save(
      9_000,
      'grow "$1" 1',
      'export scratch Bucket Path Name Keep',
      'setsid bash -c "$(declare -f); back_up db $scratch/saving make" & script=$!',
      'until [ -s "$scratch/least" ]; do sleep 0.05; done; kill -KILL -- "-$script"; wait',
      'flock -w 3 /run/holdfast-backup.lock ls "$scratch"',
    );
    expect(stdout).toBe('least\n');
  });
});
