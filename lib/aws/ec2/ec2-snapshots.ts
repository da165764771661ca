import {
  CreateSnapshotCommand,
  CreateSnapshotsCommand,
  DeleteSnapshotCommand,
  DescribeSnapshotsCommand,
  type EC2Client,
  type Filter,
  type Snapshot,
} from '@aws-sdk/client-ec2';
import type { SnapshotFailure } from '../../core/member/member-snapshots.js';
import {
  GROUP_TAG,
  NEW_INSTANCE_SNAPSHOT_TAG,
  RESTORED_VOLUME_TAG,
  SNAPSHOT_GROUP_TAG,
  SNAPSHOT_PET_TAG,
  SNAPSHOT_SET_TAG,
  STACK_TAG,
  VOLUME_TAG,
} from '../../core/member/tags.js';
import { EC2_MAX_TAGS, isAwsTagKey } from '../../core/tags/tag-limits.js';
import type { SnapshotDescription } from '../../core/volumes/snapshots.js';
import type { NewSnapshotSet, SnapshotProvider } from '../../ports/snapshots.js';
import { disableRetryAfterTimeout } from '../calls/sent-once.js';
import { escapeFilterValue } from './describe.js';
import { ec2ErrorKindOf } from './ec2-errors.js';
import { describeKnownIds, type Ec2Lister, type Ec2Listing, ec2Lister } from './ec2-lister.js';
import { translateVolumeError } from './ec2-volumes.js';

const PAGE = 1_000;
const OLD_LISTING_MS = 3_600_000;
/** EC2 allows one snapshot of a volume in 15 seconds, whoever takes it (github.com/aws/aws-sdk-go, pull request 1284). */
const VOLUME_IS_BUSY = 'SnapshotCreationPerVolumeRateExceeded';

const isNamed = (error: unknown, name: string): boolean => error instanceof Error && error.name === name;

/** Creates, lists and deletes the account's EBS snapshots that have a control plane's tags. */
export const ec2Snapshots = ({
  client,
  stack,
  lister = ec2Lister(),
}: {
  readonly client: EC2Client;
  readonly stack: string;
  readonly lister?: Ec2Lister;
}): SnapshotProvider => {
  const tagsOfSet = ({ group, slot, name }: Pick<NewSnapshotSet, 'group' | 'slot' | 'name'>) => ({
    [SNAPSHOT_SET_TAG]: name,
    [SNAPSHOT_GROUP_TAG]: `${stack}/${group}`,
    [SNAPSHOT_PET_TAG]: slot,
  });

  const create = async (set: NewSnapshotSet, { copiesTags }: { readonly copiesTags: boolean }) => {
    const { instance, name, hasVolumes, others, isYoung } = set;
    const tags = {
      ...tagsOfSet(set),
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
      TagSpecifications: tagSpecifications(tags),
    });
    const { Snapshots: taken = [] } = await client.send(disableRetryAfterTimeout(command));
    return { kind: 'taken', ids: taken.flatMap(({ SnapshotId }) => SnapshotId ?? []) } as const;
  };

  /**
   * Returns the group that a snapshot's tags name. Copied tags count only if it names no group itself, because an adopted disk can
   * still have the tags of its earlier group.
   */
  const groupOf = ({ tags }: SnapshotDescription): string | undefined => {
    const owner = tags[SNAPSHOT_GROUP_TAG] ?? `${tags[STACK_TAG]}/${tags[GROUP_TAG] ?? ''}`;
    return (owner.startsWith(`${stack}/`) && owner.slice(stack.length + 1)) || undefined;
  };

  /**
   * Describes the snapshots of one group, or of any. The tags are compared again, exactly, rather than trusting EC2's filters.
   * Without `OwnerIds`, EC2 also lists the public snapshots of other accounts (EC2 API Reference, DescribeSnapshots).
   */
  const listingOf = (group: string | undefined, filters: Filter[] = []): Ec2Listing<SnapshotDescription> => {
    const isWanted = (it: SnapshotDescription) =>
      groupOf(it) !== undefined && groupOf(it) === (group ?? groupOf(it));
    const describe = async (input: DescribeSnapshotsCommand['input']) => {
      const command = new DescribeSnapshotsCommand({
        OwnerIds: ['self'],
        ...(filters.length > 0 && { Filters: filters }),
        ...input,
      });
      const { Snapshots = [], NextToken } = await client.send(command);
      return { items: Snapshots.map(describedSnapshot).filter(isWanted), next: NextToken };
    };
    return {
      action: 'ec2:DescribeSnapshots',
      subject: JSON.stringify([group, filters]),
      page: (NextToken) => describe({ MaxResults: PAGE, NextToken }),
      named: async (ids) => (await describe({ SnapshotIds: [...ids] })).items,
    };
  };

  const ofGroups: SnapshotProvider['ofGroups'] = async (group, recent) => {
    // EC2 combines filters with AND, so only the keys can select Holdfast's sets and the snapshots with copied tags in one listing.
    const listing = listingOf(group, [{ Name: 'tag-key', Values: [SNAPSHOT_GROUP_TAG, STACK_TAG] }]);
    const groups = new Map<string, SnapshotDescription[]>();
    for (const snapshot of await lister.all(listing, { including: recent })) {
      const id = groupOf(snapshot) ?? '';
      if (!groups.has(id)) groups.set(id, []);
      groups.get(id)?.push(snapshot);
    }
    return groups;
  };

  return {
    take: (set) =>
      create(set, { copiesTags: true })
        // A volume may already have the maximum of 50 tags. Snapshots without the copied tags are better than none.
        .catch((error: unknown) =>
          isNamed(error, 'TagLimitExceeded') ? create(set, { copiesTags: false }) : Promise.reject(error),
        )
        .catch(snapshotFailureOf),
    takeOfVolume: ({ volume, ...set }) => {
      const command = new CreateSnapshotCommand({
        VolumeId: volume.id,
        Description: set.name,
        TagSpecifications: tagSpecifications(withCopiedTags(tagsOfSet(set), volume.tags)),
      });
      return client
        .send(disableRetryAfterTimeout(command))
        .then(({ SnapshotId = '' }) => ({ kind: 'taken', ids: [SnapshotId] }) as const, snapshotFailureOf);
    },
    byIds: (group, ids) => describeKnownIds(listingOf(group), ids),
    ofGroups,
    ofGroup: async (group) => (await ofGroups(group)).get(group) ?? [],
    ofSets: async (group, { name, occasion, forMs } = {}) => {
      const tags = { [SNAPSHOT_GROUP_TAG]: `${stack}/${group}`, ...(name && { [SNAPSHOT_SET_TAG]: name }) };
      const filters = Object.entries(tags).map(([key, value]) => ({
        Name: `tag:${key}`,
        Values: [escapeFilterValue(value)],
      }));
      const listed = await lister.all(listingOf(group, filters), {
        forMs,
        // A caller that lists in short parts has time left to act on the last one.
        isReusable: occasion !== undefined && forMs === undefined,
        occasion,
        ...(name === undefined && { maxAgeMs: OLD_LISTING_MS }),
      });
      return listed.filter((it) => Object.entries(tags).every(([key, value]) => it.tags[key] === value));
    },
    groupOf: async (id) => (await describeKnownIds(listingOf(undefined), [id])).map(groupOf)[0],
    remove: async (SnapshotId) => {
      try {
        await client.send(new DeleteSnapshotCommand({ SnapshotId }));
      } catch (error) {
        if (!isNamed(error, 'InvalidSnapshot.NotFound')) return snapshotFailureOf(error);
      }
      return { kind: 'deleted' };
    },
  };
};

