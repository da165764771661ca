import type { DescribeInstancesRequest, DescribeInstancesResult } from '@aws-sdk/client-ec2';
import type { Ec2Context } from './context.js';
import { dryRunSucceededError, invalidCombinationError } from './errors.js';
import { INSTANCE_FILTERS, instancesAsOf, instancesByIds, instancesInIndex } from './filter-instances.js';
import { filterPredicate } from './filters.js';
import type { InstanceAtVersion } from './instance-item.js';
import { toSdkReservation } from './instance-shape.js';
import { allMatchingResults, awaitPage, pageOfResults } from './paging.js';

/**
 * Describes instances, including recently terminated ones. MaxResults cannot be combined with InstanceIds (EC2 API
 * Reference, DescribeInstances). Assumption: a call with IDs is never paginated.
 */
export const describeInstances =
  (context: Ec2Context) =>
  async (input: DescribeInstancesRequest): Promise<DescribeInstancesResult> => {
    const { clock, faults, state } = context;
    const matches = filterPredicate(input.Filters, INSTANCE_FILTERS);
    const ids = input.InstanceIds ?? [];
    if (ids.length > 0 && (input.MaxResults !== undefined || input.NextToken !== undefined)) {
      throw invalidCombinationError(
        'The parameter instancesSet cannot be used with the parameter maxResults',
      );
    }
    if (input.DryRun) throw dryRunSucceededError();
    const time = clock.now() - faults.readAge('DescribeInstances');
    if (ids.length > 0) {
      return {
        Reservations: reservations(context, allMatchingResults(instancesByIds(context, ids, time), matches)),
      };
    }
    const pages = await awaitPage(context, 'instances');
    const indexed = instancesInIndex(context, input.Filters);
    const { things, next } = pageOfResults(
      instancesAsOf(state.all(), time),
      ({ facts }) => facts.sequence,
      (reading) => indexed?.has(reading.item) !== false && matches(reading),
      input,
      pages,
      faults.emptyPage('DescribeInstances'),
    );
    return {
      Reservations: reservations(context, things),
      ...(next === undefined ? {} : { NextToken: next }),
    };
  };

/** Groups instances by reservation. A reservation that a page or a filter cuts is shown in part. */
function reservations(context: Ec2Context, found: readonly InstanceAtVersion[]) {
  const groups = new Map<string, InstanceAtVersion[]>();
  for (const reading of found) {
    const group = groups.get(reading.facts.reservation);
    if (group) group.push(reading);
    else groups.set(reading.facts.reservation, [reading]);
  }
  return [...groups].map(([id, group]) => toSdkReservation(context, id, group));
}
