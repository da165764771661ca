import { describe, expect, it } from 'vitest';
import { parseGroup } from '../../../lib/config/parse-group.js';
import { issueText } from '../../../lib/core/base/issue.js';
import type { Json, JsonObject } from '../../../lib/core/base/json.js';
import { configHashOf } from '../../../lib/core/spec/config-hash.js';
import { flavorRegistry } from '../../../lib/flavors/index.js';
import { COMMANDS } from '../../support/cluster-commands.js';

interface More {
  readonly allocation?: JsonObject;
  readonly flavor?: JsonObject;
  readonly instance?: JsonObject;
  readonly run?: JsonObject;
}

const withData = (data: Json, more: More = {}) => withVolumes({ data }, more);

const withVolumes = (Volumes: Json, { allocation, flavor, instance, run }: More = {}): JsonObject => ({
  Allocation: allocation ?? { LogicalIDs: ['one', 'two'] },
  Instance: {
    Plugin: 'aws/ec2-instance',
    Properties: {
      RunInstancesInput: { ImageId: 'ami-0abc', SubnetId: 'subnet-1', ...run },
      Volumes,
      ...instance,
    },
  },
  Flavor: flavor ?? { Plugin: 'vanilla' },
});

const GOOD: JsonObject = { Mount: '/data', Ebs: { VolumeSize: 100 } };

const MEMBERS: JsonObject = { LogicalIDs: ['10.0.1.1', '10.0.1.2', '10.0.1.3'] };

const mistakes = (properties: JsonObject): readonly string[] => {
  const parsed = parseGroup('db', properties, flavorRegistry());
  return parsed.ok ? [] : parsed.issues.map(issueText);
};

const container = {
  Plugin: 'containerd',
  Properties: { Image: '123456789012.dkr.ecr.eu-west-1.amazonaws.com/api:7' },
};

const SEED = { Mount: '/data', Ebs: { VolumeSize: 8, SnapshotId: 'snap-1' } };
const inCluster = (Quorum: string): More => ({
  allocation: MEMBERS,
  flavor: { Plugin: 'cluster', Properties: { ...COMMANDS, Quorum, Stop: 'stop' } },
});

