import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { pathToFileURL } from 'node:url';
import { build } from 'esbuild';
import { expect, it } from 'vitest';
import { lambdaCredentials } from '../../bin/build/lambda-credentials.js';
import { slimBundle, writeOutSchemaKeys } from '../../bin/build/slim-bundle.js';
import { testFolder } from '../support/test-folder.js';

/** Sends calls of several protocols to a wire that records them, and reads an answer of EC2. */
const PROBE = `
import { DescribeInstancesCommand, EC2Client, RunInstancesCommand } from '@aws-sdk/client-ec2';
import { PutObjectCommand, S3Client } from '@aws-sdk/client-s3';
import { SendMessageBatchCommand, SQSClient } from '@aws-sdk/client-sqs';
import { z } from 'zod';

const ANSWER = '<DescribeInstancesResponse><reservationSet><item><instancesSet><item><instanceId>i-1</instanceId>' +
  '<privateIpAddress>10.0.0.1</privateIpAddress><launchTime>2026-01-02T03:04:05.000Z</launchTime>' +
  '<tagSet><item><key>infrakit.group</key><value>web</value></item></tagSet>' +
  '<instanceState><code>16</code><name>running</name></instanceState></item></instancesSet></item></reservationSet></DescribeInstancesResponse>';

const asText = (body) => body instanceof Uint8Array ? new TextDecoder().decode(body) : String(body ?? '');

export async function probe() {
  const sent = [];
  const requestHandler = {
    handle: async ({ method, path, query, headers, body }) => {
      sent.push({ method, path, query, target: headers['x-amz-target'], type: headers['content-type'], body: asText(body) });
      const isEc2 = asText(body).includes('DescribeInstances');
      return { response: { statusCode: 200, headers: {}, reason: 'OK', body: new Blob([isEc2 ? ANSWER : asText(body).includes('Action=') ? '<R/>' : '{}']).stream() } };
    },
  };
  const config = { region: 'eu-west-1', credentials: { accessKeyId: 'a', secretAccessKey: 'b' }, requestHandler };
  const ec2 = new EC2Client(config);
  const seen = await ec2.send(new DescribeInstancesCommand({ Filters: [{ Name: 'tag:infrakit.group', Values: ['a', 'b'] }], MaxResults: 5 }));
  await ec2.send(new RunInstancesCommand({
    ImageId: 'ami-1', MinCount: 1, MaxCount: 2, ClientToken: 't', SecurityGroupIds: ['sg-1', 'sg-2'],
    BlockDeviceMappings: [{ DeviceName: '/dev/xvda', Ebs: { VolumeSize: 8, Encrypted: true } }],
    NetworkInterfaces: [{ DeviceIndex: 0, Groups: ['sg-3'], AssociatePublicIpAddress: true, Ipv6Addresses: [{ Ipv6Address: '::1' }] }],
    Placement: { AvailabilityZone: 'a', GroupName: 'g' }, IamInstanceProfile: { Arn: 'p' }, DryRun: false, PrivateIpAddress: '10.0.0.1',
    MetadataOptions: { HttpTokens: 'required' }, TagSpecifications: [{ ResourceType: 'instance', Tags: [{ Key: 'k', Value: 'v' }] }],
  }));
  await new S3Client(config).send(new PutObjectCommand({ Bucket: 'b', Key: 'results/a.json', Body: '{}', ContentType: 'application/json' }));
  await new SQSClient(config).send(new SendMessageBatchCommand({ QueueUrl: 'https://sqs.eu-west-1.amazonaws.com/123456789012/q', Entries: [{ Id: '1', MessageBody: 'web' }] }));
  return { sent, seen: seen.Reservations, issues: z.strictObject({ a: z.number() }).safeParse({ a: 'x' }).error?.issues };
}
`;

