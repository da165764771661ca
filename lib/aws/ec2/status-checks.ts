import {
  DescribeInstanceStatusCommand,
  type EC2Client,
  type InstanceStatus,
  type InstanceStatusSummary,
} from '@aws-sdk/client-ec2';
import { type InstanceId, instanceId } from '../../core/base/ids.js';
import type { ScheduledEvent } from '../../core/member/scheduled-event.js';
import {
  areStatusChecksInconclusive,
  type CheckStatus,
  type ImpairedInstances,
  type KnownInstances,
  type StatusChecks,
} from '../../ports/instance-provider.js';
import { describeKnownIds, type Ec2Lister } from './ec2-lister.js';

/** The DescribeInstanceStatus limit on IDs per call. A call with IDs cannot set a page size. */
const AT_ONCE = 100;
const PAGE = 1000;

/**
 * The status checks of running instances. The action has no ID filter, so a failed call is retried without the unknown
 * IDs.
 */
export async function describeStatusChecks(
  client: EC2Client,
  ids: readonly InstanceId[],
): Promise<ReadonlyMap<InstanceId, StatusChecks>> {
  return new Map((await statusesOf(client, ids)).map((status) => [status.id, checksOf(status)]));
}

/**
 * The account's instances that fail either check, or have no verdict on it. This takes two calls, because EC2 combines filters
 * with AND (EC2 API Reference, DescribeInstanceStatus, which lists `insufficient-data` for both filters).
 */
export async function findImpairedInstances(
  client: EC2Client,
  lister: Ec2Lister,
  known?: KnownInstances,
): Promise<ImpairedInstances> {
  const found = new Map<InstanceId, StatusChecks>();
  for (const Name of ['instance-status.status', 'system-status.status'])
    for (const status of await matching(
      client,
      lister,
      { Name, Values: ['impaired', 'insufficient-data'] },
      known,
    ))
      found.set(status.id, checksOf(status));
  const undecided = new Set(
    [...found].flatMap(([id, checks]) => (areStatusChecksInconclusive(checks) ? id : [])),
  );
  return Object.assign(new Set(found.keys()), { undecided });
}

/**
 * Returns the instances that fail the third status check, which means that an attached volume is unable to complete I/O (EC2 User
 * Guide, "Attached EBS status checks"). For more instances than one call can name, the account's failing ones are listed instead.
 */
export async function instancesWithImpairedVolumes(
  client: EC2Client,
  lister: Ec2Lister,
  ids: readonly InstanceId[],
): Promise<ReadonlySet<InstanceId>> {
  const failing = { Name: 'attached-ebs-status.status', Values: ['impaired'] };
  const found = await (ids.length <= AT_ONCE
    ? statusesOf(client, ids)
    : matching(client, lister, failing, async () => ids));
  const impaired = new Set(found.map((it) => it.AttachedEbsStatus?.Status === 'impaired' && it.InstanceId));
  return new Set(ids.filter((id) => impaired.has(id)));
}

/** The values of the filter `event.code` (EC2 API Reference, InstanceStatusEvent). */
const EVENT_CODES = [
  'instance-reboot',
  'system-reboot',
  'system-maintenance',
  'instance-retirement',
  'instance-stop',
];

/**
 * A completed event is listed for up to a week, and its description then starts with "[Completed]" (EC2 API Reference,
 * InstanceStatusEvent). That page does not mention "[Canceled]", so both spellings are accepted.
 */
const CLOSED = /^\[(?:completed|cancell?ed)\]/i;

/** The open scheduled events of some running instances, or of all in the account. */
export async function describeScheduledEvents(
  client: EC2Client,
  lister: Ec2Lister,
  ids?: readonly InstanceId[],
  known?: KnownInstances,
): Promise<ReadonlyMap<InstanceId, readonly ScheduledEvent[]>> {
  const byCode = { Name: 'event.code', Values: EVENT_CODES };
  const all = await (ids === undefined ? matching(client, lister, byCode, known) : statusesOf(client, ids));
  const found = new Map<InstanceId, readonly ScheduledEvent[]>();
  for (const { InstanceId, Events = [] } of all) {
    const open = Events.flatMap(({ Code: code, NotBefore, NotAfter, Description = '' }) => {
      const at = (NotBefore ?? NotAfter)?.getTime();
      return code === undefined || at === undefined || CLOSED.test(Description) ? [] : { code, at };
    });
    if (InstanceId && open.length > 0)
      found.set(
        instanceId(InstanceId),
        open.sort((a, b) => a.at - b.at),
      );
  }
  return found;
}

const checksOf = (status: InstanceStatus): StatusChecks => ({
  instance: check(status.InstanceStatus),
  system: check(status.SystemStatus),
});

type StatusFilter = { Name: string; Values: string[] };

const describe = async (client: EC2Client, input: DescribeInstanceStatusCommand['input']) => {
  const { InstanceStatuses = [], NextToken } = await client.send(new DescribeInstanceStatusCommand(input));
  const items = InstanceStatuses.flatMap((it) =>
    it.InstanceId ? { ...it, id: instanceId(it.InstanceId) } : [],
  );
  return { items, next: NextToken };
};

const byIds = (client: EC2Client, Filters?: StatusFilter[]) => ({
  maxIds: AT_ONCE,
  named: async (ids: readonly string[]) =>
    (await describe(client, { InstanceIds: [...ids], ...(Filters && { Filters }) })).items,
});

const statusesOf = (client: EC2Client, ids: readonly InstanceId[]) => describeKnownIds(byIds(client), ids);

/** Returns the account's statuses that match, or only those of the known instances if EC2 lists too slowly. */
const matching = (client: EC2Client, lister: Ec2Lister, filter: StatusFilter, known?: KnownInstances) => {
  const listing = {
    ...byIds(client, [filter]),
    action: 'ec2:DescribeInstanceStatus',
    subject: filter.Name,
    page: (NextToken: string | undefined) =>
      describe(client, { Filters: [filter], MaxResults: PAGE, NextToken }),
  };
  return known ? lister.allOrKnown(listing, known) : lister.all(listing);
};

const CHECKS: ReadonlyMap<string, CheckStatus> = new Map(
  (['ok', 'impaired', 'initializing', 'insufficient-data', 'not-applicable'] as const).map((status) => [
    status,
    status,
  ]),
);

/** Converts the status of one check. A missing or unknown status proves nothing, and counts as `insufficient-data`. */
const check = (summary: InstanceStatusSummary | undefined): CheckStatus =>
  CHECKS.get(summary?.Status ?? '') ?? 'insufficient-data';
