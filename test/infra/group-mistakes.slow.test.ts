import { readFileSync } from 'node:fs';
import { gunzipSync } from 'node:zlib';
import { Fn, Size } from 'aws-cdk-lib';
import { InstanceType, MachineImage, Port, Subnet, Vpc } from 'aws-cdk-lib/aws-ec2';
import { ApplicationTargetGroup, NetworkTargetGroup, Protocol } from 'aws-cdk-lib/aws-elasticloadbalancingv2';
import { ManagedPolicy } from 'aws-cdk-lib/aws-iam';
import { Bucket } from 'aws-cdk-lib/aws-s3';
import { beforeAll, describe, expect, it } from 'vitest';
import * as holdfast from '../../lib/index.js';
import { messagesOf } from '../support/cdk-assembly.js';
import { membersOf, statefulApp } from '../support/stateful-app.js';
import { stablePartsOf } from './released/app.js';
import { instanceGroupApp } from './released/instance-group-app.js';

describe("synth's infos on an InstanceGroup", () => {
  let all: ReturnType<typeof instanceGroupApp>['all'];
  let stable: ReturnType<typeof stablePartsOf>;
  beforeAll(() => {
    const made = instanceGroupApp(holdfast);
    [all, stable] = [made.all, stablePartsOf(made.app)];
  }, 300_000);
  const infosOf = (id: string) =>
    all.flatMap(({ group }) => (group.groupId === id ? messagesOf(group, 'info') : []));

  it("leave the logical IDs, the groups' properties, the warnings and the errors of 0.8.0 as they are", () => {
    // The file is `stablePartsOf(instanceGroupApp(…).app)` with the constructs of 0.8.0.
    const recorded = gunzipSync(readFileSync(new URL('released/0.8.0/app.json.gz', import.meta.url)));
    expect(stable).toEqual(JSON.parse(String(recorded)));
  });

  it('name each mistake, and no right use', () => {
    const found = (id: string) => infosOf(id).map((it) => /\[ack: holdfast:(\w+)\]/.exec(it)?.[1]);
    expect(all.map(({ group }) => [group.groupId, found(group.groupId)])).toEqual(
      all.map(({ group, keys }) => [group.groupId, keys]),
    );
  });

  it.each([
    ['no-rule', 'on TCP 2379, 2380'],
    ['no-rule', 'group.connections.allowFrom(group, port)'],
    ['only-clients', 'on TCP 2379, so'],
    [
      'other-name',
      `is for a member of cluster "store", so the nodes cannot use the parameters of their cluster "other-name"`,
    ],
    ['other-image', '"/images/debian"'],
    ['reserved', '(10.0.96.0/19, 10.0.128.0/19, 10.0.160.0/19) have no usable address 10.0.96.2'],
    ['two-zones', 'one zone has 2 of the 3 members'],
  ])('say what is wrong with %s', (id, text) => {
    expect(infosOf(id)).toEqual([expect.stringContaining(text)]);
  });
});

