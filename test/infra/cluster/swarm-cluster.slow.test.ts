import { statSync } from 'node:fs';
import { type App, Stack, Validations } from 'aws-cdk-lib';
import { Annotations, Match, Template } from 'aws-cdk-lib/assertions';
import { Vpc } from 'aws-cdk-lib/aws-ec2';
import { AwsSolutionsChecks } from 'cdk-nag';
import { describe, expect, it } from 'vitest';
import { ClusterGroup, ClusterNetwork, ControlPlane, SwarmCluster } from '../../../lib/index.js';
import type { SwarmClusterProps } from '../../../lib/infra/cluster/swarm-cluster.js';
import { validatedByCdk } from '../../support/cdk-validation.js';
import { appLikeOurs, fakeBundles } from '../../support/synthesized.js';

validatedByCdk();

const ENV = { account: '123456789012', region: 'eu-west-1' };
/** As the CDK finds them in an account. */
const ZONES = {
  'availability-zones:account=123456789012:region=eu-west-1': ['eu-west-1a', 'eu-west-1b', 'eu-west-1c'],
};

const stackIn = (env: typeof ENV | 'anywhere') => {
  const app = appLikeOurs();
  for (const [key, zones] of Object.entries(ZONES)) app.node.setContext(key, zones);
  return new Stack(app, 'Swarm', env === 'anywhere' ? {} : { env });
};

const swarm = (props: SwarmClusterProps = {}, env: typeof ENV | 'anywhere' = ENV) => {
  const stack = stackIn(env);
  const cluster = new SwarmCluster(stack, 'swarm', { controlPlane: { bundles: fakeBundles() }, ...props });
  return { stack, cluster };
};

const FULL: SwarmClusterProps = {
  workers: {
    web: { size: 4, labels: { tier: 'web' } },
    batch: { size: 2, instanceType: 'c7g.large', spot: true },
  },
  publish: [80, 443],
};

/** Groups as they are committed, with what only the deployment knows as it stands in the template. */
const groupsOf = (template: Template) =>
  Object.fromEntries(
    Object.entries(template.findResources('Custom::HoldfastGroup')).map(([id, { Properties, DependsOn }]) => [
      String(Properties.GroupId),
      { id, text: JSON.stringify(Properties.Properties), needs: String(DependsOn), ...Properties },
    ]),
  );

const ofType = (template: Template, type: string) => Object.values(template.findResources(type));

