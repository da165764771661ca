import { once } from 'node:events';
import { readdirSync, readFileSync } from 'node:fs';
import { type AddressInfo, connect } from 'node:net';
import { join } from 'node:path';
import fc from 'fast-check';
import { describe, expect, it, onTestFinished } from 'vitest';
import { serveMetrics } from '../../bin/commands/metrics.js';
import { consoleSite } from '../../lib/console/console-site.js';
import { CONSOLE_ACTION_PATH, CONSOLE_STREAM_PATH, TOKEN_HEADER } from '../../lib/console/protocol.js';
import { httpServer } from '../../lib/local/http-server.js';
import { s3EndpointForNodes } from '../../lib/local/real/bucket-endpoint.js';
import {
  type InstanceMetadata,
  metadataService,
  newRoleCredentials,
} from '../../lib/local/real/metadata-service.js';
import { parameterEndpointForNodes } from '../../lib/local/real/parameter-endpoint.js';
import { type JsonEndpoint, serveJsonEndpoints } from '../../lib/local/serve.js';
import { aTarget } from '../console/server/a-target.js';
import { testFolder } from '../support/test-folder.js';
import { thoroughly } from '../support/thorough.js';
import { aCloud } from './a-cloud.js';

type Headers = Readonly<Record<string, string>>;

interface Request {
  readonly method: string;
  readonly path: string;
  readonly headers?: Headers;
  readonly body?: string;
}

/** Writes to the socket, since an HTTP client would correct the request. Resolves to the status, or `undefined` without a response. */
const statusOf = (port: number, { method, path, headers, body = '' }: Request) =>
  new Promise<number | undefined>((resolve) => {
    const all = { host: `127.0.0.1:${port}`, 'content-length': body.length, ...headers };
    const lines = Object.entries(all).map(([name, value]) => `${name}: ${value}`);
    const socket = connect(port, '127.0.0.1');
    socket.write([`${method} ${path} HTTP/1.1`, ...lines, '', body].join('\r\n'), 'latin1');
    socket.once('data', (data) => {
      resolve(Number(data.toString().split(' ')[1]));
      socket.destroy();
    });
    socket.on('error', () => {}).on('close', () => resolve(undefined));
  });

const listen = async (listener: Parameters<typeof httpServer>[0]): Promise<number> => {
  const server = httpServer(listener).listen(0, '127.0.0.1');
  onTestFinished(() => void server.close().closeAllConnections());
  await once(server, 'listening');
  return (server.address() as AddressInfo).port;
};

describe('httpServer', () => {
  it('survives a listener that throws or rejects, before or after its headers', async () => {
    const port = await listen(({ url }, response) => {
      if (url === '/rejects') return Promise.reject(new Error('broken'));
      if (url === '/late') response.writeHead(200);
      throw new Error('broken');
    });
    const statuses = ['/throws', '/rejects', '/late', '//'].map((path) =>
      statusOf(port, { method: 'GET', path }),
    );
    expect(await Promise.all(statuses)).toEqual([500, 500, undefined, 400]);
  });

  it('sets no timer that could close a connection while its client sends the next request', async () => {
    const timeouts: Promise<number>[] = [];
    const port = await listen(({ socket }, response) => {
      timeouts.push(once(response, 'close').then(() => socket.timeout ?? 0));
      response.end();
    });
    await statusOf(port, { method: 'GET', path: '/' });
    expect(await Promise.all(timeouts)).toEqual([0]);
  });

  it('creates every HTTP server of the product', () => {
    const files = ['bin', 'lib']
      .flatMap((root) =>
        readdirSync(root, { recursive: true, encoding: 'utf8' }).map((file) => join(root, file)),
      )
      .filter(
        (file) => file.endsWith('.ts') && /createServer[^;]*from 'node:http/.test(readFileSync(file, 'utf8')),
      );
    expect(files).toEqual(['lib/local/http-server.ts']);
  });
});

/** A running server, its paths, and the headers with which a request gets past its authentication. */
interface Subject {
  readonly port: number;
  readonly paths: readonly string[];
  readonly headers?: Headers;
}

const withConsole = async (endpoints: Record<string, JsonEndpoint>, key?: string): Promise<Subject> => {
  const page = testFolder();
  const options = { target: aTarget({}), stack: 'local', version: '1', page: async () => page };
  const site = consoleSite({ ...options, where: 'local', ...(key && { key }) });
  const served = await serveJsonEndpoints(0, endpoints, site.handle);
  onTestFinished(() => {
    site.stop();
    return served.close();
  });
  const port = Number(new URL(served.url).port);
  return {
    port,
    paths: ['/rpc', '/?key=', CONSOLE_ACTION_PATH, `${CONSOLE_STREAM_PATH}?group=`],
    headers: { 'content-type': 'application/json', cookie: `holdfast-console-${port}=${key}` },
  };
};

