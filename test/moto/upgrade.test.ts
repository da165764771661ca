import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect } from 'vitest';
import { LATEST_RELEASE } from '../released/releases.js';
import { type Account, accountOn, eventually } from './support/account.js';
import { describeOnMoto } from './support/describe-on-moto.js';
import { apiDocument, type Network } from './support/documents.js';
import { makeNetwork } from './support/network.js';
import { releasedStack } from './support/released-stack.js';
import { rolesTemplate, STATEFUL_SIZES, statefulDocument } from './support/stateful-groups.js';
import { deployAsDocumented } from './support/without-cdk.js';

const STACK = 'Holdfast';
const TEMPLATE = 'dist/holdfast.template.json';
const SIZES: Readonly<Record<string, number>> = { api: 3, ...STATEFUL_SIZES };
const GROUPS = Object.keys(SIZES);

/**
 * CloudFormation restores a role before its function, and waits for no invocation. So this release's pass can run under the previous
 * release's policies, which lack these two actions. `test/scenario/way-back.slow.test.ts` follows such a denial for longer.
 */
const SNAPSHOT_DENIAL =
  /^\S+ReconcileHandlerRole\S+ is not authorized to perform: ec2:(?:Create|Describe)Snapshots /;
/** The timeout of the function that runs a pass. */
const LONGEST_PASS_MS = 60_000;

