import { readdirSync, readFileSync } from 'node:fs';
import { DescribeStacksCommand } from '@aws-sdk/client-cloudformation';
import * as EC2 from '@aws-sdk/client-ec2';
import { GetInstanceProfileCommand, SimulatePrincipalPolicyCommand } from '@aws-sdk/client-iam';
import { DescribeKeyCommand, GetKeyPolicyCommand } from '@aws-sdk/client-kms';
import { GetAccountSettingsCommand, GetFunctionConfigurationCommand } from '@aws-sdk/client-lambda';
import { GetServiceQuotaCommand } from '@aws-sdk/client-service-quotas';
import { ListSubscriptionsByTopicCommand } from '@aws-sdk/client-sns';
import {
  DescribeParametersCommand,
  GetParameterCommand,
  GetServiceSettingCommand,
  ListDocumentsCommand,
} from '@aws-sdk/client-ssm';
import { Stack } from 'aws-cdk-lib';
import { Key } from 'aws-cdk-lib/aws-kms';
import { mockClient } from 'aws-sdk-client-mock';
import { beforeEach, describe, expect, it, onTestFinished } from 'vitest';
import { accountClients } from '../../../lib/cli/doctor/account.js';
import { type DoctorInput, diagnoseAccount } from '../../../lib/cli/doctor/diagnose.js';
import type { DoctorCheckName } from '../../../lib/cli/doctor/finding.js';
import { parseGroupFile } from '../../../lib/cli/parse-group-file.js';
import { parseDocument } from '../../../lib/config/parse-document.js';
import type { JsonObject } from '../../../lib/core/base/json.js';
import { flavorRegistry } from '../../../lib/flavors/index.js';
import type { ControlPlaneProps } from '../../../lib/index.js';
import { parseTemplateForLocalCloud } from '../../../lib/local/account/template-groups.js';
import { templateOf } from '../../support/cdk-assembly.js';
import { startLocalPlane } from '../../support/local-plane.js';
import { statefulApp } from '../../support/stateful-app.js';
import { run } from '../world.js';

const TOPIC = 'arn:aws:sns:eu-west-1:123456789012:alarms';
const clients = await accountClients({ region: 'eu-west-1' });
const ec2 = mockClient(clients.ec2);
const iam = mockClient(clients.iam);
const kms = mockClient(clients.kms);
const ssm = mockClient(clients.ssm);
const lambda = mockClient(clients.lambda);
const quotas = mockClient(clients.quotas);
const stacks = mockClient(clients.cloudFormation);
const sns = mockClient(clients.sns);
const mocks = [sns, ec2, iam, kms, ssm, lambda, quotas, stacks];

const denied = Object.assign(new Error('not authorized'), { name: 'AccessDeniedException' });
const LAUNCHER = 'arn:aws:iam::123456789012:role/reconcile';
const toInternet = { DestinationCidrBlock: '0.0.0.0/0', GatewayId: 'igw-1' };
const toNat = { DestinationCidrBlock: '0.0.0.0/0', NatGatewayId: 'nat-1' };
const toCompany = { DestinationCidrBlock: '10.0.0.0/8', TransitGatewayId: 'tgw-1' };

/** The routes of the group's subnet, and of all others. */
const route = (own: readonly EC2.Route[], main: readonly EC2.Route[] = [toInternet]) =>
  ec2.on(EC2.DescribeRouteTablesCommand).resolves({
    RouteTables: [
      { Associations: [{ Main: true }], Routes: [...main] },
      { Associations: [{ SubnetId: 'subnet-1' }], Routes: [...own] },
    ],
  });
const endpoints = (...services: readonly string[]) =>
  ec2.on(EC2.DescribeVpcEndpointsCommand).resolves({
    VpcEndpoints: services.map((it) => ({
      ServiceName: `com.amazonaws.eu-west-1.${it}`,
      State: 'Available',
      PrivateDnsEnabled: true,
    })),
  });
const endpointsWithoutDns = () =>
  ec2.on(EC2.DescribeVpcEndpointsCommand).resolves({
    VpcEndpoints: ['a.ssm', 'a.ssmmessages'].map((ServiceName) => ({ ServiceName, State: 'Available' })),
  });
