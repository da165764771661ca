import type { SpecDocument } from '../../../lib/app/api-types.js';
import type { JsonObject } from '../../../lib/core/base/json.js';
import { COMMANDS } from '../../support/cluster-commands.js';
import { POSTGRES_KEYS } from '../../support/postgres-group.js';
import { ID } from '../story.js';

/** The parts of a document that outages, obstacles and their cures change. */
export interface Settings {
  readonly image: string;
  readonly types: readonly string[];
  readonly profile: string;
  readonly securityGroup: string;
  readonly key?: string | undefined;
}

export const IMAGES = { old: 'ami-0abc', release: 'ami-0def', other: 'ami-0fed' } as const;
export const TYPES = { small: 't3.medium', large: 'm5.large' } as const;

export const FIRST_SETTINGS: Settings = {
  image: IMAGES.old,
  types: [TYPES.small],
  profile: 'old-profile',
  securityGroup: 'sg-2',
};

export interface Kind {
  readonly size: number;
  readonly plugin: string;
  readonly flavor: JsonObject;
  readonly mount: string;
  readonly updating?: JsonObject;
  /** One member is enough to serve. */
  readonly hasLeader?: true;
  /** A stack declares the group, so each change is a deployment. */
  readonly inStack?: true;
}

const etcd = { plugin: 'etcd', flavor: {}, mount: '/var/lib/etcd' };
const withLeader = { mount: '/data', hasLeader: true } as const;

/** Swarm and Kubernetes managers keep no volumes, so they have no way back without a loss. */
export const KINDS: Readonly<Record<string, Kind>> = {
  pet: { size: 1, plugin: 'vanilla', flavor: { HealthCheck: { HTTP: { Port: 80 } } }, mount: '/data' },
  etcd1: { ...etcd, size: 1, updating: { AllowQuorumLoss: true } },
  etcd3: { ...etcd, size: 3 },
  etcd5: { ...etcd, size: 5 },
  zookeeper: { size: 3, plugin: 'zookeeper', flavor: { DataDir: '/data/zk' }, mount: '/data' },
  galera: { size: 3, plugin: 'mysql', flavor: { Cluster: ID }, mount: '/var/lib/mysql' },
  postgres: { ...withLeader, size: 3, plugin: 'postgres', flavor: POSTGRES_KEYS },
  pair: {
    ...withLeader,
    size: 2,
    plugin: 'cluster',
    flavor: { ...COMMANDS, Quorum: 'leader', Stop: 'stop' },
  },
  stack: { ...etcd, size: 3, updating: { OnFailure: 'rollback' }, inStack: true },
};

const ADDRESSES = ['10.0.1.40', '10.0.2.40', '10.0.3.40', '10.0.1.41', '10.0.2.41'];

export const documentOf = (kind: Kind, settings: Settings, updating: JsonObject = {}): SpecDocument => {
  const { image, types, profile, securityGroup, key } = settings;
  const [type = '', ...others] = types;
  return {
    ID,
    Properties: {
      Allocation: { LogicalIDs: ADDRESSES.slice(0, kind.size) },
      Instance: {
        Plugin: 'aws/ec2-instance',
        Properties: {
          RunInstancesInput: {
            ImageId: image,
            ...(others.length === 0 && { InstanceType: type }),
            IamInstanceProfile: { Name: profile },
            SecurityGroupIds: [securityGroup],
            ...(key && { KeyName: key }),
          },
          ...(others.length > 0 && { InstanceTypes: [...types] }),
          Subnets: ['subnet-1', 'subnet-2', 'subnet-3'],
          Volumes: { data: { Mount: kind.mount, Ebs: { VolumeSize: 20 } } },
        },
      },
      Flavor: { Plugin: kind.plugin, Properties: kind.flavor },
      Updating: { Duration: '0s', ...kind.updating, ...updating },
    },
  };
};
