import type {
  DescribeInstanceStatusRequest,
  DescribeInstanceStatusResult,
  EventCode,
  InstanceStatus,
  InstanceStatusSummary,
} from '@aws-sdk/client-ec2';
import type { Instant } from '../../core/base/ids.js';
import type { Ec2Context } from './context.js';
import { dryRunSucceededError, invalidCombinationError, invalidValueError } from './errors.js';
import { instancesAsOf, instancesByIds } from './filter-instances.js';
import { filterPredicate, type SupportedFilters } from './filters.js';
import type { CheckStatus, InstanceAtVersion } from './instance-item.js';
import { toSdkInstanceState } from './instance-shape.js';
import { allMatchingResults, awaitPage, pageOfResults } from './paging.js';

const FILTERS: SupportedFilters<InstanceAtVersion> = {
  by: {
    'instance-status.status': ({ version }) => [version.checks.instance],
    'system-status.status': ({ version }) => [version.checks.system],
    'attached-ebs-status.status': ({ version }) => [ebsStatus(version.checks)],
    'instance-status.reachability': ({ version }) => [REACHABILITY[version.checks.instance]],
    'system-status.reachability': ({ version }) => [REACHABILITY[version.checks.system]],
    'instance-state-name': ({ version }) => [version.state],
    'event.code': ({ version }) => (version.scheduled ?? []).map(({ code }) => code),
    'availability-zone': ({ facts }) => [facts.zone],
  },
};

/**
 * Returns the status check of the attached volumes, which can fail while the other two pass (EC2 User Guide, "Status checks for
 * Amazon EC2 instances", "Attached EBS status checks"; EC2 API Reference, EbsStatusSummary and EbsStatusDetails).
 */
const ebsStatus = ({ system, ebsImpairedSince }: InstanceAtVersion['version']['checks']): CheckStatus => {
  if (ebsImpairedSince !== undefined) return 'impaired';
  return system === 'impaired' ? 'ok' : system;
};

const REACHABILITY: Readonly<Record<CheckStatus, string>> = {
  ok: 'passed',
  impaired: 'failed',
  initializing: 'initializing',
  'insufficient-data': 'insufficient-data',
  'not-applicable': 'not-applicable',
};

/** EC2 API Reference, DescribeInstanceStatus: at most 100 explicitly specified ids. */
const MAX_STATUS_REQUEST_IDS = 100;

/**
 * The status checks of running instances, or of all with `IncludeAllInstances` (EC2 API Reference,
 * DescribeInstanceStatus).
 */
export const describeInstanceStatus =
  (context: Ec2Context) =>
  async (input: DescribeInstanceStatusRequest): Promise<DescribeInstanceStatusResult> => {
    const { clock, faults, state } = context;
    const fits = filterPredicate(input.Filters, FILTERS);
    const matches = (reading: InstanceAtVersion) =>
      (input.IncludeAllInstances === true || reading.version.state === 'running') && fits(reading);
    const ids = input.InstanceIds ?? [];
    if (ids.length > 0 && (input.MaxResults !== undefined || input.NextToken !== undefined)) {
      throw invalidCombinationError(
        'The parameter instanceIdsSet cannot be used with the parameter maxResults',
      );
    }
    if (ids.length > MAX_STATUS_REQUEST_IDS)
      throw invalidValueError('instanceIdsSet', `${ids.length} ids`, `At most ${MAX_STATUS_REQUEST_IDS}.`);
    if (input.DryRun) throw dryRunSucceededError();
    const time = clock.now() - faults.readAge('DescribeInstanceStatus');
    if (ids.length > 0) {
      return {
        InstanceStatuses: allMatchingResults(instancesByIds(context, ids, time), matches).map(statusOf),
      };
    }
    const pages = await awaitPage(context, 'instances');
    const { things, next } = pageOfResults(
      instancesAsOf(state.all(), time),
      ({ facts }) => facts.sequence,
      matches,
      input,
      pages,
      faults.emptyPage('DescribeInstanceStatus'),
    );
    return {
      InstanceStatuses: things.map(statusOf),
      ...(next === undefined ? {} : { NextToken: next }),
    };
  };

const statusOf = ({ facts, version }: InstanceAtVersion): InstanceStatus => ({
  InstanceId: facts.id,
  AvailabilityZone: facts.zone,
  InstanceState: toSdkInstanceState(version.state),
  InstanceStatus: summary(version.checks.instance, version.impairedSince),
  SystemStatus: summary(version.checks.system, version.impairedSince),
  AttachedEbsStatus: summary(ebsStatus(version.checks), version.checks.ebsImpairedSince),
  ...(version.scheduled && {
    Events: version.scheduled.map(({ code, notBefore, description }) => ({
      Code: code as EventCode,
      NotBefore: new Date(notBefore),
      Description: description,
    })),
  }),
});

const summary = (status: CheckStatus, since: Instant | undefined): InstanceStatusSummary => ({
  Status: status,
  ...(status === 'not-applicable'
    ? {}
    : {
        Details: [
          {
            Name: 'reachability',
            Status: REACHABILITY[status] as NonNullable<
              NonNullable<InstanceStatusSummary['Details']>[number]['Status']
            >,
            ...(status === 'impaired' && since !== undefined ? { ImpairedSince: new Date(since) } : {}),
          },
        ],
      }),
});
