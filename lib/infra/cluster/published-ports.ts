import { Duration } from 'aws-cdk-lib';
import { Peer, Port, SecurityGroup } from 'aws-cdk-lib/aws-ec2';
import {
  type HealthCheck,
  NetworkLoadBalancer,
  NetworkTargetGroup,
  Protocol,
  TargetType,
} from 'aws-cdk-lib/aws-elasticloadbalancingv2';
import { Construct } from 'constructs';
import { acknowledgeNagFindings } from '../iam/acknowledge.js';
import { unknownPropsCheck, warnOfUnknownProps } from '../unknown-props.js';
import type { ClusterNetwork } from './cluster-network.js';

/** The options of `PublishedPorts`. */
export interface PublishedPortsProps {
  /** The network of the nodes that receive the traffic. */
  readonly network: ClusterNetwork;
  /** Up to five TCP ports. Each is forwarded to the same port on the nodes. */
  readonly ports: readonly number[];
  /**
   * The port for health checks. A healthy node must always listen on it, because Holdfast replaces an instance whose
   * target is unhealthy.
   */
  readonly nodePort: number;
}

const PUBLISHED_PORTS_PROPS = unknownPropsCheck<PublishedPortsProps>({
  network: true,
  ports: true,
  nodePort: true,
});

/** Each port has a target group, and an instance counts once for each towards ELB's quota of 500 targets. */
const MAX_PUBLISHED_PORTS = 5;

/**
 * An internet-facing Network Load Balancer for a cluster's nodes. Pass its `targetGroupArns` to a `ClusterGroup`.
 *
 * @example
 * import type { Stack } from 'aws-cdk-lib';
 * import { ClusterNetwork, PublishedPorts } from 'holdfast';
 * declare const stack: Stack;
 *
 * const network = new ClusterNetwork(stack, 'Network');
 * new PublishedPorts(stack, 'Web', { network, ports: [80, 443], nodePort: 7946 });
 */
export class PublishedPorts extends Construct {
  /** The load balancer, with one listener for each port. */
  readonly loadBalancer: NetworkLoadBalancer;
  /** One target group for each port, in the order of `ports`. */
  readonly targetGroupArns: readonly string[];

  constructor(scope: Construct, id: string, props: PublishedPortsProps) {
    super(scope, id);
    warnOfUnknownProps(this, props, PUBLISHED_PORTS_PROPS);
    const { network, ports, nodePort } = props;
    checkPorts(ports);
    const { vpc, nodes } = network;
    // A load balancer that was created without a security group can never get one.
    const front = new SecurityGroup(this, 'Front', {
      vpc,
      description: 'Load balancer of a cluster',
      allowAllOutbound: false,
    });
    acknowledgeNagFindings(front, { 'AwsSolutions-EC23': 'the published ports are meant to be public' });
    this.loadBalancer = new NetworkLoadBalancer(this, 'LoadBalancer', {
      vpc,
      internetFacing: true,
      securityGroups: [front],
      crossZoneEnabled: true,
    });
    acknowledgeNagFindings(this.loadBalancer, {
      'AwsSolutions-ELB2': 'access logs need a bucket, and cover TLS listeners only',
    });
    // A rule that references the load balancer's security group applies even though targets see the client's address
    // (Network Load Balancers, "Update the security groups for your Network Load Balancer").
    const open = (port: number, why: string) => {
      nodes.addIngressRule(front, Port.tcp(port), why);
      front.addEgressRule(nodes, Port.tcp(port), why);
    };
    open(nodePort, 'health checks');
    const healthCheck: HealthCheck = {
      protocol: Protocol.TCP,
      port: String(nodePort),
      interval: Duration.seconds(10),
    };
    this.targetGroupArns = ports.map((port) => {
      const targets = new NetworkTargetGroup(this, `Port${port}`, {
        vpc,
        port,
        protocol: Protocol.TCP,
        targetType: TargetType.INSTANCE,
        healthCheck,
        deregistrationDelay: Duration.seconds(60),
      });
      this.loadBalancer.addListener(`Listener${port}`, { port, defaultTargetGroups: [targets] });
      front.addIngressRule(Peer.anyIpv4(), Port.tcp(port), 'published');
      if (port !== nodePort) open(port, 'published');
      return targets.targetGroupArn;
    });
  }
}

const checkPorts = (ports: readonly number[]): void => {
  const wrong = ports.find((port) => !Number.isInteger(port) || port < 1 || port > 65_535);
  if (wrong !== undefined)
    throw new Error(`publish: ${wrong} is not a port: give whole numbers from 1 to 65535`);
  const twice = ports.find((port, index) => ports.indexOf(port) !== index);
  if (twice !== undefined) throw new Error(`publish: port ${twice} is named twice`);
  if (ports.length > MAX_PUBLISHED_PORTS)
    throw new Error(
      `publish: ${ports.length} ports are more than ${MAX_PUBLISHED_PORTS}: put a proxy of your own behind one of them`,
    );
};
