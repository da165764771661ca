import { CreateSnapshotCommand, DescribeSnapshotsCommand } from '@aws-sdk/client-ec2';
import type { JsonObject } from '../../core/base/json.js';
import type { LocalCloud } from '../local-cloud.js';

type Cloud = Pick<LocalCloud, 'clients'>;

/** Lists the account's EBS snapshots, newest first, since several may have one name. */
export async function listAccountSnapshots({ clients }: Cloud) {
  const { Snapshots = [] } = await clients('somebody').ec2.send(new DescribeSnapshotsCommand({}));
  return Snapshots.toReversed().map(({ SnapshotId = '', VolumeId = '', StartTime, Tags = [] }) => ({
    ID: SnapshotId,
    About: {
      name: Tags.find(({ Key }) => Key === 'Name')?.Value ?? '',
      volume: VolumeId,
      taken: StartTime?.toISOString() ?? '',
    },
  }));
}

/** Takes a snapshot of a volume. EC2 chooses the ID, and the name becomes the tag `Name`. */
export async function addAccountSnapshot(
  { clients }: Cloud,
  name: string,
  { volume }: JsonObject,
): Promise<void> {
  if (typeof volume !== 'string')
    throw new Error(
      `snapshot "${name}" has no volume; add one from "holdfast volume ls", such as volume=vol-0abc`,
    );
  await clients('somebody').ec2.send(
    new CreateSnapshotCommand({
      VolumeId: volume,
      TagSpecifications: [{ ResourceType: 'snapshot', Tags: [{ Key: 'Name', Value: name }] }],
    }),
  );
}
