import { type ChildProcess, spawn } from 'node:child_process';
import { once } from 'node:events';
import { existsSync, readFileSync, writeFileSync } from 'node:fs';
import { createServer } from 'node:net';
import { join } from 'node:path';
import { afterAll, beforeAll, expect, it, vi } from 'vitest';
import { type BuiltCli, builtCli } from '../support/built-cli.js';
import { testFolder } from '../support/test-folder.js';

/** Keeps its machines in a JSON file beside it. While the file `hang` exists, `Provision` creates one and never answers. */
const PLUGIN = `
import { existsSync, readFileSync, writeFileSync } from 'node:fs';
const [file, hang] = ['machines.json', 'hang'].map((name) => new URL(name, import.meta.url));
export const handler = async ({ method, params }) => {
  const machines = JSON.parse(readFileSync(file, 'utf8'));
  if (method === 'Instance.Validate') return { result: { OK: true } };
  if (method === 'Instance.DescribeInstances') return { result: { Descriptions: machines } };
  if (method !== 'Instance.Provision') return { error: { code: -32601, message: 'no such method' } };
  const ID = 'box-' + (machines.length + 1);
  writeFileSync(file, JSON.stringify([...machines, { ID, Tags: params.Spec.Tags }]));
  return existsSync(hang) ? new Promise(() => {}) : { result: { ID } };
};`;

const GROUP = {
  ID: 'boxes',
  Properties: { Allocation: { Size: 2 }, Instance: { Plugin: 'acme/box' }, Flavor: { Plugin: 'vanilla' } },
};

const folder = testFolder();
const PATIENT = { timeout: 80_000, interval: 100 };
let cli: BuiltCli;
let port = 0;
let running: ChildProcess | undefined;

let keyQuery = '';

beforeAll(async () => {
  cli = await builtCli();
  const probe = createServer().listen(0, '127.0.0.1');
  await once(probe, 'listening');
  port = Object(probe.address()).port;
  probe.close();
  await once(probe, 'close');
});

afterAll(async () => {
  await kill();
  cli.remove();
});

/** Resolves when it serves or has ended, with what it has written to standard error. */
const up = (...more: readonly string[]) => {
  const words = ['up', '--port', String(port), '--instance-plugin', 'acme/box=./box.mjs', ...more];
  const child = spawn(process.execPath, [cli.launcher, ...words], { cwd: folder });
  running = child;
  let stderr = '';
  child.stderr.on('data', (chunk) => {
    stderr += chunk;
  });
  return new Promise<{ code?: number | null; stderr: string }>((resolve) => {
    child.once('close', (code) => resolve({ code, stderr }));
    child.stdout.on('data', (chunk) => {
      const [, address] = /console at (\S+)/.exec(String(chunk)) ?? [];
      if (address === undefined) return;
      keyQuery = new URL(address).search;
      resolve({ stderr });
    });
  });
};

const kill = async (): Promise<void> => {
  if (running === undefined || running.exitCode !== null || running.signalCode !== null) return;
  const ended = once(running, 'exit');
  running.kill('SIGKILL');
  await ended;
};

const api = async (method: string, params: unknown) => {
  const body = JSON.stringify({ jsonrpc: '2.0', id: 1, method, params });
  const headers = { 'content-type': 'application/json' };
  const response = await fetch(`http://127.0.0.1:${port}/rpc${keyQuery}`, { method: 'POST', headers, body });
  const { result, error } = Object(await response.json());
  if (error) throw new Error(error.message);
  return result;
};

const machines = () => JSON.parse(readFileSync(join(folder, 'machines.json'), 'utf8'));

it('keeps the instances of a plugin across a kill during Provision, and --fresh names them', {
  timeout: 300_000,
}, async () => {
  writeFileSync(join(folder, 'box.mjs'), PLUGIN);
  writeFileSync(join(folder, 'machines.json'), '[]');
  writeFileSync(join(folder, 'hang'), '');
  await up();
  await api('Group.CommitGroup', { Spec: GROUP });
  await vi.waitFor(() => expect(machines()).toHaveLength(1), PATIENT);
  await kill();

  const inDoubt = await up('--fresh');
  expect(inDoubt.code).toBe(1);
  expect(inDoubt.stderr).toMatch(/would forget .*: the instance of order \S+ of group "boxes"\. /);

  writeFileSync(join(folder, 'box.mjs'), PLUGIN.replace('existsSync(hang)', 'false'));
  await up();
  const describe = () => api('Group.DescribeGroup', { ID: 'boxes' });
  await vi.waitFor(async () => expect(await describe()).toMatchObject({ Converged: true }), PATIENT);
  const { Instances } = await describe();
  expect(Instances.map(({ ProviderID }: { ProviderID: string }) => ProviderID).sort()).toEqual([
    'box-1',
    'box-2',
  ]);
  expect(machines()).toHaveLength(2);
  await kill();

  const refused = await up('--fresh');
  expect([refused.code, refused.stderr]).toEqual([1, expect.stringContaining('box-1 of acme/box')]);
  expect(existsSync(join(folder, '.holdfast', 'local-cloud', 'dynamodb.jsonl'))).toBe(true);

  const forgotten = await up('--fresh', '--forget-instances');
  expect(forgotten).toEqual({ stderr: expect.stringContaining('  box-2 of acme/box\n') });
  await expect(describe()).rejects.toThrow('is not being watched');
});
