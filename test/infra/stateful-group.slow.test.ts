import { CfnParameter, Duration, Size, Stack } from 'aws-cdk-lib';
import { Peer, SecurityGroup, Subnet, UserData, Vpc } from 'aws-cdk-lib/aws-ec2';
import { ApplicationLoadBalancer } from 'aws-cdk-lib/aws-elasticloadbalancingv2';
import { Role, ServicePrincipal } from 'aws-cdk-lib/aws-iam';
import { Key } from 'aws-cdk-lib/aws-kms';
import { HostedZone, PrivateHostedZone } from 'aws-cdk-lib/aws-route53';
import { Bucket } from 'aws-cdk-lib/aws-s3';
import type { Construct } from 'constructs';
import { describe, expect, it } from 'vitest';
import { configHashOf } from '../../lib/core/spec/config-hash.js';
import {
  ControlPlane,
  type PostgresSoftwareProps,
  Software,
  type StatefulGroup,
  type StatefulGroupProps,
} from '../../lib/index.js';
import {
  dependenciesOf,
  deployedFrom,
  messagesOf,
  templateOf,
  templatesOf,
} from '../support/cdk-assembly.js';
import { COMMANDS, ENV, LEADER, membersOf, pet, statefulApp } from '../support/stateful-app.js';
import { fakeBundles } from '../support/synthesized.js';

const specsOf = (stack: Stack) =>
  Object(Object.fromEntries(deployedFrom(stack).groups.map(({ id, properties }) => [id, properties])));

/** The properties of the resources of a type whose logical IDs start with `prefix`. */
const resourcesOf = (scope: Construct, type: string, prefix = '') =>
  Object.entries(templateOf(scope).Resources)
    .filter(([id, { Type }]) => Type.endsWith(`::${type}`) && id.startsWith(prefix))
    .map(([, { Properties }]) => Object(Properties));

const portsOf = (scope: Construct, prefix: string) =>
  resourcesOf(scope, 'SecurityGroupIngress', prefix)
    .map((it) => it.FromPort)
    .sort((a, b) => a - b);

const cluster = (quorum: 'majority' | 'leader' | 'shards') =>
  Software.cluster({ quorum, port: 9200, memberPorts: [9300], commands: COMMANDS });

