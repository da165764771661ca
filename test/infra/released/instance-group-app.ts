import { Size, Stack } from 'aws-cdk-lib';
import { InstanceType, MachineImage, Peer, Port, SecurityGroup, Vpc } from 'aws-cdk-lib/aws-ec2';
import { ApplicationLoadBalancer } from 'aws-cdk-lib/aws-elasticloadbalancingv2';
import { Key } from 'aws-cdk-lib/aws-kms';
import { Bucket } from 'aws-cdk-lib/aws-s3';
import type * as Holdfast from '../../../lib/index.js';
import { COMMANDS_WITHOUT_QUORUM as COMMANDS } from '../../support/cluster-commands.js';
import { appLikeOurs, fakeBundles } from '../../support/synthesized.js';

type Props = Partial<Holdfast.InstanceGroupProps>;

interface Cluster extends Props {
  readonly plugin?: string;
  readonly flavor?: object;
  readonly ports?: readonly number[];
  readonly role?: Holdfast.NodeRoleProps;
}

/**
 * An app written for 0.8.0, with right and mistaken uses of `InstanceGroup`. Do not change its constructs.
 * @returns each group with the keys of the infos that it must get.
 */
export function instanceGroupApp({ ControlPlane, InstanceGroup, NodeRole }: typeof Holdfast) {
  const app = appLikeOurs();
  const env = { account: '123456789012', region: 'eu-west-1' };
  const [base, stack] = [new Stack(app, 'Base', { env }), new Stack(app, 'Prod', { env })];
  const [allowed, other] = [new Key(base, 'Allowed'), new Key(base, 'Other')];
  const controlPlane = new ControlPlane(base, 'Plane', {
    bundles: fakeBundles(),
    volumeKeys: [allowed],
    imageParameters: ['/golden/*'],
  });
  // Its private subnets are 10.0.96.0/19, 10.0.128.0/19 and 10.0.160.0/19.
  const vpc = new Vpc(base, 'Vpc', { availabilityZones: ['eu-west-1a', 'eu-west-1b', 'eu-west-1c'] });
  const [bucket, assets] = [new Bucket(base, 'Backups'), new Bucket(base, 'Assets')];
  const all: { readonly group: Holdfast.InstanceGroup; readonly keys: readonly string[] }[] = [];

  const group = (id: string, keys: readonly string[], props: Props) => {
    const made = new InstanceGroup(stack, id, {
      controlPlane,
      vpc,
      instanceType: new InstanceType('m7i.large'),
      machineImage: MachineImage.genericLinux({ 'eu-west-1': 'ami-0abc' }),
      rootVolume: { deviceName: '/dev/xvda' },
      ...(props.size === undefined && { logicalIds: ['a'] }),
      ...props,
    });
    all.push({ group: made, keys });
    return made;
  };
  const cluster = (id: string, keys: readonly string[], given: Cluster = {}) => {
    const { plugin = 'etcd', flavor = {}, ports = [2379, 2380], role, properties, ...props } = given;
    const made = group(id, keys, {
      logicalIds: [96, 128, 160].map((third) => `10.0.${third}.${10 + all.length}`),
      nodeRole: new NodeRole(stack, `${id}-role`, {
        cluster: { controlPlane, name: id, role: 'member' },
        ...role,
      }),
      properties: Object({ Flavor: { Plugin: plugin, Properties: flavor }, ...properties }),
      ...props,
    });
    for (const port of ports) made.connections.allowInternally(Port.tcp(port));
    return made;
  };

  cluster('right', []);
  cluster('no-rule', ['closedPorts'], { ports: [] });
  cluster('only-clients', ['closedPorts'], { ports: [2380] }).connections.allowFrom(
    group('web', [], {}),
    Port.tcp(2379),
  );
  cluster('by-range', [], { ports: [] }).connections.allowFrom(
    Peer.ipv4(vpc.vpcCidrBlock),
    Port.tcpRange(2000, 3000),
  );
  cluster('all-traffic', [], { ports: [] }).connections.allowInternally(Port.allTraffic());
  cluster('udp', ['closedPorts'], { ports: [] }).connections.allowInternally(Port.allUdp());
  cluster('imported-rules', [], {
    ports: [],
    securityGroup: SecurityGroup.fromSecurityGroupId(stack, 'Theirs', 'sg-1'),
  });
  cluster('rules-in-other-stack', [], { securityGroup: new SecurityGroup(base, 'Shared', { vpc }) });
  cluster('one-member', [], { ports: [], logicalIds: ['10.0.96.250'] });
  cluster('plain-zookeeper', [], { plugin: 'zookeeper', ports: [2181, 2888, 3888] });
  cluster('own-software', ['closedPorts'], { plugin: 'cluster', flavor: COMMANDS, ports: [] });

  const store = { cluster: { controlPlane, name: 'store', role: 'member' } } as const;
  cluster('other-name', ['roleOfAnotherCluster'], { role: store });
  cluster('named', [], { role: store, flavor: { Cluster: 'store' } });
  cluster('client', ['roleOfAnotherCluster'], {
    role: { cluster: { controlPlane, name: 'client', role: 'client' } },
  });
  cluster('by-hand', [], { role: { ...store, writesParameters: ['/holdfast/*'] } });

  const properties = { Backup: { Every: '6h', Bucket: bucket.bucketName } };
  assets.grantRead(cluster('no-bucket', ['roleWithoutBucket'], { properties }));
  cluster('other-bucket', ['roleWithoutBucket'], { properties, role: { backupBucket: assets } });
  cluster('bucket', [], { properties, role: { backupBucket: bucket } });
  bucket.grantReadWrite(cluster('granted-bucket', [], { properties }));

  const encrypted = (KmsKeyId: string) => ({
    volumes: { data: { mount: '/data', size: Size.gibibytes(20) } },
    properties: { Instance: { Properties: { Volumes: { data: { Ebs: { KmsKeyId } } } } } },
  });
  group('other-key', ['keyNotAllowed'], encrypted(other.keyArn));
  group('key', [], encrypted(allowed.keyArn));
  group('key-alias', [], encrypted('alias/data'));

  const image = (name: string) => ({ machineImage: MachineImage.resolveSsmParameterAtLaunch(name) });
  group('other-image', ['imageParameterNotAllowed'], image('/images/debian'));
  group('image', [], image('/golden/debian'));
  group('public-image', [], { machineImage: MachineImage.latestAmazonLinux2023() });

  cluster('public', ['addressOutsideSubnets'], { logicalIds: ['10.0.1.10', '10.0.33.10', '10.0.65.10'] });
  group('reserved', ['addressOutsideSubnets'], { logicalIds: ['10.0.96.2'] });
  const twoZones = ['10.0.96.201', '10.0.128.201', '10.0.96.202'];
  cluster('two-zones', ['quorumInOneZone'], { logicalIds: twoZones });
  cluster('leader', [], {
    logicalIds: twoZones,
    plugin: 'cluster',
    flavor: { ...COMMANDS, Quorum: 'leader' },
  });

  const Updating = { MaintenanceWindows: [{ Cron: '0 2 * * TUE', Duration: '4h' }] };
  group('window', ['windowWithWait'], { properties: { Updating } });
  group('window-no-wait', [], { properties: { Updating }, wait: false });

  const targets = [group('cattle', [], { size: 3 })];
  new ApplicationLoadBalancer(stack, 'Balancer', { vpc })
    .addListener('Http', { port: 80 })
    .addTargets('Web', { port: 80, targets });
  return { app, all };
}
