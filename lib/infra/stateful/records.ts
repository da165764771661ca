import { Duration, Token } from 'aws-cdk-lib';
import type { INetworkLoadBalancer } from 'aws-cdk-lib/aws-elasticloadbalancingv2';
import { ARecord, type IHostedZone, RecordTarget } from 'aws-cdk-lib/aws-route53';
import { Construct } from 'constructs';
import type { MemberWithSubnet } from './place-members.js';

interface RecordsProps {
  readonly zone: IHostedZone;
  readonly groupId: string;
  readonly members: readonly MemberWithSubnet[];
  readonly loadBalancer: INetworkLoadBalancer | undefined;
}

/** A group's name in a zone, in the form that a certificate needs: lower case, and without a final dot. */
export const groupDnsName = (groupId: string, { zoneName }: IHostedZone): string =>
  `${groupId.toLowerCase()}.${Token.isUnresolved(zoneName) ? zoneName : zoneName.toLowerCase().replace(/\.$/, '')}`;

/**
 * The CDK's `LoadBalancerTarget` adds `dualstack.` to the name. Route 53's console does not for a Network Load Balancer, and an
 * IPv4 one is reported not to resolve with it (aws/aws-cdk#16987, aws/aws-cdk#34641).
 */
const aliasTo = (balancer: INetworkLoadBalancer): RecordTarget =>
  RecordTarget.fromAlias({
    bind: () => ({
      hostedZoneId: balancer.loadBalancerCanonicalHostedZoneId,
      dnsName: balancer.loadBalancerDnsName,
    }),
  });

/** A record for each member, and one for the group: its load balancer, or else all members. */
export class Records extends Construct {
  constructor(scope: Construct, id: string, { zone, groupId, members, loadBalancer }: RecordsProps) {
    super(scope, id);
    const recordName = `${groupDnsName(groupId, zone)}.`;
    const to = (...addresses: string[]) => ({
      target: RecordTarget.fromIpAddresses(...addresses),
      ttl: Duration.minutes(1),
    });
    for (const { name, address } of members)
      new ARecord(this, name, { zone, recordName: `${name}.${recordName}`, ...to(address) });
    // The construct ID `Service` cannot collide with a member's record, because members' names are in lower case.
    new ARecord(this, 'Service', {
      zone,
      recordName,
      ...(loadBalancer ? { target: aliasTo(loadBalancer) } : to(...members.map((it) => it.address))),
    });
  }
}
