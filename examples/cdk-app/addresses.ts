import { App, CfnOutput, RemovalPolicy, Stack, Validations } from 'aws-cdk-lib';
import {
  CfnEIP,
  CfnEIPAssociation,
  CfnNetworkInterface,
  Peer,
  Port,
  SecurityGroup,
  SubnetType,
  Vpc,
} from 'aws-cdk-lib/aws-ec2';
import { ControlPlane, Group } from 'holdfast';

/** Two relays whose private and public addresses stay, whichever instances are behind them. */
class Relays extends Stack {
  constructor(scope: App, id: string) {
    super(scope, id);
    const vpc = new Vpc(this, 'Network', {
      maxAzs: 2,
      natGateways: 0,
      subnetConfiguration: [{ name: 'relays', subnetType: SubnetType.PUBLIC }],
    });
    // For cdk-nag.
    Validations.of(vpc).acknowledge({
      id: 'AwsSolutions-VPC7',
      reason: 'flow logs cost money; send them where your company keeps logs',
    });
    const open = new SecurityGroup(this, 'Open', { vpc, description: 'Relays answer to the web' });
    open.addIngressRule(Peer.anyIpv4(), Port.tcp(80));
    Validations.of(open).acknowledge({ id: 'AwsSolutions-EC23', reason: 'the relays are public' });

    const relays = vpc.publicSubnets.map((subnet, index) => {
      const name = `relay-${index + 1}`;
      const own = new CfnNetworkInterface(this, `${name}-interface`, {
        subnetId: subnet.subnetId,
        groupSet: [open.securityGroupId],
        description: name,
      });
      const address = new CfnEIP(this, `${name}-address`, { domain: 'vpc' });
      const association = new CfnEIPAssociation(this, `${name}-association`, {
        allocationId: address.attrAllocationId,
        networkInterfaceId: own.attrId,
      });
      new CfnOutput(this, `${name}-public`, { value: address.attrPublicIp });
      return { name, interfaceId: own.attrId, association };
    });

    const controlPlane = new ControlPlane(this, 'Holdfast', {
      name: id,
      networkInterfaces: relays.map(({ interfaceId }) => interfaceId),
    });
    const group = new Group(this, 'relays', {
      controlPlane,
      properties: {
        Allocation: { LogicalIDs: relays.map(({ name }) => name) },
        Instance: {
          Plugin: 'aws/ec2-instance',
          Properties: {
            RunInstancesInput: {
              ImageId: 'resolve:ssm:/aws/service/ami-amazon-linux-latest/al2023-ami-kernel-default-x86_64',
              InstanceType: 't3.small',
            },
            NetworkInterfaceIds: Object.fromEntries(
              relays.map(({ name, interfaceId }) => [name, interfaceId]),
            ),
          },
        },
        Flavor: {
          Plugin: 'vanilla',
          Properties: {
            Init: [
              '#!/bin/bash',
              'set -e',
              'until dnf install -y nginx; do sleep 5; done',
              "printf '[Unit]\\nStartLimitIntervalSec=10min\\n[Service]\\nRestart=always\\n' | install -Dm644 /dev/stdin /etc/systemd/system/nginx.service.d/restart.conf",
              'systemctl enable --now nginx',
            ],
          },
        },
      },
      removalPolicy: RemovalPolicy.DESTROY,
    });
    // A first boot finds its way out, and its public address.
    group.node.addDependency(
      vpc.selectSubnets().internetConnectivityEstablished,
      ...relays.map(({ association }) => association),
    );
  }
}

new Relays(new App(), 'Relays');
