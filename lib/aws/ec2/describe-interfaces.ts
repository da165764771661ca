import { type EC2Client, type Filter, paginateDescribeNetworkInterfaces } from '@aws-sdk/client-ec2';
import { InvalidInputError, RefusedError } from '../../core/base/errors.js';
import { instanceId } from '../../core/base/ids.js';
import { splitIntoChunks } from '../../core/base/in-flight.js';
import type { InterfaceDescription, NetworkInterface } from '../../core/spec/network-interface.js';
import { pathText } from '../../core/text/issue-path.js';
import { ec2ErrorKindOf, ec2ErrorText, translateEc2Error } from './ec2-errors.js';

/** EC2's limit on the values of one filter. */
const FILTER_VALUES = 200;

/**
 * Describes network interfaces, and omits unknown ones. It uses a filter, because a request by ID fails completely on one unknown
 * ID.
 */
export const describeInterfaces = async (
  client: EC2Client,
  ids: readonly string[],
): Promise<readonly InterfaceDescription[]> => {
  const found: InterfaceDescription[] = [];
  for (const some of splitIntoChunks([...new Set(ids)], FILTER_VALUES)) {
    const Filters: Filter[] = [{ Name: 'network-interface-id', Values: [...some] }];
    try {
      for await (const page of paginateDescribeNetworkInterfaces({ client }, { Filters }))
        for (const {
          NetworkInterfaceId: id,
          SubnetId: subnet,
          AvailabilityZone: zone,
          PrivateIpAddress: address,
          Attachment: attachment,
        } of page.NetworkInterfaces ?? []) {
          if (!id || !subnet || !zone || !address) continue;
          const { AttachmentId = '', InstanceId, DeleteOnTermination } = attachment ?? {};
          const held = {
            id: AttachmentId,
            endsWithIt: DeleteOnTermination === true,
            ...(InstanceId === undefined ? {} : { instance: instanceId(InstanceId) }),
          };
          const isHeld = attachment !== undefined && attachment.Status !== 'detached';
          found.push({ id, subnet, zone, address, ...(isHeld ? { attachment: held } : {}) });
        }
    } catch (error) {
      throw ec2ErrorKindOf(error) === 'unauthorised'
        ? new RefusedError(ec2ErrorText(error), { cause: error })
        : translateEc2Error(error);
    }
  }
  return found;
};

/**
 * Returns the details of these network interfaces that a commit stores with its revision.
 * @throws {InvalidInputError} naming the logical ID of each missing interface.
 */
export const lookUpInterfacesForCommit = async (
  client: EC2Client,
  ids: Readonly<Record<string, string>>,
  path: string,
): Promise<readonly NetworkInterface[]> => {
  const found = new Map((await describeInterfaces(client, Object.values(ids))).map((one) => [one.id, one]));
  const issues = Object.entries(ids).flatMap(([slot, id]) =>
    found.has(id)
      ? []
      : [
          {
            path: `${path}${pathText(['NetworkInterfaceIds', slot])}`,
            message: `no network interface "${id}" in this region; name one that exists`,
          },
        ],
  );
  if (issues.length > 0) throw new InvalidInputError(issues);
  return Object.values(ids)
    .flatMap((id) => found.get(id) ?? [])
    .map(({ id, subnet, zone, address }) => ({ id, subnet, zone, address }))
    .sort((a, b) => (a.id < b.id ? -1 : 1));
};