describe('Volumes', () => {
  it.each([
    ['vanilla', undefined],
    ['containerd', container],
    [
      'a combo of them',
      {
        Plugin: 'combo',
        Properties: [{ Plugin: 'vanilla', Properties: { Init: ['#!/bin/bash', 'true'] } }, container],
      },
    ],
  ])('are accepted with %s', (_, flavor) => {
    expect(mistakes(withData(GOOD, flavor === undefined ? {} : { flavor }))).toEqual([]);
  });

  it.each<[string, JsonObject, RegExp]>([
    ['cattle', withData(GOOD, { allocation: { Size: 2 } }), /Volumes: needs LogicalIDs/],
    [
      'a flavor with a member list',
      withData(GOOD, {
        allocation: MEMBERS,
        flavor: { Plugin: 'swarm/manager', Properties: { Cluster: 'db' } },
      }),
      /Volumes: cannot be used with the flavor "swarm\/manager" yet/,
    ],
    [
      'the data of a member elsewhere',
      withData({ ...GOOD, Mount: '/var/lib/etc' }, { allocation: MEMBERS, flavor: { Plugin: 'etcd' } }),
      /Volumes: must have one that is mounted at or above "\/var\/lib\/etcd"/,
    ],
    [
      'members that begin alike',
      withData(
        { Mount: '/var/lib/etcd', Ebs: { SnapshotId: 'snap-1' } },
        { allocation: MEMBERS, flavor: { Plugin: 'etcd' } },
      ),
      /SnapshotId: cannot be used with the flavor "etcd"/,
    ],
    ['a seed of a majority', withData(SEED, inCluster('majority')), /without "Quorum": "leader"/],
    [
      'a seed without a size for the other members',
      withData({ ...SEED, Ebs: { SnapshotId: 'snap-1' } }, inCluster('leader')),
      /VolumeSize: is missing; give at least the snapshot's GiB/,
    ],
    [
      'a seed for only one of two volumes',
      withVolumes({ data: SEED, log: { ...GOOD, Mount: '/log' } }, inCluster('leader')),
      /log.Ebs.SnapshotId: is missing/,
    ],
    [
      'no known zone',
      withData(GOOD, { run: { SubnetId: null } }),
      /Subnets: is missing: a volume is bound to one zone/,
    ],
    ['a folder of the system', withData({ ...GOOD, Mount: '/usr/data' }), /must be no folder of the system/],
    ['a way up', withData({ ...GOOD, Mount: '/data/../etc' }), /must be a folder such as/],
    ['one folder for two', withVolumes({ a: GOOD, b: GOOD }), /is where "a" is mounted already/],
    ['neither size nor snapshot', withData({ Mount: '/data', Ebs: {} }), /VolumeSize: is missing; give GiB/],
    [
      'io2 without IOPS',
      withData({ Mount: '/data', Ebs: { VolumeSize: 9, VolumeType: 'io2' } }),
      /Iops: is missing/,
    ],
    [
      'throughput of gp2',
      withData({ Mount: '/data', Ebs: { VolumeSize: 9, VolumeType: 'gp2', Throughput: 200 } }),
      /cannot be set for gp2/,
    ],
    [
      'a key without encryption',
      withData({ Mount: '/data', Ebs: { VolumeSize: 9, Encrypted: false, KmsKeyId: 'alias/a' } }),
      /Encrypted: must be true/,
    ],
    [
      'a boot script of cloud-init',
      withData(GOOD, { run: { UserData: '#cloud-config\n' } }),
      /needs a boot script that begins with "#!"/,
    ],
    [
      'a boot script that nobody sees',
      withData(GOOD, { run: { LaunchTemplate: { LaunchTemplateName: 'web' } } }),
      /LaunchTemplate: cannot bring the boot script/,
    ],
    [
      'too many',
      withVolumes(
        Object.fromEntries(['a', 'b', 'c', 'd', 'e'].map((name) => [name, { ...GOOD, Mount: `/${name}` }])),
      ),
      /at most 4 volumes, not 5/,
    ],
    [
      'a misspelled key',
      withData({ ...GOOD, Ebs: { VolumSize: 3, VolumeSize: 4 } }),
      /did you mean "VolumeSize"/,
    ],
  ])('are refused with %s', (_, properties, message) => {
    expect(mistakes(properties).join('\n')).toMatch(message);
  });

  it('are accepted for a cluster that keeps its data on them', () => {
    const etcd = (properties: JsonObject) => ({
      allocation: MEMBERS,
      flavor: { Plugin: 'etcd', Properties: properties },
    });
    expect(mistakes(withData({ ...GOOD, Mount: '/var/lib/etcd' }, etcd({})))).toEqual([]);
    expect(mistakes(withData(GOOD, etcd({ DataDir: '/data/etcd' })))).toEqual([]);
    const zookeeper = (properties: JsonObject) => ({
      allocation: MEMBERS,
      flavor: { Plugin: 'zookeeper', Properties: properties },
    });
    expect(mistakes(withData(GOOD, zookeeper({ DataDir: '/data/zookeeper' })))).toEqual([]);
    expect(mistakes(withData(GOOD, zookeeper({}))).join()).toMatch(
      /where the flavor "zookeeper" keeps the data of a member: name another DataDir, below a volume/,
    );
  });

  it.each(['/srv/ledger', '/var/lib/mysql', '/home', '/opt/app-1.2'])('may be mounted at %s', (Mount) => {
    expect(mistakes(withData({ ...GOOD, Mount }))).toEqual([]);
  });

  it('replace instances when the mount point changes, but not when the size grows', () => {
    const hash = (data: JsonObject) => configHashOf(withData(data));
    expect(hash({ ...GOOD, Ebs: { VolumeSize: 200, VolumeType: 'io2', Iops: 500 } })).toBe(hash(GOOD));
    expect(hash({ ...GOOD, Mount: '/srv' })).not.toBe(hash(GOOD));
    expect(configHashOf(withVolumes({ other: GOOD }))).not.toBe(hash(GOOD));
  });
});

describe('MaxVolumeSize', () => {
  const limited = (Ebs: JsonObject) => withData({ Mount: '/data', Ebs: { VolumeSize: 200, ...Ebs } });
  const KEY = 'Instance.Properties.Volumes.data.Ebs.MaxVolumeSize';

  it('changes no config hash', () => {
    expect(configHashOf(limited({ MaxVolumeSize: 500 }))).toBe(configHashOf(limited({})));
  });

  it.each<[JsonObject, string]>([
    [{ MaxVolumeSize: 0 }, 'at least 1'],
    [{ MaxVolumeSize: 500.5 }, 'whole number'],
    [{ MaxVolumeSize: '1TiB' }, '"1TiB"'],
    [{ MaxVolumeSize: 70_000 }, '65,?536'],
    [{ MaxVolumeSize: 20_000, VolumeType: 'gp2' }, 'from 1 to 16384 GiB for gp2, not 20000'],
  ])('refuses %j', (Ebs, words) => {
    expect(mistakes(limited(Ebs))).toEqual([expect.stringMatching(`${KEY}: .*${words}`)]);
  });

  it('warns of a limit that leaves no room, which a rollback can produce', () => {
    const warnings = (MaxVolumeSize: number) => {
      const parsed = parseGroup('db', limited({ MaxVolumeSize }), flavorRegistry());
      return parsed.ok ? parsed.warnings : parsed.issues;
    };
    expect([warnings(100), warnings(201)]).toEqual([
      [expect.stringContaining(`${KEY}: 100 is not above VolumeSize (200)`)],
      [],
    ]);
  });
});
