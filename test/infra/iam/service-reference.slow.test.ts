import { Stack } from 'aws-cdk-lib';
import { Vpc } from 'aws-cdk-lib/aws-ec2';
import { Repository } from 'aws-cdk-lib/aws-ecr';
import { AccountRootPrincipal, Role } from 'aws-cdk-lib/aws-iam';
import { Key } from 'aws-cdk-lib/aws-kms';
import { Code, Function as Lambda, Runtime } from 'aws-cdk-lib/aws-lambda';
import { Bucket } from 'aws-cdk-lib/aws-s3';
import { beforeAll, describe, expect, it } from 'vitest';
import { TemplateStack } from '../../../bin/build/template-stack.js';
import { ControlPlane } from '../../../lib/infra/control-plane.js';
import { Group } from '../../../lib/infra/group.js';
import { NodeRole } from '../../../lib/infra/node-role.js';
import {
  type CloudFormationTemplate,
  TemplateValueResolver,
} from '../../../lib/local/account/template-values.js';
import { goodProperties } from '../../config/group-text.js';
import { readStatements, type Statement } from '../../support/iam/policy.js';
import { actionsNamed, mismatchesOf, typesLeftOut } from '../../support/iam/service-reference.js';
import { appLikeOurs, fakeBundles, PLACE } from '../../support/synthesized.js';

const arn = (service: string, rest: string) => `arn:aws:${service}:${PLACE.region}:${PLACE.account}:${rest}`;

const parameters = Object({
  NodeRoleArns: [`arn:aws:iam::${PLACE.account}:role/node`],
  VolumeKeyArns: [arn('kms', 'key/k')],
  ScalingQueueArns: [arn('sqs', 'jobs')],
  HookFunctionArns: [arn('lambda', 'function:hook')],
  NetworkInterfaceIds: ['eni-0a'],
  ImageParameterArns: [arn('ssm', 'parameter/image')],
});

/** The plain template, and stacks with every option that adds to a policy. */
function templates(): readonly CloudFormationTemplate[] {
  const app = appLikeOurs();
  const bundles = fakeBundles();
  const [stack, observing] = [new Stack(app, 'Full'), new Stack(app, 'Observing')];
  const key = Key.fromKeyArn(stack, 'Key', arn('kms', 'key/k'));
  const plugin = (name: string) =>
    new Lambda(stack, name, {
      code: Code.fromInline('//'),
      handler: 'index.handler',
      runtime: Runtime.NODEJS_22_X,
    });
  const controlPlane = new ControlPlane(stack, 'Plane', {
    bundles,
    vpc: Vpc.fromVpcAttributes(stack, 'Vpc', {
      vpcId: 'vpc-1',
      availabilityZones: ['a'],
      privateSubnetIds: ['subnet-1'],
      privateSubnetRouteTableIds: ['rtb-1'],
    }),
    encryptionKey: key,
    secretsEncryptionKey: key,
    volumeKeys: [key],
    networkInterfaces: parameters.NetworkInterfaceIds,
    imageParameters: ['/image'],
    scalingQueues: parameters.ScalingQueueArns,
    hookFunctions: parameters.HookFunctionArns,
    plugins: { 'acme/redis': plugin('redis') },
    instancePlugins: { 'acme/metal': plugin('metal') },
    auditBucket: true,
    chatTopic: true,
  });
  for (const role of ['manager', 'worker', 'member'] as const)
    new NodeRole(stack, role, {
      cluster: { controlPlane, name: 'shop', role },
      ...(role === 'member' && { backupBucket: Bucket.fromBucketName(stack, 'Backups', 'backups') }),
      readsParameters: ['/read'],
      writesParameters: ['/written'],
      parameterKey: key,
      pullsImages: [Repository.fromRepositoryName(stack, `Images-${role}`, 'api')],
    });
  const user = (id: string) => new Role(stack, id, { assumedBy: new AccountRootPrincipal() });
  controlPlane.grantRead(user('Reader'));
  controlPlane.grantCommit(user('Team'), { groups: ['lab-*'] });
  controlPlane.grantHooks(user('Hook'));
  controlPlane.grantDestroy(user('Admin'));
  new Group(stack, 'web', { controlPlane, properties: Object(goodProperties()) });
  new ControlPlane(observing, 'Plane', { bundles, observeOnly: true });
  new TemplateStack(app, 'Plain', { bundles });
  return app.synth().stacks.map(({ template }) => template);
}

/** Every policy document in a value: of a role, of its trust, or of a resource. */
const documentsIn = (value: unknown): readonly { Statement: Record<string, unknown>[] }[] => {
  if (typeof value !== 'object' || value === null) return [];
  return 'Statement' in value ? [Object(value)] : Object.values(value).flatMap(documentsIn);
};

let statements: readonly Statement[];
let roles: readonly (readonly Statement[])[];