const egress = (...IpPermissionsEgress: EC2.IpPermission[]) =>
  ec2
    .on(EC2.DescribeSecurityGroupsCommand)
    .resolves({ SecurityGroups: [{ GroupName: 'default', IpPermissionsEgress }] });
const keyAdmits = (AWS: string) =>
  kms.on(GetKeyPolicyCommand).resolves({
    Policy: JSON.stringify({ Statement: [{ Effect: 'Allow', Principal: { AWS }, Action: 'kms:*' }] }),
  });
const quota = (Value: number) =>
  quotas.on(GetServiceQuotaCommand, { ServiceCode: 'ec2' }).resolves({ Quota: { Value } });
const stackIs = (StackStatus: 'CREATE_COMPLETE' | 'ROLLBACK_COMPLETE' | 'UPDATE_ROLLBACK_COMPLETE') =>
  stacks.on(DescribeStacksCommand).resolves({
    Stacks: [
      {
        ...{
          StackName: 'Shop',
          CreationTime: new Date(0),
          StackStatus,
          Parameters: [{ ParameterKey: 'BootstrapVersion' }],
        },
        Outputs: [
          { OutputKey: 'swarmGroupApiFunction', OutputValue: 'api' },
          { OutputKey: 'swarmStackTag', OutputValue: 'Shop' },
        ],
      },
    ],
  });

const subscriptions = (...arns: readonly string[]) =>
  sns
    .on(ListSubscriptionsByTopicCommand)
    .resolves({ Subscriptions: arns.map((SubscriptionArn) => ({ SubscriptionArn })) });

/** An account in which all is well. */
beforeEach(() => {
  for (const mock of mocks) mock.reset();
  stackIs('CREATE_COMPLETE');
  ssm.on(GetParameterCommand).resolves({ Parameter: { Value: '28' } });
  ssm.on(GetServiceSettingCommand).resolves({ ServiceSetting: { Status: 'Default' } });
  ssm.on(ListDocumentsCommand).resolves({ DocumentIdentifiers: [] });
  ssm.on(DescribeParametersCommand).resolves({});
  quotas.on(GetServiceQuotaCommand, { ServiceCode: 'ssm' }).resolves({ Quota: { Value: 500 } });
  quota(100);
  subscriptions('PendingConfirmation', 'arn:topic:1');
  lambda.on(GetAccountSettingsCommand).resolves({ AccountLimit: { UnreservedConcurrentExecutions: 1000 } });
  lambda.on(GetFunctionConfigurationCommand).resolves({
    Role: LAUNCHER,
    Environment: { Variables: { HOLDFAST_TOPIC_ARN: TOPIC, HOLDFAST_SECRETS_KEY_ARN: 'arn:secrets-key' } },
  });
  ec2.on(EC2.DescribeInstancesCommand).resolves({});
  ec2.on(EC2.DescribeImagesCommand).resolves({});
  ec2
    .on(EC2.DescribeInstanceTypesCommand)
    .callsFake(({ InstanceTypes }: EC2.DescribeInstanceTypesRequest) => ({
      InstanceTypes: InstanceTypes?.map((InstanceType) => ({
        InstanceType,
        VCpuInfo: { DefaultVCpus: InstanceType.endsWith('.xlarge') ? 4 : 2 },
      })),
    }));
  ec2
    .on(EC2.DescribeSubnetsCommand)
    .resolves({ Subnets: [{ SubnetId: 'subnet-1', VpcId: 'vpc-1', CidrBlock: '10.0.1.0/24' }] });
  ec2
    .on(EC2.DescribeNatGatewaysCommand)
    .resolves({ NatGateways: [{ State: 'available', SubnetId: 'subnet-2', VpcId: 'vpc-1' }] });
  ec2.on(EC2.GetEbsEncryptionByDefaultCommand).resolves({ EbsEncryptionByDefault: false });
  ec2.on(EC2.GetEbsDefaultKmsKeyIdCommand).resolves({ KmsKeyId: 'alias/aws/ebs' });
  route([toNat]);
  endpoints();
  egress({ IpProtocol: '-1' });
  const role = {
    Arn: 'arn:aws:iam::123456789012:role/web',
    RoleName: 'web',
    AssumeRolePolicyDocument: '%22ec2.amazonaws.com%22',
  };
  iam.onAnyCommand().resolves({});
  iam.on(GetInstanceProfileCommand).callsFake(() => ({ InstanceProfile: { Roles: [role] } }));
  iam.on(SimulatePrincipalPolicyCommand).callsFake(({ ActionNames }: { ActionNames: string[] }) => ({
    EvaluationResults: ActionNames.map((EvalActionName) => ({ EvalActionName, EvalDecision: 'allowed' })),
  }));
  kms.on(DescribeKeyCommand).resolves({
    KeyMetadata: { KeyId: '1', Arn: 'arn:key', KeyState: 'Enabled', KeySpec: 'SYMMETRIC_DEFAULT' },
  });
  keyAdmits('arn:aws:iam::123456789012:root');
});

