import type { SpecDocument } from '../../../lib/app/api-types.js';
import type { Json, JsonObject } from '../../../lib/core/base/json.js';
import { COMMANDS } from '../../support/cluster-commands.js';
import { withoutDuration } from '../../support/scenario/scenario-duration.js';
import type { PlaneName, Resources, Upload, Wanted } from './story.js';

/** The last octet of the first pet's address. The pets of both control planes share a subnet, above the addresses that EC2 assigns. */
const FIRST_ADDRESS: Readonly<Record<PlaneName, number>> = { one: 100, two: 160 };

const ALIAS = 'resolve:ssm:/aws/service/ami-amazon-linux-latest/al2023-ami-kernel-default-x86_64';

const FLAVORS: Readonly<Record<Wanted['kind'], string>> = {
  cattle: 'vanilla',
  spread: 'vanilla',
  pets: 'vanilla',
  named: 'vanilla',
  swarm: 'swarm/manager',
  etcd: 'etcd',
  zookeeper: 'zookeeper',
  mysql: 'mysql',
  cluster: 'cluster',
};

/** The mount points of cluster members' volumes. */
const MOUNTS: Partial<Record<Wanted['kind'], string>> = { etcd: '/var/lib/etcd', mysql: '/var/lib/mysql' };

const flavorOf = (plane: PlaneName, group: string, { kind, disk, joins }: Wanted): Record<string, Json> => {
  const join: Record<string, Json> = joins === undefined ? {} : { Join: [...placesOf(plane, joins, 3)] };
  if (kind === 'cluster') return { ...COMMANDS, Stop: 'stop', Recover: 'recover' };
  if (kind === 'mysql') return { Cluster: group, GaleraName: joins ?? group, ...join };
  if (kind === 'swarm' || kind === 'etcd') return { Cluster: group, ...join };
  return kind === 'zookeeper' && disk ? { DataDir: '/data/zookeeper' } : join;
};

/** Groups of these kinds form a quorum. */
export const hasQuorum = ({ kind }: Pick<Wanted, 'kind'>): boolean =>
  ['swarm', 'etcd', 'zookeeper', 'mysql', 'cluster'].includes(kind);

/** No instance of such a revision ever becomes healthy. */
export const isFlawed = ({ bad, scarce }: Wanted): boolean => bad === true || scarce === true;

const isPets = ({ kind }: Wanted): boolean =>
  kind === 'pets' || kind === 'named' || (hasQuorum({ kind }) && kind !== 'swarm');

/** The private addresses that the pets of a group are known by. */
export const placesOf = (plane: PlaneName, group: string, size: number): readonly string[] => {
  const first = FIRST_ADDRESS[plane] + 10 * (group.length % 4);
  return Array.from({ length: size }, (_, index) => `10.0.1.${first + index}`);
};

/** The queue that a group consumes. */
export const queueOf = (plane: PlaneName, group: string): string => `${plane}-${group}`;

/** Network interfaces that a user has created, one in each subnet. */
export const INTERFACES = [1, 2, 3].map((number) => ({
  id: `eni-0a${number}`,
  subnet: `subnet-${number}`,
  address: `10.0.${number}.240`,
}));

/** EC2 never has capacity for this type. */
export const SCARCE_TYPE = 'm5.large';

export const TARGET_GROUP =
  'arn:aws:elasticloadbalancing:eu-west-1:123456789012:targetgroup/front/0123456789abcdef';

const launchedWith = ({
  image,
  keyPair,
  profile,
  kmsKey,
  subnets,
  types,
}: Resources): Record<string, Json> => {
  const hasArm = types.includes('c6g.large');
  return {
    RunInstancesInput: {
      ...(hasArm ? {} : { ImageId: image }),
      ...(types.length > 1 ? {} : { InstanceType: types[0] ?? '' }),
      ...(keyPair === undefined ? {} : { KeyName: keyPair }),
      IamInstanceProfile: { Name: profile },
      BlockDeviceMappings: [{ DeviceName: '/dev/xvda', Ebs: { Encrypted: true, KmsKeyId: kmsKey } }],
    },
    Subnets: [...subnets],
    ...(types.length > 1 ? { InstanceTypes: [...types] } : {}),
    ...(hasArm ? { ImageIds: { x86_64: image, arm64: 'ami-0arm' } } : {}),
  };
};

const ownOf = (slots: readonly string[], numbers: readonly number[]): Record<string, Json> =>
  Object.fromEntries(slots.map((slot, index) => [slot, INTERFACES[numbers[index] ?? 0]?.id ?? '']));

