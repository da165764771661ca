import {
  type App,
  CfnCondition,
  CfnParameter,
  type CfnResource,
  Fn,
  Lazy,
  NestedStack,
  Stack,
} from 'aws-cdk-lib';
import { LaunchTemplate, MachineImage } from 'aws-cdk-lib/aws-ec2';
import { Policy, PolicyStatement } from 'aws-cdk-lib/aws-iam';
import { CfnQueue, Queue } from 'aws-cdk-lib/aws-sqs';
import type { Construct } from 'constructs';
import type * as Holdfast from '../../../lib/index.js';
import { messagesOf, templatesOf } from '../../support/cdk-assembly.js';
import { appLikeOurs, fakeBundles } from '../../support/synthesized.js';

const sendTo = (arn: string) => new PolicyStatement({ actions: ['sqs:SendMessage'], resources: [arn] });

/** An app written for 0.7.0, with each way in which a role's policy can precede or follow its group. Do not change it. */
export function releasedApp({ ControlPlane, Group, NodeRole, SwarmCluster }: typeof Holdfast): App {
  const app = appLikeOurs();
  const stack = new Stack(app, 'Shop');
  const controlPlane = new ControlPlane(stack, 'Plane', { bundles: fakeBundles() });
  const jobs = new Queue(stack, 'Jobs');
  const group = (scope: Construct, id: string, run: object, more: object = {}) =>
    new Group(scope, `${id}Group`, {
      controlPlane,
      properties: {
        Allocation: { Size: 3 },
        Instance: {
          Plugin: 'aws/ec2-instance',
          Properties: { RunInstancesInput: { ImageId: 'ami-0abc', InstanceType: 't3.small', ...run } },
        },
        Flavor: { Plugin: 'vanilla' },
        ...more,
      },
    });
  const granted = (scope: Construct, id: string) => {
    const nodes = new NodeRole(scope, id);
    controlPlane.allowNodeRole(nodes);
    jobs.grantSendMessages(nodes.role);
    return nodes;
  };
  const pair = (id: string, groupScope: Construct = stack, roleScope: Construct = stack) => {
    const { role, instanceProfileArn: Arn } = granted(roleScope, id);
    return { role, group: group(groupScope, id, { IamInstanceProfile: { Arn } }) };
  };
  const queueAfter = (id: string, earlier: Construct) => {
    const queue = new CfnQueue(stack, id);
    queue.node.addDependency(earlier);
    return queue.attrArn;
  };

  const plain = pair('plain');
  new Policy(stack, 'Attached', { roles: [plain.role], statements: [sendTo(jobs.queueArn)] });
  new Policy(plain.role, 'Empty');
  const optional = new Policy(stack, 'Optional', {
    roles: [plain.role],
    statements: [sendTo(jobs.queueArn)],
  });
  (optional.node.defaultChild as CfnResource).cfnOptions.condition = new CfnCondition(stack, 'InIreland', {
    expression: Fn.conditionEquals(stack.region, 'eu-west-1'),
  });
  const { instanceProfileName } = granted(stack, 'lazy');
  group(stack, 'lazy', { IamInstanceProfile: { Name: Lazy.string({ produce: () => instanceProfileName }) } });
  const template = new LaunchTemplate(stack, 'Template', { role: granted(stack, 'template').role });
  group(stack, 'template', { LaunchTemplate: { LaunchTemplateId: template.launchTemplateId } });
  const other = new Stack(app, 'Other');
  pair('remote', other, other);
  pair('nested', new NestedStack(stack, 'Inner'));

  const followed = pair('followed');
  followed.role.addToPolicy(sendTo(queueAfter('Later', followed.group)));
  const raw = pair('raw');
  const rawResource = raw.group.node.defaultChild?.node.defaultChild as CfnResource;
  new CfnQueue(stack, 'Raw').addOverride('DependsOn', rawResource.logicalId);
  raw.role.addToPolicy(sendTo(Fn.sub(`\${Raw.Arn}`)));
  const [left, right] = [pair('left'), pair('right')];
  left.role.addToPolicy(sendTo(queueAfter('AfterRight', right.group)));
  right.role.addToPolicy(sendTo(queueAfter('AfterLeft', left.group)));
  const looped = new NestedStack(stack, 'Looped');
  new Queue(looped, 'Own').grantSendMessages(pair('looped', looped).role);

  const ImageId = MachineImage.latestAmazonLinux2023().getImage(stack).imageId;
  const Size = new CfnParameter(stack, 'Size', { type: 'Number' }).valueAsNumber;
  group(stack, 'noShebang', { ImageId, UserData: 'apt-get install -y nginx' }, { Allocation: { Size } });
  group(stack, 'encoded', { UserData: Fn.base64('#!/bin/sh\ntrue') });
  group(stack, 'long', { UserData: `#!/bin/sh\necho ${jobs.queueUrl} ${'x'.repeat(17_000)}` });
  new SwarmCluster(stack, 'swarm', {
    controlPlane,
    managers: 1,
    publish: [80],
    workers: {
      web: { size: 2, spot: true, metadataHopLimit: 1, labels: { tier: 'web' } },
      batch: {
        size: 2,
        image: 'ami-0abc',
        properties: { Scaling: { Min: 1, Max: 9, Track: [{ CPU: 60 }] } },
      },
    },
  });
  return app;
}

/** What an upgrade must leave as it is. `upgrade.test.ts` checks the control plane's own resources. */
export function stablePartsOf(app: App) {
  const resources = Object.entries(templatesOf(app)).flatMap(([file, { Resources }]) =>
    Object.entries(Resources)
      .filter(([id]) => !id.startsWith('Plane'))
      .map(([id, { Type, Properties }]) => [
        `${file} ${id}`,
        // An update of only `Watch` commits nothing.
        Type === 'Custom::HoldfastGroup' ? { ...Properties, Watch: undefined } : Type,
      ]),
  );
  return {
    resources: Object.fromEntries(resources),
    messages: [...messagesOf(app, 'warning'), ...messagesOf(app, 'error')],
  };
}