const group = (launch: JsonObject = {}, more: JsonObject = {}, ID = 'web') => ({
  ID,
  Properties: {
    Allocation: { Size: 3 },
    Instance: {
      Plugin: 'aws/ec2-instance',
      Properties: {
        RunInstancesInput: { ImageId: 'ami-1', InstanceType: 't3.small', ...launch },
        Subnets: ['subnet-1'],
      },
    },
    Flavor: { Plugin: 'swarm/worker', Properties: { Cluster: 'shop' } },
    ...more,
  },
});

const DEMANDING = group(
  {
    IamInstanceProfile: { Name: 'web' },
    BlockDeviceMappings: [{ DeviceName: '/dev/xvda', Ebs: { Encrypted: true, KmsKeyId: 'alias/disks' } }],
  },
  { Spot: { OnDemandBase: 1 } },
);
const stack = { stack: 'Shop', groups: async () => [] };

const findings = async (input: Partial<DoctorInput>) =>
  (await diagnoseAccount(clients, { groups: [DEMANDING], ...input })).findings;
const lines = async (check: DoctorCheckName, input: Partial<DoctorInput> = { stack }) =>
  (await findings(input))
    .filter((it) => it.check === check)
    .map((it) => `${it.status} ${it.subject}: ${it.message}`)
    .join('\n');

it('passes every check in a correctly configured account', async () => {
  const found = await findings({ stack });
  expect(new Set(found.map(({ check }) => check)).size).toBe(12);
  expect(found.filter(({ status }) => status !== 'ok')).toEqual([]);
});

it('never reports all checks as ok when any call is denied', async () => {
  await findings({ stack });
  const commands = new Set(mocks.flatMap((mock) => mock.calls().map(({ args }) => args[0].constructor)));
  expect(commands.size).toBeGreaterThan(15);
  for (const command of commands) {
    const denying = Object.entries(clients).map(([name, client]) => {
      if (typeof client === 'string') return [name, client];
      const send = (sent: object) =>
        sent instanceof command ? Promise.reject(denied) : Reflect.apply(client.send, client, [sent]);
      return [name, Object.assign(Object.create(client), { send })];
    });
    const found = await diagnoseAccount(Object.fromEntries(denying), { groups: [DEMANDING], stack });
    const statuses = new Set(found.findings.map(({ status }) => status).sort());
    expect([command.name, ...statuses]).toEqual([command.name, 'not checked', 'ok']);
  }
});

it("reports no quota as ok while the stack's groups are unknown", async () => {
  const unread = { stack: { stack: 'Shop', groups: () => Promise.reject(denied) } };
  expect(await lines('vcpus', unread)).toMatch(/^not checked .*the groups of the stack are not known/);
  expect(await lines('stack', unread)).toMatch(/^not checked .*its groups could not be read/);
});

it.each([
  [[], 'Subscribe'],
  [['Deleted'], 'Subscribe'],
  [['PendingConfirmation'], 'Open the link'],
])('warns of an alarm topic with the subscriptions %j', async (arns, step) => {
  subscriptions(...arns);
  expect(await lines('alarms')).toMatch(
    new RegExp(`^warning .*reach nobody. ${step}.*--region eu-west-1 --topic-arn ${TOPIC} `),
  );
});

it.each([
  [true, /^warning group web: .*Debian has no SSM agent/],
  [false, /^$/],
])('recognizes a stock image by its name only if it is public (%s)', async (Public, expected) => {
  ec2.on(EC2.DescribeImagesCommand).resolves({ Images: [{ Name: 'debian-13-amd64-20260101-1', Public }] });
  expect(await lines('image')).toMatch(expected);
});