beforeAll(() => {
  const read = templates().map((template) => {
    const values = new TemplateValueResolver(template, { ...PLACE, parameters });
    const of = (value: unknown) =>
      documentsIn(value).flatMap(({ Statement: all }) =>
        readStatements(
          values.resolve({ Statement: all.map(({ Principal, ...it }) => ({ Resource: '*', ...it })) }),
        ),
      );
    const resources = Object.entries(template.Resources);
    const ofRole = (id: string, { Policies, ManagedPolicyArns = [] }: Record<string, unknown>) => {
      const names = (list: unknown, name: string) => JSON.stringify(list ?? []).includes(`{"Ref":"${name}"}`);
      const attached = resources.filter(
        ([name, { Type, Properties }]) =>
          Type.endsWith('Policy') && (names(ManagedPolicyArns, name) || names(Properties?.Roles, id)),
      );
      return of([Policies, attached]);
    };
    return {
      statements: of(template.Resources),
      roles: resources
        .filter(([, { Type }]) => Type === 'AWS::IAM::Role')
        .map(([id, { Properties = {} }]) => ofRole(id, Properties)),
    };
  });
  statements = [
    ...new Map(read.flatMap((it) => it.statements).map((it) => [JSON.stringify(it), it])).values(),
  ];
  roles = read.flatMap((it) => it.roles);
}, 120_000);

/** The resource types on which an action is deliberately not allowed, with the reason. */
const LEFT_OUT: readonly (readonly [actions: string, types: string, reason: string])[] = [
  ['cloudwatch:PutMetricAlarm', 'dataset', "a group's alarm watches a metric"],
  ['dynamodb:Query', 'index', 'only the roles that query an index have it'],
  ['ec2:ModifyInstanceAttribute', 'security-group', 'Holdfast changes only DeleteOnTermination'],
  ['ec2:RunInstances', 'elastic-gpu elastic-inference', 'documents refuse both'],
  [
    'events:DescribeRule events:PutRule events:PutTargets',
    'rule-on-custom-event-bus',
    'only the default bus is used',
  ],
  ['events:PutEvents', 'event-busv2', 'only the default bus is used'],
  [
    's3:AbortMultipartUpload s3:DeleteObject s3:GetObject s3:GetObjectVersion s3:PutObject',
    'accesspointobject',
    'buckets are addressed directly',
  ],
  ['s3:ListBucket s3:ListBucketVersions', 'accesspoint', 'buckets are addressed directly'],
  ['ssm:SendCommand', 'bucket', "a command's output is not written to S3"],
  ['ssm:SendCommand', 'managed-instance', 'nodes outside EC2 get commands through their instance plugin'],
  ['states:DescribeExecution', 'express', 'both state machines are standard workflows'],
];

describe("the templates, by AWS's Service Authorization Reference", () => {
  it('have only actions, resource types and condition keys that exist and fit together', async () => {
    expect(statements.length).toBeGreaterThan(100);
    const found = await Promise.all(
      statements.map(async (it) => (await mismatchesOf(it)).map((text) => `${it.sid}: ${text}`)),
    );
    // A launch can name a host, although the reference lists no such resource for it. The statement then has no effect.
    expect([...new Set(found.flat())]).toEqual([
      expect.stringMatching(/^LaunchFrom: no action for .*:dedicated-host\//),
    ]);
  });

  it('allow each action on all its resource types, except those that are listed as left out', async () => {
    const found = (await Promise.all(roles.map(typesLeftOut))).flat();
    const listed = LEFT_OUT.flatMap(([actions, types]) =>
      actions.split(' ').flatMap((action) => types.split(' ').map((type) => `${action} ${type}`)),
    );
    // These two actions apply to every type of EC2's. The next test covers those that matter.
    const others = found.filter((it) => !/^ec2:(?:Create|Delete)Tags /.test(it));
    expect([...new Set(others)].sort()).toEqual(listed.sort());
  });

  it('allow tags at launch on every resource type that a launch can tag', async () => {
    const [launch] = await actionsNamed('ec2:RunInstances');
    const taggable = (launch?.types ?? []).filter(({ conditionKeys }) =>
      conditionKeys.includes('aws:TagKeys'),
    );
    expect(taggable.map(({ name }) => name)).toContain('instance');
    // Neither Holdfast nor a launch template tags a secondary interface (EC2 API Reference, LaunchTemplateTagSpecificationRequest).
    const leftOut = await typesLeftOut(statements.filter(({ sid }) => sid === 'TagAtLaunch'));
    expect(
      taggable.map(({ name }) => name).filter((name) => leftOut.includes(`ec2:CreateTags ${name}`)),
    ).toEqual(['secondary-interface']);
  });
});

it.each([
  [{ Action: 'ec2:StopInstance' }, 'no action ec2:StopInstance'],
  [{ Resource: arn('ec2', 'volume/*') }, 'no resource for ec2:StopInstances'],
  [
    { Resource: [arn('ec2', 'instance/*'), arn('ec2', 'instances/*')] },
    `no action for ${arn('ec2', 'instances/*')}`,
  ],
  [
    { Condition: { Null: { 'aws:RequestTag/a': 'false' } } },
    'no condition key aws:RequestTag/a for ec2:StopInstances',
  ],
])('finds the mistake in %j', async (change, text) => {
  const good = { Effect: 'Allow', Action: 'ec2:StopInstances', Resource: arn('ec2', 'instance/*') };
  const found = await Promise.all(readStatements({ Statement: { ...good, ...change } }).map(mismatchesOf));
  expect(found.flat()).toContain(text);
});
