import { isDnsLabel } from '../../flavors/node/dns-names.js';
import type { StatefulGroupProps } from './stateful-group-props.js';

const REQUIRED = ['controlPlane', 'vpc', 'software', 'members', 'volumes'] as const;

/** The props of `InstanceGroup` that the construct sets itself, each with its replacement. */
const DERIVED = {
  size: 'members',
  logicalIds: 'members',
  nodeRole: 'grants on the group',
  securityGroup: 'securityGroups',
} as const;

const OWN_BACKUP = "the software's own backup";

/**
 * Whether the group can be restored from snapshots: a service, or a cluster with a leader. A commit refuses `SnapshotId` for any
 * other cluster, because all its members would begin as the same one.
 */
const canRestoreSnapshots = ({ software: { facts } }: StatefulGroupProps): boolean =>
  facts.quorum === undefined || facts.quorum === 'leader';

/**
 * Returns an info message, keyed by its ID, for a database that has no backups. A restored database without a backup bucket is
 * assumed to be a test of the restore, and gets no message.
 */
export const missingBackupInfos = (
  props: StatefulGroupProps,
  groupId: string,
): Readonly<Record<string, string>> => {
  const { software, backupBucket, properties } = props;
  const isDrill = software.facts.outlastsDeployment || Object(properties?.Flavor?.Properties).Restore;
  return software.facts.plugin !== 'postgres' ||
    backupBucket ||
    properties?.Backup?.Bucket ||
    properties?.Backup?.Snapshots ||
    isDrill
    ? {}
    : {
        'holdfast:noBackup': `${groupId} has no backup, and its replicas repeat every deletion: set backupBucket to a versioned bucket`,
      };
};

/** The mistakes in the props of a `StatefulGroup`, other than those in `members`. */
export function statefulPropsMistakes(props: StatefulGroupProps, groupId: string): readonly string[] {
  const missing = REQUIRED.filter((key) => !props[key]);
  if (missing.length > 0) return missing.map((key) => `${key} is required`);
  const { software, volumes, properties = {} } = props;
  if (software.facts === undefined) return ['software must come from Software, such as Software.etcd()'];
  const { backups, mount } = software.facts;
  return [
    ...Object.entries(DERIVED).map(
      ([key, instead]) => key in props && `${key} is not supported: use ${instead}`,
    ),
    properties.Flavor?.Plugin !== undefined && 'properties cannot set Flavor.Plugin: use software',
    properties.Instance?.Properties?.NetworkInterfaceIds !== undefined &&
      'properties cannot set NetworkInterfaceIds: each of the members gets an interface',
    ...Object.entries(volumes).flatMap(([name, volume]) => [
      volume?.size?.toGibibytes === undefined && `volumes.${name}: needs a size such as Size.gibibytes(20)`,
      (volume?.mount ?? mount) === undefined &&
        `volumes.${name}: needs mount, because a service has no default folder`,
    ]),
    typeof props.hostedZone === 'string' &&
      'hostedZone must be a zone, not its name: use HostedZone.fromLookup',
    typeof props.backupBucket === 'string' &&
      'backupBucket must be a bucket, not its name: use Bucket.fromBucketName',
    props.backupBucket !== undefined &&
      backups === undefined &&
      `backupBucket needs etcd, ZooKeeper, Galera or PostgreSQL: use ${canRestoreSnapshots(props) ? 'properties.Backup.Snapshots' : OWN_BACKUP}`,
    props.preserveClientIp !== undefined &&
      software.facts.leaderCheck === undefined &&
      'preserveClientIp needs software with a leaderCheck, because only that has a load balancer',
    !['undefined', 'boolean'].includes(typeof props.preserveClientIp) &&
      `preserveClientIp: must be true or false, not ${JSON.stringify(props.preserveClientIp)}`,
    props.hostedZone !== undefined &&
      !isDnsLabel(groupId.toLowerCase()) &&
      `hostedZone: "${groupId}" cannot be part of a DNS name: set a groupId of up to 63 letters, digits and "-"`,
    // An unknown prop gets only a warning, and this one would lose its snapshots unnoticed.
    Object(props).snapshotRetention !== undefined &&
      `snapshotRetention was removed: use properties.Backup.Snapshots, such as { Every: '6h', Keep: 56 } for 14 days. Its snapshots stay, and no longer expire`,
  ].filter((it) => it !== false);
}
