import type {
  CreateTagsRequest,
  DeleteTagsRequest,
  DescribeTagsRequest,
  DescribeTagsResult,
  TagDescription,
} from '@aws-sdk/client-ec2';
import type { Instant } from '../../core/base/ids.js';
import type { Ec2Context } from './context.js';
import { dryRunSucceededError, ec2NotFoundError, refusal } from './errors.js';
import { instancesAsOf } from './filter-instances.js';
import { filterPredicate, type SupportedFilters } from './filters.js';
import {
  currentInstanceVersion,
  type Ec2TagMap,
  type InstanceVersion,
  instanceVersionAsOf,
  type StoredInstance,
} from './instance-item.js';
import { awaitPage, pageOfResults } from './paging.js';
import { isAwsReservedTagKey, requireTagCountWithinLimit, validateEc2Tags } from './tag-rules.js';
import { currentVolumeVersion, volumeVersionAsOf } from './volumes/volume-item.js';

type TagsField = 'tags' | 'volumeTags' | 'interfaceTags';

/** A taggable resource: an instance, its own volumes or interface, or a standalone volume. */
interface Tagged {
  readonly tags: Ec2TagMap;
  write(tags: Ec2TagMap): void;
}

const UNKNOWN: readonly (readonly [prefix: string, code: string, what: string])[] = [
  ['i-', 'InvalidInstanceID.NotFound', 'instance'],
  ['vol-', 'InvalidVolume.NotFound', 'volume'],
  ['eni-', 'InvalidNetworkInterfaceID.NotFound', 'networkInterface'],
];

/** Adds or overwrites tags on all of the resources, or on none. EC2 API Reference, CreateTags. */
export const createTags =
  (context: Ec2Context) =>
  async (input: CreateTagsRequest): Promise<object> => {
    const tags = validateEc2Tags(input.Tags ?? []);
    if (Object.keys(tags).length === 0) {
      throw refusal('MissingParameter', 'The request must contain the parameter Tags');
    }
    const targets = find(context, 'CreateTags', input.Resources ?? []);
    const changes = targets.map((target) => ({
      target,
      next: requireTagCountWithinLimit({ ...target.tags, ...tags }),
    }));
    if (input.DryRun) throw dryRunSucceededError();
    for (const { target, next } of changes) target.write(next);
    return {};
  };

/**
 * Removes tags by key, or by key and value, and ignores absent ones. Without `Tags`, it removes all except AWS's (EC2
 * API Reference, DeleteTags).
 */
export const deleteTags =
  (context: Ec2Context) =>
  async (input: DeleteTagsRequest): Promise<object> => {
    const targets = find(context, 'DeleteTags', input.Resources ?? []);
    if (input.DryRun) throw dryRunSucceededError();
    const goes = (key: string, value: string): boolean =>
      input.Tags === undefined || input.Tags.length === 0
        ? !isAwsReservedTagKey(key)
        : input.Tags.some((tag) => tag.Key === key && (tag.Value === undefined || tag.Value === value));
    for (const target of targets)
      target.write(
        Object.fromEntries(Object.entries(target.tags).filter(([key, value]) => !goes(key, value))),
      );
    return {};
  };

function find(context: Ec2Context, operation: string, ids: readonly string[]): readonly Tagged[] {
  if (ids.length === 0)
    throw refusal('MissingParameter', 'The request must contain the parameter ResourceId');
  const time = context.clock.now() - context.faults.readAge(operation);
  return ids.map((id) => {
    const tagged = findOne(context, id, time);
    if (tagged) return tagged;
    const [, code, what] = UNKNOWN.find(([prefix]) => id.startsWith(prefix)) ?? [];
    if (code === undefined || what === undefined) throw refusal('InvalidID', `The ID '${id}' is not valid`);
    throw ec2NotFoundError(code, what, [id]);
  });
}

function findOne({ clock, state, volumes }: Ec2Context, id: string, time: Instant): Tagged | undefined {
  const part = (item: StoredInstance, field: TagsField): Tagged | undefined =>
    instanceVersionAsOf(item, time) && {
      tags: currentInstanceVersion(item)[field],
      write: (tags) => state.change(item, clock.now(), { [field]: tags }),
    };
  const item = state.get(id);
  if (item) return part(item, 'tags');
  if (id.startsWith('i-')) return undefined;
  const volume = volumes.get(id);
  if (volume !== undefined)
    return (
      volumeVersionAsOf(volume, time) && {
        tags: currentVolumeVersion(volume).tags,
        write: (tags) => volumes.change(volume, { tags }),
      }
    );
  for (const candidate of state.all()) {
    if (currentInstanceVersion(candidate).state === 'terminated') continue;
    if (candidate.facts.networkInterface === id) return part(candidate, 'interfaceTags');
    if (candidate.facts.volumes.some((one) => one.id === id)) return part(candidate, 'volumeTags');
  }
  return undefined;
}

interface PlacedTag {
  readonly position: number;
  readonly tag: TagDescription;
}

const FILTERS: SupportedFilters<PlacedTag> = {
  by: {
    'resource-id': ({ tag }) => [tag.ResourceId ?? ''],
    'resource-type': ({ tag }) => [tag.ResourceType ?? ''],
    key: ({ tag }) => [tag.Key ?? ''],
    value: ({ tag }) => [tag.Value ?? ''],
  },
};

/** Emulates DescribeTags, with one entry per resource and tag (EC2 API Reference). */
export const describeTags =
  (context: Ec2Context) =>
  async (input: DescribeTagsRequest): Promise<DescribeTagsResult> => {
    const { clock, faults, state } = context;
    const matches = filterPredicate(input.Filters, FILTERS);
    if (input.DryRun) throw dryRunSucceededError();
    const time = clock.now() - faults.readAge('DescribeTags');
    const pages = await awaitPage(context, 'instances');
    const { things, next } = pageOfResults(
      placedTags(state.all(), time),
      ({ position }) => position,
      matches,
      input,
      pages,
      faults.emptyPage('DescribeTags'),
    );
    return { Tags: things.map(({ tag }) => tag), ...(next === undefined ? {} : { NextToken: next }) };
  };

function* placedTags(items: Iterable<StoredInstance>, time: Instant): Iterable<PlacedTag> {
  for (const { facts, version } of instancesAsOf(items, time)) {
    let position = facts.sequence * TAG_POSITIONS_PER_INSTANCE;
    for (const [id, type, tags] of resources(facts, version)) {
      for (const [Key, Value] of Object.entries(tags)) {
        yield { position, tag: { ResourceId: id, ResourceType: type, Key, Value } };
        position += 1;
      }
    }
  }
}

/** The range of page token positions that each instance gets for its tags and those of its interface and volumes. */
const TAG_POSITIONS_PER_INSTANCE = 10_000;

type Resource = readonly [id: string, type: 'instance' | 'network-interface' | 'volume', tags: Ec2TagMap];

const resources = (facts: StoredInstance['facts'], version: InstanceVersion): readonly Resource[] => [
  [facts.id, 'instance', version.tags],
  ...(version.state === 'terminated'
    ? []
    : [
        [facts.networkInterface, 'network-interface', version.interfaceTags] as const,
        ...facts.volumes.map(({ id }) => [id, 'volume', version.volumeTags] as const),
      ]),
];
