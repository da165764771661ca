import type {
  CreateSnapshotRequest,
  DescribeSnapshotsRequest,
  DescribeSnapshotsResult,
  Snapshot,
} from '@aws-sdk/client-ec2';
import type { Ec2Context } from '../context.js';
import { notFound, refusal, wouldSucceed } from '../errors.js';
import { type FilterFacets, matching } from '../filters.js';
import type { Tags } from '../instance-item.js';
import { tagList } from '../instance-shape.js';
import { checkedTags } from '../tag-rules.js';
import { type VolumeSnapshot, volumeTruth } from './volume-item.js';

/** Takes a snapshot, which is complete at once. */
export const takeSnapshot = (context: Ec2Context, volume: string, tags: Tags = {}): VolumeSnapshot => {
  const item = context.volumes.get(volume);
  if (item === undefined || volumeTruth(item).state === 'deleted')
    throw notFound('InvalidVolume.NotFound', 'volume', [volume]);
  const { state, sizeGib } = volumeTruth(item);
  if (state !== 'available' && state !== 'in-use') throw refusal('IncorrectState', `${volume} is ${state}.`);
  const snapshot = {
    id: context.newId('snap'),
    volume,
    at: context.clock.now(),
    sizeGib,
    encrypted: item.facts.encrypted,
    holds: item.holds,
    tags,
  };
  context.volumes.addSnapshot(snapshot);
  return snapshot;
};

export const createSnapshot =
  (context: Ec2Context) =>
  async ({ VolumeId = '', TagSpecifications = [], DryRun }: CreateSnapshotRequest): Promise<Snapshot> => {
    const tags = checkedTags(TagSpecifications.flatMap(({ Tags }) => Tags ?? []));
    if (DryRun) throw wouldSucceed();
    const snapshot = takeSnapshot(context, VolumeId, tags);
    await context.volumes.snapshotsCopied();
    return described(snapshot);
  };

const FILTERS: FilterFacets<VolumeSnapshot> = {
  by: { 'snapshot-id': ({ id }) => [id], 'volume-id': ({ volume }) => [volume] },
  tags: ({ tags }) => tags,
};

export const describeSnapshots =
  ({ volumes }: Ec2Context) =>
  async ({
    SnapshotIds = [],
    Filters,
    DryRun,
  }: DescribeSnapshotsRequest): Promise<DescribeSnapshotsResult> => {
    const matches = matching(Filters, FILTERS);
    if (DryRun) throw wouldSucceed();
    const unknown = SnapshotIds.filter((id) => !volumes.snapshots.has(id));
    if (unknown.length > 0) throw notFound('InvalidSnapshot.NotFound', 'snapshot', unknown);
    const isAsked = ({ id }: VolumeSnapshot) => SnapshotIds.length === 0 || SnapshotIds.includes(id);
    return { Snapshots: [...volumes.snapshots.values()].filter(isAsked).filter(matches).map(described) };
  };

const described = ({ id, volume, at, sizeGib, encrypted, tags }: VolumeSnapshot): Snapshot => ({
  SnapshotId: id,
  VolumeId: volume,
  StartTime: new Date(at),
  State: 'completed',
  VolumeSize: sizeGib,
  Encrypted: encrypted,
  Tags: tagList(tags),
});