describe('vCPUs', () => {
  const GROWS = { Scaling: { Min: 1, Max: 10 }, Updating: { MaxSurge: 2 } };

  it.each([
    [5, {}, /^failed .*the quota is 5; the groups need 6\. .* L-1216C47A --desired-value 6$/],
    [6, {}, /^ok /],
    [23, GROWS, /^warning .*need 6, and up to 24 .*--desired-value 24$/],
    [24, GROWS, /^ok /],
  ])('checks a quota of %d against three 2-vCPU instances with %j', async (value, more, expected) => {
    quota(value);
    expect(await lines('vcpus', { groups: [group({}, more)] })).toMatch(expected);
  });

  it('counts unmanaged instances by their own family and market, and members only once', async () => {
    const member = (owner: string) => [
      { Key: 'infrakit.group', Value: 'web' },
      { Key: 'holdfast.stack', Value: owner },
    ];
    const Instances: EC2.Instance[] = [
      { InstanceType: 't3.small', Tags: member('Shop') },
      { InstanceType: 't3.small', Tags: member('Other') },
      { InstanceType: 'm5.xlarge' },
      { InstanceType: 'm5.xlarge', InstanceLifecycle: 'spot' },
      { InstanceType: 'inf2.xlarge' },
    ];
    ec2.on(EC2.DescribeInstancesCommand).resolves({ Reservations: [{ Instances }] });
    expect(
      await lines('vcpus', { stack, groups: [group(), group({ InstanceType: 'g5.xlarge' }, {}, 'gpu')] }),
    ).toBe(
      [
        'ok vCPUs, standard on-demand: the quota is 100, of which other instances use 6; the groups need 6',
        'ok vCPUs, G and VT on-demand: the quota is 100; the groups need 12',
      ].join('\n'),
    );
  });

  it('splits a group between on-demand and Spot', async () => {
    expect(await lines('vcpus')).toMatch(/on-demand: .*need 2\b.*\n.*Spot: .*need 4$/);
  });

  it('takes the type from a launch template', async () => {
    ec2
      .on(EC2.DescribeLaunchTemplateVersionsCommand)
      .resolves({ LaunchTemplateVersions: [{ LaunchTemplateData: { InstanceType: 'm5.xlarge' } }] });
    const groups = [group({ InstanceType: null, LaunchTemplate: { LaunchTemplateName: 'web' } })];
    expect(await lines('vcpus', { groups })).toMatch(/need 12$/);
  });

  it('warns a new account that names no group', async () => {
    quota(5);
    expect(await lines('vcpus', { groups: [] })).toMatch(/^warning .*Three swarm managers need 6/);
  });
});

