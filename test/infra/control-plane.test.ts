import { Stack } from 'aws-cdk-lib';
import { Match, Template } from 'aws-cdk-lib/assertions';
import { Role, ServicePrincipal } from 'aws-cdk-lib/aws-iam';
import { beforeAll, describe, expect, it } from 'vitest';
import { SUMMARY_PROJECTION } from '../../lib/aws/dynamo/dynamo-items.js';
import { FUNCTION_NAMES, STATE_MACHINES } from '../../lib/core/deployment.js';
import { ControlPlane } from '../../lib/infra/control-plane.js';
import type { ControlPlaneProps } from '../../lib/infra/control-plane-props.js';
import { fakeBundles, synthesized } from '../support/synthesized.js';
import { testApp } from '../support/test-app.js';

const templateWith = (props: (stack: Stack) => ControlPlaneProps): Template => {
  const stack = new Stack(testApp(), 'Shop');
  new ControlPlane(stack, 'Plane', { bundles: fakeBundles(), ...props(stack) });
  return Template.fromStack(stack);
};

let template: Template;
beforeAll(() => {
  template = Template.fromJSON(JSON.parse(JSON.stringify(synthesized().template)));
});

const resources = (type: string) => template.findResources(type);

describe('the table', () => {
  it('is on-demand, has point-in-time recovery and deletion protection, and is retained', () => {
    template.resourceCountIs('AWS::DynamoDB::Table', 1);
    template.hasResource('AWS::DynamoDB::Table', {
      DeletionPolicy: 'Retain',
      UpdateReplacePolicy: 'Retain',
      Properties: {
        BillingMode: 'PAY_PER_REQUEST',
        DeletionProtectionEnabled: true,
        PointInTimeRecoverySpecification: { PointInTimeRecoveryEnabled: true },
        KeySchema: [
          { AttributeName: 'pk', KeyType: 'HASH' },
          { AttributeName: 'sk', KeyType: 'RANGE' },
        ],
        TimeToLiveSpecification: { AttributeName: 'expiresAt', Enabled: true },
      },
    });
  });

  it('has two sparse indexes, and the list index projects everything that a summary needs', () => {
    template.hasResourceProperties('AWS::DynamoDB::Table', {
      GlobalSecondaryIndexes: [
        {
          IndexName: 'groups',
          KeySchema: [
            { AttributeName: 'listShard', KeyType: 'HASH' },
            { AttributeName: 'listId', KeyType: 'RANGE' },
          ],
          Projection: {
            ProjectionType: 'INCLUDE',
            NonKeyAttributes: Match.arrayWith([]),
          },
        },
        { IndexName: 'instances', KeySchema: [{ AttributeName: 'instanceId', KeyType: 'HASH' }] },
      ],
    });
    const [table] = Object.values(resources('AWS::DynamoDB::Table'));
    const [list] = table?.Properties.GlobalSecondaryIndexes ?? [];
    expect([...list.Projection.NonKeyAttributes, list.KeySchema[1].AttributeName]).toEqual(
      expect.arrayContaining(Object.values(SUMMARY_PROJECTION.names)),
    );
    // DynamoDB's limit on what an index may include.
    expect(list.Projection.NonKeyAttributes.length).toBeLessThanOrEqual(20);
  });
});

describe('the config bucket', () => {
  it('is versioned, private and retained, and notifies EventBridge without a custom resource', () => {
    template.hasResource('AWS::S3::Bucket', {
      DeletionPolicy: 'RetainExceptOnCreate',
      Properties: {
        VersioningConfiguration: { Status: 'Enabled' },
        NotificationConfiguration: { EventBridgeConfiguration: { EventBridgeEnabled: true } },
        PublicAccessBlockConfiguration: {
          BlockPublicAcls: true,
          BlockPublicPolicy: true,
          IgnorePublicAcls: true,
          RestrictPublicBuckets: true,
        },
        BucketEncryption: Match.anyValue(),
      },
    });
    const custom = Object.values(synthesized().template.Resources).filter((it) =>
      /^Custom::S3|CustomResource/.test(it.Type),
    );
    expect(custom).toEqual([]);
  });

  it('denies requests without TLS', () => {
    template.hasResourceProperties('AWS::S3::BucketPolicy', {
      PolicyDocument: {
        Statement: Match.arrayWith([
          Match.objectLike({
            Effect: 'Deny',
            Action: 's3:*',
            Principal: { AWS: '*' },
            Condition: { Bool: { 'aws:SecureTransport': 'false' } },
          }),
        ]),
      },
    });
  });
});

