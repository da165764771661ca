import { once } from 'node:events';
import { createServer, type ServerResponse } from 'node:http';
import type { AddressInfo } from 'node:net';
import { GetParametersCommand, SSMClient } from '@aws-sdk/client-ssm';
import { expect, it, onTestFinished } from 'vitest';
import { awsClientConfig } from '../../lib/aws/client-config.js';
import { ssmNodeShell } from '../../lib/aws/ssm-node-shell.js';
import { UnansweredError } from '../../lib/core/base/errors.js';
import { instanceId } from '../../lib/core/base/ids.js';

/** A client with two attempts, whose service never finishes a response. */
const clientOf = async (begin: (response: ServerResponse) => void) => {
  const server = createServer((_, response) => begin(response));
  await once(server.listen(0, '127.0.0.1'), 'listening');
  onTestFinished(() => server.close().closeAllConnections());
  return new SSMClient({
    ...awsClientConfig({ AWS_REGION: 'eu-west-1' }, { connectMs: 5_000, answerMs: 150, attempts: 2 }),
    endpoint: `http://127.0.0.1:${(server.address() as AddressInfo).port}`,
  });
};

it('times out and retries a response that stalls after its headers', async () => {
  const client = await clientOf((response) => response.writeHead(200, { 'content-length': 100 }).write('{'));
  await expect(client.send(new GetParametersCommand({ Names: ['a'] }))).rejects.toMatchObject({
    name: 'TimeoutError',
    $metadata: { attempts: 2 },
  });
});

it.each([
  ['stop', 1],
  ['look', 2],
])('gives the document %s %i attempts when its call times out', async (document, attempts) => {
  const shell = ssmNodeShell(await clientOf(() => {}), {}, { clock: Date, expires: (it) => it === 'stop' });
  const started = shell.start([instanceId('i-1')], { document, parameters: {}, timeoutSeconds: 30 });
  await expect(started).rejects.toThrow(UnansweredError);
  await expect(started).rejects.toMatchObject({ cause: { $metadata: { attempts } } });
});
