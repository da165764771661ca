import { RefusedError } from '../base/errors.js';
import type { Json } from '../base/json.js';
import type { GroupSpec } from './group-spec.js';
import { EC2_INSTANCE_PLUGIN, instancePluginOf } from './instance-plugin.js';

export interface Ec2OnlyFeature {
  /** The feature that an instance plugin lacks, worded to follow "has no". */
  readonly lacks: string;
  /** The values of the key that need EC2; absent: all. */
  readonly applies?: (value: Json) => boolean;
}

const matching = (pattern: RegExp) => (value: Json) => typeof value === 'string' && pattern.test(value);

/** Keys of a document that need EC2, by their names in `docs/reference/config.md`. */
export const EC2_ONLY_KEYS: Readonly<Record<string, Ec2OnlyFeature>> = {
  Spot: { lacks: 'Spot market' },
  Warm: { lacks: 'method to stop and start instances' },
  Tags: { lacks: 'method to change tags' },
  Ephemeral: { lacks: 'way to report that an instance shut itself down', applies: (value) => value === true },
  Refresh: { lacks: 'image aliases' },
  ImagesFrom: { lacks: 'image aliases' },
  Backup: { lacks: 'EBS snapshots or role for S3' },
  'Hooks.BeforeEnd.OnFailure': {
    lacks: 'support for retained instances',
    applies: (value) => value === 'retain',
  },
  'Scaling.Track.CPU': { lacks: 'CPU metrics in CloudWatch' },
  'Scaling.Track.TargetGroup': { lacks: 'target groups' },
  'Instance.Properties.Volumes': { lacks: 'EBS volumes' },
  'Instance.Properties.TargetGroupARNs': { lacks: 'target groups' },
  'Instance.Properties.NetworkInterfaceIds': { lacks: 'elastic network interfaces' },
  'Flavor.Plugin': { lacks: 'EC2 metadata for Kubernetes', applies: matching(/^(?:flavor-)?kubernetes\//) },
  'Flavor.Properties.Archive.URL': { lacks: 'instance role that may read S3', applies: matching(/^s3:/) },
  'Flavor.Properties.Image': {
    lacks: 'instance role that may pull from ECR',
    applies: matching(/^\d{12}\.dkr\.ecr/),
  },
};

/** Commands that need EC2. */
export const EC2_ONLY_COMMANDS = {
  'group detach': { lacks: 'method to remove tags' },
  'volume snapshot': { lacks: 'EBS volumes' },
  'flavor restore': { lacks: 'instance role that may read S3' },
} as const satisfies Readonly<Record<string, Ec2OnlyFeature>>;

export const needsEc2Text = (plugin: string, { lacks }: Ec2OnlyFeature): string =>
  `needs ${EC2_INSTANCE_PLUGIN}; ${plugin} has no ${lacks}`;

/**
 * Refuses a command that needs EC2.
 * @throws {RefusedError} for the group of an instance plugin.
 */
export const requireEc2 = (
  spec: Pick<GroupSpec, 'instance'>,
  command: keyof typeof EC2_ONLY_COMMANDS,
): void => {
  const plugin = instancePluginOf(spec);
  if (plugin !== undefined)
    throw new RefusedError(`${command} ${needsEc2Text(plugin, EC2_ONLY_COMMANDS[command])}`);
};
