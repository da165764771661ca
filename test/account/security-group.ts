import { setTimeout as sleep } from 'node:timers/promises';
import {
  AuthorizeSecurityGroupIngressCommand,
  CreateSecurityGroupCommand,
  DeleteSecurityGroupCommand,
  paginateDescribeSecurityGroups,
  waitUntilSecurityGroupExists,
} from '@aws-sdk/client-ec2';
import { type Clients, errorName } from './clients.js';
import { TRY_TAG } from './names.js';

type WithEc2 = Pick<Clients, 'ec2'>;

const POLL_MS = 10_000;
/** The interfaces of a deleted load balancer can keep the group in use for some minutes. */
const LONGEST_WAIT_MS = 900_000;

/**
 * Creates a group that admits only its own members. A VPC's default group cannot serve in given subnets: it belongs to the owner of a
 * shared VPC, and companies remove its rules. The group is in no stack, because the instances outlive the control plane.
 */
export async function createSecurityGroup({ ec2 }: WithEc2, stack: string, VpcId: string): Promise<string> {
  const { GroupId = '' } = await ec2.send(
    new CreateSecurityGroupCommand({
      VpcId,
      GroupName: stack,
      Description: 'Holdfast: the instances of try:aws',
      TagSpecifications: [{ ResourceType: 'security-group', Tags: [{ Key: TRY_TAG, Value: stack }] }],
    }),
  );
  await waitUntilSecurityGroupExists({ client: ec2, maxWaitTime: 120 }, { GroupIds: [GroupId] });
  const IpPermissions = [{ IpProtocol: '-1', UserIdGroupPairs: [{ GroupId }] }];
  await ec2.send(new AuthorizeSecurityGroupIngressCommand({ GroupId, IpPermissions }));
  return GroupId;
}

/** The groups that `createSecurityGroup` has created for this run. A `StatefulGroup`'s has the same tag, but another name. */
export async function securityGroupsOf({ ec2 }: WithEc2, stack: string): Promise<readonly string[]> {
  const Filters = [
    { Name: `tag:${TRY_TAG}`, Values: [stack] },
    { Name: 'group-name', Values: [stack] },
  ];
  const found: string[] = [];
  for await (const { SecurityGroups = [] } of paginateDescribeSecurityGroups({ client: ec2 }, { Filters }))
    found.push(...SecurityGroups.flatMap(({ GroupId }) => GroupId ?? []));
  return found;
}

export async function removeSecurityGroups(clients: WithEc2, stack: string): Promise<void> {
  const end = Date.now() + LONGEST_WAIT_MS;
  for (const GroupId of await securityGroupsOf(clients, stack))
    for (; ; await sleep(POLL_MS))
      try {
        await clients.ec2.send(new DeleteSecurityGroupCommand({ GroupId }));
        break;
      } catch (error) {
        if (errorName(error) !== 'DependencyViolation' || Date.now() > end) throw error;
      }
}
