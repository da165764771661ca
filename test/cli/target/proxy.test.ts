import { createHash } from 'node:crypto';
import { once } from 'node:events';
import { mkdirSync, writeFileSync } from 'node:fs';
import { createServer, type Server } from 'node:http';
import type { AddressInfo } from 'node:net';
import { join } from 'node:path';
import { DescribeSubnetsCommand } from '@aws-sdk/client-ec2';
import { GetAccountSettingsCommand } from '@aws-sdk/client-lambda';
import { afterEach, beforeEach, expect, it, onTestFinished, vi } from 'vitest';
import { accountOf } from '../../../bin/commands/account.js';
import { asgAccount } from '../../../bin/commands/asg-account.js';
import { accountClients } from '../../../lib/cli/doctor/account.js';
import { bypassesProxy } from '../../../lib/cli/target/proxy.js';
import { stackClients } from '../../../lib/cli/target/stack-target.js';
import { testFolder } from '../../support/test-folder.js';

async function listening(server: Server): Promise<string> {
  await once(server.listen(0, '127.0.0.1'), 'listening');
  onTestFinished(() => void server.close().closeAllConnections());
  return `127.0.0.1:${(server.address() as AddressInfo).port}`;
}

/** A proxy that refuses every tunnel. @returns the requests that it has seen. */
async function startProxy(): Promise<string[]> {
  const seen: string[] = [];
  const proxy = createServer().on('connect', ({ url, headers }, socket) => {
    seen.push(`${url} ${atob(headers['proxy-authorization']?.slice(6) ?? '')}`);
    socket.end('HTTP/1.1 407 Proxy Authentication Required\r\n\r\n');
  });
  const address = `ada:secret@${await listening(proxy)}`;
  for (const name of ['HTTPS_PROXY', 'HTTP_PROXY']) vi.stubEnv(name, address);
  return seen;
}

beforeEach(() => {
  for (const name of ['https_proxy', 'no_proxy', 'NO_PROXY']) vi.stubEnv(name, '');
  vi.stubEnv('AWS_ENDPOINT_URL', 'https://aws.invalid');
  vi.stubEnv('HOME', testFolder());
});
afterEach(() => vi.unstubAllEnvs());

const callStack = async (more = {}) =>
  (await stackClients({ kind: 'stack', stack: 'Shop', ...more })).lambda.send(
    new GetAccountSettingsCommand(),
  );

const callWithSso = () => {
  const folder = join(process.env.HOME ?? '', '.aws');
  mkdirSync(join(folder, 'sso/cache'), { recursive: true });
  writeFileSync(
    join(folder, 'config'),
    '[profile sso]\nsso_start_url=start\nsso_region=eu-west-1\nsso_account_id=1\nsso_role_name=a\n',
  );
  const token = JSON.stringify({ accessToken: 'test', expiresAt: '2100-01-01T00:00:00Z' });
  writeFileSync(join(folder, `sso/cache/${createHash('sha1').update('start').digest('hex')}.json`), token);
  return callStack({ profile: 'sso' });
};

it.each(
  Object.entries<() => Promise<unknown>>({
    '--stack': callStack,
    'a profile of IAM Identity Center': callWithSso,
    doctor: async () => (await accountClients({})).ec2.send(new DescribeSubnetsCommand()),
    'import asg': async () => (await asgAccount({ kind: 'aws' })).ec2.send(new DescribeSubnetsCommand()),
    'cloud import': () => accountOf({}, [{ Subnets: ['subnet-1'] }]),
  }),
)('sends the calls of %s to the proxy, and reports its refusal without the password', async (_, call) => {
  const seen = await startProxy();
  await expect(call()).rejects.toThrow(/the proxy 127.0.0.1:\d+ did not connect to aws.invalid \(HTTP 407\)/);
  expect(seen[0]).toBe('aws.invalid:443 ada:secret');
});

it('reaches the metadata service and a local endpoint directly', async () => {
  const seen = await startProxy();
  const paths: string[] = [];
  const credentials = {
    AccessKeyId: 'a',
    SecretAccessKey: 'b',
    Token: 'c',
    Expiration: '2100-01-01T00:00:00Z',
  };
  const mock = createServer(({ url = '' }, response) => {
    paths.push(url);
    response.end(/(?:token|credentials\/)$/.test(url) ? 'role' : JSON.stringify(credentials));
  });
  const url = `http://${await listening(mock)}`;
  for (const name of ['AWS_ENDPOINT_URL', 'AWS_EC2_METADATA_SERVICE_ENDPOINT']) vi.stubEnv(name, url);
  for (const name of [
    'AWS_ACCESS_KEY_ID',
    'AWS_EC2_METADATA_DISABLED',
    'AWS_CONTAINER_CREDENTIALS_RELATIVE_URI',
    'AWS_CONTAINER_CREDENTIALS_FULL_URI',
  ])
    vi.stubEnv(name, '');
  await callStack();
  expect(paths.join(' ')).toMatch(/security-credentials\/role .*account-settings/);
  expect(seen).toEqual([]);
});

it.each([
  ['', 'ec2.example.com', false],
  ['', 'localhost', true],
  ['*', 'ec2.example.com', true],
  ['a.invalid, example.com', 'ec2.example.com', true],
  ['.example.com', 'ec2.example.com', true],
  ['ample.com,example.com:80', 'ec2.example.com', false],
])('with NO_PROXY "%s", bypasses the proxy for %s: %s', (list, host, expected) => {
  vi.stubEnv('HTTPS_PROXY', 'http://proxy.invalid');
  vi.stubEnv('NO_PROXY', list);
  expect(bypassesProxy(host, 443)).toBe(expected);
});

it('refuses a proxy of another protocol', async () => {
  vi.stubEnv('HTTPS_PROXY', 'socks5://proxy.invalid');
  await expect(callStack()).rejects.toThrow('HTTPS_PROXY is not a URL such as');
});
