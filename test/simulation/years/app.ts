import { rmSync } from 'node:fs';
import { Size, Stack } from 'aws-cdk-lib';
import { InstanceType, Vpc } from 'aws-cdk-lib/aws-ec2';
import { Bucket } from 'aws-cdk-lib/aws-s3';
import type { SpecDocument } from '../../../lib/app/api-types.js';
import { ControlPlane, Debian13Image, InstanceGroup, Software, StatefulGroup } from '../../../lib/index.js';
import type { CloudFormationTemplate } from '../../../lib/local/account/template-values.js';
import { cattle } from '../../support/scenario/scenario-specs.js';
import { ENV } from '../../support/stateful-app.js';
import { fakeBundles } from '../../support/synthesized.js';
import { testApp } from '../../support/test-app.js';

/** The server's schedule. The story stops at each set, so the default of four a day would make a year ten times slower. */
export const SNAPSHOTS = { everyDays: 7, keep: 3 } as const;

/** The groups of the stack, with their sizes. */
export const SIZES = { etcd: 3, postgres: 3, jenkins: 1, web: 2 } as const;
export const IN_STACK = ['etcd', 'postgres', 'jenkins', 'web'] as const;
export const CLUSTERS = ['etcd', 'postgres'] as const;
export const STATEFUL = [...CLUSTERS, 'jenkins'] as const;
export const REFRESH_DAYS = 30;

/** The parameter of `Debian13Image`, and that of the group `api`, whose images can be faulty. */
export const ALIASES = {
  main: '/aws/service/debian/release/13/latest/amd64',
  api: '/aws/service/debian/release/12/latest/amd64',
} as const;

export interface Release {
  readonly tag: number;
  readonly script: number;
  readonly type: string;
}

const Refresh = `${REFRESH_DAYS}d`;

/** Synthesizes the production examples once. @returns the template of a release. */
export const productionTemplates = (): ((release: Release) => CloudFormationTemplate) => {
  // The CDK's own validation takes five seconds.
  process.env.CDK_VALIDATION = 'false';
  const app = testApp({ stackTraces: false });
  const prod = new Stack(app, 'Prod', { env: ENV });
  const availabilityZones = [...'abc'].map((it) => `${ENV.region}${it}`);
  const common = {
    controlPlane: new ControlPlane(prod, 'Holdfast', { name: 'holdfast-a', bundles: fakeBundles() }),
    vpc: new Vpc(prod, 'Vpc', { availabilityZones, natGateways: 1 }),
    instanceType: new InstanceType('t3.small'),
    machineImage: new Debian13Image(),
  };
  const [size, Tags] = [Size.gibibytes(20), { release: 'marked-tag' }];
  const backupBucket = Bucket.fromBucketName(prod, 'Backups', 'shop-backups');
  const cluster = (last: number) => ({
    ...common,
    members: { a: `10.0.96.${last}`, b: `10.0.128.${last}`, c: `10.0.160.${last}` },
    volumes: { data: { size } },
    backupBucket,
    properties: { Refresh, Tags },
  });
  const etcd = new StatefulGroup(prod, 'etcd', { ...cluster(10), software: Software.etcd() });
  new StatefulGroup(prod, 'postgres', {
    ...cluster(20),
    software: Software.postgres({ version: 17, etcd, database: 'shop' }),
  });
  const MaintenanceWindows = [{ Cron: '30 2 * * SUN', Duration: '2h', TimeZone: 'Europe/Berlin' }];
  const Snapshots = { Every: `${SNAPSHOTS.everyDays}d`, Keep: SNAPSHOTS.keep };
  new StatefulGroup(prod, 'jenkins', {
    ...common,
    software: Software.service({ port: 8080 }),
    members: { main: '10.0.96.30' },
    volumes: { home: { mount: '/srv', size } },
    properties: { Refresh, Tags, Updating: { MaintenanceWindows }, Backup: { Snapshots } },
  });
  const web = new InstanceGroup(prod, 'web', {
    ...common,
    size: SIZES.web,
    properties: { Lifetime: '30d', Tags },
  });
  web.userData.addCommands('echo marked-script');
  const text = JSON.stringify(app.synth().getStackByName('Prod').template);
  rmSync(app.outdir, { recursive: true });
  return ({ tag, script, type }) =>
    JSON.parse(
      text
        .replaceAll('marked-tag', `r${tag}`)
        .replace('marked-script', `v${script}`)
        .replaceAll('t3.small', type),
    );
};

const refreshed = (id: string, alias: string, properties: object = {}): SpecDocument =>
  cattle(id, 1, { run: { ImageId: `resolve:ssm:${alias}` }, properties: { Refresh, ...properties } });

/** The groups beside the stack, whose refreshes fail for some months of each year. */
export const NEGLECTED = {
  staging: refreshed('staging', ALIASES.main),
  shop: refreshed('shop', ALIASES.main, { ImagesFrom: { Group: 'staging', Healthy: '3d' } }),
  api: refreshed('api', ALIASES.api, { Updating: { OnFailure: 'rollback', HealthTimeout: '4m' } }),
} as const;