async function bundled(plugins: readonly (typeof slimBundle)[]) {
  const outfile = join(testFolder(), 'index.mjs');
  const { metafile } = await build({
    stdin: { contents: PROBE, resolveDir: process.cwd(), loader: 'ts' },
    bundle: true,
    format: 'esm',
    platform: 'node',
    target: 'node20.19',
    minify: true,
    mainFields: ['module', 'main'],
    metafile: true,
    outfile,
    plugins: [...plugins],
    banner: {
      js: "import { createRequire } from 'node:module'; const require = createRequire(import.meta.url);",
    },
  });
  const bytes = Object.values(metafile.outputs).reduce((sum, it) => sum + it.bytes, 0);
  const { probe } = await import(pathToFileURL(outfile).href);
  return { bytes, result: await probe() };
}

it('sends and parses exactly what the full SDK does, at less than half the size', async () => {
  const [whole, slim] = await Promise.all([bundled([]), bundled([slimBundle])]);
  expect(slim.result).toEqual(whole.result);
  expect(slim.result.sent).toHaveLength(4);
  expect(slim.result.sent[1].body).toContain('TagSpecification.1.Tag.1.Key=k');
  expect(slim.result.seen[0].Instances[0]).toMatchObject({
    InstanceId: 'i-1',
    Tags: [{ Key: 'infrakit.group', Value: 'web' }],
  });
  expect(slim.bytes).toBeLessThan(whole.bytes / 2);
});

it.each(['ssm', 'dynamodb', 'sqs', 'elastic-load-balancing-v2'])(
  'makes the same error classes as the client of %s',
  async (client) => {
    const errors = async (plugins: (typeof slimBundle)[]) => {
      const outfile = join(testFolder(), 'errors.mjs');
      const entryPoints = [`node_modules/@aws-sdk/client-${client}/dist-es/models/errors.js`];
      await build({
        entryPoints,
        outfile,
        plugins,
        bundle: true,
        format: 'esm',
        platform: 'node',
        mainFields: ['module'],
      });
      const given = new Proxy(
        { message: 'no', $metadata: {} },
        { get: (own, key) => Reflect.get(own, key) ?? String(key) },
      );
      const classes = Object.entries<{ shapeId?: string; new (given: object): Error }>(
        await import(pathToFileURL(outfile).href),
      );
      const made = classes.map(([key, Class]) => {
        const error = new Class(given);
        return { key, id: Class.shapeId, ...error, message: error.message, is: error instanceof Class };
      });
      return {
        made,
        factories: readFileSync(outfile, 'utf8').split('= /* @__PURE__ */ __errorClass(').length - 1,
      };
    };
    const [whole, slim] = [await errors([]), await errors([slimBundle])];
    expect(slim.made).toEqual(whole.made);
    expect(slim.factories).toBeGreaterThanOrEqual(whole.made.length - 1);
  },
);

it('fails on a key that is not a constant, rather than guess', () => {
  expect(
    writeOutSchemaKeys('const _a = "x";\nexport var A = [{ [_a]: 1, [_a]: [0, { [_a]: 2 }] }];', 'f'),
  ).toBe('const _a = "x";\nexport var A = [{ "x": 1, "x": [0, { "x": 2 }] }];');
  expect(() => writeOutSchemaKeys('export var A = [{ [other()]: 1, [_b]: 2 }];', 'schemas_0.js')).toThrow(
    'schemas_0.js: the key [_b]',
  );
});

it("reads a function's credentials from its environment, and omits the other providers", async () => {
  const outfile = join(testFolder(), 'index.mjs');
  const contents = `import { SQSClient } from '@aws-sdk/client-sqs';
export const credentials = () => new SQSClient({ region: 'eu-west-1' }).config.credentials();`;
  const { metafile } = await build({
    stdin: { contents, resolveDir: process.cwd() },
    bundle: true,
    format: 'esm',
    platform: 'node',
    mainFields: ['module', 'main'],
    metafile: true,
    outfile,
    plugins: [lambdaCredentials],
    banner: {
      js: "import { createRequire } from 'node:module'; const require = createRequire(import.meta.url);",
    },
  });
  const { credentials } = await import(pathToFileURL(outfile).href);
  expect(await credentials()).toMatchObject({ accessKeyId: process.env.AWS_ACCESS_KEY_ID });
  expect(Object.keys(metafile.inputs).filter((file) => /credential-provider-(?!env)/.test(file))).toEqual([
    expect.stringMatching(/credential-provider-node.dist-es.index\.js$/),
  ]);
});
