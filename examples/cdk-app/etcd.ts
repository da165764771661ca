import { App, Fn, RemovalPolicy, Stack, Validations } from 'aws-cdk-lib';
import { IpAddresses, Port, SecurityGroup, SubnetType, Vpc } from 'aws-cdk-lib/aws-ec2';
import { ControlPlane, Group, NodeRole } from 'holdfast';

/** An etcd cluster in three zones. Each member keeps its address and its volume through every replacement. */
class Etcd extends Stack {
  /** Three members need three zones. Without an account to look up, the CDK would assume two. */
  override get availabilityZones(): string[] {
    return [0, 1, 2].map((index) => Fn.select(index, Fn.getAzs()));
  }

  constructor(scope: App, id: string) {
    super(scope, id);
    // The subnets are 10.20.0.0/24, 10.20.1.0/24 and 10.20.2.0/24.
    const vpc = new Vpc(this, 'Network', {
      ipAddresses: IpAddresses.cidr('10.20.0.0/16'),
      natGateways: 0,
      subnetConfiguration: [{ name: 'members', subnetType: SubnetType.PUBLIC, cidrMask: 24 }],
    });
    // For cdk-nag.
    Validations.of(vpc).acknowledge({
      id: 'AwsSolutions-VPC7',
      reason: 'flow logs cost money; send them where your company keeps logs',
    });
    const members = new SecurityGroup(this, 'Members', { vpc });
    members.connections.allowInternally(Port.tcpRange(2379, 2380));

    // The members find each other through Parameter Store, which the control plane's default role cannot read.
    const cluster = 'store';
    const controlPlane = new ControlPlane(this, 'Holdfast', { name: id });
    const role = new NodeRole(this, 'Role', { cluster: { controlPlane, name: cluster, role: 'member' } });
    controlPlane.allowNodeRole(role);

    const group = new Group(this, cluster, {
      controlPlane,
      properties: {
        Allocation: { LogicalIDs: ['10.20.0.10', '10.20.1.10', '10.20.2.10'] },
        Instance: {
          Plugin: 'aws/ec2-instance',
          Properties: {
            RunInstancesInput: {
              // Ubuntu has the SSM agent and a package for etcd. Amazon Linux lacks the package.
              ImageId:
                'resolve:ssm:/aws/service/canonical/ubuntu/server/24.04/stable/current/amd64/hvm/ebs-gp3/ami-id',
              InstanceType: 't3.small',
              IamInstanceProfile: { Arn: role.instanceProfileArn },
              SecurityGroupIds: [members.securityGroupId],
            },
            Subnets: vpc.publicSubnets.map((it) => it.subnetId),
            Volumes: { data: { Mount: '/var/lib/etcd', Ebs: { VolumeSize: 20 } } },
          },
        },
        Flavor: { Plugin: 'etcd', Properties: { Cluster: cluster, Compaction: { KeepFor: '1h' } } },
        // The cluster has no spare member until this timeout ends; the default is 10m. A reboot that takes longer then costs the
        // instance, but not its volume. In other flavors, a StopCommand or the Stop of a cluster with a leader can add
        // Updating.DrainTimeout to the repair of a failed host.
        Repair: { UnhealthyTimeout: '2m' },
        // Each new member must stay healthy this long before the next is replaced, so a release that soon crashes keeps the quorum.
        Updating: { Duration: '3m' },
      },
      wait: true,
      // Deleting the stack terminates the instances. The volumes stay.
      removalPolicy: RemovalPolicy.DESTROY,
    });
    group.node.addDependency(vpc.selectSubnets().internetConnectivityEstablished, members);
  }
}

new Etcd(new App(), 'Etcd');