it.each<[DoctorCheckName, string, () => unknown, RegExp]>([
  ['stack', 'a failed first deployment', () => stackIs('ROLLBACK_COMPLETE'), /^failed .*delete it/],
  ['stack', 'a failed update', () => stackIs('UPDATE_ROLLBACK_COMPLETE'), /^warning /],
  [
    'bootstrap',
    'an old one',
    () => ssm.on(GetParameterCommand).resolves({ Parameter: { Value: '5' } }),
    /^failed .*older/,
  ],
  [
    'lambda',
    'little concurrency',
    () =>
      lambda.on(GetAccountSettingsCommand).resolves({ AccountLimit: { UnreservedConcurrentExecutions: 5 } }),
    /^warning /,
  ],
  ['network', 'no route', () => route([]), /^failed .*has no route/],
  ['network', 'a black hole', () => route([{ ...toNat, State: 'blackhole' }]), /^failed .*has no route/],
  [
    'network',
    'a NAT gateway without a way out',
    () => route([toNat], []),
    /^failed .*subnet-2 has no route to the internet/,
  ],
  ['network', 'no public address', () => route([toInternet]), /^failed .*no public address/],
  [
    'network',
    'a transit gateway',
    () => route([{ DestinationCidrBlock: '0.0.0.0/0', TransitGatewayId: 'tgw-1' }]),
    /^not checked .*tgw-1/,
  ],
  ['network', 'all endpoints', () => [route([]), endpoints('ssm', 'ssmmessages')], /^ok .*VPC endpoints/],
  [
    'network',
    "the NAT gateway of a shared VPC's owner",
    () =>
      ec2
        .on(EC2.DescribeNatGatewaysCommand)
        .rejects(Object.assign(new Error('NAT gateway nat-1 was not found'), { name: 'NatGatewayNotFound' })),
    /^not checked .*nat-1, which this account cannot see/,
  ],
  [
    'network',
    'a NAT gateway that EC2 leaves out',
    () => ec2.on(EC2.DescribeNatGatewaysCommand).resolves({}),
    /^not checked .*nat-1, which this account cannot see/,
  ],
  [
    'network',
    "a company's endpoints behind a transit gateway",
    () => route([toCompany]),
    /^not checked .*endpoints behind tgw-1. If not, it has no route/,
  ],
  [
    'network',
    'a black hole beside a transit gateway',
    () => route([toCompany, { ...toNat, State: 'blackhole' }]),
    /^failed .*has no route/,
  ],
  [
    'network',
    "the endpoints of a shared VPC's owner",
    () => [
      route([]),
      ec2.on(EC2.DescribeSubnetsCommand).resolves({
        Subnets: [
          { SubnetId: 'subnet-1', VpcId: 'vpc-1', CidrBlock: '10.0.1.0/24', OwnerId: '210987654321' },
        ],
      }),
    ],
    /^not checked .*endpoints of account 210987654321/,
  ],
  [
    'network',
    'endpoints whose names are in a hosted zone',
    () => [route([]), endpointsWithoutDns()],
    /^not checked .*without private DNS/,
  ],
  [
    'network',
    'a black hole beside endpoints without private DNS',
    () => [route([{ ...toNat, State: 'blackhole' }]), endpointsWithoutDns()],
    /^failed .*has no route/,
  ],
  [
    'network',
    'a NAT gateway without a way out beside a transit gateway',
    () => route([toNat, toCompany], []),
    /^failed .*subnet-2 has no route to the internet/,
  ],
  [
    'network',
    'no public address beside a transit gateway',
    () => route([toInternet, toCompany]),
    /^warning .*behind tgw-1. If not, it .*no public address/,
  ],
  ['network', 'too few endpoints', () => [route([]), endpoints('ssm')], /^failed /],
  [
    'network',
    'no HTTPS out',
    () => egress({ IpProtocol: 'tcp', FromPort: 80, ToPort: 80 }),
    /^failed .*port 443/,
  ],
  [
    'network',
    'no IPv4',
    () => ec2.on(EC2.DescribeSubnetsCommand).resolves({ Subnets: [{ Ipv6Native: true }] }),
    /^failed .*IPv6-only/,
  ],
  [
    'node-role',
    'no rights',
    () => iam.on(SimulatePrincipalPolicyCommand).resolves({}),
    /^failed .*lacks ssm:UpdateInstanceInformation/,
  ],
  [
    'volume-key',
    'no rights',
    () => iam.on(SimulatePrincipalPolicyCommand).resolves({}),
    /^failed .*add arn:key to volumeKeys/,
  ],
  [
    'volume-key',
    'a policy that names the role',
    () => [iam.on(SimulatePrincipalPolicyCommand).resolves({}), keyAdmits(LAUNCHER)],
    /^ok /,
  ],
  [
    'volume-key',
    'a policy for others',
    () => keyAdmits('arn:aws:iam::123456789012:role/admin'),
    /^failed .*admits neither/,
  ],
  [
    'volume-key',
    'a disabled key',
    () => kms.on(DescribeKeyCommand).resolves({ KeyMetadata: { KeyId: '1', KeyState: 'Disabled' } }),
    /^failed .*Disabled/,
  ],
  [
    'secrets',
    'a control plane without a key',
    () =>
      lambda.on(GetFunctionConfigurationCommand).resolves({ Role: LAUNCHER, Environment: { Variables: {} } }),
    /^not checked .*older than this CLI/,
  ],
])('%s: %s', async (check, _, arrange, expected) => {
  arrange();
  expect(await lines(check)).toMatch(expected);
});

it('requires no network route when the flavor sends no commands', async () => {
  route([]);
  const vanilla = (Properties: JsonObject) => ({
    groups: [group({}, { Flavor: { Plugin: 'vanilla', Properties } })],
  });
  expect(await lines('network', vanilla({}))).toMatch(/^ok /);
  expect(await lines('network', vanilla({ StopCommand: { Command: 'true' } }))).toMatch(/^failed /);
});

