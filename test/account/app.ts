/** The CDK app of a run: a control plane of which nothing is kept, and beside it a queue that hears what AWS tells. */
import { App, CfnOutput, Duration, RemovalPolicy, Stack } from 'aws-cdk-lib';
import { type EventPattern, Match, Rule, Schedule } from 'aws-cdk-lib/aws-events';
import { SqsQueue } from 'aws-cdk-lib/aws-events-targets';
import { PolicyStatement, type Role } from 'aws-cdk-lib/aws-iam';
import { Key } from 'aws-cdk-lib/aws-kms';
import { Queue } from 'aws-cdk-lib/aws-sqs';
import { buildLambdas } from '../../bin/build/build.js';
import { ControlPlane } from '../../lib/infra/control-plane.js';
import { Group } from '../../lib/infra/group.js';
import { NodeRole, parameterArn } from '../../lib/infra/node-role.js';
import { balancerIn } from './balancer.js';
import { interruptionIn } from './interruption.js';
import { keylessRoleIn } from './keyless-role.js';
import { CANCELLED, CLUSTER, questionPathOf, STACK, STATEFUL, watchStackOf } from './names.js';
import { statefulIn } from './stateful-group.js';

const app = new App();
/** Not in `dist`, where another run or a build would take them away. */
const bundles = String(app.node.getContext('bundles'));
await buildLambdas(bundles);
const stackName = String(app.node.getContext('stackName'));
const removalPolicy = RemovalPolicy.DESTROY;
const plane = new Stack(app, 'Plane', { stackName });
/** Only `--full` gives the network, for what it adds. */
const network: unknown = app.node.tryGetContext('network');
const nodeRoles: Role[] = [];
if (typeof network === 'string') {
  const cluster = { controlPlane: { stackTag: stackName }, name: CLUSTER, role: 'member' } as const;
  const members = new NodeRole(plane, 'Members', { cluster, removalPolicy });
  nodeRoles.push(members.role);
  new CfnOutput(plane, 'MembersProfile', { value: members.instanceProfileArn });
}
const petInterface: unknown = app.node.tryGetContext('petInterface');
const volumeKey: unknown = app.node.tryGetContext('volumeKey');
const volumeKeys = typeof volumeKey === 'string' ? [Key.fromKeyArn(plane, 'VolumeKey', volumeKey)] : [];
if (typeof network === 'string') {
  const petKey = new Key(plane, 'PetKey', { removalPolicy });
  volumeKeys.push(petKey);
  new CfnOutput(plane, 'PetKeyArn', { value: petKey.keyArn });
}
const controlPlane = new ControlPlane(plane, 'ControlPlane', {
  ...{ name: stackName, outputPrefix: '', bundles, removalPolicy, nodeRoles },
  networkInterfaces: typeof petInterface === 'string' ? [petInterface] : [],
  volumeKeys,
});
// CloudFormation then schedules the key's deletion, also after a failed or killed run.
controlPlane.secretsKey.applyRemovalPolicy(removalPolicy);
// The default role stands for one with AmazonSSMManagedInstanceCore, but reads only the run's own parameters.
controlPlane.nodeRole.role.addToPolicy(
  new PolicyStatement({
    actions: ['ssm:GetParameter'],
    resources: [parameterArn(`${questionPathOf(stackName)}/*`)],
  }),
);
const cancelled: unknown = app.node.tryGetContext(CANCELLED);
if (typeof cancelled === 'string')
  new Group(plane, CANCELLED, {
    controlPlane,
    properties: JSON.parse(cancelled),
    wait: true,
    waitTimeout: Duration.minutes(10),
    removalPolicy,
  });
const stateful: unknown = app.node.tryGetContext(STATEFUL);
if (typeof stateful === 'string') statefulIn(plane, controlPlane, JSON.parse(stateful));

const watch = new Stack(app, 'Watch', { stackName: watchStackOf(stackName) });
const queue = new Queue(watch, 'Events', { retentionPeriod: Duration.hours(4) });
const hear = (id: string, heard: { readonly eventPattern: EventPattern } | { readonly schedule: Schedule }) =>
  new Rule(watch, id, { ...heard, targets: [new SqsQueue(queue)] });
hear('Instances', { eventPattern: { source: ['aws.ec2'], detailType: Match.prefix('EC2 ') } });
hear('Uploads', {
  eventPattern: {
    source: ['aws.s3'],
    // CloudFormation names a bucket after its stack, in small letters, and cuts long names.
    detail: { bucket: { name: Match.prefix(STACK.toLowerCase()) } },
  },
});
hear('Alarms', {
  eventPattern: { source: ['aws.cloudwatch'], detail: { alarmName: Match.prefix(`${stackName}-`) } },
});
hear('Minutes', { schedule: Schedule.rate(Duration.minutes(1)) });
new CfnOutput(watch, 'EventsQueue', { value: queue.queueUrl });
if (typeof network === 'string') {
  keylessRoleIn(watch, stackName);
  const without = String(app.node.tryGetContext('without'));
  if (!without.includes('balancer')) balancerIn(watch, JSON.parse(network));
  if (!without.includes('interruption')) interruptionIn(watch, stackName);
}
app.synth();
