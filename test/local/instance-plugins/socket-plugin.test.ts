import { once } from 'node:events';
import { createServer } from 'node:http';
import { join } from 'node:path';
import { json } from 'node:stream/consumers';
import { expect, it, onTestFinished } from 'vitest';
import { NoSuchMethodError } from '../../../lib/core/spec/flavor-rpc.js';
import { instanceRpcResult } from '../../../lib/core/spec/instance-rpc.js';
import { socketPlugin } from '../../../lib/local/instance-plugins/socket-plugin.js';
import { testFolder } from '../../support/test-folder.js';

const socket = join(testFolder(), 'instance-file');

const call = async (method: string, more = {}) =>
  instanceRpcResult(
    'instance-file',
    (await socketPlugin({ name: 'sim/compute', socket, ...more })(
      { jsonrpc: '2.0', id: 1, method, params: {} },
      Object(),
    )) as never,
  );

it('reports that nothing was sent when no plugin is listening', async () => {
  await expect(call('Instance.Provision')).rejects.toMatchObject({
    kind: 'throttled',
    message: `nothing listens on ${socket} (ENOENT)`,
  });
});

it("posts each request as JSON, and reads InfraKit's results and errors", async () => {
  const seen: unknown[] = [];
  const server = createServer(async (request, response) => {
    const { method } = Object(await json(request));
    seen.push([request.method, request.url, request.headers['content-type']]);
    if (method === 'Instance.Destroy') return response.destroy();
    if (method === 'Instance.Provision')
      return response.end('{"jsonrpc":"2.0","result":{"Type":"","ID":"instance-1"},"id":1}\n');
    const error = { code: -32000, message: `rpc: can't find method "${method}"`, data: null };
    response.writeHead(400).end(JSON.stringify({ jsonrpc: '2.0', error, id: 1 }));
  }).listen(socket);
  onTestFinished(() => void server.close());
  await once(server, 'listening');

  expect(await call('Instance.Provision')).toEqual({ Type: '', ID: 'instance-1' });
  await expect(call('Instance.Capabilities')).rejects.toThrow(NoSuchMethodError);
  // The plugin may have acted, so this must not read as an error of the kind that promises the opposite.
  await expect(call('Instance.Destroy')).rejects.toMatchObject({
    name: 'Error',
    message: expect.stringContaining('v0.1.0 or later'),
  });
  expect(seen).toEqual(Array(3).fill(['POST', '/', 'application/json']));
});

it('sends a type only when it is given one, and names the option when the plugin refuses the type', async () => {
  const socket = join(testFolder(), 'simulator');
  const server = createServer(async (request, response) => {
    const { Type } = Object(await json(request)).params;
    const error = { code: -32000, message: `no-plugin:${Type}`, data: null };
    response.end(JSON.stringify(Type === 'compute' ? { result: { OK: true } } : { error }));
  }).listen(socket);
  onTestFinished(() => void server.close());
  await once(server, 'listening');

  expect(await call('Instance.Validate', { socket, type: 'compute' })).toEqual({ OK: true });
  await expect(call('Instance.Validate', { socket })).rejects.toThrow(
    'add --instance-plugin-type sim/compute=compute',
  );
  await expect(call('Instance.Provision', { socket, type: 'disk' })).rejects.toMatchObject({
    kind: 'refused',
    message: expect.stringContaining('"no-plugin:disk", so it has no such type'),
  });
});
