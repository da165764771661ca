import type { Filter } from '@aws-sdk/client-ec2';
import type { Instant } from '../../core/base/ids.js';
import type { Ec2Context } from './context.js';
import { ec2NotFoundError, refusal } from './errors.js';
import { exactFilterValues, type SupportedFilters } from './filters.js';
import { type InstanceAtVersion, instanceVersionAsOf, type StoredInstance } from './instance-item.js';

/** The DescribeInstances filters for the attributes that the emulator models. */
export const INSTANCE_FILTERS: SupportedFilters<InstanceAtVersion> = {
  by: {
    'instance-id': ({ facts }) => [facts.id],
    'client-token': ({ facts }) => (facts.token === undefined ? [] : [facts.token]),
    'instance-state-name': ({ version }) => [version.state],
    'instance-type': ({ facts }) => [facts.instanceType],
    'instance-lifecycle': ({ facts }) => (facts.spotRequest === undefined ? [] : ['spot']),
    'image-id': ({ facts }) => [facts.imageId],
    'availability-zone': ({ facts }) => [facts.zone],
    'subnet-id': ({ facts, version }) => (version.state === 'terminated' ? [] : [facts.subnet]),
    'vpc-id': ({ facts, version }) => (version.state === 'terminated' ? [] : [facts.vpc]),
    'private-ip-address': ({ facts, version }) => (version.state === 'terminated' ? [] : [facts.privateIp]),
    'key-name': ({ facts }) => (facts.keyName === undefined ? [] : [facts.keyName]),
    'reservation-id': ({ facts }) => [facts.reservation],
    'launch-index': ({ facts }) => [String(facts.launchIndex)],
    'instance.group-id': ({ facts }) => facts.securityGroups.map(({ id }) => id),
    'instance.group-name': ({ facts }) => facts.securityGroups.map(({ name }) => name),
  },
  tags: ({ version }) => version.tags,
};

/** The instances as they were at `time`, in launch order. */
export function* instancesAsOf(items: Iterable<StoredInstance>, time: Instant): Iterable<InstanceAtVersion> {
  for (const item of items) {
    const version = instanceVersionAsOf(item, time);
    if (version) yield { item, facts: item.facts, version };
  }
}

/** Returns the only instances that can match, if a filter has exact IDs, tokens or tags. That saves testing each of the others. */
export function instancesInIndex(
  { state }: Ec2Context,
  filters: readonly Filter[] | undefined,
): ReadonlySet<StoredInstance> | undefined {
  const lists: (readonly StoredInstance[])[] = [];
  const ids = exactFilterValues(filters, 'instance-id');
  if (ids) lists.push(ids.flatMap((id) => state.get(id) ?? []));
  const tokens = exactFilterValues(filters, 'client-token');
  if (tokens) lists.push(tokens.flatMap((token) => state.launchedBy(token)));
  for (const { Name: name = '' } of filters ?? []) {
    const values = name.startsWith('tag:') ? exactFilterValues(filters, name) : undefined;
    const [only, ...more] = values?.map((value) => state.everTagged(name.slice(4), value)) ?? [];
    if (only) lists.push(more.length === 0 ? only : only.concat(...more));
  }
  const shortest = lists.sort((a, b) => a.length - b.length)[0];
  return shortest && new Set(shortest);
}

const INSTANCE_ID = /^i-([0-9a-f]{8}|[0-9a-f]{17})$/;

/**
 * Returns the instances with these IDs, in that order. One unknown ID fails the whole call (EC2 API Reference, "Error codes"). With
 * injected read lag, a new instance is unknown at first (EC2 Developer Guide, "Eventual consistency").
 */
export function instancesByIds(
  { state }: Ec2Context,
  ids: readonly string[],
  time: Instant,
): readonly InstanceAtVersion[] {
  const malformed = ids.find((id) => !INSTANCE_ID.test(id));
  if (malformed !== undefined) {
    throw refusal('InvalidInstanceID.Malformed', `Invalid id: "${malformed}"`);
  }
  const unknown: string[] = [];
  const found: InstanceAtVersion[] = [];
  for (const id of new Set(ids)) {
    const item = state.get(id);
    const version = item && instanceVersionAsOf(item, time);
    if (item && version) found.push({ item, facts: item.facts, version });
    else unknown.push(id);
  }
  if (unknown.length > 0) throw ec2NotFoundError('InvalidInstanceID.NotFound', 'instance', unknown);
  return found;
}
