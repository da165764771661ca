import { once } from 'node:events';
import { createServer, type Server } from 'node:http';
import {
  DeleteParameterCommand,
  GetParameterCommand,
  ParameterAlreadyExists,
  ParameterNotFound,
  PutParameterCommand,
  paginateGetParametersByPath,
  SSMClient,
} from '@aws-sdk/client-ssm';
import { afterEach, describe, expect, it } from 'vitest';
import {
  type InstanceMetadata,
  newRoleCredentials,
  type RoleCredentials,
  rotateCredentialsIfDue,
} from '../../../lib/local/real/metadata-service.js';
import { parameterEndpointForNodes } from '../../../lib/local/real/parameter-endpoint.js';
import { aCloud } from '../a-cloud.js';

const node = (keys: RoleCredentials): InstanceMetadata => ({
  id: 'i-1',
  privateIp: '127.0.0.1',
  zone: 'eu-west-1a',
  imageId: 'ami-1',
  instanceType: 't3.small',
  instanceProfile: 'arn:aws:iam::123456789012:instance-profile/shop-worker',
  keys,
});

describe('Parameter Store for nodes', () => {
  let server: Server | undefined;
  afterEach(() => server?.close());

  /** A real SDK client that talks to the endpoint over HTTP, with an instance's keys. */
  const talkTo = async (instance: InstanceMetadata, region = 'eu-west-1') => {
    const cloud = await aCloud({
      authorise: ({ principal, input }) =>
        principal === 'node/i-1' && Object(input).Name === '/secret'
          ? { denied: 'its role does not allow it' }
          : 'allow',
    });
    const listener = parameterEndpointForNodes({
      instanceAt: (address) => (address === instance.privateIp ? instance : undefined),
      clientOf: (id) => cloud.clients(`node/${id}`).ssm,
    });
    server = createServer(listener).listen(0, '127.0.0.1');
    await once(server, 'listening');
    const at = server.address();
    const port = typeof at === 'object' ? at?.port : undefined;
    const clientWith = ({ accessKeyId, secretAccessKey, sessionToken }: RoleCredentials) =>
      new SSMClient({
        endpoint: `http://127.0.0.1:${port}`,
        region,
        credentials: { accessKeyId, secretAccessKey, sessionToken },
        maxAttempts: 1,
      });
    return { cloud, clientWith };
  };

  it('answers the SDK as Systems Manager does', async () => {
    const keys = newRoleCredentials();
    const { clientWith } = await talkTo(node(keys));
    const client = clientWith(keys);
    const put = (Name: string, Value: string) =>
      client.send(new PutParameterCommand({ Name, Value, Type: 'String' }));
    await put('/shop/first', 'i-1');
    await put('/shop/managers/i-1', '10.0.1.20');
    await put('/shop/managers/i-2', '10.0.1.21');
    await put('/shop/managers/i-3', '10.0.1.22');
    await expect(put('/shop/first', 'i-2')).rejects.toBeInstanceOf(ParameterAlreadyExists);
    const { Parameter } = await client.send(new GetParameterCommand({ Name: '/shop/first' }));
    expect(Parameter).toMatchObject({ Name: '/shop/first', Value: 'i-1', Version: 1 });
    expect(Parameter?.LastModifiedDate).toBeInstanceOf(Date);
    const names: unknown[] = [];
    for await (const page of paginateGetParametersByPath({ client }, { Path: '/shop', Recursive: true })) {
      expect(page.NextToken ?? '+/=').toMatch(/^\+\/.*=$/);
      names.push(...(page.Parameters ?? []).map(({ Name }) => Name));
    }
    expect(names).toHaveLength(4);
    await client.send(new DeleteParameterCommand({ Name: '/shop/first' }));
    await expect(client.send(new GetParameterCommand({ Name: '/shop/first' }))).rejects.toBeInstanceOf(
      ParameterNotFound,
    );
  });

  it('denies what the role does not allow', async () => {
    const keys = newRoleCredentials();
    const { clientWith } = await talkTo(node(keys));
    await expect(clientWith(keys).send(new GetParameterCommand({ Name: '/secret' }))).rejects.toMatchObject({
      name: 'AccessDeniedException',
      $metadata: { httpStatusCode: 400 },
    });
  });

  it.each([
    [
      'of another instance',
      (keys: RoleCredentials) => ({ ...newRoleCredentials(), sessionToken: keys.sessionToken }),
    ],
    ['with another token', (keys: RoleCredentials) => ({ ...keys, sessionToken: 'x' })],
  ])('refuses credentials %s', async (_, change) => {
    const keys = newRoleCredentials();
    const { clientWith } = await talkTo(node(keys));
    await expect(
      clientWith(change(keys)).send(new GetParameterCommand({ Name: '/shop/first' })),
    ).rejects.toMatchObject({ name: 'UnrecognizedClientException' });
  });

  it.each([
    [119, true, 'ParameterNotFound'],
    [120, false, 'ParameterNotFound'],
    [419, false, 'ParameterNotFound'],
    [420, false, 'UnrecognizedClientException'],
  ])(
    'after %i s, still issues the first keys: %s, and answers them with %s',
    async (age, isCurrent, name) => {
      const keys = newRoleCredentials(0);
      const instance = [age - 1, age].reduce((it, at) => rotateCredentialsIfDue(it, at * 1000), node(keys));
      expect(instance.keys === keys).toBe(isCurrent);
      const { clientWith } = await talkTo(instance);
      await expect(clientWith(keys).send(new GetParameterCommand({ Name: '/none' }))).rejects.toMatchObject({
        name,
      });
    },
  );

  it('identifies callers by their address, and refuses a signature for another region', async () => {
    const keys = newRoleCredentials();
    const ask = async (instance: InstanceMetadata, region?: string) => {
      const { clientWith } = await talkTo(instance, region);
      await expect(
        clientWith(keys).send(new GetParameterCommand({ Name: '/shop/first' })),
      ).rejects.toMatchObject({ name: 'UnrecognizedClientException' });
      server?.close();
    };
    await ask({ ...node(keys), privateIp: '10.0.1.20' });
    await ask(node(keys), 'us-east-1');
  });
});
