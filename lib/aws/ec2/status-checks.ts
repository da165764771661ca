import {
  type EC2Client,
  type InstanceStatus,
  type InstanceStatusSummary,
  paginateDescribeInstanceStatus,
} from '@aws-sdk/client-ec2';
import { type InstanceId, instanceId } from '../../core/base/ids.js';
import { splitIntoChunks } from '../../core/base/in-flight.js';
import type { ScheduledEvent } from '../../core/member/scheduled-event.js';
import {
  areStatusChecksInconclusive,
  type CheckStatus,
  type ImpairedInstances,
  type StatusChecks,
} from '../../ports/instance-provider.js';
import { ec2ErrorKindOf, translateEc2Error } from './ec2-errors.js';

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
  const found = new Map<InstanceId, StatusChecks>();
  for (const some of splitIntoChunks([...new Set(ids)], AT_ONCE)) {
    for (const status of await known(client, some)) {
      if (!status.InstanceId) continue;
      found.set(instanceId(status.InstanceId), checksOf(status));
    }
  }
  return found;
}

/**
 * The account's instances that fail either check, or have no verdict on it. This takes two calls, because EC2 combines filters
 * with AND (EC2 API Reference, DescribeInstanceStatus, which lists `insufficient-data` for both filters).
 */
export async function findImpairedInstances(client: EC2Client): Promise<ImpairedInstances> {
  const found = new Map<InstanceId, StatusChecks>();
  for (const name of ['instance-status.status', 'system-status.status']) {
    const filters = { Filters: [{ Name: name, Values: ['impaired', 'insufficient-data'] }] };
    try {
      for (const status of await statuses(client, filters, PAGE)) {
        if (status.InstanceId) found.set(instanceId(status.InstanceId), checksOf(status));
      }
    } catch (error) {
      throw translateEc2Error(error);
    }
  }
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
  ids: readonly InstanceId[],
): Promise<ReadonlySet<InstanceId>> {
  const failing = { Filters: [{ Name: 'attached-ebs-status.status', Values: ['impaired'] }] };
  const found =
    ids.length <= AT_ONCE
      ? await known(client, ids)
      : await statuses(client, failing, PAGE).catch((error) => Promise.reject(translateEc2Error(error)));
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
  ids?: readonly InstanceId[],
): Promise<ReadonlyMap<InstanceId, readonly ScheduledEvent[]>> {
  const byCode = { Filters: [{ Name: 'event.code', Values: EVENT_CODES }] };
  const all =
    ids === undefined
      ? [...(await statuses(client, byCode, PAGE).catch((error) => Promise.reject(translateEc2Error(error))))]
      : [];
  for (const some of splitIntoChunks(ids ?? [], AT_ONCE)) all.push(...(await known(client, some)));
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

const known = async (client: EC2Client, ids: readonly InstanceId[]): Promise<readonly InstanceStatus[]> => {
  if (ids.length === 0) return [];
  try {
    return await statuses(client, { InstanceIds: [...ids] });
  } catch (error) {
    if (ec2ErrorKindOf(error) !== 'unknown-instance') throw translateEc2Error(error);
    const named = new Set(error instanceof Error ? (error.message.match(/i-[0-9a-z]+/g) ?? []) : []);
    const others = ids.filter((id) => !named.has(id));
    if (others.length < ids.length) return known(client, others);
    // The message names no ID, so the unknown ones are found by bisection.
    if (ids.length === 1) return [];
    const half = Math.ceil(ids.length / 2);
    return [...(await known(client, ids.slice(0, half))), ...(await known(client, ids.slice(half)))];
  }
};

const statuses = async (
  client: EC2Client,
  input: { InstanceIds: string[] } | { Filters: { Name: string; Values: string[] }[] },
  pageSize?: number,
): Promise<readonly InstanceStatus[]> => {
  const found: InstanceStatus[] = [];
  const paging = pageSize === undefined ? { client } : { client, pageSize };
  for await (const page of paginateDescribeInstanceStatus(paging, input)) {
    found.push(...(page.InstanceStatuses ?? []));
  }
  return found;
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
