import { Annotations, Fn, Lazy, Size, Stack, Tags } from 'aws-cdk-lib';
import {
  InstanceType,
  MachineImage,
  MultipartUserData,
  Peer,
  Port,
  SecurityGroup,
  UserData,
  Vpc,
} from 'aws-cdk-lib/aws-ec2';
import { NetworkLoadBalancer } from 'aws-cdk-lib/aws-elasticloadbalancingv2';
import { Queue } from 'aws-cdk-lib/aws-sqs';
import { Construct } from 'constructs';
import { describe, expect, it } from 'vitest';
import {
  ControlPlane,
  InstanceGroup,
  type InstanceGroupProps,
  NodeRole,
  SwarmCluster,
} from '../../lib/index.js';
import {
  dependenciesOf,
  deployedFrom,
  messagesOf,
  templateOf,
  templatesOf,
} from '../support/cdk-assembly.js';
import { shopApp } from '../support/shop-app.js';
import { appLikeOurs, fakeBundles } from '../support/synthesized.js';

const AMAZON = 'resolve:ssm:/aws/service/ami-amazon-linux-latest/al2023-ami-kernel-6.1-x86_64';
const UBUNTU = '/aws/service/canonical/ubuntu/server/24.04/stable/current/amd64/hvm/ebs-gp3/ami-id';
const ROOT = { VolumeType: 'gp3', Encrypted: true, DeleteOnTermination: true };
const env = { account: '123456789012', region: 'eu-west-1' };
const OWN_IMAGE = MachineImage.genericLinux({ 'eu-west-1': 'ami-0abc' });

const shop = () => {
  const app = appLikeOurs();
  const stack = new Stack(app, 'Shop', { env });
  const controlPlane = new ControlPlane(stack, 'Plane', { bundles: fakeBundles() });
  const vpc = new Vpc(stack, 'Vpc', { maxAzs: 2 });
  const group = (id: string, props: Partial<InstanceGroupProps> = {}, scope: Construct = stack) =>
    new InstanceGroup(scope, id, {
      controlPlane,
      vpc,
      instanceType: new InstanceType('t3.small'),
      machineImage: MachineImage.latestAmazonLinux2023(),
      ...(!props.logicalIds && { size: 2 }),
      ...props,
    });
  return { app, stack, controlPlane, vpc, group };
};

const specsOf = (stack: Stack) =>
  Object(Object.fromEntries(deployedFrom(stack).groups.map(({ id, properties }) => [id, properties])));
const inputOf = (spec: unknown) => Object(spec).Instance.Properties.RunInstancesInput;
const run = (RunInstancesInput: object) => ({
  properties: { Instance: { Properties: { RunInstancesInput } } },
});