describe('a StatefulGroup', () => {
  it("derives each software's flavor, folder, ports and defaults, and gets no warning or info", () => {
    const { stack, group } = statefulApp();
    group('etcd');
    group('zk', { software: Software.zookeeper(), members: membersOf(3, 20) });
    group('galera', { software: Software.galera(), members: membersOf(3, 30) });
    group('db', { software: LEADER, members: membersOf(3, 40) });
    group('search', { software: cluster('shards'), members: membersOf(3, 50) });
    group('pet', {
      ...pet({ main: '10.0.96.60' }),
      software: Software.service({ port: 80, healthPath: '/up' }),
    });
    const specs = specsOf(stack);
    const summary = (id: string) => {
      const { Flavor, Instance, Repair, Updating, Alarm, Protect } = specs[id];
      expect([Alarm, Protect]).toEqual([true, undefined]);
      const { Mount } = Instance.Properties.Volumes.data;
      return [Flavor.Plugin, Mount, portsOf(stack, id).join(), Repair.UnhealthyTimeout, Updating?.Duration];
    };
    expect(['etcd', 'zk', 'galera', 'db', 'search', 'pet'].map(summary)).toEqual([
      ['etcd', '/var/lib/etcd', '2378,2379,2380', '2m', '3m'],
      ['zookeeper', '/data', '2181,2281,2888,3888', '2m', '3m'],
      ['mysql', '/var/lib/mysql', '3306,4444,4567,4568', '2m', '3m'],
      ['cluster', '/data', '5432,8008', '5m', '3m'],
      ['cluster', '/data', '9200,9300', '2m', '3m'],
      ['vanilla', '/srv', '', '2m', undefined],
    ]);
    expect(specs.etcd.Flavor.Properties).toEqual({ Compaction: { KeepFor: '1h' } });
    expect(specs.zk.Flavor.Properties).toEqual({ DataDir: '/data/zookeeper' });
    expect(specs.galera.Flavor.Properties).toEqual({ Cluster: 'galera' });
    expect(specs.search.Flavor.Properties).toMatchObject({ Quorum: 'shards', Init: 'start', Stop: 'stop' });
    expect(specs.pet.Flavor.Properties.HealthCheck).toEqual({ HTTP: { Port: 80, Path: '/up' } });
    expect(specs.etcd.Allocation.LogicalIDs).toEqual(['10.0.128.10', '10.0.160.10', '10.0.96.10']);
    expect(specs.pet.Allocation.LogicalIDs).toEqual(['main']);
    expect([...messagesOf(stack, 'warning'), ...messagesOf(stack, 'info')]).toEqual([]);
  });

  it('yields to the keys that the user wrote', () => {
    const { stack, group } = statefulApp();
    const Flavor = { Properties: { Cluster: 'locks', Compaction: { KeepRevisions: 1000 } } };
    group('etcd', { properties: { Alarm: false, Updating: { Count: 3 }, Flavor } });
    const own = { HealthCheck: { Command: 'check' }, StopCommand: { Command: 'stop' } };
    group('pet', { ...pet(), properties: { Flavor: { Properties: own } } });
    group('bare', { members: membersOf(3, 40), volumes: {} });
    const { etcd, pet: service, bare } = specsOf(stack);
    expect([etcd.Alarm, etcd.Updating, etcd.Flavor.Properties]).toEqual([
      false,
      { Count: 3 },
      Flavor.Properties,
    ]);
    expect(JSON.stringify(resourcesOf(stack, 'Role', 'etcd'))).toContain('/holdfast/Prod/locks/first');
    expect(service.Flavor.Properties.HealthCheck).toEqual({ Command: 'check' });
    expect(service.Repair).toEqual({ UnhealthyTimeout: '5m' });
    expect(bare.Repair).toBeUndefined();
  });

  it("passes on a volume's sizes, also from the getters of a class", () => {
    class DataVolume {
      get size() {
        return Size.gibibytes(20);
      }
      get maxSize() {
        return Size.gibibytes(200);
      }
    }
    const { stack, group } = statefulApp();
    group('etcd', { volumes: { data: new DataVolume() } });
    expect(specsOf(stack).etcd.Instance.Properties.Volumes.data.Ebs).toMatchObject({
      VolumeSize: 20,
      MaxVolumeSize: 200,
    });
  });

  it('does not wait for a rollout that waits for a window or a person', () => {
    const { stack, group } = statefulApp();
    const window = { Updating: { MaintenanceWindows: [{ Cron: '0 2 * * 0', Duration: '4h' }] } };
    const checkpoint = (Wait: string) => ({ Updating: { Checkpoints: [{ At: '50%', Wait }] } });
    const cases: Partial<StatefulGroupProps>[] = [
      {},
      { properties: Object(checkpoint('1m')) },
      { properties: window },
      { properties: Object(checkpoint('approval')) },
      { properties: window, wait: true },
      { properties: window, wait: false },
    ];
    for (const [index, props] of cases.entries())
      group(`g${index}`, { ...props, members: membersOf(3, 10 + index) });
    expect(
      resourcesOf(stack, 'HoldfastGroup').map((it) => (it.Watch ? `${it.Wait}, watch` : it.Wait)),
    ).toEqual(['true', 'true', 'false, watch', 'false, watch', 'true', 'false']);
  });

  it('has the same template whatever the order of its members, and keeps the IDs of its interfaces', () => {
    const synthesized = (members: Record<string, string>) =>
      templateOf(statefulApp().group('etcd', { members })).Resources;
    const three = synthesized(membersOf(3));
    const reversed = Object.fromEntries(Object.entries(membersOf(3)).reverse());
    expect(JSON.stringify(synthesized(reversed))).toBe(JSON.stringify(three));
    // A new ID would find its address in use, so every deployed stack would fail to update.
    expect(Object.keys(three).filter((id) => id.startsWith('etcd'))).toMatchInlineSnapshot(`
      [
        "etcdSecurityGroup3EBA84F3",
        "etcdSecurityGroupfromProdetcdSecurityGroup7359F3D2237902AC7D47",
        "etcdSecurityGroupfromProdetcdSecurityGroup7359F3D223806B53C2B2",
        "etcdSecurityGroupfromProdetcdSecurityGroup7359F3D223786F6B79D0",
        "etcdAddresses10x0x128x10560A6D1F",
        "etcdAddresses10x0x160x103B29D5E5",
        "etcdAddresses10x0x96x105101621D",
        "etcdRoleFD0C5AF1",
        "etcdRoleProfileA1CE6BEA",
        "etcdMembersGroup6997D577",
        "etcdPermissionPolicyDBB2CFF9",
      ]
    `);
  });

  it('follows its rules, records and permission, and creates its load balancer after its interfaces', () => {
    const { stack, vpc, group } = statefulApp();
    const hostedZone = new PrivateHostedZone(stack, 'Zone', { vpc, zoneName: 'prod.internal' });
    group('db', { software: LEADER, hostedZone });
    const before = dependenciesOf(templateOf(stack), 'dbMembersGroup').join(' ');
    for (const part of [
      'dbPermission',
      'dbRecordsa',
      'dbRecordsService',
      'dbSecurityGroupfrom',
      'dbLeaderClients',
    ])
      expect(before).toContain(part);
    expect(dependenciesOf(templateOf(stack), 'dbLeader')).toContain('dbAddresses10x0x96x10');
    const [balancer] = resourcesOf(stack, 'LoadBalancer');
    expect(balancer).toMatchObject({ Scheme: 'internal', Type: 'network' });
    expect(balancer.SecurityGroups).toEqual(resourcesOf(stack, 'NetworkInterface')[0].GroupSet);
    expect(balancer.LoadBalancerAttributes).toContainEqual({
      Key: 'load_balancing.cross_zone.enabled',
      Value: 'true',
    });
    expect(resourcesOf(stack, 'TargetGroup')).toMatchObject([
      { Port: 5432, HealthCheckPort: '8008', HealthCheckPath: '/primary', HealthCheckProtocol: 'HTTP' },
    ]);
    expect(resourcesOf(stack, 'RecordSet', 'dbRecordsService')[0].AliasTarget).toEqual({
      DNSName: { 'Fn::GetAtt': [expect.stringMatching(/^dbLeader/), 'DNSName'] },
      HostedZoneId: { 'Fn::GetAtt': [expect.stringMatching(/^dbLeader/), 'CanonicalHostedZoneID'] },
    });
    expect(JSON.stringify(resourcesOf(stack, 'TargetGroup'))).not.toContain('preserve_client_ip');
    expect(specsOf(stack).db.Instance.Properties.TargetGroupARNs).toHaveLength(1);
  });

  it('names its members in DNS and in their certificates', () => {
    const { stack, group } = statefulApp();
    const zone = { hostedZoneId: 'Z1', zoneName: 'Prod.Internal.' };
    const hostedZone = HostedZone.fromHostedZoneAttributes(stack, 'Zone', zone);
    const etcd = group('Etcd', {
      hostedZone,
      properties: { Flavor: { Properties: { DnsNames: ['old.internal'] } } },
    });
    expect([etcd.dnsName, etcd.members.b?.dnsName]).toEqual(['etcd.prod.internal', 'b.etcd.prod.internal']);
    expect(specsOf(stack).Etcd.Flavor.Properties.DnsNames).toEqual([
      'etcd.prod.internal',
      '*.etcd.prod.internal',
      'old.internal',
    ]);
    expect(resourcesOf(stack, 'RecordSet').map((it) => `${it.Name} ${it.TTL} ${it.ResourceRecords}`)).toEqual(
      [
        'b.etcd.prod.internal. 60 10.0.128.10',
        'c.etcd.prod.internal. 60 10.0.160.10',
        'a.etcd.prod.internal. 60 10.0.96.10',
        'etcd.prod.internal. 60 10.0.128.10,10.0.160.10,10.0.96.10',
      ],
    );
  });

  it('takes backups', () => {
    const { stack, group } = statefulApp();
    const backupBucket = Bucket.fromBucketName(stack, 'Backups', 'backups');
    group('etcd', { backupBucket });
    const { Backup } = specsOf(stack).etcd;
    expect(Backup).toEqual({ Every: '6h', Keep: 28, Bucket: 'backups' });
    expect(JSON.stringify(resourcesOf(stack, 'Role', 'etcdRole'))).toContain('backups/holdfast/Prod/etcd/*');
  });

  it('deregisters a leader or a single member in 10 s, unless the user set a delay', () => {
    const { stack, vpc, group } = statefulApp();
    const balancer = new ApplicationLoadBalancer(stack, 'Front', { vpc });
    const [one, two] = [group('one', pet()), group('two', pet(membersOf(2, 40)))];
    balancer.addListener('A', { port: 80 }).addTargets('T', { port: 80, targets: [one] });
    balancer.addListener('B', { port: 8000 }).addTargets('T', { port: 80, targets: [two] });
    const deregistrationDelay = Duration.seconds(45);
    balancer
      .addListener('C', { port: 8080 })
      .addTargets('T', { port: 80, targets: [one], deregistrationDelay });
    group('db', { software: LEADER });
    const delays = resourcesOf(stack, 'TargetGroup').map(
      (it) => /deregistration_delay[^}]*"(\d+)"/.exec(JSON.stringify(it))?.[1],
    );
    expect(delays).toEqual(['10', undefined, '45', '10']);
    expect(portsOf(stack, 'one')).toEqual([80]);
  });

  it('adds further security groups to its interfaces, and gives them no rules', () => {
    const { stack, vpc, group } = statefulApp();
    const more = new SecurityGroup(stack, 'More', { vpc });
    group('etcd', { securityGroups: [more, more] }).allowClient(new SecurityGroup(stack, 'Web', { vpc }));
    expect(resourcesOf(stack, 'NetworkInterface').map((it) => it.GroupSet.length)).toEqual([2, 2, 2]);
    expect(portsOf(stack, 'More')).toEqual([]);
  });

  it.each([{ networkInterfaces: ['*'] }, { observeOnly: true }])(
    'adds no launch policy under %j',
    (plane) => {
      expect(resourcesOf(statefulApp(plane).group('etcd'), 'Policy', 'etcdPermission')).toEqual([]);
    },
  );

  it('synthesizes while its VPC is being looked up', () => {
    const { app, group } = statefulApp();
    const stack = new Stack(app, 'Later', { env: { ...ENV, account: '123456789012' } });
    const vpc = Vpc.fromLookup(stack, 'Vpc', { vpcId: 'vpc-1' });
    const controlPlane = new ControlPlane(stack, 'Holdfast', { bundles: fakeBundles() });
    const db = group('db', { controlPlane, vpc, software: LEADER }, stack);
    expect(resourcesOf(db, 'NetworkInterface')).toHaveLength(3);
    expect(messagesOf(db, 'warning')).toEqual([]);
  });
});

