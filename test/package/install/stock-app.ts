/** The files that a user writes after `cdk init app --language typescript` in a folder `shop`. No setting of that app changes. */
export const STOCK_APP_FILES: Readonly<Record<string, string>> = {
  'lib/shop-stack.ts': `
import { Stack, type StackProps } from 'aws-cdk-lib';
import { InstanceType, MachineImage, Port } from 'aws-cdk-lib/aws-ec2';
import { ApplicationLoadBalancer } from 'aws-cdk-lib/aws-elasticloadbalancingv2';
import { Bucket } from 'aws-cdk-lib/aws-s3';
import type { Construct } from 'constructs';
import { ControlPlane, Group, type GroupProperties, InstanceGroup, SwarmCluster } from 'holdfast';

export class ShopStack extends Stack {
  constructor(scope: Construct, id: string, props?: StackProps) {
    super(scope, id, props);
    const controlPlane = new ControlPlane(this, 'Holdfast');
    const { network } = new SwarmCluster(this, 'swarm', { controlPlane, managers: 1 });
    const properties: GroupProperties = {
      Allocation: { Size: 2 },
      Instance: {
        Plugin: 'aws/ec2-instance',
        Properties: { RunInstancesInput: { ImageId: 'ami-1' }, Subnets: [network.vpc.publicSubnets[0].subnetId] },
      },
      Flavor: { Plugin: 'vanilla' },
    };
    // Under Jest, the copy belongs to another realm.
    new Group(this, 'web', { controlPlane, properties: structuredClone(properties) });

    const { vpc } = network;
    const site = new InstanceGroup(this, 'site', {
      controlPlane,
      vpc,
      instanceType: new InstanceType('t3.small'),
      machineImage: MachineImage.latestAmazonLinux2023(),
      size: 2,
      detailedMonitoring: true,
      properties: structuredClone({ Scaling: { Min: 2, Max: 10, Track: [{ CPU: 60 }] } }),
    });
    site.userData.addCommands('dnf install -y nginx');
    new Bucket(this, 'Media').grantRead(site);
    network.nodes.connections.allowFrom(site, Port.tcp(8080));
    const listener = new ApplicationLoadBalancer(this, 'Balancer', { vpc }).addListener('Http', { port: 80 });
    listener.addTargets('Site', { port: 80, targets: [site] });
  }
}`,
  'test/shop.test.ts': `
import { App } from 'aws-cdk-lib';
import { Match, Template } from 'aws-cdk-lib/assertions';
import { ShopStack } from '../lib/shop-stack';

test('has one control plane, and a group that waits for its grants', () => {
  const template = Template.fromStack(new ShopStack(new App(), 'Shop'));
  template.resourceCountIs('AWS::DynamoDB::Table', 1);
  template.hasResource('Custom::HoldfastGroup', {
    DependsOn: Match.arrayWith([Match.stringLikeRegexp('siteRoleDefaultPolicy')]),
  });
});`,
  'test/flavor.test.ts': `
import { contract, flavor } from 'holdfast/plugin';

const handler = flavor({ prepare: () => ({ init: '#!/bin/bash' }), healthy: () => 'healthy' });
for (const { title, check } of contract(handler, { good: [{ title: 'anything', properties: {} }] })) test(title, check);`,
  'test/instances.test.ts': `
import { instanceContract, instances, type ProviderInstance } from 'holdfast/plugin';

const machines = new Map<string, ProviderInstance>();
const plugin = (connect: () => typeof machines) => instances({
  provision({ name: id, tags }) {
    connect().set(id, { id, tags });
    return id;
  },
  describe: () => [...connect().values()],
  destroy: ({ id }) => connect().delete(id),
});
const tests = instanceContract(plugin(() => machines), {
  good: [{ title: 'anything', properties: {} }],
  restarted: () => plugin(() => machines),
  cutOff: () => plugin(() => { throw new Error('no connection'); }),
});
for (const { title, check } of tests) test(title, check);`,
};
