import { appendFileSync, copyFileSync, readdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { InvokeCommand, LambdaClient } from '@aws-sdk/client-lambda';
import { afterAll, expect } from 'vitest';
import { buildModuleFiles } from '../../../bin/build/build-module-files.js';
import type { ApiMethod, ApiParams, ApiResult } from '../../../lib/app/api-types.js';
import { LATEST_RELEASE } from '../../released/releases.js';
import { type Account, accountOn, eventually } from '../support/account.js';
import { REGION } from '../support/moto-server.js';
import { releasedStack } from '../support/released-stack.js';
import { deployAsDocumented } from '../support/without-cdk.js';
import { createProject, describeWithTerraform, type Project } from './project.js';

const AMAZON_LINUX = 'resolve:ssm:/aws/service/ami-amazon-linux-latest/al2023-ami-kernel-default-x86_64';
/** CloudFormation would change this text if it saw it unescaped. */
const TEXT = 'echo "Grüße 🙂 \\ü {{resolve:ssm:secret}}"';

const properties = (Size: number, more: object = {}, launch: object = {}, Tags = {}) => ({
  Allocation: { Size },
  Instance: {
    Plugin: 'aws/ec2-instance',
    Properties: { RunInstancesInput: { ImageId: AMAZON_LINUX, InstanceType: 't3.micro', ...launch }, Tags },
  },
  Flavor: { Plugin: 'vanilla', Properties: { Init: ['#!/bin/sh', TEXT] } },
  ...more,
});

/** The first two differ only in characters that a stack's name cannot hold. */
const [WEB, FREED, SCALING] = ['web_a.b', 'web.a_b', 's'.repeat(128)];

for (const program of ['tofu', 'terraform'])
  describeWithTerraform(`the modules, run by ${program}`, (step, server) => {
    let account: Account;
    let project: Project;
    let stopProvider: (() => void) | undefined;
    let images: string[];
    const groups: Record<string, { properties: object; on_delete?: string }> = {
      [WEB]: { properties: properties(1) },
      [FREED]: { properties: properties(1) },
      [SCALING]: { properties: properties(0, { Scaling: { Min: 0, Max: 3 } }) },
      fresh: { properties: properties(1, { Refresh: '7d' }, { ImageId: 'resolve:ssm:/images/web' }) },
    };
    const variables = { allow_destroy: false, roles: [] as string[] };
    afterAll(() => stopProvider?.());

    /** @param changed replaces groups for this command only. */
    const command = (words: string, code = 0, changed: typeof groups = {}) => {
      const all = { ...variables, groups: { ...groups, ...changed } };
      writeFileSync(join(project.folder, 'terraform.tfvars.json'), JSON.stringify(all));
      return project.sh(`${program} ${words}`, code);
    };
    const expectEmptyPlan = () => command('plan -detailed-exitcode');
    const api = async <M extends ApiMethod>(method: M, params: ApiParams<M>): Promise<ApiResult<M>> => {
      const credentials = { accessKeyId: 'test', secretAccessKey: 'test' };
      const lambda = new LambdaClient({
        endpoint: String(server().env.AWS_ENDPOINT_URL),
        region: REGION,
        credentials,
      });
      const { Payload } = await lambda.send(
        new InvokeCommand({
          FunctionName: await account.output('Holdfast', 'GroupApiCommitAlias'),
          Payload: JSON.stringify({ jsonrpc: '2.0', id: 1, method, params }),
        }),
      );
      const { result, error } = JSON.parse(Payload?.transformToString() ?? '');
      expect(error).toBeUndefined();
      return result;
    };
    const until = (ID: string, wanted: object = { Converged: true }) =>
      eventually(600, async () => expect(await api('Group.DescribeGroup', { ID })).toMatchObject(wanted));
    const query = async (path: string, ...args: string[]) =>
      (await account.aws(...args, '--query', path, '--output', 'text')).split(/\s+/);
    const publishImage = (image = '') =>
      account.aws(
        'ssm',
        'put-parameter',
        '--name',
        '/images/web',
        '--type',
        'String',
        '--overwrite',
        '--value',
        image,
      );

    step('upgrade a released stack, take over a watched and a freed group, and create others', async () => {
      project = createProject(server());
      account = accountOn(server(), project.folder);
      await account.aws('s3', 'mb', 's3://code-of-ours');
      await deployAsDocumented(
        account,
        await releasedStack(LATEST_RELEASE, join(server().folder, 'released')),
        'Holdfast',
      );
      for (const ID of [WEB, FREED])
        await api('Group.CommitGroup', { Spec: { ID, Properties: properties(1) } });
      images = await query(
        'Images[].ImageId',
        'ec2',
        'describe-images',
        '--filters',
        'Name=name,Values=amzn2-ami-*-x86_64-gp2',
      );
      await publishImage(images[0]);
      stopProvider = await project.shareProvider();
      copyFileSync(new URL('events.tf', import.meta.url), join(project.folder, 'main.tf'));
      await project.sh(
        'mkdir -p node_modules/holdfast; tar -xzf holdfast-*.tgz --strip-components=1 -C node_modules/holdfast',
      );
      await command('init');
      for (const ID of [WEB, FREED]) await until(ID);
      await api('Group.Unwatch', { ID: FREED });
      await until(FREED, { Watch: 'free' });
      const before = await account.instances();

      await command('apply');
      expect(
        (await api('Group.List', {})).Groups.map((it) => [it.Watch, it.Healthy === it.Declared]),
      ).toEqual(Array(4).fill(['watched', true]));
      expect(await account.instances()).toEqual([...before, expect.any(String)]);
      await expectEmptyPlan();
    });

    step('give each group a valid stack, and keep its text', async () => {
      const names = await query('Stacks[1:].StackName', 'cloudformation', 'describe-stacks');
      // A control plane's name may be 67 characters longer than this one, and a stack's name has up to 128.
      expect(names).toEqual(Array(4).fill(expect.stringMatching(/^Holdfast-group-[A-Za-z0-9-]{1,46}$/)));
      const template = await account.aws('cloudformation', 'get-template', '--stack-name', names[0] ?? '');
      expect(JSON.stringify(JSON.parse(template))).not.toMatch(/[^ -~]|\{\{resolve:/);
      expect((await api('Group.Inspect', { ID: 'fresh' })).Spec.Properties).toEqual(groups.fresh?.properties);
    });

    step(
      'fail the plan for a misspelt key, a destroy that is not allowed, and a shrink beyond the budget',
      async () => {
        await api('Group.SetSize', { ID: WEB, Size: 2 });
        await until(WEB);
        const output = await command('plan', 1, {
          [WEB]: { properties: properties(0) },
          fresh: { properties: properties(1, { Protekt: true }) },
        });
        expect(output).toContain('groups.fresh.Properties.Protekt: unknown key');
        expect(
          await command('plan', 1, { [FREED]: { properties: properties(1), on_delete: 'destroy' } }),
        ).toContain('Set its allow_destroy = true');
        expect(output).toContain(
          'Add Allow = ["shrink"] to its properties, or shrink it in steps. Terminating 2 instances',
        );
        await command('plan', 0, { [WEB]: { properties: properties(0, { Allow: ['shrink'] }) } });
      },
    );

    step('revert an unwatch, and a manual size only without Scaling', async () => {
      await api('Group.SetSize', { ID: SCALING, Size: 1 });
      await api('Group.Unwatch', { ID: FREED });
      await until(FREED, { Watch: 'free' });
      const plan = await command('plan -out saved');
      expect(plan).toContain('Terminating 1 instance');
      await command('apply saved');
      // The same drift again has the same plan.
      await api('Group.SetSize', { ID: WEB, Size: 2 });
      await until(WEB);
      expect(await command('apply')).toContain('Terminating 1 instance');
      expect(await api('Group.Size', { ID: WEB })).toMatchObject({ Size: 1 });
      expect(await api('Group.DescribeGroup', { ID: FREED })).toMatchObject({ Watch: 'watched' });
      expect(await api('Group.Size', { ID: SCALING })).toMatchObject({ Size: 1 });
    });

    step('plan nothing after a restart and a Refresh', async () => {
      await api('Group.Restart', { ID: WEB });
      await publishImage(images[1]);
      // A week passes for this group.
      const [table = ''] = await query('TableNames', 'dynamodb', 'list-tables');
      await account.aws(
        ...[
          'dynamodb',
          'update-item',
          '--table-name',
          table,
          '--key',
          '{"pk":{"S":"GROUP#fresh"},"sk":{"S":"GROUP"}}',
        ],
        ...[
          '--update-expression',
          'SET lookedUp.#at = :never',
          '--expression-attribute-names',
          '{"#at":"at"}',
        ],
        ...['--expression-attribute-values', '{":never":{"N":"0"}}'],
      );
      await api('Group.DescribeGroup', { ID: 'fresh', Fresh: true });
      await until('fresh', { Revision: 2, Converged: true });
      await until(WEB);
      await expectEmptyPlan();
    });

    step('fail the apply with the rollout, roll back, and plan the change again', async () => {
      const broken = {
        [WEB]: {
          properties: properties(
            1,
            { Updating: { HealthTimeout: '30s' } },
            {},
            { 'moto:checks': 'impaired' },
          ),
        },
      };
      expect(await command('apply', 1, broken)).toMatch(
        /UPDATE_ROLLBACK_COMPLETE.*the update of group "web_a.b" from revision \d+ to \d+ failed/,
      );
      expect((await api('Group.Inspect', { ID: WEB })).Spec.Properties).toEqual(properties(1));
      expect(await command('plan -detailed-exitcode', 2, broken)).toContain('rolling update');
      await expectEmptyPlan();
    });

    step('add a role and a group that uses it in one apply', async () => {
      variables.roles = ['app'];
      groups.app = { properties: properties(1, {}, { IamInstanceProfile: { Name: 'app' } }) };
      await command('apply');
      expect(await account.instances('app')).toHaveLength(1);
    });

    step('keep the old code while an upgrade fails, and touch no group when it succeeds', async () => {
      const dist = join(project.folder, 'node_modules/holdfast/dist');
      const files = () => readdirSync(join(dist, 'terraform')).map((it) => `holdfast-code/Holdfast/${it}`);
      const uploaded = () =>
        query(
          'Contents[].Key',
          's3api',
          'list-objects-v2',
          '--bucket',
          'code-of-ours',
          '--prefix',
          'holdfast-code/',
        );
      const [oldFiles, instances] = [files(), await account.instances()];
      appendFileSync(join(dist, 'lambdas/reconcile/index.mjs'), '\n// The next release.\n');
      const template = JSON.parse(readFileSync(join(dist, 'holdfast.template.json'), 'utf8'));
      template.Resources.Broken = { Type: 'No::Such::Type' };
      writeFileSync(join(dist, 'broken.json'), JSON.stringify(template));
      buildModuleFiles(join(dist, 'broken.json'), join(dist, 'terraform'));
      expect(await command('apply', 1)).toContain('UPDATE_ROLLBACK_COMPLETE');
      expect(await uploaded()).toEqual(expect.arrayContaining(oldFiles));
      expect(await command('plan -detailed-exitcode', 2)).toContain(
        'module.holdfast.aws_cloudformation_stack.this will be updated',
      );

      buildModuleFiles(join(dist, 'holdfast.template.json'), join(dist, 'terraform'));
      expect(await command('apply')).not.toMatch(/module\.group\S+ (Modifying|Destroying)/);
      expect(await uploaded()).toEqual(files());
      expect(await account.instances()).toEqual(instances);
      await expectEmptyPlan();
    });

    step('free groups by default, and destroy only those that ask for it and are not protected', async () => {
      variables.allow_destroy = true;
      groups[WEB] = { properties: properties(1, { Protect: true }), on_delete: 'destroy' };
      groups[FREED] = { properties: properties(1), on_delete: 'destroy' };
      await command('apply');
      expect(await command('destroy', 1)).toContain('group "web_a.b" is protected');
      expect(await account.instances(WEB)).toHaveLength(1);
      expect(await account.instances(FREED)).toEqual([]);
      expect(await account.instances('app')).toHaveLength(1);
      await until('app', { Watch: 'free' });
    });

    step('make no call that IAM would deny', async () => {
      expect(await server().seen('denied')).toEqual([]);
      expect(await server().seen('mistakes')).toEqual([]);
    });
  });
