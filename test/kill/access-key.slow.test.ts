import { type ChildProcess, execFile, spawn } from 'node:child_process';
import { once } from 'node:events';
import { existsSync, statSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterAll, afterEach, beforeAll, expect, it, vi } from 'vitest';
import { type BuiltCli, builtCli } from '../support/built-cli.js';
import { freePort } from '../support/free-port.js';
import { testFolder } from '../support/test-folder.js';

const PATIENT = { timeout: 120_000, interval: 200 };
const folder = testFolder();
const children: ChildProcess[] = [];
/** No test reaches an engine: the first `docker` on the path only records that it ran. */
const env = {
  ...process.env,
  PATH: `${folder}:${process.env.PATH}`,
  DOCKER_HOST: `unix://${join(folder, 'no.sock')}`,
};
let cli: BuiltCli;
let port: string;

/** It stands in for the built-in plugin, to store a group of that name. */
const PLUGIN = `const machines = [];
const results = {
  'Instance.Validate': () => ({ OK: true }),
  'Instance.Provision': ({ Spec }) => ({ ID: machines[machines.push({ ID: 'box-' + machines.length, Tags: Spec.Tags }) - 1].ID }),
  'Instance.DescribeInstances': () => ({ Descriptions: machines }),
};
export const handler = async ({ id, method, params }) => results[method]
  ? { jsonrpc: '2.0', id, result: results[method](params) }
  : { jsonrpc: '2.0', id, error: { code: -32601, message: 'no such method' } };`;

const Instance = { Plugin: 'instance-docker', Properties: { Config: { Image: 'debian:12' } } };
const BOX = {
  ID: 'box',
  Properties: { Allocation: { Size: 1 }, Instance, Flavor: { Plugin: 'vanilla', Properties: {} } },
};

beforeAll(async () => {
  cli = await builtCli();
  port = String(await freePort());
  writeFileSync(join(folder, 'docker'), '#!/bin/sh\ntouch "$0-ran"\nexit 1\n', { mode: 0o755 });
  writeFileSync(join(folder, 'box.mjs'), PLUGIN);
  writeFileSync(join(folder, 'box.json'), JSON.stringify(BOX));
});

const stopAll = async () => {
  for (const child of children.splice(0)) if (child.kill('SIGINT')) await once(child, 'exit');
};
afterEach(stopAll);
afterAll(() => cli.remove());

/** Starts a server, and returns the address of its console. */
const serving = (words: readonly string[], more = {}): Promise<string> => {
  const child = spawn(process.execPath, [cli.launcher, ...words], { cwd: folder, env: { ...env, ...more } });
  children.push(child);
  let said = '';
  for (const stream of [child.stdout, child.stderr]) stream.on('data', (chunk) => (said += chunk));
  return vi.waitFor(() => /console at (\S+)\s/.exec(said)?.[1] ?? expect.fail(said), PATIENT);
};

const up = (...words: readonly string[]) => serving(['up', '--port', port, '--skip-quickstart', ...words]);

const holdfast = (HOLDFAST_URL: string, line: string) =>
  new Promise<string>((resolve) => {
    const options = { cwd: folder, env: { ...env, HOLDFAST_URL } };
    execFile(process.execPath, [cli.launcher, ...line.split(' ')], options, (error, out, err) =>
      resolve(`exit ${error?.code ?? 0}: ${err}${out}`.replace(/\s+/g, ' ')),
    );
  });

const post = async (path: string) => {
  const body = JSON.stringify({ jsonrpc: '2.0', id: 1, method: 'Group.List', params: {} });
  const headers = { 'content-type': 'application/json' };
  return (await fetch(`http://127.0.0.1:${port}${path}`, { method: 'POST', headers, body })).status;
};

const open = async (address: string) => (await fetch(address, { redirect: 'manual' })).status;

it('needs no key without a plugin, and refuses a group of Docker', { timeout: 300_000 }, async () => {
  const address = await up('--directory', 'plain');
  expect([address, await post('/rpc')]).toEqual([`http://127.0.0.1:${port}/`, 200]);
  expect(await holdfast(address, 'group commit box.json')).toMatch(
    /^exit 1.*holdfast up --instance-plugin instance-docker/,
  );
  expect(existsSync(join(folder, 'docker-ran'))).toBe(false);
  expect(statSync(join(folder, 'plain/local-cloud')).mode & 0o777).toBe(0o700);
});

it('requires its key with a plugin, also through a second console', { timeout: 300_000 }, async () => {
  const address = await up('--directory', 'keyed', '--instance-plugin', 'instance-docker');
  const { origin, search, searchParams } = new URL(address);
  const key = searchParams.get('key') ?? '';
  expect(key.length).toBeGreaterThanOrEqual(32);
  const paths = ['/rpc', '/cloud', '/rpc?key=', `/rpc?key=${key.slice(1)}x`, `/rpc${search}`];
  expect(await Promise.all(paths.map(post))).toEqual([401, 401, 401, 401, 200]);
  expect([await open(origin), await open(address)]).toEqual([401, 303]);
  expect(await holdfast(origin, 'group commit box.json')).toMatch(/^exit 1.*requires a key: export/);
  expect(existsSync(join(folder, 'docker-ran'))).toBe(false);
  expect(await holdfast(address, 'group commit box.json')).not.toContain(key);
  expect(existsSync(join(folder, 'docker-ran'))).toBe(true);

  const second = await serving(['console', '--port', String(await freePort())], { HOLDFAST_URL: address });
  expect([await open(new URL(second).origin), second.includes(key)]).toEqual([401, false]);
  await stopAll();
  expect(await holdfast(address, 'group ls')).toContain(`no local cloud at ${origin};`);
});

it("keeps a stored group's instances without its plugin, and names the option", {
  timeout: 300_000,
}, async () => {
  const keyed = await up('--directory', 'stored', '--instance-plugin', 'instance-docker=./box.mjs');
  expect(await holdfast(keyed, 'group commit box.json --wait')).toMatch(/^exit 0/);
  await stopAll();
  const address = await up('--directory', 'stored');
  await vi.waitFor(
    async () => expect(await holdfast(address, 'status')).toContain('--instance-plugin instance-docker'),
    { ...PATIENT, interval: 3_000 },
  );
  expect(await holdfast(address, 'group describe box --json')).toContain('box-0');
});