describe('allowClient', () => {
  it("opens the port and grants the certificates and their key, in the client's stack and without a warning", () => {
    const keyArn = 'arn:aws:kms:eu-west-1:123456789012:key/11111111-2222-3333-4444-555555555555';
    const keys = new Stack(statefulApp().app, 'Keys');
    const { app, vpc, group } = statefulApp({ secretsEncryptionKey: Key.fromKeyArn(keys, 'Key', keyArn) });
    const data = new Stack(app, 'Data', { env: ENV });
    const clients = new Stack(app, 'Clients', { env: ENV });
    const role = new Role(clients, 'Role', { assumedBy: new ServicePrincipal('ec2.amazonaws.com') });
    const { connections } = new SecurityGroup(clients, 'Web', { vpc });
    const parameters = { memberParameters: ['/db/*'], clientParameters: ['/db/ca.crt'] };
    const software = Software.cluster({
      quorum: 'leader',
      port: 5432,
      memberPorts: [],
      commands: COMMANDS,
      ...parameters,
    });
    for (const it of [
      group('etcd', {}, data),
      group('zk', { software: Software.zookeeper(), members: membersOf(3, 20) }, data),
      group('db', { software, members: membersOf(3, 30) }, data),
    ])
      it.allowClient({ connections, grantPrincipal: role });
    expect(Object.keys(templatesOf(app))).toHaveLength(3);
    expect(portsOf(clients, '')).toEqual([2281, 2379, 5432]);
    const granted = JSON.stringify(resourcesOf(clients, 'Policy'));
    for (const part of [
      'Prod/etcd/ids/client.key',
      'Prod/zk/ids/ca.crt',
      'parameter/db/ca.crt',
      'kms:Decrypt',
    ])
      expect(granted).toContain(part);
    expect(granted).not.toMatch(/PutParameter|ca\.key|db\/\*|ids\/\*|"Sid"/);
    expect(JSON.stringify(resourcesOf(data, 'Role', 'dbRole'))).toMatch(
      /PutParameter[^}]*.*parameter\/db\/\*/,
    );
    expect(messagesOf(app, 'warning')).toEqual([]);
  });

  it('opens the port to a range, and outbound for a client that restricts it', () => {
    const { stack, vpc, group } = statefulApp();
    const etcd = group('etcd');
    etcd.allowClient(Peer.ipv4('10.1.0.0/16'));
    etcd.allowClient(new SecurityGroup(stack, 'Strict', { vpc, allowAllOutbound: false }));
    expect(resourcesOf(stack, 'SecurityGroup', 'etcd')[0].SecurityGroupIngress).toMatchObject([
      { CidrIp: '10.1.0.0/16', FromPort: 2379 },
    ]);
    expect(resourcesOf(stack, 'SecurityGroupEgress')).toMatchObject([{ FromPort: 2379 }]);
    expect(messagesOf(stack, 'warning')).toEqual([]);
  });

  it.each([
    ['etcd', undefined, 2379, [2379]],
    ['etcd', 'allowed', 2379, [2378, 2379]],
    ['etcd', 'required', 2379, [2379, 2378]],
    ['zookeeper', 'none', 2181, [2181]],
    ['zookeeper', 'preferred', 2281, [2281, 2181]],
    ['zookeeper', 'required', 2281, [2281]],
  ] as const)('opens the ports of %s with Encryption %s', (name, encryption, port, clients) => {
    expect(Software[name]().facts.ports(encryption)).toMatchObject({ port, clients });
  });
});