describe('the functions', () => {
  const SHAPES = [
    ['JSON-RPC: every command of a user', 120, 512],
    ['commits or plans uploaded config files', 120, 512],
    ['turns EC2 events into wakes', 30, 256],
    ['each minute: wakes groups that need a pass', 50, 512],
    ['one pass over one group', 60, 512],
    ["asks flavors for the health of a rollout's new instances", 30, 512],
    ['starts executions of the rolling-update machine', 30, 256],
  ] as const;

  it.each(SHAPES)("match the deployment's definition: %s", (description, timeout, memory) => {
    template.hasResourceProperties('AWS::Lambda::Function', {
      Description: `Holdfast Holdfast: ${description}`,
      Runtime: 'nodejs24.x',
      Architectures: ['arm64'],
      Timeout: timeout,
      MemorySize: memory,
      Handler: 'index.handler',
      ReservedConcurrentExecutions: Match.absent(),
    });
    // And the one that removes alarms.
    template.resourceCountIs('AWS::Lambda::Function', SHAPES.length + 1);
  });

  it('each have a log group with a retention period, and a role without AWS managed policies', () => {
    template.resourceCountIs('AWS::Logs::LogGroup', SHAPES.length + 2 + STATE_MACHINES.length);
    template.allResourcesProperties('AWS::Logs::LogGroup', { RetentionInDays: 30 });
    const roles = Object.values(resources('AWS::Lambda::Function')).map((it) =>
      JSON.stringify(it.Properties.Role),
    );
    expect(new Set(roles).size).toBe(SHAPES.length + 1);
    const managed = Object.values(resources('AWS::IAM::Role')).flatMap(
      (it) => it.Properties.ManagedPolicyArns ?? [],
    );
    const own = Object.keys(resources('AWS::IAM::ManagedPolicy'));
    expect(managed).toEqual(own.map((Ref) => ({ Ref })));
    template.resourceCountIs('AWS::IAM::Policy', 0);
  });

  it("keep Lambda's recursive loop detection, except reconcile and group-api", () => {
    const loops = Object.entries(resources('AWS::Lambda::Function')).flatMap(([id, it]) =>
      it.Properties.RecursiveLoop === undefined ? [] : [[id, it.Properties.RecursiveLoop]],
    );
    const { reconcile, 'group-api': api } = synthesized().functions;
    expect(Object.fromEntries(loops)).toEqual({ [reconcile]: 'Allow', [api]: 'Allow' });
  });

  it('have the environment variables that they read at startup', () => {
    for (const name of FUNCTION_NAMES) {
      expect(synthesized().environmentOf(name), name).toMatchObject({
        HOLDFAST_STACK_TAG: 'Holdfast',
        HOLDFAST_TABLE: expect.stringMatching(/Table/),
        HOLDFAST_CONFIG_BUCKET: expect.stringMatching(/bucket/),
        HOLDFAST_WAKE_QUEUE_URL: expect.stringMatching(/^https:.*Wakes/),
        HOLDFAST_INSTANCE_PROFILE_ARN: expect.stringMatching(/^arn:aws:iam::.*instance-profile/),
        HOLDFAST_TOPIC_ARN: expect.stringMatching(/^arn:aws:sns/),
        HOLDFAST_PROBE_INTERVAL_SECONDS: '60',
      });
    }
  });

  it('get the names of only the functions and state machines that they call', () => {
    const whoKnows = (key: string) => FUNCTION_NAMES.filter((name) => synthesized().environmentOf(name)[key]);
    expect(whoKnows('HOLDFAST_RECONCILE_FUNCTION')).toEqual([
      'group-api',
      'config-uploaded',
      'instance-changed',
      'sweep',
    ]);
    expect(whoKnows('HOLDFAST_ROLLING_UPDATE_ARN')).toEqual(['start-rollout']);
  });

  it('offer the API under aliases, and each grant opens only its own', () => {
    const stack = new Stack(testApp(), 'Shop');
    const plane = new ControlPlane(stack, 'Plane', { bundles: fakeBundles() });
    const person = (id: string) =>
      new Role(stack, id, { assumedBy: new ServicePrincipal('ec2.amazonaws.com') });
    plane.grantRead(person('Reader'));
    plane.grantCommit(person('Committer'));
    plane.grantDestroy(person('Destroyer'));
    plane.grantHooks(person('Handler'));
    const granted = Template.fromStack(stack);
    for (const Name of ['read', 'commit', 'destroy', 'hooks']) {
      granted.hasResourceProperties('AWS::Lambda::Alias', { Name });
    }
    const aliases = granted.findResources('AWS::Lambda::Alias');
    const statements = (who: string) =>
      Object.values(granted.findResources('AWS::IAM::Policy'))
        .filter((it) => it.Properties.Roles[0].Ref.startsWith(who))
        .flatMap((it) => it.Properties.PolicyDocument.Statement);
    const opened = (who: string) =>
      statements(who)
        .filter(({ Action }) => Action === 'lambda:InvokeFunction')
        .flatMap((it) => [it.Resource].flat())
        .map(({ Ref }) => aliases[Ref]?.Properties.Name);
    expect(opened('Reader')).toEqual(['read']);
    expect(opened('Committer')).toEqual(['read', 'commit']);
    expect(opened('Destroyer')).toEqual(['read', 'commit', 'destroy']);
    expect(opened('Handler')).toEqual(['hooks']);
    // By the stack's name the command line finds all of this.
    for (const who of ['Reader', 'Committer', 'Destroyer'])
      expect(statements(who).map(({ Action }) => Action)).toContainEqual([
        'cloudformation:DescribeStacks',
        'cloudformation:ListStackResources',
      ]);
  });
});

