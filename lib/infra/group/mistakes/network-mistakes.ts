import { Token } from 'aws-cdk-lib';
import type { ISubnet } from 'aws-cdk-lib/aws-ec2';
import { isAwsReservedIp, isIpInCidr, isIpv4 } from '../../../core/base/ip-range.js';
import { flavorPortsOf } from '../../../flavors/ports.js';
import type { AppTargetGroup, IngressRule } from './app-resources.js';
import type { InstanceGroupFacts, MistakeCheck } from './group-facts.js';

/** Whether an ingress rule may open a TCP port. A port or protocol that is not a literal may have any value. */
const opens = ({ protocol, ports: [from, to] }: IngressRule, port: number): boolean =>
  String(protocol) === '-1' ||
  ((typeof protocol === 'object' || ['tcp', '6'].includes(String(protocol))) &&
    !(Number(from) > port || Number(to) < port));

/**
 * Reports ports that the members need and their security groups do not open. The advice avoids `allowInternally`, which warns about
 * outbound rules, and so fails `--strict`.
 */
export const checkMemberPortsAreOpen: MistakeCheck = ({ properties, cluster, securityGroups, app }) => {
  const {
    SecurityGroupIds = [],
    SecurityGroups,
    NetworkInterfaces,
    LaunchTemplate,
  } = properties.Instance?.Properties?.RunInstancesInput ?? {};
  if (!cluster?.founds || cluster.members < 2 || SecurityGroups || NetworkInterfaces || LaunchTemplate)
    return undefined;
  const ids = new Set([
    ...securityGroups.map((it) => it.securityGroupId),
    ...[SecurityGroupIds].flat().map(String),
  ]);
  const rules = app.ingress([...ids])?.filter((it) => it.mayAdmitMembers);
  if (rules === undefined) return undefined;
  // Without `Encryption`, the ports of both `required` and `none` are checked, because a new cluster is encrypted and an existing
  // one keeps its setting.
  const [missing, ...otherwise] = (
    cluster.encryption ? [cluster.encryption] : (['required', 'none'] as const)
  ).map((step) =>
    flavorPortsOf(cluster.flavor, step)?.members.filter((port) => !rules.some((it) => opens(it, port))),
  );
  if (missing === undefined)
    return rules.length > 0
      ? undefined
      : 'no security group rule lets the members reach each other, so the cluster never forms: open each port with group.connections.allowFrom(group, port)';
  if ([missing, ...otherwise].some((it) => it?.length === 0)) return undefined;
  return `no security group rule lets the members reach each other on TCP ${missing.join(', ')}, so the cluster does not work: open each port with group.connections.allowFrom(group, port)`;
};

/**
 * Whether a target group checks the path `/` by default. A Network Load Balancer only connects unless it is given a protocol, and
 * gRPC has a default path of its own.
 */
const checksRootByDefault = ({ properties: it }: AppTargetGroup): boolean =>
  it.HealthCheckPath === undefined &&
  it.ProtocolVersion !== 'GRPC' &&
  ['HTTP', 'HTTPS'].includes(String(it.HealthCheckProtocol ?? it.Protocol));

/**
 * Reports a target group that checks `/` although the flavor's health check has another path. Synth does not set the path itself,
 * because some health paths answer only on the loopback.
 */
export const checkTargetGroupHealthPath: MistakeCheck = ({ properties, app }) => {
  const path: unknown = Object(properties.Flavor?.Properties).HealthCheck?.HTTP?.Path;
  if (typeof path !== 'string' || path === '/') return undefined;
  const arns = [properties.Instance?.Properties?.TargetGroupARNs ?? []].flat();
  const names = app.targetGroups(arns).flatMap((it) => (checksRootByDefault(it) ? it.path : []));
  if (names.length === 0) return undefined;
  const [own, example] = Token.isUnresolved(path) ? ['another path', ''] : [`"${path}"`, `: '${path}'`];
  return `the group checks ${own}, but target group ${names.join(' and ')} checks "/" by default, and a member that fails there is replaced: give the target group healthCheck: { path${example} }`;
};

/** Returns a subnet's CIDR range, if synth knows it. An imported subnet throws if it was given no range. */
function rangeOf(subnet: ISubnet): string | undefined {
  try {
    return Token.isUnresolved(subnet.ipv4CidrBlock) ? undefined : subnet.ipv4CidrBlock;
  } catch {
    return undefined;
  }
}

/**
 * Returns a subnet's zone, if synth knows it. An imported subnet throws if it was given no zone. A list that is a token stands for
 * any number of zones.
 */
function zoneOf(subnet: ISubnet | undefined): string | undefined {
  try {
    return subnet && !Token.isUnresolved([subnet.availabilityZone]) ? subnet.availabilityZone : undefined;
  } catch {
    return undefined;
  }
}

/** The subnets that the construct has selected, unless the members may be in others. */
function subnetsOf({ properties, subnets }: InstanceGroupFacts): readonly ISubnet[] | undefined {
  const { Subnets } = properties.Instance?.Properties ?? {};
  return !subnets.isPendingLookup && Subnets?.length === subnets.subnets.length ? subnets.subnets : undefined;
}

const addressesOf = ({ properties }: InstanceGroupFacts): readonly string[] =>
  [Object(properties.Allocation).LogicalIDs ?? []].flat().map(String).filter(isIpv4);

export const checkAddressesAreInSubnets: MistakeCheck = (facts) => {
  const ranges = subnetsOf(facts)?.map(rangeOf);
  if (!ranges?.every((it) => it !== undefined)) return undefined;
  const outside = addressesOf(facts).filter(
    (it) => !ranges.some((range) => isIpInCidr(it, range) && !isAwsReservedIp(it, range)),
  );
  if (outside.length === 0) return undefined;
  return `logicalIds: the selected subnets (${ranges.join(', ')}) have no usable address ${outside.join(', ')}, so the commit is refused: change the addresses or vpcSubnets. AWS reserves a subnet's first four addresses and its last`;
};

export const checkQuorumSpansZones: MistakeCheck = (facts) => {
  const { cluster } = facts;
  const subnets = subnetsOf(facts);
  if (!cluster?.needsMajority || cluster.members < 3 || !subnets?.length) return undefined;
  const zones = addressesOf(facts).map((address) =>
    zoneOf(subnets.find((it) => isIpInCidr(address, rangeOf(it) ?? ''))),
  );
  const available = new Set(subnets.map(zoneOf));
  if (zones.includes(undefined) || available.has(undefined)) return undefined;
  const most =
    zones.length > 0
      ? Math.max(...zones.map((zone) => zones.filter((it) => it === zone).length))
      : Math.ceil(cluster.members / available.size);
  // Nothing is reported if three zones would not spread the members better, as with four members, of which two must share a zone.
  if (2 * most < cluster.members || most <= Math.ceil(cluster.members / 3)) return undefined;
  return `one zone has ${most} of the ${cluster.members} members, so its failure loses the quorum: use three zones, for which a new VPC needs a stack with env`;
};