describe('Software.postgres', () => {
  const FROM = 's3://old-backups/holdfast/Old/postgres/postgres-3f9a1c07b2de';
  const database = (etcdMembers = 3, more: Partial<PostgresSoftwareProps> = {}) => {
    const app = statefulApp();
    const { stack, vpc, group } = app;
    const etcd = group('etcd', { members: membersOf(etcdMembers) });
    const postgres = group('db', {
      software: Software.postgres({ version: 17, etcd, database: 'shop', ...more }),
      members: membersOf(3, 20),
      hostedZone: new PrivateHostedZone(stack, 'Zone', { vpc, zoneName: 'prod.internal' }),
      backupBucket: Bucket.fromBucketName(stack, 'Backups', 'shop-backups'),
    });
    return { ...app, postgres };
  };
  const groupOf = (stack: Stack, id: string) =>
    Object.entries(templateOf(stack).Resources).find(
      ([, it]) => it.Type.startsWith('Custom::') && Object(it.Properties).GroupId === id,
    );

  it("derives the ports, the archive and the rights, and gives a client only the CA and the application's password", () => {
    const { app, stack, vpc, postgres } = database();
    const role = new Role(stack, 'Web', { assumedBy: new ServicePrincipal('ec2.amazonaws.com') });
    postgres.allowClient({
      connections: new SecurityGroup(stack, 'Clients', { vpc }).connections,
      grantPrincipal: role,
    });
    expect(specsOf(stack).db).toMatchObject({
      Flavor: { Properties: { Etcd: { Cluster: 'etcd', Addresses: Object.values(membersOf(3)).sort() } } },
      Backup: { Every: '1d', Keep: 14, Bucket: 'shop-backups' },
    });
    const nameOf = (id: unknown) => /etcd|db|Clients/.exec(JSON.stringify(id))?.[0];
    const rules = resourcesOf(stack, 'SecurityGroupIngress').map(
      (it) => `${nameOf(it.SourceSecurityGroupId)} to ${nameOf(it.GroupId)}:${it.FromPort}`,
    );
    expect(rules.filter((it) => !it.startsWith('etcd to etcd')).sort()).toEqual([
      'Clients to db:5432',
      'db to db:5432',
      'db to db:8008',
      'db to etcd:2379',
    ]);
    const granted = JSON.stringify(resourcesOf(stack, 'Policy', 'Web'));
    expect(
      granted
        .match(/parameter\/[^"]*|"\w+:[A-Z]\w+/g)
        ?.toSorted()
        .filter((it, at, all) => it !== all[at - 1]),
    ).toEqual([
      '"kms:Decrypt',
      '"kms:EncryptionContext',
      '"kms:ViaService',
      '"ssm:GetParameter',
      '"ssm:GetParameters',
      'parameter/postgres/Prod/db/app-password',
      'parameter/postgres/Prod/db/ca.crt',
    ]);
    const own = JSON.stringify([
      resourcesOf(stack, 'Role', 'dbRole'),
      resourcesOf(stack, 'Policy', 'dbRole'),
    ]);
    expect(own.match(/shop-backups\/[^"]*/g)).toEqual(['shop-backups/holdfast/Prod/db/*']);
    expect(own).toContain('Prod/etcd/ids/client.key');
    expect(postgres.connectionString).toBe(
      'postgresql://shop@db.prod.internal:5432/shop?target_session_attrs=read-write&sslmode=verify-full',
    );
    expect(groupOf(stack, 'db')?.[1].DependsOn).toContain(groupOf(stack, 'etcd')?.[0]);
    expect(messagesOf(app, 'warning')).toEqual([]);
  });

  it("installs packages, names its parameters, and gives an administrator only the CA and that role's password", () => {
    const { stack, vpc, postgres, group } = database(3, { packages: ['postgresql-17-pgvector'] });
    postgres.allowAdmin({
      connections: new SecurityGroup(stack, 'Admins', { vpc }).connections,
      grantPrincipal: new Role(stack, 'Ops', { assumedBy: new ServicePrincipal('ec2.amazonaws.com') }),
    });
    const etcd = group('other', { members: membersOf(3, 30) });
    const old = group('old', {
      software: Software.postgres({ version: 15, etcd }),
      members: membersOf(3, 40),
    });
    for (const it of [etcd, old]) expect(() => it.allowAdmin(postgres)).toThrow('version 16 or newer');
    expect([postgres.parameterNames, old.parameterNames]).toEqual([
      {
        caCertificate: '/postgres/Prod/db/ca.crt',
        password: '/postgres/Prod/db/app-password',
        adminPassword: '/postgres/Prod/db/admin-password',
      },
      { caCertificate: '/postgres/Prod/old/ca.crt' },
    ]);
    expect(specsOf(stack).db.Flavor.Properties.Packages).toEqual(['postgresql-17-pgvector']);
    expect([
      ...new Set(JSON.stringify(resourcesOf(stack, 'Policy', 'Ops')).match(/parameter\/[^"]*/g)),
    ]).toEqual(['parameter/postgres/Prod/db/admin-password', 'parameter/postgres/Prod/db/ca.crt']);
    const rules = resourcesOf(stack, 'SecurityGroupIngress').filter((it) =>
      /Admins/.test(JSON.stringify(it)),
    );
    expect(rules.map((it) => it.FromPort)).toEqual([5432]);
  });

  it('runs userData after the software, and leaves the flavor alone without commands', () => {
    const [plain, { app, stack, postgres }] = [database().stack, database()];
    postgres.userData.addCommands('apt-get install -y prometheus-postgres-exporter');
    expect(specsOf(plain).db.Flavor.Plugin).toBe('postgres');
    expect(specsOf(stack).db.Flavor).toEqual({
      Plugin: 'combo',
      Properties: [
        specsOf(plain).db.Flavor,
        {
          Plugin: 'vanilla',
          Properties: { Init: ['#!/bin/bash', 'apt-get install -y prometheus-postgres-exporter'] },
        },
      ],
    });
    expect([...messagesOf(app, 'warning'), ...messagesOf(app, 'info')]).toEqual([]);
  });

  it.each(['#cloud-config\npackages: [jq]', '#!/usr/bin/python3\nprint(1)'])(
    'refuses the userData %j',
    (text) => {
      const { stack, group } = statefulApp();
      group('etcd', { userData: UserData.custom(text) });
      expect(() => templateOf(stack)).toThrow('userData: must be a shell script');
    },
  );

  it('replaces no member for a new member of etcd or for restore, which may only read its archive, and does not wait', () => {
    const [plain, changed] = [database().stack, database(5, { restore: { from: FROM } }).stack];
    expect(configHashOf(specsOf(changed).db)).toBe(configHashOf(specsOf(plain).db));
    expect([plain, changed].map((it) => String(Object(groupOf(it, 'db')?.[1].Properties).Wait))).toEqual([
      'true',
      'false',
    ]);
    expect(groupOf(changed, 'db')?.[1].Properties).not.toHaveProperty('Watch');
    const [{ PolicyDocument }] = resourcesOf(changed, 'Policy', 'dbRestore');
    expect(PolicyDocument.Statement.map((it: object) => Object(it).Action)).toEqual([
      's3:GetObject',
      's3:ListBucket',
    ]);
    expect(JSON.stringify(PolicyDocument)).toContain(`${FROM.slice(5)}/*`);
  });

  it('refuses another group as etcd, one without encryption, and a URL with a wildcard', () => {
    const { group } = statefulApp();
    const postgres =
      (etcd: StatefulGroup, from = FROM) =>
      () =>
        Software.postgres({ version: 17, etcd, restore: { from } });
    expect(postgres(group('pet', pet()))).toThrow('etcd must be a StatefulGroup with Software.etcd()');
    expect(postgres(group('clear', { properties: { Encryption: 'none' } }))).toThrow('not "none"');
    expect(postgres(group('etcd'), 's3://old-backups/*')).toThrow('not "s3://old-backups/*"');
  });
});

describe('synth', () => {
  const { stack, group } = statefulApp();
  let count = 0;
  const declare = (props: object) => group(`g${count++}`, props);
  const imported = (more: object) => ({
    vpcSubnets: {
      subnets: [Subnet.fromSubnetAttributes(stack, `S${count++}`, { subnetId: 'subnet-1', ...more })],
    },
  });

  it.each<[string, object]>([
    ['members is required', { members: undefined }],
    ['volumes is required', { volumes: undefined }],
    ['software must come from Software', { software: 'etcd' }],
    ['members: must map each name to an address', { members: {} }],
    ['members: must map each name to an address', { members: ['10.0.96.10'] }],
    ['"Main" must be a DNS label', { members: { Main: '10.0.96.10' } }],
    ['members.a: must be a literal IPv4 address, not "10.0.96"', { members: { a: '10.0.96' } }],
    ['not a token', { members: { a: new CfnParameter(stack, 'Address').valueAsString } }],
    ['members.b: "a" has 10.0.96.10 too', { members: { a: '10.0.96.10', b: '10.0.96.10' } }],
    ['AWS reserves 10.0.96.3', { members: { a: '10.0.96.3' } }],
    ['10.0.0.10 is in none of the subnets 10.0.96.0/19, ', { members: { a: '10.0.0.10' } }],
    ["the subnets' ranges are unknown", imported({ availabilityZone: 'eu-west-1a' })],
    ["the subnets' ranges are unknown", imported({ ipv4CidrBlock: '10.0.0.0/16' })],
    ['size is not supported: use members', { size: 3 }],
    ['volumes.data: needs a size', { volumes: { data: { size: 20 } } }],
    ['volumes.data: needs mount', { ...pet(), volumes: { data: { size: Size.gibibytes(1) } } }],
    ['cannot set Flavor.Plugin', { properties: { Flavor: { Plugin: 'etcd' } } }],
    [
      'cannot set NetworkInterfaceIds',
      { properties: { Instance: { Properties: { NetworkInterfaceIds: {} } } } },
    ],
    [
      'backupBucket needs etcd',
      { software: LEADER, backupBucket: Bucket.fromBucketName(stack, 'B', 'bucket') },
    ],
    [
      '"a_b" cannot be part of a DNS name',
      { groupId: 'a_b', hostedZone: new HostedZone(stack, 'Z', { zoneName: 'z' }) },
    ],
    [
      'snapshotRetention was removed: use properties.Backup.Snapshots',
      { snapshotRetention: Duration.days(14) },
    ],
    ['hostedZone must be a zone', { hostedZone: 'prod.internal' }],
    ['backupBucket must be a bucket', { backupBucket: 'backups' }],
  ])('refuses: %s', (message, props) => {
    expect(() => declare(props)).toThrow(message);
  });

  it("turns off the clients' addresses on request, and only for a load balancer", () => {
    const { stack, group } = statefulApp();
    group('db', { software: LEADER, preserveClientIp: false });
    expect(resourcesOf(stack, 'TargetGroup')[0].TargetGroupAttributes).toContainEqual({
      Key: 'preserve_client_ip.enabled',
      Value: 'false',
    });
    expect(() => declare({ preserveClientIp: false })).toThrow('needs software with a leaderCheck');
    expect(() => declare({ software: LEADER, preserveClientIp: Object('no').valueOf() })).toThrow('not "no"');
  });

  it('refuses a leaderCheck without a leader, and a port that is none', () => {
    const props = { quorum: 'majority', port: 1, memberPorts: [], commands: COMMANDS } as const;
    expect(() => Software.cluster({ ...props, leaderCheck: { port: 2, path: '/' } })).toThrow(
      "needs quorum 'leader'",
    );
    expect(() => Software.cluster({ ...props, memberPorts: [70_000] })).toThrow('not 70000');
    expect(() => Software.service({ port: 0 })).toThrow('not 0');
  });

  const inOneZone = { a: '10.0.96.10', b: '10.0.96.11' };
  it.each<[string, object, RegExp | undefined]>([
    ['a single etcd member', { members: membersOf(1) }, /declare 3 members, or set Updating.AllowQuorumLoss/],
    ['a leader alone', { software: LEADER, members: membersOf(1) }, /declare 2 members/],
    ['two zones', { members: { ...inOneZone, c: '10.0.128.10' } }, /2 of the 3 members.*use 3 zones/],
    ['four members', { members: membersOf(4) }, /2 of the 4 members.*an odd number/],
    ['a leader and its replica in one zone', { software: LEADER, members: inOneZone }, /2 of the 2 members/],
    [
      'AllowQuorumLoss',
      { members: membersOf(1), properties: { Updating: { AllowQuorumLoss: true } } },
      undefined,
    ],
    ['five members', { members: membersOf(5) }, undefined],
    ['a leader and its replica', { software: LEADER, members: membersOf(2) }, undefined],
    ['two pets in one zone', pet(inOneZone), undefined],
  ])('judges the quorum of %s', (_, props, warning) => {
    // The groups of these tests share one stack and their addresses.
    const warnings = messagesOf(declare(props), 'warning').filter(
      (it) => !it.includes('holdfast:addressInUse'),
    );
    expect(warnings).toEqual(warning ? [expect.stringMatching(warning)] : []);
  });
});