describe('queues', () => {
  it('deliver one wake per invocation of reconcile, with a concurrency of fifty', () => {
    template.hasResourceProperties('AWS::Lambda::EventSourceMapping', {
      BatchSize: 1,
      ScalingConfig: { MaximumConcurrency: 50 },
      EventSourceArn: { 'Fn::GetAtt': [Match.stringLikeRegexp('Wakes'), 'Arn'] },
      FunctionName: { Ref: synthesized().functions.reconcile },
    });
  });

  it('dead-letter a wake after five attempts', () => {
    template.hasResourceProperties('AWS::SQS::Queue', {
      VisibilityTimeout: 75,
      RedrivePolicy: {
        maxReceiveCount: 5,
        deadLetterTargetArn: { 'Fn::GetAtt': [Match.stringLikeRegexp('DeadLetters'), 'Arn'] },
      },
    });
  });

  it('are encrypted, and deny requests without TLS', () => {
    const count = Object.keys(resources('AWS::SQS::Queue')).length;
    template.allResourcesProperties('AWS::SQS::Queue', { SqsManagedSseEnabled: true });
    template.resourceCountIs('AWS::SQS::QueuePolicy', count);
  });
});

describe('names', () => {
  it('are generated by CloudFormation, except the one that refuses a twin', () => {
    const NAMES =
      /^(TableName|BucketName|FunctionName|QueueName|TopicName|RoleName|AlarmName|LogGroupName|StateMachineName|DashboardName|InstanceProfileName|PolicyName|ManagedPolicyName|RuleName)$/;
    const named = Object.entries(synthesized().template.Resources)
      .filter(
        ([, it]) =>
          !/^AWS::Lambda::(EventSourceMapping|EventInvokeConfig|Permission|Alias|Version)$/.test(it.Type),
      )
      .flatMap(([id, { Type, Properties }]) =>
        [
          // Logs of state machines have a prefix that AWS asks for.
          ...Object.keys(Properties ?? {}).filter(
            (it) => NAMES.test(it) && !JSON.stringify(Properties?.[it]).includes('/aws/vendedlogs/states/'),
          ),
          ...(Type === 'AWS::Events::Rule' && Properties?.Name ? ['Name'] : []),
        ].map((it) => `${id}.${it}`),
      );
    expect(named).toEqual([expect.stringMatching(/^ControlPlaneUniqueName\w+\.LogGroupName$/)]);
  });

  it('of outputs are those that the CLI reads', () => {
    expect(Object.keys(synthesized().template.Outputs ?? {}).sort()).toEqual([
      'AlarmTopic',
      'ConfigBucket',
      'GroupApiCommitAlias',
      'GroupApiDestroyAlias',
      'GroupApiFunction',
      'GroupApiReadAlias',
      'SecretsKey',
      'StackTag',
    ]);
  });

  it('of control planes are validated', () => {
    expect(() => templateWith(() => ({ name: 'a*' }))).toThrow('"a*" cannot name a control plane');
    expect(() => templateWith(() => ({ name: '' }))).toThrow('cannot name');
  });
});

describe('the node role', () => {
  it('only makes nodes reachable by Systems Manager, and outlives the stack', () => {
    template.hasResource('AWS::IAM::Role', {
      DeletionPolicy: 'RetainExceptOnCreate',
      Properties: {
        AssumeRolePolicyDocument: {
          Statement: [Match.objectLike({ Principal: { Service: 'ec2.amazonaws.com' } })],
        },
        Policies: [{ PolicyDocument: { Statement: [Match.objectLike({ Sid: 'Agent' })] } }],
      },
    });
    const agent = Object.values(synthesized().template.Resources).find((it) =>
      JSON.stringify(it).includes('"Agent"'),
    );
    const actions: string[] =
      JSON.stringify(agent).match(/"(?:ssm|ssmmessages|ec2messages|[a-z0-9]+):[A-Z]\w+"/g) ?? [];
    expect(
      actions.filter(
        (it) =>
          !/^"(ssm:UpdateInstanceInformation|ssmmessages:\w+Channel|ec2messages:\w+|sts:AssumeRole)"$/.test(
            it,
          ),
      ),
    ).toEqual([]);
    template.hasResource('AWS::IAM::InstanceProfile', { DeletionPolicy: 'RetainExceptOnCreate' });
  });
});