const isMap = (value: Json | undefined): value is JsonObject => value?.constructor === Object;

const merged = (base: Json | undefined, more: Json): Json => {
  if (!isMap(base) || !isMap(more)) return more;
  const all: Record<string, Json | undefined> = { ...base };
  for (const [key, value = null] of Object.entries(more))
    if (value === null) delete all[key];
    else all[key] = merged(base[key], value);
  return all;
};

/** The document that a user would have written. */
export const specOf = (plane: PlaneName, group: string, wanted: Wanted): SpecDocument => {
  const { ID, Properties } = usualSpecOf(plane, group, wanted);
  return withoutDuration({ ID, Properties: merged(Properties, wanted.keys ?? {}) });
};

/** An upload confirms in advance that it may shrink its group. */
export const uploadedProperties = ({ plane, group, wanted }: Upload): Json =>
  merged(specOf(plane, group, wanted).Properties, { Allow: ['shrink', 'overwrite'] });

/** A story's user means every rename and removal of a volume. */
const otherVolumes = ({ kind, disk }: Wanted): string[] =>
  ['data', 'other']
    .filter((name) => disk === undefined || name !== (disk.name ?? 'data'))
    .map((name) => `volume ${name} at ${MOUNTS[kind] ?? '/data'}`);

const usualSpecOf = (plane: PlaneName, group: string, wanted: Wanted): SpecDocument => {
  const { kind, size, version, bad, spot, spotShare, updating, repair, scaling, disk, warm, hooks } = wanted;
  const { interfaces, ages, encryption, refreshes, scarce, ephemeral, balanced } = wanted;
  const type = ['t3.small', 't3.medium', 't3.large', 't3.micro'][version % 4] ?? 't3.small';
  const spreads = kind === 'spread' || wanted.spreads;
  const run: Record<string, Json> = {
    ImageId: bad ? 'ami-0bad' : refreshes ? ALIAS : 'ami-0abc',
    InstanceType: scarce ? SCARCE_TYPE : type,
    ...(spreads || disk || interfaces ? {} : { SubnetId: 'subnet-1' }),
    ...(spot ? { InstanceMarketOptions: { MarketType: 'spot' } } : {}),
    ...(hasQuorum(wanted) ? { IamInstanceProfile: { Name: group } } : {}),
  };
  const logicalIds =
    kind === 'named'
      ? Array.from({ length: size }, (_, index) => `disk-${index}`)
      : [...placesOf(plane, group, size)];
  return {
    ID: group,
    Properties: {
      Allocation: isPets(wanted) ? { LogicalIDs: logicalIds } : { Size: size },
      Instance: {
        Plugin: 'aws/ec2-instance',
        Properties: {
          RunInstancesInput: run,
          ...(spreads || (disk && !interfaces) ? { Subnets: ['subnet-1', 'subnet-2', 'subnet-3'] } : {}),
          ...(disk
            ? {
                Volumes: {
                  [disk.name ?? 'data']: {
                    Mount: MOUNTS[kind] ?? '/data',
                    Ebs: { VolumeSize: disk.sizeGib },
                  },
                },
              }
            : {}),
          ...(interfaces ? { NetworkInterfaceIds: ownOf(logicalIds, interfaces) } : {}),
          ...(balanced ? { TargetGroupARNs: [TARGET_GROUP] } : {}),
          ...(wanted.resources ? launchedWith(wanted.resources) : {}),
          Tags: { Version: String(version) },
        },
      },
      Flavor: { Plugin: FLAVORS[kind], Properties: flavorOf(plane, group, wanted) },
      ...(updating === undefined ? {} : { Updating: updating }),
      ...(repair === undefined ? {} : { Repair: repair }),
      ...(scaling === undefined ? {} : { Scaling: scaling }),
      ...(spotShare === undefined ? {} : { Spot: spotShare }),
      ...(warm === undefined ? {} : { Warm: warm }),
      ...(encryption === undefined ? {} : { Encryption: encryption }),
      ...(refreshes ? { Refresh: '1d' } : {}),
      ...(ages ? { Lifetime: '1d' } : {}),
      ...(ephemeral === undefined ? {} : { Ephemeral: true, ...ephemeral }),
      ...(hooks === undefined ? {} : { Hooks: hooks }),
      ...(isPets(wanted) ? { Abandon: otherVolumes(wanted) } : {}),
      ...(wanted.tags === undefined ? {} : { Tags: wanted.tags }),
    },
  };
};
