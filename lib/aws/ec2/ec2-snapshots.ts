import {
  CreateSnapshotsCommand,
  DeleteSnapshotCommand,
  type EC2Client,
  paginateDescribeSnapshots,
  type Snapshot,
} from '@aws-sdk/client-ec2';
import { splitIntoChunks } from '../../core/base/in-flight.js';
import {
  GROUP_TAG,
  NEW_INSTANCE_SNAPSHOT_TAG,
  SNAPSHOT_GROUP_TAG,
  SNAPSHOT_PET_TAG,
  SNAPSHOT_SET_TAG,
  STACK_TAG,
} from '../../core/member/tags.js';
import type { SnapshotDescription } from '../../core/volumes/snapshots.js';
import type { NewSnapshotSet, SnapshotProvider } from '../../ports/snapshots.js';
import { disableRetryAfterTimeout } from '../calls/sent-once.js';
import { escapeFilterValue } from './describe.js';
import { translateEc2Error } from './ec2-errors.js';
import { translateVolumeError } from './ec2-volumes.js';

const PAGE = 1_000;
/** A request may have 200 values in all its filters (EC2 API Reference, "Filter"). */
const PETS_AT_ONCE = 100;

const isNamed = (error: unknown, name: string): boolean => error instanceof Error && error.name === name;

/** Creates, lists and deletes the account's EBS snapshots that have a control plane's tags. */
export const ec2Snapshots = ({
  client,
  stack,
}: {
  readonly client: EC2Client;
  readonly stack: string;
}): SnapshotProvider => {
  const create = async (set: NewSnapshotSet, { copiesTags }: { readonly copiesTags: boolean }) => {
    const { group, slot, instance, name, hasVolumes, others, isYoung } = set;
    const tags = {
      [SNAPSHOT_SET_TAG]: name,
      [SNAPSHOT_GROUP_TAG]: `${stack}/${group}`,
      [SNAPSHOT_PET_TAG]: slot,
      // The tag that marks snapshots of an instance under an hour old is left out if its volumes' tags are not copied, because only
      // those tags tell a persistent volume from a disk that was created with the instance.
      ...(isYoung && (copiesTags || !hasVolumes) && { [NEW_INSTANCE_SNAPSHOT_TAG]: 'true' }),
    };
    const command = new CreateSnapshotsCommand({
      InstanceSpecification: {
        InstanceId: instance,
        ExcludeBootVolume: hasVolumes,
        ...(others.length > 0 && { ExcludeDataVolumeIds: [...others] }),
      },
      Description: name,
      ...(copiesTags && { CopyTagsFromSource: 'volume' }),
      TagSpecifications: [
        { ResourceType: 'snapshot', Tags: Object.entries(tags).map(([Key, Value]) => ({ Key, Value })) },
      ],
    });
    const { Snapshots: taken = [] } = await client.send(disableRetryAfterTimeout(command));
    return { kind: 'taken', ids: taken.flatMap(({ SnapshotId }) => SnapshotId ?? []) } as const;
  };

  /** Without `OwnerIds`, EC2 also lists the public snapshots of other accounts (EC2 API Reference, DescribeSnapshots). */
  const describe = async (filters: Readonly<Record<string, readonly string[]>>) => {
    const Filters = Object.entries(filters).map(([Name, values]) => ({
      Name,
      Values: values.map(escapeFilterValue),
    }));
    const found: SnapshotDescription[] = [];
    try {
      for await (const page of paginateDescribeSnapshots(
        { client, pageSize: PAGE },
        { OwnerIds: ['self'], Filters },
      ))
        found.push(...(page.Snapshots ?? []).map(describedSnapshot));
    } catch (error) {
      throw translateEc2Error(error);
    }
    return found;
  };

  /** The tags are compared again, exactly, rather than trusting EC2's filters. */
  const tagged = async (tags: Readonly<Record<string, readonly string[]>>) => {
    const wanted = Object.entries(tags);
    const found = await describe(Object.fromEntries(wanted.map(([key, values]) => [`tag:${key}`, values])));
    return found.filter((it) => wanted.every(([key, values]) => values.includes(it.tags[key] ?? '')));
  };

  return {
    take: (set) =>
      create(set, { copiesTags: true })
        // A volume may already have the maximum of 50 tags. Snapshots without the copied tags are better than none.
        .catch((error: unknown) =>
          isNamed(error, 'TagLimitExceeded') ? create(set, { copiesTags: false }) : Promise.reject(error),
        )
        .catch(translateVolumeError),
    ofGroup: async (group) => {
      const own = await tagged({ [SNAPSHOT_GROUP_TAG]: [`${stack}/${group}`] });
      const copied = await tagged({ [STACK_TAG]: [stack], [GROUP_TAG]: [group] });
      // A snapshot that was found by its copied tags counts only if it names no group itself, because an adopted disk can still
      // have the tags of its earlier group.
      return [...own, ...copied.filter(({ tags }) => tags[SNAPSHOT_GROUP_TAG] === undefined)];
    },
    ofSets: async (group, which) => {
      const own = { [SNAPSHOT_GROUP_TAG]: [`${stack}/${group}`] };
      if ('name' in which) return tagged({ ...own, [SNAPSHOT_SET_TAG]: [which.name] });
      const found: SnapshotDescription[] = [];
      for (const slots of splitIntoChunks(which.slots, PETS_AT_ONCE))
        found.push(...(await tagged({ ...own, [SNAPSHOT_PET_TAG]: slots })));
      return found;
    },
    groupOf: async (id) => {
      const { tags = {} } = (await describe({ 'snapshot-id': [id] })).find((it) => it.id === id) ?? {};
      const owner = tags[SNAPSHOT_GROUP_TAG] ?? `${tags[STACK_TAG]}/${tags[GROUP_TAG] ?? ''}`;
      return (owner.startsWith(`${stack}/`) && owner.slice(stack.length + 1)) || undefined;
    },
    remove: async (SnapshotId) => {
      try {
        await client.send(new DeleteSnapshotCommand({ SnapshotId }));
      } catch (error) {
        if (!isNamed(error, 'InvalidSnapshot.NotFound')) return translateVolumeError(error);
      }
      return { kind: 'taken' };
    },
  };
};

/**
 * Converts EC2's description of a snapshot. The states of the Recycle Bin count as `pending`, so such a snapshot is neither
 * restored nor deleted.
 */
const describedSnapshot = (snapshot: Snapshot): SnapshotDescription => ({
  id: snapshot.SnapshotId ?? '',
  volume: snapshot.VolumeId ?? '',
  state: snapshot.State === 'completed' || snapshot.State === 'error' ? snapshot.State : 'pending',
  at: snapshot.StartTime?.getTime() ?? 0,
  sizeGib: snapshot.VolumeSize ?? 0,
  description: snapshot.Description ?? '',
  tags: Object.fromEntries((snapshot.Tags ?? []).map(({ Key, Value }) => [Key ?? '', Value ?? ''])),
});
