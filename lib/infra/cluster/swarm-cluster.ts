import { CfnOutput, RemovalPolicy } from 'aws-cdk-lib';
import type { ISecurityGroup } from 'aws-cdk-lib/aws-ec2';
import type { NetworkLoadBalancer } from 'aws-cdk-lib/aws-elasticloadbalancingv2';
import { type IManagedPolicy, PermissionsBoundary } from 'aws-cdk-lib/aws-iam';
import { Construct } from 'constructs';
import { ControlPlane } from '../control-plane.js';
import type { ControlPlaneProps } from '../control-plane-props.js';
import type { RootVolume } from '../group/root-volume.js';
import type { Group } from '../group.js';
import type { NodeRole } from '../node-role.js';
import { markPropsChecked, unknownPropsCheck, warnOfUnknownProps } from '../unknown-props.js';
import { ClusterGroup, type ClusterNodes } from './cluster-group.js';
import { ClusterNetwork, type ClusterNetworkProps } from './cluster-network.js';
import { PublishedPorts } from './published-ports.js';

/** One group of a swarm's workers. */
export interface SwarmWorkers extends ClusterNodes {
  /**
   * Docker engine labels, for constraints such as `engine.labels.tier==web`.
   * @default none
   */
  readonly labels?: Readonly<Record<string, string>>;
}

/** The options of a `SwarmCluster`. */
export interface SwarmClusterProps extends ClusterNetworkProps {
  /**
   * An odd number of managers, or their full settings.
   * @default 3
   */
  readonly managers?: number | ClusterNodes;
  /** Groups of workers by name. @default none: managers run the services */
  readonly workers?: Readonly<Record<string, SwarmWorkers>>;
  /**
   * Up to five TCP ports that a load balancer opens to the internet.
   * @default none, and no load balancer
   */
  readonly publish?: readonly number[];
  /**
   * The range from which each overlay network gets a /24, such as `10.128.0.0/12`.
   *
   * It applies only when the swarm is founded; a change replaces the managers and leaves the pool as it is.
   * @default a range outside the VPC, chosen by the first manager
   */
  readonly addressPool?: string;
  /**
   * The hop limit of the instance metadata service, for groups that set none.
   *
   * Set it to 2 if containers use the role of their node, which reads the join token. Setting or changing it replaces the instances.
   * @default 1 for a new group
   */
  readonly metadataHopLimit?: number;
  /** The root volume, for groups that set none. @default the image's, encrypted */
  readonly rootVolume?: RootVolume;
  /**
   * An existing control plane, or the options of a new one.
   * @default a new control plane, which is deleted with the cluster
   */
  readonly controlPlane?: ControlPlane | ControlPlaneProps;
  /**
   * The permissions boundary of every role that the construct creates. An existing control plane keeps its own.
   * @default none
   */
  readonly permissionsBoundary?: IManagedPolicy;
}

const SWARM_PROPS = unknownPropsCheck<SwarmClusterProps>({
  vpc: true,
  vpcSubnets: true,
  managers: true,
  workers: true,
  publish: true,
  addressPool: true,
  metadataHopLimit: true,
  rootVolume: true,
  controlPlane: true,
  permissionsBoundary: true,
});

/** Every engine of a swarm listens on this port (Docker's manual, "Getting started with swarm mode"). */
const ENGINES_PORT = 7946;

/**
 * A complete Docker swarm: network, control plane, managers, workers and a load balancer. A deployment waits until
 * every node has joined. Deleting the construct terminates all its instances.
 *
 * @example
 * import type { Stack } from 'aws-cdk-lib';
 * import { SwarmCluster } from 'holdfast';
 * declare const stack: Stack; // with an account and a region
 *
 * new SwarmCluster(stack, 'shop', {
 *   workers: { web: { size: 4, spot: true } },
 *   publish: [80],
 * });
 */