it('requires a route to S3 for InstallSsmAgent, whatever the flavor', async () => {
  const { ID, Properties } = group({}, { Flavor: { Plugin: 'vanilla' } });
  const Instance = {
    ...Properties.Instance,
    Properties: { ...Properties.Instance.Properties, InstallSsmAgent: true },
  };
  const line = () => lines('network', { groups: [{ ID, Properties: { ...Properties, Instance } }] });
  route([]);
  expect(await line()).toMatch(/^failed .*has no route/);
  endpoints('ssm', 'ssmmessages');
  expect(await line()).toMatch(/^warning .*add an endpoint for s3/);
  endpoints('ssm', 'ssmmessages', 's3');
  expect(await line()).toMatch(/^ok /);
});

it('reports access to roles and keys as not checked before a deployment', async () => {
  expect(await lines('node-role', {})).toMatch(/^not checked .*nodeRoles/);
  expect(await lines('volume-key', {})).toMatch(/^not checked .*volumeKeys/);
});

it.each<[string, JsonObject, RegExp]>([
  ['no mapping', {}, /^failed .*volumeKeys/],
  [
    'a larger root',
    { BlockDeviceMappings: [{ DeviceName: '/dev/sda1', Ebs: { VolumeSize: 30 } }] },
    /^failed /,
  ],
  [
    'a plain second disk',
    { BlockDeviceMappings: [{ DeviceName: '/dev/sdb', Ebs: { VolumeSize: 9 } }] },
    /^failed /,
  ],
  ['a plain root', { BlockDeviceMappings: [{ DeviceName: '/dev/xvda', Ebs: { Encrypted: false } }] }, /^$/],
])("checks the account's default EBS key for the root volume of a group with %s", async (_, launch, line) => {
  ec2.on(EC2.GetEbsDefaultKmsKeyIdCommand).resolves({ KmsKeyId: 'arn:key' });
  iam.on(SimulatePrincipalPolicyCommand).resolves({});
  expect(await lines('volume-key', { stack, groups: [group(launch)] })).toMatch(line);
});

it('checks what a synthesized template needs, and exits with 1 when it does not fit', async () => {
  quota(5);
  ssm.on(ListDocumentsCommand).resolves({ DocumentIdentifiers: Array.from({ length: 499 }, () => ({})) });
  const Resources = {
    Web: {
      Type: 'Custom::HoldfastGroup',
      Properties: { GroupId: 'web', Properties: JSON.stringify(group().Properties) },
    },
    Look: { Type: 'AWS::SSM::Document' },
    Drain: { Type: 'AWS::SSM::Document' },
  };
  const { out: stdout, exitCode } = await run('doctor Swarm.template.json --without-cdk', {
    files: { 'Swarm.template.json': JSON.stringify({ Resources }) },
    parseGroups: parseGroupFile,
    accountClients: async () => clients,
    readTemplate: async (text, region) => parseTemplateForLocalCloud(text, region),
  });
  expect(stdout).toMatch(/^failed +vCPUs, standard on-demand: the quota is 5; the groups need 6/m);
  expect(stdout).toMatch(/^failed +SSM documents: 499 of 500 are in use, and the deployment creates 2\./m);
  expect(stdout).toMatch(/^not checked +subnets, roles and keys \(web\)/m);
  expect(stdout).toMatch(/^warning +group web: .*default role/m);
  expect(stdout).toContain('eu-west-1: 2 ok, 1 warning, 2 failed, 1 not checked');
  expect(exitCode).toBe(1);
});

