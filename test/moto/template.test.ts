import { execFileSync } from 'node:child_process';
import { readFileSync, statSync } from 'node:fs';
import { expect } from 'vitest';
import { type Account, accountOn } from './support/account.js';
import { describeOnMoto } from './support/describe-on-moto.js';
import { createRole, doctorAs, documentedActions, groupDocument } from './support/doctor.js';
import { deployAsDocumented } from './support/without-cdk.js';

describeOnMoto('the template, in an account without the CDK', (step, server) => {
  let account: Account;

  step('is packaged and deployed by the AWS CLI, under any name', async () => {
    account = accountOn(server(), server().checkout('checkout'));
    await account.npx('tsx', 'test/moto/support/build-template.ts');
    await account.aws('s3', 'mb', 's3://code-of-ours');
    const uploaded = await deployAsDocumented(account, 'dist/holdfast.template.json', 'Plain');
    expect(statSync(uploaded).size).toBeLessThan(1_000_000);
    expect(await account.output('Plain', 'StackTag')).toBe('Plain');
  });

  step('manages the instances of a group', async () => {
    await account.holdfast('Plain', 'group', 'commit', 'examples/aws-quickstart.yaml');
    expect(await account.holdfast('Plain', 'group', 'wait', 'web', '--timeout', '600s')).toContain(
      '2 unchecked',
    );
    expect(await server().seen('denied')).toEqual([]);
  });

  step("gives its specs to the restore runbook's commands", async () => {
    const [table = ''] = JSON.parse(
      await account.aws('dynamodb', 'list-tables', '--output', 'json'),
    ).TableNames;
    const backup = await account.aws(
      'dynamodb',
      'create-backup',
      '--table-name',
      table,
      '--backup-name',
      'last',
      '--output',
      'json',
    );
    const values: Record<string, string> = {
      TABLE: 'Empty',
      ARN: JSON.parse(backup).BackupDetails.BackupArn,
    };
    const runbooks = readFileSync(new URL('../../docs/reference/runbooks.md', import.meta.url), 'utf8');
    for (const [, line = '', file] of runbooks.matchAll(/^aws (dynamodb .*?)(?: > (.*))?$/gm)) {
      const output = await account.aws(...line.split(' ').map((word) => values[word] ?? word));
      if (file !== undefined)
        execFileSync(process.execPath, ['examples/restore/specs.mjs', account.write(file, output), 'specs'], {
          cwd: account.checkout,
        });
    }
    expect(await account.holdfast('Plain', 'group', 'commit', 'specs', '--pretend')).toContain('Noop');
  });

  step('holds its name against another control plane', async () => {
    await expect(
      account.aws('logs', 'create-log-group', '--log-group-name', '/holdfast/control-plane/Plain'),
    ).rejects.toThrow('ResourceAlreadyExists');
  });

  step('is checked by the doctor, with the roles and keys that it may use', async () => {
    await createRole(account, 'doctor', [...documentedActions(), 'lambda:InvokeFunction']);
    const doctor = async (launch: object) => {
      const file = account.write(
        'api.json',
        groupDocument(0, launch, {}, { HealthCheck: { Command: 'true' } }),
      );
      return (await doctorAs(server(), account, 'doctor', file, '--stack', 'Plain')).lines;
    };
    const text = ['--output', 'text'];
    const own = await account.aws(
      'iam',
      'list-instance-profiles',
      '--query',
      'InstanceProfiles[0].Arn',
      ...text,
    );
    const well = await doctor({ IamInstanceProfile: { Arn: own } });
    expect(well('stack')).toEqual(['ok stack Plain: is CREATE_COMPLETE; groups: 1']);
    expect(well('alarms').join()).toMatch(/^warning .*no confirmed subscription.* arn:aws:sns:/);
    const [, subscribe = ''] = /: aws (.*)YOUR-ADDRESS/.exec(well('alarms').join()) ?? [];
    await account.aws(...`${subscribe}ada@example.com`.split(' '));
    expect(well('bootstrap')).toEqual([]);
    // The two that run are the group's own, and its rolling update adds a third.
    expect(well('vcpus').join()).toMatch(/^warning .*the quota is 5; the groups need 4, and up to 6/);
    expect(well('node-role').join()).toMatch(/^ok .*the control plane may pass it/);

    await createRole(account, 'foreign', ['ssm:*', 'ssmmessages:*']);
    await account.aws('iam', 'create-instance-profile', '--instance-profile-name', 'foreign');
    await account.aws(
      'iam',
      'add-role-to-instance-profile',
      '--instance-profile-name',
      'foreign',
      '--role-name',
      'foreign',
    );
    const key = await account.aws('kms', 'create-key', '--query', 'KeyMetadata.Arn', ...text);
    await account.aws('ec2', 'modify-ebs-default-kms-key-id', '--kms-key-id', key);
    await account.aws('ec2', 'enable-ebs-encryption-by-default');
    const ill = await doctor({ IamInstanceProfile: { Name: 'foreign' } });
    expect(ill('alarms')).toEqual(['ok alarm topic: confirmed subscriptions: 1']);
    expect(ill('node-role').join()).toMatch(/^failed foreign \(api\): .*add it to nodeRoles/);
    expect(ill('volume-key').join()).toMatch(/^failed .*\(web, api\): .* to volumeKeys/);
    expect(await server().seen('denied')).toEqual([]);
  });
});