const NODE: InstanceMetadata = {
  id: 'i-1',
  privateIp: '127.0.0.1',
  zone: 'eu-west-1a',
  imageId: 'ami-1',
  instanceType: 't3.small',
  instanceProfile: 'nodes',
  keys: newRoleCredentials(),
};

const signedFor = (service: string): Headers => ({
  authorization: `AWS4-HMAC-SHA256 Credential=${NODE.keys.accessKeyId}/20260101/eu-west-1/${service}/aws4_request, SignedHeaders=x-amz-security-token, Signature=${'0'.repeat(64)}`,
  'x-amz-security-token': NODE.keys.sessionToken,
});

const SUBJECTS: Readonly<Record<string, () => Promise<Subject>>> = {
  'holdfast up': () => withConsole({ rpc: async (body) => ({ body }) }),
  'holdfast console': () => withConsole({}, 'key'),
  'holdfast metrics': async () => {
    const stop = new AbortController();
    onTestFinished(() => stop.abort());
    const options = { port: 0, host: '127.0.0.1', read: async () => '', io: Object({ signal: stop.signal }) };
    const url = await new Promise<string>((onServing) => void serveMetrics({ ...options, onServing }));
    return { port: Number(new URL(url).port), paths: ['/metrics'] };
  },
  'the metadata service of real nodes': async () => {
    const port = await listen(metadataService(() => NODE));
    const token = await fetch(`http://127.0.0.1:${port}/latest/api/token`, {
      method: 'PUT',
      headers: { 'x-aws-ec2-metadata-token-ttl-seconds': '3600' },
    });
    const headers = { 'x-aws-ec2-metadata-token': await token.text() };
    return { port, paths: ['/latest/api/token', '/latest/meta-data/'], headers };
  },
  'the Parameter Store of real nodes': async () => {
    const { ssm } = (await aCloud()).clients('node');
    const port = await listen(parameterEndpointForNodes({ instanceAt: () => NODE, clientOf: () => ssm }));
    return { port, paths: [], headers: { ...signedFor('ssm'), 'x-amz-target': 'AmazonSSM.GetParameter' } };
  },
  'the S3 of real nodes': async () => {
    const { s3 } = (await aCloud()).clients('node');
    const port = await listen(s3EndpointForNodes({ instanceAt: () => NODE, clientOf: () => s3 }));
    return { port, paths: ['/bucket/key?uploadId='], headers: signedFor('s3') };
  },
};

const PIECES = [
  ...'/\\?#%:@[*; é',
  '..',
  '%00',
  'http://',
  'constructor',
  '__proto__',
  `${'x'.repeat(300)}.js`,
];
const METHODS = ['POST', 'PUT', 'HEAD', 'DELETE', 'OPTIONS', 'CONNECT', 'get'];
const HEADER_NAMES = [
  ...['host', 'origin', 'cookie', 'content-type', 'sec-fetch-site', 'expect', 'upgrade', 'connection'],
  ...[
    'transfer-encoding',
    'authorization',
    'x-amz-target',
    'x-aws-ec2-metadata-token-ttl-seconds',
    TOKEN_HEADER,
  ],
];
const oddText = fc.array(fc.constantFrom(...PIECES), { maxLength: 3 }).map((pieces) => pieces.join(''));
const headerValue = fc.oneof(oddText, fc.constantFrom('cross-site', '100-continue', 'upgrade', '-1'));

it.each(Object.entries(SUBJECTS))('%s answers any request without a server error', async (_, start) => {
  const { port, paths, headers } = await start();
  const request: fc.Arbitrary<Request> = fc.record({
    method: fc.oneof(fc.constantFrom('GET', 'POST'), fc.constantFrom(...METHODS)),
    path: fc.tuple(fc.constantFrom('', '/', ...paths), oddText).map((parts) => parts.join('')),
    headers: fc.dictionary(fc.constantFrom(...HEADER_NAMES), headerValue, { maxKeys: 2 }),
    body: fc.constantFrom('', '{}', 'null', '[', '{"Name":1}'),
  });
  const known = ['//', '/latest/meta-data/__proto__', `/${PIECES.at(-1)}`];
  await fc.assert(
    fc.asyncProperty(request, async (sent) => {
      const status = await statusOf(port, { ...sent, headers: { ...headers, ...sent.headers } });
      // Node closes the connection of a CONNECT without a response.
      if (sent.method !== 'CONNECT') expect(status).toBeLessThan(500);
    }),
    { seed: 7, numRuns: thoroughly(1_000, 80), examples: known.map((path) => [{ method: 'GET', path }]) },
  );
});
