import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import type { DoctorFinding } from '../../../lib/cli/doctor/finding.js';
import type { Account } from './account.js';
import { type MotoServer, ROOT } from './moto-server.js';
import { run } from './programs.js';

const TRUSTS_EC2 = JSON.stringify({
  Version: '2012-10-17',
  Statement: [{ Effect: 'Allow', Principal: { Service: 'ec2.amazonaws.com' }, Action: 'sts:AssumeRole' }],
});

/** A role that may take these actions. The server holds calls to it when their access key is its name. */
export async function createRole({ aws }: Account, name: string, actions: readonly string[]): Promise<void> {
  await aws('iam', 'create-role', '--role-name', name, '--assume-role-policy-document', TRUSTS_EC2);
  if (actions.length === 0) return;
  const policy = { Version: '2012-10-17', Statement: [{ Effect: 'Allow', Action: actions, Resource: '*' }] };
  await aws(
    'iam',
    'put-role-policy',
    '--role-name',
    name,
    '--policy-name',
    'own',
    '--policy-document',
    JSON.stringify(policy),
  );
}

/** The permissions that docs/start/deploy.md lists for the doctor. */
export const documentedActions = (): readonly string[] =>
  (
    /## Check an account\n[\s\S]*?```text\n([^`]*)```/.exec(
      readFileSync(join(ROOT, 'docs/start/deploy.md'), 'utf8'),
    )?.[1] ?? ''
  )
    .trim()
    .split(/\s+/);

/** Runs the doctor as a role. Each line is `status subject: message`. */
export async function doctorAs(
  server: MotoServer,
  { checkout }: Account,
  role: string,
  ...args: readonly string[]
) {
  const { code, stdout, all } = await run(
    'node',
    [join(checkout, 'bin/holdfast.js'), 'doctor', '--json', ...args],
    {
      cwd: checkout,
      env: { ...server.env, AWS_ACCESS_KEY_ID: role },
    },
  );
  const { checks }: { readonly checks?: readonly DoctorFinding[] } = JSON.parse(stdout);
  if (checks === undefined) throw new Error(all);
  const lines = (check?: string) =>
    checks
      .filter((it) => (check ?? it.check) === it.check)
      .map(({ status, subject, message }) => `${status} ${subject}: ${message}`);
  return { code, lines };
}

/** A document of one group. */
export const groupDocument = (
  Size: number,
  launch: object,
  properties: object = {},
  flavor: object = {},
): string =>
  JSON.stringify({
    groups: {
      api: {
        Properties: {
          Allocation: { Size },
          Instance: {
            Plugin: 'aws/ec2-instance',
            Properties: {
              RunInstancesInput: { ImageId: 'ami-0abc', InstanceType: 't3.small', ...launch },
              ...properties,
            },
          },
          Flavor: { Plugin: 'vanilla', Properties: flavor },
        },
      },
    },
  });