describe('an InstanceGroup', () => {
  it('follows its grants, rules, listener and routes, and gets no warning', () => {
    const { stack, web, store } = shopApp();
    const template = templateOf(stack);
    const before = dependenciesOf(template, 'webGroup').join(' ');
    for (const part of [
      'webRoleDefaultPolicy',
      'webSecurityGroupfromShopBalancer',
      'BalancerSecurityGrouptoShopweb',
      'DatabaseSecurityGroupfromShopweb',
      'BalancerHttp ',
      'VpcPrivateSubnet1DefaultRoute',
      'VpcPrivateSubnet2RouteTableAssociation',
    ])
      expect(before).toContain(part);
    expect(dependenciesOf(template, 'storeGroup').join()).not.toMatch(/web|Database|Balancer/);
    expect([web, store].flatMap((it) => [...messagesOf(it, 'warning'), ...messagesOf(it, 'info')])).toEqual(
      [],
    );
    expect(Object.keys(Object(template).Parameters)).toEqual(['BootstrapVersion']);
    expect(web.metricDivergence({ label: 'web' })).toMatchObject({
      namespace: 'Holdfast',
      metricName: 'Divergence',
      dimensions: { Stack: 'Shop/Holdfast', Group: 'web' },
      statistic: 'Maximum',
      label: 'web',
    });
    // Any change to this text updates the deployed groups of unchanged apps.
    expect(
      deployedFrom(stack).groups.map((it) => JSON.stringify(it).replace(/[0-9a-f]{64}/g, 'HASH')),
    ).toMatchInlineSnapshot(`
      [
        "{"id":"web","properties":{"Allocation":{"Size":2},"Instance":{"Plugin":"aws/ec2-instance","Properties":{"RunInstancesInput":{"ImageId":"resolve:ssm:/aws/service/ami-amazon-linux-latest/al2023-ami-kernel-6.1-x86_64","InstanceType":"t3.small","IamInstanceProfile":{"Arn":"arn:aws:iam::000000000000:instance-profile/webRoleProfile6F52EA04"},"SecurityGroupIds":["sg-e13281a571b10b306"],"Monitoring":{"Enabled":true},"BlockDeviceMappings":[{"DeviceName":"/dev/xvda","Ebs":{"VolumeType":"gp3","Encrypted":true,"DeleteOnTermination":true}}]},"Subnets":["subnet-6db9ded633542945c","subnet-4236d9faf6e49f2d8"],"TargetGroupARNs":["arn:aws:elasticloadbalancing:eu-west-1:000000000000:targetgroup/BalancerHttpWebGroupE4BA856F/b9a83d1af9aa2c17"]}},"Flavor":{"Plugin":"vanilla","Properties":{"Init":["#!/bin/bash","mkdir -p $(dirname '/tmp/HASH.ts')","aws s3 cp 's3://cdk-hnb659fds-assets-000000000000-eu-west-1/HASH.ts' '/tmp/HASH.ts'","set -e","chmod +x '/tmp/HASH.ts'","'/tmp/HASH.ts'"]}},"Tags":{"Name":"web"},"Updating":{"MaxSurge":"50%","MaxUnavailable":0},"Scaling":{"ScaleIn":{"Most":"50%"},"Min":2,"Max":10,"Track":[{"CPU":60}]},"Repair":{"Rebalance":true}},"waits":true,"onRemoval":"destroy"}",
        "{"id":"store","properties":{"Allocation":{"LogicalIDs":["a","b","c"]},"Instance":{"Plugin":"aws/ec2-instance","Properties":{"RunInstancesInput":{"ImageId":"resolve:ssm:/aws/service/ami-amazon-linux-latest/al2023-ami-kernel-6.1-x86_64","InstanceType":"t3.small","IamInstanceProfile":{"Arn":"arn:aws:iam::000000000000:instance-profile/storeRoleProfileFA3F0D46"},"SecurityGroupIds":["sg-0180ef2fcc5630d2e"],"BlockDeviceMappings":[{"DeviceName":"/dev/xvda","Ebs":{"VolumeType":"gp3","Encrypted":true,"DeleteOnTermination":true}}]},"Subnets":["subnet-6db9ded633542945c","subnet-4236d9faf6e49f2d8"],"Volumes":{"data":{"Mount":"/data","Ebs":{"VolumeSize":20,"Encrypted":true}}}}},"Flavor":{"Plugin":"vanilla","Properties":{"Init":["#!/bin/bash"]}},"Tags":{"Name":"store"}},"waits":true,"onRemoval":"destroy"}",
      ]
    `);
  });

  it("leaves subnets and security groups to the pets' own interfaces, and follows the rules of their security group", () => {
    const { stack, vpc, group } = shop();
    const NetworkInterfaceIds = { a: 'eni-0123456789abcdef0' };
    const props = { logicalIds: ['a'], properties: { Instance: { Properties: { NetworkInterfaceIds } } } };
    const securityGroup = new SecurityGroup(stack, 'OfInterface', { vpc });
    group('pet', { ...props, securityGroup }).connections.allowInternally(Port.tcp(22));
    const { Properties } = specsOf(stack).pet.Instance;
    expect(Object.keys(Properties)).toEqual(['RunInstancesInput', 'NetworkInterfaceIds']);
    expect(Properties.RunInstancesInput).not.toHaveProperty('SecurityGroupIds');
    expect(dependenciesOf(templateOf(stack), 'petGroup').join()).toContain('OfInterfacefrom');
    expect(() => group('other', props)).toThrow('set securityGroup to that of the interfaces');
  });

  it('keeps the properties of an app that has removed those keys with null, or sets no interfaces', () => {
    const { stack, group } = shop();
    const pet = (id: string, Properties: object) =>
      group(id, { logicalIds: ['a'], properties: { Instance: { Properties } } });
    const NetworkInterfaceIds = { a: 'eni-0123456789abcdef0' };
    pet('nulls', { NetworkInterfaceIds, Subnets: null, RunInstancesInput: { SecurityGroupIds: null } });
    pet('none', { NetworkInterfaceIds: null });
    const nothing = Lazy.any({ produce: () => undefined });
    pet('lazy', { NetworkInterfaceIds: nothing });
    pet('late', {
      NetworkInterfaceIds: { a: Fn.importValue('eni') },
      Subnets: nothing,
      RunInstancesInput: { SecurityGroupIds: null },
    });
    const { nulls, none, lazy, late } = specsOf(stack);
    expect(Object.keys(lazy.Instance.Properties)).toEqual(['RunInstancesInput', 'Subnets']);
    expect(Object.keys(late.Instance.Properties)).toEqual(['RunInstancesInput', 'NetworkInterfaceIds']);
    const keys = ['RunInstancesInput', 'Subnets', 'NetworkInterfaceIds'];
    expect([nulls, none].map((it) => Object.keys(it.Instance.Properties))).toEqual([keys, keys]);
    expect(inputOf(none)).toHaveProperty('SecurityGroupIds');
  });

  it('merges properties over its defaults, and takes late tags and commands', () => {
    const { stack, vpc, group } = shop();
    const track = { Min: 1, Track: [{ CPU: 60 }] };
    const late = group('late', {
      properties: { Flavor: { Properties: { Init: ['last'] } }, Tags: { tier: 'web' } },
    });
    late.userData.addCommands('first');
    late.connections.addSecurityGroup(new SecurityGroup(stack, 'Extra', { vpc }));
    Tags.of(stack).add('team', 'shop');
    Tags.of(late).add('Name', 'renamed');
    group('small', { properties: { Scaling: { ...track, Max: 3 } } });
    group('four', { properties: { Scaling: { ...track, Max: 4 } } });
    group('budget', { properties: { Updating: { MaxSurge: 1 } } });
    const ImageIds = { x86_64: MachineImage.fromSsmParameter(UBUNTU).getImage(stack).imageId };
    group('types', { properties: { Instance: { Properties: { InstanceTypes: ['m5.large'], ImageIds } } } });
    group(
      'key',
      run({ BlockDeviceMappings: [{ DeviceName: '/dev/xvda', Ebs: { KmsKeyId: 'alias/disks' } }] }),
    );
    group('open', run({ NetworkInterfaces: [{ DeviceIndex: 0, AssociatePublicIpAddress: true }] }));
    const Flavor = { Plugin: 'combo', Properties: { Flavors: [{ Plugin: 'vanilla' }] } };
    group('combo', { properties: { Flavor } });
    const specs = specsOf(stack);
    expect(specs.late.Flavor.Properties.Init).toEqual(['#!/bin/bash', 'first', 'last']);
    expect(specs.late.Tags).toEqual({ Name: 'renamed', team: 'shop', tier: 'web' });
    expect(inputOf(specs.late).SecurityGroupIds).toHaveLength(2);
    expect([specs.small, specs.four].map((it) => it.Scaling.ScaleIn.Most)).toEqual([2, '50%']);
    expect(specs.budget.Updating).toEqual({ MaxSurge: 1 });
    expect(specs.types.Instance.Properties.ImageIds).toEqual({ x86_64: `resolve:ssm:${UBUNTU}` });
    expect(inputOf(specs.types).BlockDeviceMappings).toEqual([{ DeviceName: '/dev/sda1', Ebs: ROOT }]);
    expect(inputOf(specs.key).BlockDeviceMappings).toEqual([
      { DeviceName: '/dev/xvda', Ebs: { ...ROOT, KmsKeyId: 'alias/disks' } },
    ]);
    expect(inputOf(specs.open).NetworkInterfaces[0].Groups).toHaveLength(1);
    expect([specs.combo.Flavor, specs.combo.Updating]).toEqual([Flavor, undefined]);
    expect(messagesOf(stack, 'warning')).toEqual([]);
  });

  it("never guesses a root device, and leaves other constructs' image parameters in place", () => {
    const { stack, group } = shop();
    const unknown = group('unknown', { machineImage: OWN_IMAGE });
    group('named', {
      machineImage: OWN_IMAGE,
      rootVolume: { deviceName: '/dev/sda1', size: Size.gibibytes(30) },
    });
    const wrong = group('wrong', { rootVolume: { deviceName: '/dev/sda1' } });
    MachineImage.latestAmazonLinux2023().getImage(stack);
    group('amazon');
    group('private', { machineImage: MachineImage.fromSsmParameter('/shop/image') });
    const specs = specsOf(stack);
    expect(inputOf(specs.unknown).BlockDeviceMappings).toBeUndefined();
    expect(messagesOf(unknown, 'warning')).toEqual([]);
    expect(messagesOf(wrong, 'warning')).toEqual([expect.stringContaining('adds a second volume')]);
    expect(inputOf(specs.named).BlockDeviceMappings).toEqual([
      { DeviceName: '/dev/sda1', Ebs: { ...ROOT, VolumeSize: 30 } },
    ]);
    expect(inputOf(specs.amazon).ImageId).toBe(AMAZON);
    expect(Object.keys(Object(templateOf(stack)).Parameters).join()).toMatch(/al2023.*shopimage/);
  });

  it('depends on another one without a cycle, and may pass its role from any stack', () => {
    const { app, stack, controlPlane, vpc, group } = shop();
    const [a, b] = [group('a'), group('b')];
    b.node.addDependency(a);
    a.connections.allowFrom(b, Port.tcp(5432));
    const tier = new Construct(stack, 'Tier');
    group('c', {}, tier);
    tier.node.addDependency(b);
    const inline = new SecurityGroup(stack, 'Inline', { vpc });
    inline.addIngressRule(
      Peer.securityGroupId(String(a.connections.securityGroups[0]?.securityGroupId)),
      Port.tcp(1),
    );
    new NetworkLoadBalancer(stack, 'Nlb', { vpc })
      .addListener('Tcp', { port: 80 })
      .addTargets('A', { port: 80, targets: [a] });
    const others = ['One', 'Two'].map((name) => {
      const other = new Stack(app, name, { env });
      const nodeRole = new NodeRole(other, 'Nodes');
      for (const id of ['x', 'y']) group(id, { nodeRole, groupId: `${name}-${id}` }, other);
      return other;
    });
    const twice = new NodeRole(new Stack(app, 'Three', { env }), 'Nodes');
    for (const _ of [1, 2]) controlPlane.allowNodeRole(twice);
    templatesOf(app);
    const template = templateOf(stack);
    expect(dependenciesOf(template, 'aGroup')).toEqual(expect.arrayContaining(['Inline', 'NlbTcp']));
    expect(dependenciesOf(template, 'bGroup').join()).toMatch(
      /aGroup.*aSecurityGroupfromShopb.*bRolePassedBy/,
    );
    expect(dependenciesOf(template, 'TiercGroup').join()).toMatch(/bGroup.*TiercRolePassedBy/);
    const passing = (it: Stack) =>
      Object.values(templateOf(it).Resources).filter((one) => JSON.stringify(one).includes('iam:PassRole'));
    expect(
      passing(stack).map((it) => JSON.stringify(it.Properties).match(/(?<=")(?:a|b|Tierc)Role/g)),
    ).toEqual([['aRole'], ['bRole'], ['TiercRole']]);
    const names = others.flatMap(passing).map((it) => it.Properties?.PolicyName);
    expect([names.length, new Set(names).size]).toEqual([2, 2]);
    for (const other of others)
      expect(dependenciesOf(templateOf(other), 'yGroup').join()).toContain('NodesPassedBy');
  });

  it('synthesizes before lookups are done, and appends to a list that is a token', () => {
    const { stack, group } = shop();
    group('looked-up', {
      vpc: Vpc.fromLookup(stack, 'Existing', { vpcName: 'shop' }),
      vpcSubnets: { subnetGroupName: 'apps' },
      machineImage: MachineImage.latestAmazonLinux2023({ cachedInContext: true }),
      ...run({ SecurityGroupIds: Fn.split(',', Fn.importValue('groups')) }),
    });
    expect(JSON.stringify(templateOf(stack))).toMatch(
      /Fn::Split.{0,80}lookedupSecurityGroup.{0,120}"groups"/,
    );
  });

  it('warns once of what its final properties cause', () => {
    const { stack, group } = shop();
    const warnings = (it: InstanceGroup) => {
      expect(it.node.findAll().flatMap(({ node }) => node.validate())).toEqual([]);
      return messagesOf(it, 'warning').map((message) => /ack: (.*)\]/.exec(message)?.[1]);
    };
    const apt = group('apt');
    apt.userData.addCommands(`apt-get install -y ${stack.stackId}`);
    expect(warnings(apt)).toEqual(['holdfast:defaultImage']);
    const userData = UserData.custom('dnf install -y nginx');
    expect(warnings(group('bare', { userData }))).toEqual(['holdfast:Flavor.Properties.Init']);
    const known = group('known', { userData });
    Annotations.of(known).acknowledgeWarning('holdfast:Flavor.Properties.Init');
    expect(warnings(known)).toEqual([]);
    const Flavor = { Plugin: 'swarm/worker', Properties: { Cluster: 'shop' } };
    expect(warnings(group('workers', { properties: { Flavor } }))).toEqual(['holdfast:defaultRole']);
  });

  it('refuses bad input, and says what to change', () => {
    const { group } = shop();
    const errors = (it: InstanceGroup) =>
      it.node
        .findAll()
        .flatMap(({ node }) => node.validate())
        .join();
    expect(() => group('both', { size: 1, logicalIds: ['a'] })).toThrow(
      'Shop/both: set exactly one of size and logicalIds',
    );
    expect(() => group('kept', Object({ removalPolicy: 'retain' }))).toThrow(
      'removalPolicy is not supported',
    );
    expect(() => group('profile', run({ IamInstanceProfile: { Name: 'x' } }))).toThrow('use nodeRole');
    expect(() => group('root', { machineImage: OWN_IMAGE, rootVolume: {} })).toThrow('"ami-0abc" is unknown');
    const userData = new MultipartUserData();
    userData.addUserDataPart(UserData.forLinux());
    expect(errors(group('parts', { userData }))).toContain('MultipartUserData');
    const workers = group('workers', { properties: { Flavor: { Plugin: 'swarm/worker' } } });
    workers.userData.addCommands('true');
    expect(errors(workers)).toContain('would not run these commands');
    expect(
      errors(group('cattle', { volumes: { data: { mount: '/data', size: Size.gibibytes(1) } } })),
    ).toContain('LogicalIDs');
    expect(errors(group('typo', { properties: Object({ Updatng: {} }) }))).toContain(
      'did you mean "Updating"',
    );
  });

  it("passes on a volume's maxSize, and names a bad one", () => {
    const { group } = shop();
    const pet = (id: string, maxSize: Size) =>
      group(id, {
        logicalIds: ['a'],
        volumes: { data: { mount: '/data', size: Size.gibibytes(20), maxSize } },
      });
    for (const [id, bad] of Object.entries({ number: Object(500), fraction: Size.mebibytes(1_500) }))
      expect(() => pet(id, bad)).toThrow(`Shop/${id}: volumes.data.maxSize must be a Size in whole GiB`);
    const { stack: other, group: inOther } = shop();
    const volumes = { data: { mount: '/data', size: Size.gibibytes(20), maxSize: Size.tebibytes(1) } };
    inOther('db', { logicalIds: ['a'], volumes });
    expect(specsOf(other).db.Instance.Properties.Volumes.data.Ebs).toEqual({
      VolumeSize: 20,
      MaxVolumeSize: 1_024,
      Encrypted: true,
    });
    const huge = pet('huge', Size.tebibytes(100));
    expect(
      huge.node
        .findAll()
        .flatMap((it) => it.node.validate())
        .join(),
    ).toMatch(/MaxVolumeSize: .*102,?400/);
  });
});

it("gives a swarm's groups their root volumes, and lets an app grant to their roles", () => {
  const { stack, controlPlane, vpc } = shop();
  const swarm = new SwarmCluster(stack, 'swarm', {
    controlPlane,
    vpc,
    managers: 1,
    rootVolume: { size: Size.gibibytes(30) },
    workers: { web: { size: 1, image: `resolve:ssm:${UBUNTU}`, rootVolume: { size: Size.gibibytes(90) } } },
  });
  const jobs = new Queue(stack, 'Jobs');
  for (const role of [swarm.managerRole, ...Object.values(swarm.workerRoles)]) jobs.grantSendMessages(role);
  expect(Object.values(specsOf(stack)).map((it) => inputOf(it).BlockDeviceMappings)).toEqual([
    [{ DeviceName: '/dev/xvda', Ebs: { ...ROOT, VolumeSize: 30 } }],
    [{ DeviceName: '/dev/sda1', Ebs: { ...ROOT, VolumeSize: 90 } }],
  ]);
  for (const id of ['swarmManagers', 'swarmWorkersweb'])
    expect(dependenciesOf(templateOf(stack), `${id}Group`)).toContain(`${id}RoleDefaultPolicy`);
});
