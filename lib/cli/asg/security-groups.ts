/** EC2 refuses the names of security groups beside a subnet: "The parameter groupName cannot be used with the parameter subnet". */

import type { AsgAccount, AsgFacts } from './asg-facts.js';
import { applicableOmittedSettings, type OmittedSetting } from './leftover.js';

type Source = Pick<AsgFacts, 'template' | 'configuration'>;

const listed = ({ template, configuration }: Source): readonly string[] =>
  configuration
    ? (configuration.SecurityGroups ?? [])
    : [...(template?.SecurityGroupIds ?? []), ...(template?.SecurityGroups ?? [])];

const isId = (group: string): boolean => group.startsWith('sg-');

/** The IDs of the named security groups in the VPC of a subnet. */
export async function readSecurityGroups(
  { ec2 }: AsgAccount,
  source: Source,
  subnet: string | undefined,
): Promise<AsgFacts['securityGroups']> {
  const names = listed(source).filter((it) => !isId(it));
  if (names.length === 0 || subnet === undefined) return undefined;
  const { DescribeSubnetsCommand, paginateDescribeSecurityGroups } = await import('@aws-sdk/client-ec2');
  const { Subnets = [] } = await ec2.send(new DescribeSubnetsCommand({ SubnetIds: [subnet] }));
  const Filters = [
    { Name: 'group-name', Values: names },
    { Name: 'vpc-id', Values: [Subnets[0]?.VpcId ?? ''] },
  ];
  const found = new Map<string, string>();
  for await (const { SecurityGroups = [] } of paginateDescribeSecurityGroups({ client: ec2 }, { Filters }))
    for (const { GroupName, GroupId } of SecurityGroups)
      if (GroupName && GroupId) found.set(GroupName, GroupId);
  return found;
}

export function translateSecurityGroups(facts: AsgFacts): {
  readonly ids: string[];
  readonly left: readonly OmittedSetting[];
} {
  const all = [...new Set(listed(facts).map((it) => facts.securityGroups?.get(it) ?? it))];
  const names = all.filter((it) => !isId(it));
  return {
    ids: all.filter(isId),
    left: applicableOmittedSettings([
      names.length > 0,
      `SecurityGroups: ${names.join(', ')}`,
      "ec2:DescribeSecurityGroups did not show their IDs; add those to SecurityGroupIds, or to the network interface's Groups",
    ]),
  };
}
