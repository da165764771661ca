import { once } from 'node:events';
import { createServer } from 'node:http';
import { Agent } from 'node:https';
import { type AddressInfo, connect, type Socket } from 'node:net';
import { DescribeSubnetsCommand } from '@aws-sdk/client-ec2';
import { InvokeCommand } from '@aws-sdk/client-lambda';
import { expect, it, onTestFinished, vi } from 'vitest';
import { awsClients } from '../../lib/aws/clients.js';
import { groupApiClient } from '../../lib/aws/lambda/group-api-caller.js';
import { stsCallerVerifier } from '../../lib/aws/sts-callers.js';

/** A service whose connections can be purged as Lambda purges them: a client notices only when it uses one again. */
const startService = async (body: string) => {
  const opened: Socket[] = [];
  let purged: readonly Socket[] = [];
  const server = createServer(({ socket }, response) =>
    purged.includes(socket) ? socket.resetAndDestroy() : response.end(body),
  ).on('connection', (socket) => opened.push(socket));
  await once(server.listen(0, '127.0.0.1'), 'listening');
  const { port } = server.address() as AddressInfo;
  // The clients pool their connections as on AWS, but skip TLS, for which the service has no certificate.
  const plain = vi
    .spyOn(Object(Agent.prototype), 'createConnection')
    .mockImplementation(() => connect(port, '127.0.0.1'));
  vi.stubEnv('AWS_ENDPOINT_URL', `https://127.0.0.1:${port}`);
  vi.useFakeTimers({ toFake: ['Date'] });
  onTestFinished(() => {
    plain.mockRestore();
    vi.unstubAllEnvs().useRealTimers();
    server.close().closeAllConnections();
  });
  const purge = () => {
    purged = [...opened];
  };
  return { port, opened, purge };
};

it.each([
  ['the functions', () => awsClients(process.env).lambda],
  ['the custom resource', groupApiClient],
])('the Lambda client of %s, which never retries, survives a purged connection', async (_, create) => {
  const { purge } = await startService('{}');
  const client = create();
  const invoke = () => client.send(new InvokeCommand({ FunctionName: 'reconcile' }));
  await invoke();
  purge();
  expect((await invoke()).StatusCode).toBe(200);
});

it('a client reuses its connections while it is busy, and survives more purged ones than it has attempts', async () => {
  const { purge, opened } = await startService('<Response><subnetSet/></Response>');
  const { ec2 } = awsClients(process.env);
  const read = () => ec2.send(new DescribeSubnetsCommand({}));
  await Promise.all([read(), read(), read()]);
  await read();
  expect(opened).toHaveLength(3);
  purge();
  vi.setSystemTime(Date.now() + 600_000);
  expect((await read()).$metadata.attempts).toBe(1);
});

it('callers are verified after the connections to STS were purged', async () => {
  const arn = 'arn:aws:iam::123456789012:user/alice';
  const { purge, port } = await startService(`<Arn>${arn}</Arn>`);
  const callers = stsCallerVerifier({
    endpoint: new URL(`http://127.0.0.1:${port}`),
    fetch,
    clock: { now: () => 0 },
    log: { info: () => {}, warn: () => {}, error: () => {} },
  });
  for (let call = 0; call < 3; call += 1) {
    expect(await callers.prove({ Credential: 'c', Date: 'd', Signature: 's' }, 'digest')).toBe(arn);
    purge();
  }
});