describe("a service's health path", () => {
  it('gets an info, and no warning, only beside a target group that checks "/" by default', () => {
    const { app, stack, vpc, controlPlane } = statefulApp();
    const service = (id: string, healthPath: string | undefined) => {
      const group = new holdfast.StatefulGroup(stack, id, {
        controlPlane,
        vpc,
        instanceType: new InstanceType('t3.small'),
        machineImage: MachineImage.genericLinux({ 'eu-west-1': 'ami-0abc' }),
        rootVolume: { deviceName: '/dev/xvda' },
        members: membersOf(1),
        volumes: { data: { mount: '/data', size: Size.gibibytes(20) } },
        software: holdfast.Software.service({ port: 8080, ...(healthPath && { healthPath }) }),
      });
      return { group, id: `${id}-targets`, props: { vpc, port: 8080, targets: [group] } };
    };
    const behindAlb = (name: string, healthPath: string | undefined, path?: string) => {
      const { group, id, props } = service(name, healthPath);
      const targets = new ApplicationTargetGroup(stack, id, props);
      if (path) targets.configureHealthCheck({ path });
      return group;
    };
    const behindNlb = (name: string, protocol?: Protocol) => {
      const { group, id, props } = service(name, '/login');
      new NetworkTargetGroup(stack, id, { ...props, ...(protocol && { healthCheck: { protocol } }) });
      return group;
    };
    const wrong = [behindAlb('jenkins', '/login'), behindNlb('nlb-http', Protocol.HTTP)];
    const right = [
      behindAlb('same-path', '/login', '/login'),
      behindAlb('chosen-root', '/login', '/'),
      behindAlb('own-root', '/'),
      behindAlb('no-path', undefined),
      behindNlb('nlb-tcp'),
    ];
    app.synth();
    const infos = (group: holdfast.StatefulGroup) =>
      messagesOf(group.instanceGroup, 'info').filter((it) => it.includes('holdfast:targetGroupPath'));
    expect(wrong.flatMap(infos)).toEqual([
      expect.stringMatching(/jenkins-targets checks "\/" by default.* healthCheck: \{ path: '\/login' \}/),
      expect.stringContaining('nlb-http-targets'),
    ]);
    expect(right.flatMap(infos)).toEqual([]);
    expect(wrong.flatMap((it) => messagesOf(it.instanceGroup, 'warning'))).toEqual([]);
  }, 300_000);
});

describe('an app whose facts are incomplete', () => {
  it('synthesizes without an info, and the advice on ports causes no warning', () => {
    const { app, stack, vpc, controlPlane } = statefulApp();
    const cluster = (
      id: string,
      props: Partial<holdfast.InstanceGroupProps>,
      role: holdfast.NodeRoleProps = {},
    ) => {
      const group = new holdfast.InstanceGroup(stack, id, {
        controlPlane,
        vpc,
        instanceType: new InstanceType('t3.small'),
        machineImage: MachineImage.genericLinux({ 'eu-west-1': 'ami-0abc' }),
        rootVolume: { deviceName: '/dev/xvda' },
        nodeRole: new holdfast.NodeRole(stack, `${id}-role`, {
          cluster: { controlPlane, name: id, role: props.size ? 'manager' : 'member' },
          ...role,
        }),
        ...props,
      });
      group.connections.allowFrom(group, Port.allTcp());
      return group;
    };
    const managers = (Cluster: string) => ({
      size: 3,
      properties: Object({ Flavor: { Plugin: 'swarm/manager', Properties: { Cluster } } }),
    });
    const backedUp = (Bucket: string) => ({
      logicalIds: Object.values(membersOf(3)),
      properties: Object({ Flavor: { Plugin: 'etcd' }, Backup: { Every: '6h', Bucket } }),
    });
    const subnets = [1, 2, 3].map((it) => Subnet.fromSubnetId(stack, `Subnet${it}`, `subnet-${it}`));
    const listed = Vpc.fromVpcAttributes(stack, 'Listed', {
      vpcId: 'vpc-1',
      availabilityZones: Fn.getAzs(),
      privateSubnetIds: Fn.split(',', Fn.importValue('subnets')),
    });
    const backupBucket = Bucket.fromBucketName(stack, 'Imported', Fn.importValue('bucket'));
    const managed = cluster('managed', backedUp('backups'));
    managed.role.addManagedPolicy(ManagedPolicy.fromAwsManagedPolicyName('AmazonS3FullAccess'));
    const groups = [
      managed,
      cluster('no-zones', { ...managers('no-zones'), vpcSubnets: { subnets } }),
      cluster('listed-zones', { ...managers('listed-zones'), vpc: listed }),
      cluster('imported-twice', backedUp(Fn.importValue('bucket')), { backupBucket }),
    ];
    app.synth();
    expect(groups.flatMap((it) => [...messagesOf(it, 'info'), ...messagesOf(it, 'warning')])).toEqual([]);
  }, 300_000);
});