describe('the template of a first deployment with encrypted volumes and three NAT gateways', () => {
  const KEY = 'arn:aws:kms:eu-west-1:123456789012:key/1234abcd';
  const doctor = async (plane: ControlPlaneProps = {}) => {
    const { stack: app, group: stateful } = statefulApp(plane);
    stateful('etcd');
    return run('doctor Prod.template.json', {
      files: { 'Prod.template.json': JSON.stringify(templateOf(app)) },
      accountClients: async () => clients,
      readTemplate: async (text, region) => parseTemplateForLocalCloud(text, region),
    });
  };
  const managedBy = (KeyManager: 'AWS' | 'CUSTOMER') =>
    kms.on(DescribeKeyCommand).resolves({
      KeyMetadata: { KeyId: '1', Arn: KEY, KeyState: 'Enabled', KeySpec: 'SYMMETRIC_DEFAULT', KeyManager },
    });
  const addresses = (...Addresses: EC2.Address[]) =>
    ec2.on(EC2.DescribeAddressesCommand).resolves({ Addresses });
  beforeEach(() => {
    ec2.on(EC2.GetEbsDefaultKmsKeyIdCommand).resolves({ KmsKeyId: KEY });
    quotas.on(GetServiceQuotaCommand, { QuotaCode: 'L-0263D0A3' }).resolves({ Quota: { Value: 5 } });
  });

  it("gets warnings of a customer's default key and of too few addresses", async () => {
    managedBy('CUSTOMER');
    addresses({}, {}, { PublicIpv4Pool: 'amazon' });
    const { out, exitCode } = await doctor();
    expect(out).toMatch(/^warning +arn:\S+1234abcd \(etcd\): is the account's default EBS key.*volumeKeys/m);
    expect(out).toMatch(
      /^warning +Elastic IP addresses: 3 of 5 .* creates 3\..*L-0263D0A3 --desired-value 6$/m,
    );
    expect(exitCode).toBe(0);
  });

  it("gets none for AWS's key, or for addresses that do not count", async () => {
    managedBy('AWS');
    addresses({}, {}, { ServiceManaged: 'alb' }, { PublicIpv4Pool: 'ipv4pool-ec2-1' });
    const { out } = await doctor();
    expect(out).toMatch(/^ok +Elastic IP addresses: 2 of 5/m);
    expect(out).not.toMatch(/^warning/m);
  });

  it('gets none for a key that is in volumeKeys', async () => {
    managedBy('CUSTOMER');
    addresses();
    const { out } = await doctor({ volumeKeys: [Key.fromKeyArn(new Stack(), 'Key', KEY)] });
    expect(out).toMatch(/^not checked +arn:\S+1234abcd \(etcd\): the key is enabled/m);
    expect(out).not.toMatch(/^warning/m);
  });

  it('does not count its addresses twice after the deployment', async () => {
    addresses({}, {}, {});
    const templates = [{ groups: [], documents: 0, elasticIps: 3, grantedKeys: [] }];
    expect(await lines('elastic-ips', { templates })).toMatch(/^warning /);
    expect(await lines('elastic-ips', { templates, stack })).toBe('');
  });
});

describe('node roles', () => {
  const simulate = (isAllowed: (action: string, region?: string) => boolean, denial = {}) =>
    iam
      .on(SimulatePrincipalPolicyCommand)
      .callsFake(({ ActionNames, ContextEntries }: SimulatePrincipalPolicyCommand['input']) => {
        const region = ContextEntries?.find((it) => it.ContextKeyName === 'aws:RequestedRegion')
          ?.ContextKeyValues?.[0];
        return {
          EvaluationResults: ActionNames?.map((EvalActionName) => ({
            EvalActionName,
            ...(isAllowed(EvalActionName, region)
              ? { EvalDecision: 'allowed' }
              : { EvalDecision: 'implicitDeny', ...denial }),
          })),
        };
      });
  const BY_ORGANIZATION = { OrganizationsDecisionDetail: { AllowedByOrganizations: false } };
  const manageHosts = () =>
    ssm
      .on(GetServiceSettingCommand)
      .resolves({ ServiceSetting: { Status: 'Customized', SettingValue: 'hosts' } });

  it('passes in an organization that allows only this region', async () => {
    simulate((_, region) => region === 'eu-west-1', BY_ORGANIZATION);
    expect((await findings({ stack })).filter(({ status }) => status !== 'ok')).toEqual([]);
  });

  it.each(['node-role', 'volume-key'] as const)(
    "%s is not checked when the simulator blames the organization's policies",
    async (check) => {
      simulate(() => false, BY_ORGANIZATION);
      expect(await lines(check)).toMatch(/^not checked .*service control polic/);
    },
  );

  it('does not fail a role whose agent can fall back to default host management', async () => {
    manageHosts();
    simulate((action) => !action.startsWith('ssm'));
    expect(await lines('node-role')).toMatch(/^not checked .*Default Host Management.*role hosts/);
    simulate(() => false);
    expect(await lines('node-role')).toMatch(/^failed .*may not pass/);
    simulate((action) => !action.startsWith('ssmmessages'));
    expect(await lines('node-role')).toMatch(/^failed .*lacks ssmmessages/);
  });

  it('names the missing permissions when it may not read the default host management', async () => {
    ssm.on(GetServiceSettingCommand).rejects(denied);
    simulate((action) => !action.startsWith('ssm'));
    expect(await lines('node-role')).toMatch(/^not checked .*lacks ssm:Update.*not authorized/);
  });

  it('fails a launch template without a profile if the nodes need a role', async () => {
    ec2
      .on(EC2.DescribeLaunchTemplateVersionsCommand)
      .resolves({ LaunchTemplateVersions: [{ LaunchTemplateData: {} }] });
    const line = (more = {}) =>
      lines('node-role', { groups: [group({ LaunchTemplate: { LaunchTemplateName: 'web' } }, more)] });
    const checked = { Flavor: { Plugin: 'vanilla', Properties: { HealthCheck: { TCP: { Port: 80 } } } } };
    expect(await line({ Flavor: { Plugin: 'vanilla' } })).toBe('');
    expect(await line(checked)).toMatch(/^failed launch template web .*no instance profile/);
    manageHosts();
    expect(await line(checked)).toMatch(/^not checked /);
    expect(await line()).toMatch(/^failed .*Parameter Store/);
  });
});

it('passes every shipped example in an account that has only the standard quotas', async () => {
  const plane = await startLocalPlane();
  onTestFinished(() => plane.stop());
  const local = plane.cloud.clients('user').ec2;
  ec2
    .on(EC2.DescribeInstanceTypesCommand)
    .callsFake((input) => local.send(new EC2.DescribeInstanceTypesCommand(input)));
  ec2.on(EC2.DescribeImagesCommand).callsFake((input) => local.send(new EC2.DescribeImagesCommand(input)));
  ec2
    .on(EC2.GetInstanceTypesFromInstanceRequirementsCommand)
    .callsFake((input) => local.send(new EC2.GetInstanceTypesFromInstanceRequirementsCommand(input)));
  ec2
    .on(EC2.DescribeLaunchTemplateVersionsCommand)
    .callsFake((input) => local.send(new EC2.DescribeLaunchTemplateVersionsCommand(input)));
  ec2.on(EC2.DescribeNetworkInterfacesCommand).resolves({ NetworkInterfaces: [{ SubnetId: 'subnet-1' }] });
  ec2.on(EC2.GetEbsDefaultKmsKeyIdCommand).resolves({ KmsKeyId: 'alias/aws/ebs' });
  quotas.on(GetServiceQuotaCommand, { ServiceCode: 'ec2' }).callsFake(async ({ QuotaCode }) => ({
    Quota: { Value: ['L-1216C47A', 'L-34B43A08'].includes(QuotaCode) ? 512 : 0 },
  }));
  const files = ['examples/', 'examples/tasks/', 'examples/redis-flavor/', 'examples/save-logs/'].flatMap(
    (folder) =>
      readdirSync(folder)
        .filter((name) => /\.(?:json|yaml)$/.test(name))
        .map((name) => folder + name),
  );
  expect(files).toContain('examples/any-type.yaml');
  const named = files.flatMap((file) => readFileSync(file, 'utf8').match(/\bsg-\w+/g) ?? []);
  ec2.on(EC2.DescribeSecurityGroupsCommand).resolves({
    SecurityGroups: ['sg-2', ...named].map((GroupId) => ({
      GroupId,
      GroupName: 'default',
      IpPermissionsEgress: [{ IpProtocol: '-1' }],
    })),
  });
  for (const file of files) {
    const parsed = parseDocument(readFileSync(file, 'utf8'), { file, flavors: flavorRegistry() });
    if (!parsed.ok) throw new Error(JSON.stringify(parsed.issues));
    const groups = parsed.groups.map(({ id, properties }) => ({ ID: id, Properties: properties }));
    expect
      .soft(
        (await findings({ stack, groups })).filter(({ status }) => status !== 'ok'),
        file,
      )
      .toEqual([]);
  }
});