export class SwarmCluster extends Construct {
  /** The VPC, subnets and security group of all nodes. */
  readonly network: ClusterNetwork;
  /** The control plane that was passed or created. */
  readonly controlPlane: ControlPlane;
  /** The group `<id>-managers`. */
  readonly managers: Group;
  /** The groups `<id>-<name>`, by their names in the option `workers`. */
  readonly workers: Readonly<Record<string, Group>>;
  /** The managers' role. */
  readonly managerRole: NodeRole;
  /** The workers' roles, by their names in the option `workers`. */
  readonly workerRoles: Readonly<Record<string, NodeRole>>;
  /** The load balancer, if `publish` names any ports. */
  readonly loadBalancer?: NetworkLoadBalancer;

  constructor(scope: Construct, id: string, props: SwarmClusterProps = {}) {
    super(scope, id);
    warnOfUnknownProps(this, props, SWARM_PROPS);
    this.network = new ClusterNetwork(this, 'Network', markPropsChecked({ ...props }));
    this.controlPlane =
      props.controlPlane instanceof ControlPlane
        ? props.controlPlane
        : ownControlPlane(this, id, props.controlPlane);
    const ports = props.publish ?? [];
    const published =
      ports.length === 0
        ? undefined
        : new PublishedPorts(this, 'Published', { network: this.network, ports, nodePort: ENGINES_PORT });
    if (published) this.loadBalancer = published.loadBalancer;
    const targets = published === undefined ? {} : { targetGroupArns: published.targetGroupArns };
    const managers: ClusterNodes =
      typeof props.managers === 'object' ? props.managers : { size: props.managers ?? 3 };
    const workers = Object.entries(props.workers ?? {});
    const shared = { controlPlane: this.controlPlane, network: this.network, cluster: id };
    const hops = props.metadataHopLimit === undefined ? {} : { metadataHopLimit: props.metadataHopLimit };
    const defaults = { ...hops, ...(props.rootVolume && { rootVolume: props.rootVolume }) };
    const first = new ClusterGroup(this, 'Managers', {
      ...shared,
      ...(workers.length === 0 ? targets : {}),
      groupId: `${id}-managers`,
      role: 'manager',
      nodes: { ...defaults, ...managers },
      flavor: {
        Plugin: 'swarm/manager',
        Properties: {
          Cluster: id,
          ...(props.addressPool === undefined ? {} : { AddressPool: props.addressPool }),
        },
      },
    });
    this.managers = first.group;
    this.managerRole = first.role;
    const groups = workers.map(([name, { labels, ...nodes }]) => {
      const made = new ClusterGroup(this, `Workers-${name}`, {
        ...shared,
        ...targets,
        groupId: `${id}-${name}`,
        role: 'worker',
        nodes: { ...defaults, ...nodes, properties: { Updating: { MaxSurge: 1 }, ...nodes.properties } },
        flavor: {
          Plugin: 'swarm/worker',
          Properties: { Cluster: id, ...(labels ? { EngineLabels: labels } : {}) },
        },
      });
      // Workers need running managers both to join the swarm and to be removed from it.
      made.group.node.addDependency(first.group);
      return [name, made] as const;
    });
    this.workers = Object.fromEntries(groups.map(([name, { group }]) => [name, group]));
    this.workerRoles = Object.fromEntries(groups.map(([name, { role }]) => [name, role]));
    if (props.permissionsBoundary) PermissionsBoundary.of(this).apply(props.permissionsBoundary);
    if (this.loadBalancer)
      new CfnOutput(this, 'Address', {
        value: this.loadBalancer.loadBalancerDnsName,
        description: `Published ports: ${ports.join(', ')}`,
      });
  }

  /** The security group of all nodes. Add rules to it to allow other traffic. */
  get nodes(): ISecurityGroup {
    return this.network.nodes;
  }
}

/**
 * Creates a control plane that is deleted with its cluster. The bucket is retained, because CloudFormation cannot
 * delete a bucket that has objects.
 */
const ownControlPlane = (scope: Construct, cluster: string, props: ControlPlaneProps = {}): ControlPlane => {
  const made = new ControlPlane(scope, 'Holdfast', {
    removalPolicy: RemovalPolicy.DESTROY,
    // Output names must be unique in a stack, which may have several clusters.
    outputPrefix: cluster,
    ...props,
  });
  if (props.removalPolicy === undefined)
    made.configBucket.applyRemovalPolicy(RemovalPolicy.RETAIN_ON_UPDATE_OR_DELETE);
  return made;
};