describeOnMoto('an upgrade from the previous release, its rollback, and a downgrade', (step, server) => {
  let account: Account;
  let network: Network;
  let before: string;
  let roles: string;
  /** The instances that must exist, and the volume at each pet's address. */
  let instances: readonly string[];
  let volumes: Readonly<Record<string, string>>;
  /** The periods in which CloudFormation has restored the previous release. */
  const restorations: { readonly from: number; readonly to: number }[] = [];

  const deploy = (template: string) =>
    deployAsDocumented(account, template, STACK, [`NodeRoleArns=${roles}`]);
  const query = async (expression: string, ...words: readonly string[]) =>
    JSON.parse(await account.aws(...words, '--query', expression, '--output', 'json'));
  const healthy = () => account.holdfast(STACK, 'group', 'wait', ...GROUPS, '--timeout', '600s');
  const upload = async (name: string, text: string) =>
    account.upload(await account.output(STACK, 'ConfigBucket'), name, text);
  const cattle = (word: string) => apiDocument({ ...network, subnets: network.subnets.slice(1) }, 3, word);
  const attachedVolumes = async (): Promise<Readonly<Record<string, string>>> => {
    const pairs =
      "[PrivateIpAddress, BlockDeviceMappings[?starts_with(DeviceName, '/dev/sd') && DeviceName != '/dev/sda1'].Ebs.VolumeId | [0]]";
    const running = `Reservations[].Instances[] | [?State.Name == 'running'].${pairs}`;
    const found: [string, string | null][] = await query(running, 'ec2', 'describe-instances');
    return Object.fromEntries(
      found.flatMap(([address, volume]) => (volume === null ? [] : [[address, volume]])),
    );
  };
  const expectUntouched = async () => {
    await healthy();
    expect(await account.instances()).toEqual(instances);
  };
  /** Waits until these instances, and no others, have been replaced. */
  const expectReplaced = async (victims: readonly string[]) => {
    await eventually(600, async () => {
      const now = await account.instances();
      expect(now.filter((id) => victims.includes(id))).toEqual([]);
      expect(now).toHaveLength(instances.length);
    });
    await healthy();
    const now = await account.instances();
    expect(now.filter((id) => instances.includes(id))).toEqual(
      instances.filter((id) => !victims.includes(id)),
    );
    for (const [group, size] of Object.entries(SIZES))
      expect(await account.instances(group), group).toHaveLength(size);
    expect(await attachedVolumes()).toEqual(volumes);
    instances = now;
  };
  /** Terminates the oldest instance of each group, so that each release repairs what the other has launched. */
  const repairs = async () => {
    const victims = await Promise.all(GROUPS.map(async (group) => (await account.instances(group))[0] ?? ''));
    await account.aws('ec2', 'terminate-instances', '--instance-ids', ...victims);
    await expectReplaced(victims);
  };
  const rolls = async (word: string) => {
    const old = await account.instances('api');
    expect(await upload('api.json', cattle(word))).toContain('rolling update');
    await expectReplaced(old);
  };
  const snapshots = (): Promise<readonly string[]> =>
    query(
      'Snapshots[].SnapshotId',
      'ec2',
      'describe-snapshots',
      '--filters',
      `Name=volume-id,Values=${volumes['10.0.1.130']}`,
    );

  step('the previous release manages cattle, a swarm, etcd, PostgreSQL and a server', async () => {
    account = accountOn(server(), server().checkout('checkout'));
    await account.aws('s3', 'mb', 's3://code-of-ours');
    const ofRoles = [
      '--template-file',
      account.write('roles.json', rolesTemplate(STACK)),
      '--stack-name',
      'Roles',
    ];
    await account.aws('cloudformation', 'deploy', ...ofRoles, '--capabilities', 'CAPABILITY_NAMED_IAM');
    roles = await account.output('Roles', 'RoleArns');
    before = await releasedStack(LATEST_RELEASE, join(server().folder, 'released'));
    await deploy(before);
    network = await makeNetwork(account);
    expect(await upload('stateful.json', statefulDocument(network))).toContain('committed');
    expect(await upload('api.json', cattle('hello'))).toContain('committed');
    await healthy();
    [instances, volumes] = [await account.instances(), await attachedVolumes()];
    expect([instances.length, Object.keys(volumes).length]).toEqual([13, 6]);
  });

  step(
    'an upgrade that CloudFormation rolls back touches no instance, and every group is repaired',
    async () => {
      await account.npx('tsx', 'test/moto/support/build-template.ts');
      const template = JSON.parse(readFileSync(join(account.checkout, TEMPLATE), 'utf8'));
      template.Resources.Failing = {
        Type: 'AWS::Lambda::Permission',
        Properties: {
          FunctionName: 'missing',
          Action: 'lambda:InvokeFunction',
          Principal: 'sns.amazonaws.com',
        },
        DependsOn: Object.keys(template.Resources).filter((id) => !template.Resources[id].Condition),
      };
      await expect(deploy(account.write('dist/failing.json', JSON.stringify(template)))).rejects.toThrow();
      await eventually(300, async () => {
        const status = await query(
          'Stacks[0].[StackStatus]',
          'cloudformation',
          'describe-stacks',
          '--stack-name',
          STACK,
        );
        expect(status).toEqual(['UPDATE_ROLLBACK_COMPLETE']);
      });
      const failed = "StackEvents[?ends_with(ResourceStatus, 'FAILED')].LogicalResourceId";
      expect(await query(failed, 'cloudformation', 'describe-stack-events', '--stack-name', STACK)).toEqual([
        'Failing',
      ]);
      const began = "StackEvents[?ResourceStatus == 'UPDATE_ROLLBACK_IN_PROGRESS'].Timestamp";
      const [from] = await query(began, 'cloudformation', 'describe-stack-events', '--stack-name', STACK);
      restorations.push({ from: Date.parse(from), to: Date.now() });
      await expectUntouched();
      await repairs();
    },
  );

  step('the upgrade touches no instance, and this release repairs every group and rolls one', async () => {
    const earlier = await snapshots();
    await deploy(TEMPLATE);
    await expectUntouched();
    await eventually(600, async () => expect((await snapshots()).length).toBeGreaterThan(earlier.length));
    const refused = await account.tryHoldfast(STACK, 'flavor', 'rotate-tokens', 'managers');
    expect([refused.code, refused.all]).toEqual([
      1,
      expect.stringMatching(/role Roles-workers\S* lacks kms:Decrypt/),
    ]);
    await repairs();
    await rolls('good day');
  });

  step(
    'after a downgrade, the previous release repairs and rolls the groups that this one stored',
    async () => {
      const taken = await snapshots();
      const from = Date.now();
      await deploy(before);
      restorations.push({ from, to: Date.now() });
      await expectUntouched();
      await repairs();
      await rolls('hello again');
      expect(await snapshots()).toEqual(expect.arrayContaining([...taken]));
    },
  );

  step('AWS would have denied only snapshots, and only while the previous release was restored', async () => {
    const denials = await server().denials();
    const excused = denials.filter(
      ({ at, words }) =>
        SNAPSHOT_DENIAL.test(words) &&
        restorations.some(({ from, to }) => from <= at && at <= to + LONGEST_PASS_MS),
    );
    expect(denials).toEqual(excused);
    expect(await server().seen('mistakes')).toEqual([]);
    expect(server().complaints()).toEqual([...new Set(excused.map(({ words }) => `IAM: ${words}`))]);
  });
});
