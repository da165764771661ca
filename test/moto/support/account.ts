import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { CloudFormationClient, DescribeStacksCommand } from '@aws-sdk/client-cloudformation';
import { DescribeInstancesCommand, EC2Client } from '@aws-sdk/client-ec2';
import { GetObjectCommand, NoSuchKey, S3Client } from '@aws-sdk/client-s3';
import { expect } from 'vitest';
import { type MotoServer, REGION } from './moto-server.js';
import { type Ran, run } from './programs.js';

/** The tools of a user, in one checkout and one account. Each fails with what the tool said, unless it should. */
export interface Account {
  readonly checkout: string;
  /** `npx cdk bootstrap`, where there is no app that would be built for it. */
  bootstrap(): Promise<void>;
  /** `npx ARGS`. */
  npx(...args: readonly string[]): Promise<string>;
  /** The AWS CLI; @returns its standard output. */
  aws(...args: readonly string[]): Promise<string>;
  /** Whatever comes of it. */
  tryAws(...args: readonly string[]): Promise<Ran>;
  /** The Holdfast CLI on a stack. */
  holdfast(stack: string, ...args: readonly string[]): Promise<string>;
  tryHoldfast(stack: string, ...args: readonly string[]): Promise<Ran>;
  /** Running members of a group, by id. */
  members(stack: string, group: string): Promise<readonly string[]>;
  /** Instances that are not terminated, as EC2 has them: all, or those of a group. */
  instances(group?: string): Promise<readonly string[]>;
  /** An output of a stack. */
  output(stack: string, key: string): Promise<string>;
  /** Uploads a document into the config bucket. @returns what `results/` says, once it says something new. */
  upload(bucket: string, name: string, text: string): Promise<string>;
  /** Writes a file into the checkout. @returns its path. */
  write(name: string, text: string): string;
}

/** What `group describe --json` says, as far as stories ask. */
interface Described {
  readonly instances: readonly { readonly id: string; readonly state: string }[];
}

/** moto's own. */
const ACCOUNT = '123456789012';
/** Most looks start a CLI, which takes half a second of the processor from what is waited for. */
const AGAIN_MS = 5_000;

/** Asks until it holds; @throws what the last try threw. */
export async function eventually<T>(seconds: number, look: () => Promise<T>): Promise<T> {
  for (const end = Date.now() + seconds * 1000; ; ) {
    try {
      return await look();
    } catch (error) {
      if (Date.now() > end) throw error;
      await new Promise((resolve) => setTimeout(resolve, AGAIN_MS));
    }
  }
}

export function accountOn(server: MotoServer, checkout: string): Account {
  const { env } = server;
  const said = (what: string, ran: Ran): string => {
    if (ran.code !== 0) throw new Error(`${what}: ${ran.code}\n${ran.all.slice(-3000)}`);
    return ran.stdout.trim();
  };
  const tryAws: Account['tryAws'] = (...args) =>
    // The AWS CLI 1 sends SQS elsewhere unless told by the option.
    run('aws', ['--endpoint-url', env.AWS_ENDPOINT_URL ?? '', ...args], { cwd: checkout, env });
  const aws: Account['aws'] = async (...args) => said(`aws ${args.join(' ')}`, await tryAws(...args));
  const tryHoldfast: Account['tryHoldfast'] = (stack, ...args) =>
    run('node', [join(checkout, 'bin', 'holdfast.js'), '--stack', stack, '-q', ...args], {
      cwd: checkout,
      env,
    });
  const holdfast: Account['holdfast'] = async (stack, ...args) =>
    said(`holdfast ${args.join(' ')}`, await tryHoldfast(stack, ...args));
  // What is asked often goes by the SDK: the AWS CLI takes a second to start.
  const config = {
    endpoint: env.AWS_ENDPOINT_URL ?? '',
    region: REGION,
    credentials: { accessKeyId: 'test', secretAccessKey: 'test' },
  };
  const resultOf = async (Bucket: string, name: string): Promise<string> => {
    try {
      const s3 = new S3Client({ ...config, forcePathStyle: true });
      const { Body } = await s3.send(new GetObjectCommand({ Bucket, Key: `results/groups/${name}` }));
      return (await Body?.transformToString()) ?? '';
    } catch (error) {
      if (error instanceof NoSuchKey) return '';
      throw error;
    }
  };
  return {
    checkout,
    bootstrap: async () => {
      const words = [
        join(checkout, 'node_modules/aws-cdk/bin/cdk'),
        'bootstrap',
        `aws://${ACCOUNT}/${REGION}`,
      ];
      said('cdk bootstrap', await run(process.execPath, words, { cwd: server.folder, env }));
    },
    npx: async (...args) => said(`npx ${args.join(' ')}`, await run('npx', args, { cwd: checkout, env })),
    aws,
    tryAws,
    holdfast,
    tryHoldfast,
    members: async (stack, group) => {
      const view: Described = JSON.parse(await holdfast(stack, 'group', 'describe', group, '--json'));
      return view.instances.flatMap(({ id, state }) => (state === 'running' ? [id] : [])).sort();
    },
    instances: async (group) => {
      const asked = group === undefined ? {} : { Filters: [{ Name: 'tag:infrakit.group', Values: [group] }] };
      const { Reservations = [] } = await new EC2Client(config).send(new DescribeInstancesCommand(asked));
      return Reservations.flatMap(({ Instances = [] }) => Instances)
        .filter(({ State }) => State?.Name !== 'terminated')
        .map(({ InstanceId = '' }) => InstanceId);
    },
    output: async (StackName, key) => {
      const { Stacks } = await new CloudFormationClient(config).send(
        new DescribeStacksCommand({ StackName }),
      );
      return Stacks?.[0]?.Outputs?.find(({ OutputKey }) => OutputKey === key)?.OutputValue ?? '';
    },
    upload: async (bucket, name, text) => {
      const before = await resultOf(bucket, name);
      writeFileSync(join(checkout, name), text);
      await aws('s3', 'cp', name, `s3://${bucket}/groups/${name}`);
      return eventually(300, async () => {
        const now = await resultOf(bucket, name);
        expect(now).not.toBe(before);
        expect(now).not.toBe('');
        return now;
      });
    },
    write: (name, text) => {
      const path = join(checkout, name);
      writeFileSync(path, text);
      return path;
    },
  };
}
