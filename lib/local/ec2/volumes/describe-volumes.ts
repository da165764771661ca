import type { DescribeVolumesRequest, DescribeVolumesResult, Volume } from '@aws-sdk/client-ec2';
import type { Instant } from '../../../core/base/ids.js';
import type { Ec2Context } from '../context.js';
import { dryRunSucceededError, ec2NotFoundError } from '../errors.js';
import { instancesAsOf } from '../filter-instances.js';
import { filterPredicate, type SupportedFilters } from '../filters.js';
import { toSdkTagList } from '../instance-shape.js';
import { allMatchingResults, awaitPage, pageOfResults } from '../paging.js';
import { MAPPED_DISK_GIB } from './delete-on-termination.js';
import { type VolumeFacts, type VolumeVersion, volumeVersionAsOf } from './volume-item.js';

interface Placed {
  readonly position: number;
  readonly volume: Volume;
}

const FILTERS: SupportedFilters<Placed> = {
  by: {
    'volume-id': ({ volume }) => [volume.VolumeId ?? ''],
    status: ({ volume }) => [volume.State ?? ''],
    'availability-zone': ({ volume }) => [volume.AvailabilityZone ?? ''],
    'volume-type': ({ volume }) => [volume.VolumeType ?? ''],
    'attachment.instance-id': ({ volume }) =>
      (volume.Attachments ?? []).map(({ InstanceId }) => InstanceId ?? ''),
  },
  tags: ({ volume }) =>
    Object.fromEntries((volume.Tags ?? []).map(({ Key, Value }) => [Key ?? '', Value ?? ''])),
};

/** Assumption: EC2 returns at most 500 volumes, whatever `MaxResults` asks for. */
const MAX_VOLUMES_PER_PAGE = 500;

/** Emulates DescribeVolumes. It includes the volumes that belong to an instance, with the tags of its launch (EC2 API Reference). */
export const describeVolumes =
  (context: Ec2Context) =>
  async (input: DescribeVolumesRequest): Promise<DescribeVolumesResult> => {
    const { clock, faults } = context;
    const matches = filterPredicate(input.Filters, FILTERS);
    if (input.DryRun) throw dryRunSucceededError();
    const all = placed(context, clock.now() - faults.readAge('DescribeVolumes'));
    const ids = input.VolumeIds ?? [];
    if (ids.length > 0) {
      const unknown = ids.filter((id) => !all.some(({ volume }) => volume.VolumeId === id));
      if (unknown.length > 0) throw ec2NotFoundError('InvalidVolume.NotFound', 'volume', unknown);
      const asked = all.filter(({ volume }) => ids.includes(volume.VolumeId ?? ''));
      return { Volumes: allMatchingResults(asked, matches).map(({ volume }) => volume) };
    }
    const pages = await awaitPage(context, 'volumes');
    const { things, next } = pageOfResults(
      all,
      ({ position }) => position,
      matches,
      input,
      { ...pages, atMost: Math.min(pages.atMost, MAX_VOLUMES_PER_PAGE) },
      faults.emptyPage('DescribeVolumes'),
    );
    return {
      Volumes: things.map(({ volume }) => volume),
      ...(next === undefined ? {} : { NextToken: next }),
    };
  };

/** The range of page token positions that each instance gets for its volumes. */
const VOLUME_POSITIONS_PER_INSTANCE = 100;

const placed = ({ state, volumes }: Ec2Context, time: Instant): readonly Placed[] => {
  const own = [...volumes.all()].flatMap((item) => {
    const version = volumeVersionAsOf(item, time);
    return version === undefined || version.state === 'deleted'
      ? []
      : [
          {
            position: item.facts.sequence * VOLUME_POSITIONS_PER_INSTANCE,
            volume: toSdkVolume(item.facts, version),
          },
        ];
  });
  const ofInstances = [...instancesAsOf(state.all(), time)].flatMap(({ facts, version }) =>
    version.state === 'terminated'
      ? []
      : facts.volumes.map(({ id, device }, index) => ({
          position: facts.sequence * VOLUME_POSITIONS_PER_INSTANCE + index,
          volume: {
            VolumeId: id,
            AvailabilityZone: facts.zone,
            State: 'in-use' as const,
            Size: MAPPED_DISK_GIB,
            VolumeType: 'gp3' as const,
            Tags: toSdkTagList(version.volumeTags),
            Attachments: [
              {
                VolumeId: id,
                InstanceId: facts.id,
                Device: device,
                State: 'attached' as const,
                DeleteOnTermination: !version.keptDevices?.includes(device),
              },
            ],
          },
        })),
  );
  return [...own, ...ofInstances].sort((a, b) => a.position - b.position);
};

/** A volume as DescribeVolumes and CreateVolume return it. */
export const toSdkVolume = (facts: VolumeFacts, version: VolumeVersion): Volume => {
  const { attachment, iops, throughput } = version;
  return {
    VolumeId: facts.id,
    AvailabilityZone: facts.zone,
    CreateTime: new Date(facts.createdAt),
    Encrypted: facts.encrypted,
    MultiAttachEnabled: false,
    SnapshotId: facts.snapshot ?? '',
    State: version.state as NonNullable<Volume['State']>,
    Size: version.sizeGib,
    VolumeType: version.type as NonNullable<Volume['VolumeType']>,
    Tags: toSdkTagList(version.tags),
    ...(facts.kmsKey === undefined ? {} : { KmsKeyId: facts.kmsKey }),
    ...(iops === undefined ? {} : { Iops: iops }),
    ...(throughput === undefined ? {} : { Throughput: throughput }),
    Attachments:
      attachment === undefined
        ? []
        : [
            {
              VolumeId: facts.id,
              InstanceId: attachment.instance,
              Device: attachment.device,
              State: attachment.state,
              AttachTime: new Date(attachment.at),
              DeleteOnTermination: attachment.deleteOnTermination ?? false,
            },
          ],
  };
};
