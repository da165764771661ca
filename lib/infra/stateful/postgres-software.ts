import { Aws } from 'aws-cdk-lib';
import { Policy, PolicyStatement } from 'aws-cdk-lib/aws-iam';
import { DATA_FOLDERS } from '../../flavors/data-folders.js';
import { FLAVOR_PORTS } from '../../flavors/ports.js';
import { acknowledgeWildcards } from '../iam/acknowledge.js';
import { unknownPropsCheck } from '../unknown-props.js';
import type { IStatefulGroup } from './stateful-group-ref.js';

/** The archive from which a PostgreSQL cluster is founded. */
export interface PostgresRestore {
  /** The archive's URL, as `holdfast group describe` shows it. The members may read it. */
  readonly from: string;
  /** The time in UTC to which the data returns, such as `2027-01-05T13:45:00Z`. @default the end of the archive */
  readonly time?: string;
}

/** The names of the SSM parameters that the members of a PostgreSQL cluster create for its clients. */
export interface PostgresParameterNames {
  /** The CA's certificate, for `PGSSLROOTCERT`. */
  readonly caCertificate: string;
  /** The password of the owner of `database`; absent without that option. */
  readonly password?: string;
  /** The password of `holdfast_admin`; absent with PostgreSQL 15. */
  readonly adminPassword?: string;
}

/** The options of `Software.postgres`. */
export interface PostgresSoftwareProps {
  /** PostgreSQL's major version, which cannot change. Debian 13 has 17. */
  readonly version: number;
  /** The `StatefulGroup` of `Software.etcd()` in which Patroni elects the primary. Synth refuses other clients, which would control the database. */
  readonly etcd: IStatefulGroup;
  /** Creates this database, and an owner of that name. @default none */
  readonly database?: string;
  /** PostgreSQL's parameters. Changing them replaces the instances. @default values that fit the memory and the volume */
  readonly parameters?: Readonly<Record<string, string | number | boolean>>;
  /** Debian packages for each member, such as `postgresql-17-pgvector`. Changing them replaces the instances. @default none */
  readonly packages?: readonly string[];
  /** Founds the cluster from an archive, on new volumes. A running group ignores it. @default a new cluster is empty */
  readonly restore?: PostgresRestore;
}

/** Finds the unknown props of `PostgresSoftwareProps`. @internal */
export const checkPostgresProps = unknownPropsCheck<PostgresSoftwareProps>({
  version: true,
  etcd: true,
  database: true,
  parameters: true,
  packages: true,
  restore: unknownPropsCheck<PostgresRestore>({ from: true, time: true }),
});

const { clients, members } = FLAVOR_PORTS.postgres.none;
const PATRONI_PORT = 8008;

/**
 * Returns the settings that a `StatefulGroup` derives from `Software.postgres`.
 * @throws for a mistake that the flavor's own validation cannot see.
 */
export function postgresSoftwareFacts({
  version,
  etcd,
  database,
  parameters,
  packages,
  restore,
}: PostgresSoftwareProps) {
  if (etcd?.cluster?.plugin !== 'etcd')
    throw new Error('Software.postgres: etcd must be a StatefulGroup with Software.etcd()');
  const { name, stackTag, encryption = 'required' } = etcd.cluster;
  if (encryption !== 'required')
    throw new Error(`Software.postgres: etcd must have the Encryption "required", not "${encryption}"`);
  if (restore !== undefined && !/^s3:\/\/[^/]+\/[^*?]+$/.test(restore.from))
    throw new Error(
      `Software.postgres: restore.from must be an archive's URL as group describe shows it, not ${JSON.stringify(restore.from)}`,
    );
  return {
    plugin: 'postgres',
    quorum: 'leader' as const,
    mount: DATA_FOLDERS.postgres,
    leaderCheck: { port: PATRONI_PORT, path: '/primary', tls: true },
    backups: { Every: '1d', Keep: 14 },
    hasDnsNames: true,
    // A restore can take hours, and the rollback of a deployment that has timed out would destroy it.
    outlastsDeployment: restore !== undefined,
    ports: () => ({ port: clients[0], clients, members }),
    parameters: (stack: string, groupId: string) => {
      const path = `/postgres/${stack}/${groupId}`;
      const [password, caCertificate] = [`${path}/app-password`, `${path}/ca.crt`];
      const names: PostgresParameterNames = {
        caCertificate,
        ...(database !== undefined && { password }),
        ...(version !== 15 && { adminPassword: `${path}/admin-password` }),
      };
      return { members: [`${path}/*`], clients: [password, caCertificate], names };
    },
    properties: () => ({
      Version: version,
      Etcd: { Cluster: name, Addresses: Object.values(etcd.members).map(({ address }) => address) },
      ...(database !== undefined && { Database: database }),
      ...(parameters && { Parameters: parameters }),
      ...(packages !== undefined && packages.length !== 0 && { Packages: packages }),
      ...(restore && {
        Restore: { From: restore.from, ...(restore.time !== undefined && { Time: restore.time }) },
      }),
    }),
    connect: (group: IStatefulGroup) => {
      if (group.cluster.stackTag !== stackTag)
        throw new Error(
          `${group.node.path}: etcd must have the same controlPlane, whose parameters hold its certificates`,
        );
      etcd.allowClient(group);
      group.node.addDependency(etcd);
      if (restore) grantArchive(group, restore.from);
    },
    // The certificates have the group's name in `hostedZone`, but not the load balancer's own.
    connectionString: ({ dnsName, loadBalancer, port }: IStatefulGroup) =>
      `postgresql://${database === undefined ? '' : `${database}@`}${dnsName ?? loadBalancer?.loadBalancerDnsName}:${port}/${database ?? ''}?target_session_attrs=read-write&sslmode=${dnsName ? 'verify-full' : 'verify-ca'}`,
  };
}

/**
 * Lets the members read the archive that they restore. The founder reads it at its first boot, so the policy is created before the
 * group.
 */
function grantArchive(group: IStatefulGroup, url: string): void {
  const [bucket, ...folder] = url.slice('s3://'.length).split('/');
  const [arn, keys] = [`arn:${Aws.PARTITION}:s3:::${bucket}`, `${folder.join('/')}/*`];
  const policy = new Policy(group, 'Restore', {
    roles: [group.role],
    statements: [
      new PolicyStatement({ actions: ['s3:GetObject'], resources: [`${arn}/${keys}`] }),
      new PolicyStatement({
        actions: ['s3:ListBucket'],
        resources: [arn],
        conditions: { StringLike: { 's3:prefix': keys } },
      }),
    ],
  });
  acknowledgeWildcards(policy, [{ resources: [`${arn}/${keys}`], reason: 'the files of one archive' }]);
  group.instanceGroup.node.addDependency(policy);
}