describe('a swarm in one construct', () => {
  it('has managers, workers that depend on them, and a load balancer in front of the workers', () => {
    const template = Template.fromStack(swarm(FULL).stack);
    const groups = groupsOf(template);
    expect(Object.keys(groups)).toEqual(['swarm-managers', 'swarm-web', 'swarm-batch']);
    const { 'swarm-managers': managers, 'swarm-web': web, 'swarm-batch': batch } = groups;
    expect(web?.needs).toContain(managers?.id);
    expect(managers?.text).toContain(String.raw`\"Size\":3`);
    expect(managers?.text).not.toContain('TargetGroupARNs');
    expect(web?.text).toContain('TargetGroupARNs');
    expect(web?.text).toContain(String.raw`\"EngineLabels\":{\"tier\":\"web\"}`);
    expect(batch?.text).toContain('al2023-ami-kernel-default-arm64');
    expect(batch?.text).toContain(String.raw`\"Spot\":{}`);
    for (const group of Object.values(groups))
      expect(group).toMatchObject({ OnDelete: 'destroy', Wait: 'true' });
    template.resourceCountIs('AWS::ElasticLoadBalancingV2::Listener', 2);
  });

  it('routes services to the managers when there are no workers', () => {
    const groups = groupsOf(Template.fromStack(swarm({ publish: [80] }).stack));
    expect(groups['swarm-managers']?.text).toContain('TargetGroupARNs');
  });

  it('leaves the hop limit of an existing app to the commit, without a warning', () => {
    const { stack } = swarm();
    expect(groupsOf(Template.fromStack(stack))['swarm-managers']?.text).not.toMatch(
      /MetadataOptions|AddressPool/,
    );
    Annotations.fromStack(stack).hasNoWarning('*', Match.stringLikeRegexp('metadataHopLimit'));
  });

  it('sets the hop limit for all groups that name none, and the address pool', () => {
    const workers = { web: { size: 1 }, agents: { size: 1, metadataHopLimit: 2 } };
    const { stack } = swarm({ metadataHopLimit: 1, addressPool: '10.128.0.0/12', workers });
    const groups = Object.values(groupsOf(Template.fromStack(stack)));
    expect(groups.map(({ text }) => /HopLimit\\":(\d)/.exec(text)?.[1])).toEqual(['1', '1', '2']);
    expect(groups[0]?.text).toContain('10.128.0.0/12');
  });

  it('checks the health of nodes, not of a service that may not exist', () => {
    const template = Template.fromStack(swarm(FULL).stack);
    for (const { Properties } of ofType(template, 'AWS::ElasticLoadBalancingV2::TargetGroup'))
      expect(Properties).toMatchObject({ HealthCheckProtocol: 'TCP', HealthCheckPort: '7946' });
  });

  it("is open to the internet only on the load balancer's published ports", () => {
    const template = Template.fromStack(swarm(FULL).stack);
    const open = ofType(template, 'AWS::EC2::SecurityGroup').flatMap(({ Properties }) =>
      (Properties.SecurityGroupIngress ?? [])
        .filter((rule: { CidrIp?: string }) => rule.CidrIp !== undefined)
        .map((rule: { FromPort: number }) => [Properties.GroupDescription, rule.FromPort]),
    );
    expect(open).toEqual([
      ['Load balancer of a cluster', 80],
      ['Load balancer of a cluster', 443],
    ]);
    template.resourceCountIs('AWS::EC2::KeyPair', 0);
  });

  it('makes its nodes depend on the outbound routes, from first boot to last drain', () => {
    const template = Template.fromStack(swarm().stack);
    const [managers] = Object.values(groupsOf(template));
    const routes = Object.keys(template.findResources('AWS::EC2::Route'));
    expect(routes).toHaveLength(3);
    for (const route of routes) expect(managers?.needs).toContain(route);
  });

  it('retains only the bucket and the key of secrets', () => {
    const template = Template.fromStack(swarm(FULL).stack);
    const kept = Object.values(template.toJSON().Resources as Record<string, Record<string, string>>)
      .filter(({ DeletionPolicy = 'Delete' }) => DeletionPolicy !== 'Delete')
      .map(({ Type }) => Type);
    expect(kept).toEqual(['AWS::S3::Bucket', 'AWS::KMS::Key']);
  });

  it("may pass only its nodes' roles", () => {
    const { stack, cluster } = swarm(FULL);
    const template = Template.fromStack(stack);
    const [policy] = ofType(template, 'AWS::IAM::ManagedPolicy').flatMap(({ Properties }) =>
      Properties.PolicyDocument.Statement.filter(({ Sid }: { Sid: string }) => Sid === 'PassNodeRoles'),
    );
    expect(policy.Resource).toHaveLength(4);
    expect(cluster.controlPlane.stackTag).toBe('Swarm/swarm/Holdfast');
  });

  it('requires three zones for three managers', () => {
    const synth = (props: SwarmClusterProps, where: typeof ENV | 'anywhere') => () =>
      Template.fromStack(swarm(props, where).stack);
    expect(synth({}, 'anywhere')).toThrow(/3 members .* are in 2 zones.*: name account and region/);
    expect(synth({ managers: 1 }, 'anywhere')).not.toThrow();
  });

  it('accepts an existing network and control plane', () => {
    const stack = stackIn(ENV);
    const controlPlane = new ControlPlane(stack, 'Plane', { bundles: fakeBundles() });
    const vpc = Vpc.fromVpcAttributes(stack, 'Given', {
      vpcId: 'vpc-0123456789abcdef0',
      availabilityZones: ['eu-west-1a', 'eu-west-1b', 'eu-west-1c'],
      privateSubnetIds: ['subnet-0123456789abcdef0', 'subnet-0123456789abcdef1', 'subnet-0123456789abcdef2'],
      publicSubnetIds: ['subnet-0123456789abcdef3', 'subnet-0123456789abcdef4', 'subnet-0123456789abcdef5'],
    });
    new SwarmCluster(stack, 'swarm', { vpc, controlPlane, publish: [80] });
    const template = Template.fromStack(stack);
    template.resourceCountIs('AWS::EC2::VPC', 0);
    template.resourceCountIs('AWS::DynamoDB::Table', 1);
    expect(groupsOf(template)['swarm-managers']?.text).toContain(
      String.raw`\"Subnets\":[\"subnet-0123456789abcdef0\",\"subnet-0123456789abcdef1\",\"subnet-0123456789abcdef2\"]`,
    );
  });

  it('accepts a control plane from another stack, which does not depend on the cluster', () => {
    const stack = stackIn(ENV);
    const shared = new Stack(stack.node.root as App, 'Shared', { env: ENV });
    const controlPlane = new ControlPlane(shared, 'Plane', { bundles: fakeBundles() });
    new SwarmCluster(stack, 'swarm', { controlPlane });
    const passed = ofType(Template.fromStack(stack), 'AWS::IAM::Policy').flatMap(({ Properties }) =>
      Properties.PolicyDocument.Statement.filter(({ Sid }: { Sid: string }) => Sid === 'PassNodeRoles'),
    );
    expect(passed).toHaveLength(1);
    expect(shared.dependencies).toEqual([]);
  });

  it('fits twice into a stack with workers, published ports and a control plane each, but not three times', () => {
    const bytesOf = (...others: string[]) => {
      const props = { controlPlane: { bundles: fakeBundles() }, ...FULL };
      const { stack } = swarm(props);
      for (const id of others) new SwarmCluster(stack, id, props);
      return statSync((stack.node.root as App).synth().getStackByName('Swarm').templateFullPath).size;
    };
    expect(bytesOf('second')).toBeLessThan(1_000_000);
    expect(() => bytesOf('second', 'third')).toThrow(
      /its 3 control planes .*controlPlane: first\.controlPlane/,
    );
  });

  it("fits twice into a stack when the second shares the first one's control plane", () => {
    const { stack, cluster } = swarm();
    new SwarmCluster(stack, 'other', { controlPlane: cluster.controlPlane });
    const { templateFullPath } = (stack.node.root as App).synth().getStackByName('Swarm');
    expect(statSync(templateFullPath).size).toBeLessThan(1_000_000);
  });

  it("gives its outputs names that differ from another cluster's in the stack", () => {
    const controlPlane = { bundles: fakeBundles() };
    const { stack } = swarm({ controlPlane });
    new SwarmCluster(stack, 'other', { controlPlane });
    const outputs = Object.keys(Template.fromStack(stack).findOutputs('*'));
    expect(outputs).toEqual(expect.arrayContaining(['swarmGroupApiFunction', 'otherGroupApiFunction']));
  });

  it.each([
    [[80, 80], 'publish: port 80 is named twice'],
    [[0], 'publish: 0 is not a port: give whole numbers from 1 to 65535'],
    [[1, 2, 3, 4, 5, 6], 'publish: 6 ports are more than 5'],
  ])('refuses to publish %j', (publish, message) => {
    expect(() => swarm({ publish })).toThrow(message);
  });

  it('exposes its constructs for building other clusters', () => {
    const stack = stackIn(ENV);
    const controlPlane = new ControlPlane(stack, 'Plane', { bundles: fakeBundles() });
    const network = new ClusterNetwork(stack, 'Network');
    const common = { controlPlane, network, cluster: 'shop', nodes: { size: 3 } };
    const flavor = { Plugin: 'swarm/manager', Properties: { Cluster: 'shop' } } as const;
    new ClusterGroup(stack, 'managers', { ...common, role: 'manager', flavor });
    expect(groupsOf(Template.fromStack(stack)).managers?.text).toContain('swarm/manager');
    // @ts-expect-error An app in JavaScript can pass it.
    expect(() => new ClusterGroup(stack, 'kv', { ...common, role: 'member', flavor })).toThrow(
      'use a StatefulGroup',
    );
  });

  it('warns when the default image cannot install the software of a flavor', () => {
    const stack = stackIn(ENV);
    const controlPlane = new ControlPlane(stack, 'Holdfast', { bundles: fakeBundles() });
    const network = new ClusterNetwork(stack, 'Network');
    const warnings = (id: string, flavor: object, nodes = {}) =>
      new ClusterGroup(stack, id, {
        ...{ controlPlane, network, cluster: 'shop', role: 'manager', flavor: Object(flavor) },
        nodes: { size: ['10.0.0.10', '10.0.64.10', '10.0.128.10'], ...nodes },
      }).group.node.metadata
        .flatMap(({ type, data }) => (type === 'aws:cdk:warning' ? [data] : []))
        .join();
    const flavor = (Plugin: string, more = {}) => ({ Plugin, Properties: { Cluster: 'shop', ...more } });
    expect(warnings('a', flavor('etcd'))).toMatch(
      /group "a" cannot start.*"etcd".*or set Archive.*holdfast:defaultImage/,
    );
    expect(warnings('b', { Plugin: 'combo', Properties: [flavor('zookeeper')] })).toContain('"zookeeper"');
    expect(warnings('c', flavor('mysql'))).toContain('use Ubuntu');
    expect(warnings('d', flavor('etcd'), { image: 'ami-0abc' })).toBe('');
    const Archive = { URL: 'https://example.com/etcd.tar.gz', SHA256: 'a'.repeat(64) };
    expect(warnings('e', flavor('etcd', { Archive }))).toBe('');
  });

  it('has no unacknowledged cdk-nag finding', () => {
    const { stack } = swarm(FULL);
    const app = stack.node.root as ReturnType<typeof appLikeOurs>;
    Validations.of(app).addPlugins(new AwsSolutionsChecks(app));
    app.synth();
  });
});
