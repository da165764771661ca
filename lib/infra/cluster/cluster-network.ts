import { Annotations, Stack, Token } from 'aws-cdk-lib';
import {
  type ISecurityGroup,
  type IVpc,
  Port,
  SecurityGroup,
  type SubnetSelection,
  SubnetType,
  Vpc,
} from 'aws-cdk-lib/aws-ec2';
import { Construct, type IDependable } from 'constructs';
import { acknowledgeNagFindings } from '../iam/acknowledge.js';
import { unknownPropsCheck, warnOfUnknownProps } from '../unknown-props.js';

/** The options of a `ClusterNetwork`. */
export interface ClusterNetworkProps {
  /**
   * The nodes' VPC.
   * @default a new VPC in three zones, with public subnets and no NAT gateway
   */
  readonly vpc?: IVpc;
  /**
   * The nodes' subnets. They need access to the internet or to package mirrors.
   * @default the private subnets with egress, or else the public ones
   */
  readonly vpcSubnets?: SubnetSelection;
}

const NETWORK_PROPS = unknownPropsCheck<ClusterNetworkProps>({
  vpc: true,
  vpcSubnets: true,
});

/**
 * The network of a cluster's nodes. They reach each other on every port and protocol; all other inbound traffic needs a
 * rule. Port 22 is closed, since Session Manager does not need it.
 *
 * @example
 * import type { Stack } from 'aws-cdk-lib';
 * import { Peer, Port } from 'aws-cdk-lib/aws-ec2';
 * import { ClusterNetwork } from 'holdfast';
 * declare const stack: Stack;
 *
 * const network = new ClusterNetwork(stack, 'Network');
 * network.nodes.addIngressRule(Peer.ipv4('10.1.0.0/16'), Port.tcp(2379));
 */
export class ClusterNetwork extends Construct {
  /** The VPC that was passed or created. */
  readonly vpc: IVpc;
  /** The security group that all nodes share. */
  readonly nodes: ISecurityGroup;
  /** The subnets in which nodes are launched. */
  readonly subnetIds: readonly string[];
  /** Resources that must exist before a node boots, and until the last node is terminated. */
  readonly wayOut: IDependable;
  readonly #zones: readonly string[];

  constructor(scope: Construct, id: string, props: ClusterNetworkProps = {}) {
    super(scope, id);
    warnOfUnknownProps(this, props, NETWORK_PROPS);
    this.vpc = props.vpc ?? newNetwork(this);
    const wayOut = props.vpc === undefined || props.vpc.privateSubnets.length === 0;
    const { subnetIds, availabilityZones, internetConnectivityEstablished } = this.vpc.selectSubnets(
      props.vpcSubnets ?? { subnetType: wayOut ? SubnetType.PUBLIC : SubnetType.PRIVATE_WITH_EGRESS },
    );
    this.subnetIds = subnetIds;
    this.wayOut = internetConnectivityEstablished;
    this.#zones = [...new Set(availabilityZones)];
    const nodes = new SecurityGroup(this, 'Nodes', {
      vpc: this.vpc,
      description: 'Nodes of a cluster, which reach each other',
    });
    // Encrypted overlay networks use the IP protocol ESP, which has no ports.
    nodes.addIngressRule(nodes, Port.allTraffic(), 'nodes of the cluster');
    this.nodes = nodes;
  }

  /**
   * Reports an error if a quorum of three or more members spans fewer than three zones, because one zone's failure
   * could then break it. The CDK gives a stack without an account and region only two zones.
   */
  requireZones(members: number): void {
    // The CDK uses dummy zones until it has looked up the real ones.
    const isKnown = this.#zones.every((zone) => Token.isUnresolved(zone) || !zone.startsWith('dummy'));
    if (!isKnown || members < 3 || this.#zones.length >= 3) return;
    const { account, region } = Stack.of(this);
    const isAnywhere = Token.isUnresolved(account) || Token.isUnresolved(region);
    const remedy = isAnywhere
      ? 'name account and region: new Stack(app, id, { env: { account, region } })'
      : 'give subnets in three zones';
    Annotations.of(this).addError(
      `${members} members that need a majority are in ${this.#zones.length} zones, and lose it if one zone fails: ${remedy}`,
    );
  }
}

const newNetwork = (scope: Construct): Vpc => {
  const vpc = new Vpc(scope, 'Vpc', {
    maxAzs: 3,
    natGateways: 0,
    subnetConfiguration: [{ name: 'nodes', subnetType: SubnetType.PUBLIC, mapPublicIpOnLaunch: true }],
  });
  acknowledgeNagFindings(vpc, {
    'AwsSolutions-VPC7': 'flow logs are billed per gigabyte, so users add them if needed',
  });
  return vpc;
};