const tagSpecifications = (tags: Readonly<Record<string, string>>) => [
  { ResourceType: 'snapshot' as const, Tags: Object.entries(tags).map(([Key, Value]) => ({ Key, Value })) },
];

/** Adds a volume's tags, which CreateSnapshot cannot copy. If they do not all fit, it adds only those that a restore reads. */
const withCopiedTags = (
  own: Readonly<Record<string, string>>,
  ofVolume: Readonly<Record<string, string>>,
) => {
  const copied = Object.entries(ofVolume).filter(([key]) => !isAwsTagKey(key));
  const fits = copied.length + Object.keys(own).length <= EC2_MAX_TAGS;
  const kept = copied.filter(([key]) => fits || key === VOLUME_TAG || key === RESTORED_VOLUME_TAG);
  return { ...Object.fromEntries(kept), ...own };
};

const snapshotFailureOf = (error: unknown): SnapshotFailure => {
  const { kind, reason } = translateVolumeError(error);
  if (isNamed(error, VOLUME_IS_BUSY)) return { kind: 'busy', reason };
  return { kind: ec2ErrorKindOf(error) === 'unauthorised' ? 'denied' : kind, reason };
};

/** A snapshot keeps its state in the archive tier (EBS User Guide, "Archive Amazon EBS snapshots"). */
const stateOf = ({ State, StorageTier }: Snapshot): SnapshotDescription['state'] => {
  if (StorageTier === 'archive') return 'archived';
  return State === 'completed' || State === 'error' ? State : 'pending';
};

/**
 * Converts EC2's description of a snapshot. The states of the Recycle Bin count as `pending`, so such a snapshot is neither
 * restored nor deleted.
 */
const describedSnapshot = (snapshot: Snapshot): SnapshotDescription => ({
  id: snapshot.SnapshotId ?? '',
  volume: snapshot.VolumeId ?? '',
  state: stateOf(snapshot),
  ...(snapshot.RestoreExpiryTime && { isRetrieved: true }),
  at: snapshot.StartTime?.getTime() ?? 0,
  sizeGib: snapshot.VolumeSize ?? 0,
  description: snapshot.Description ?? '',
  tags: Object.fromEntries((snapshot.Tags ?? []).map(({ Key, Value }) => [Key ?? '', Value ?? ''])),
});
