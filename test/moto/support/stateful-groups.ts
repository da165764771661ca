import { App, BootstraplessSynthesizer, CfnOutput, Fn, Stack } from 'aws-cdk-lib';
import { NodeRole } from '../../../lib/infra/node-role.js';
import type { Network } from './documents.js';

const ROLES = {
  managers: { name: 'swarm', role: 'manager' },
  workers: { name: 'swarm', role: 'worker' },
  etcd: { name: 'etcd', role: 'member' },
  postgres: { name: 'postgres', role: 'member' },
} as const;

/** The groups of `statefulDocument`, with their sizes. */
export const STATEFUL_SIZES = { managers: 3, workers: 1, etcd: 3, postgres: 2, server: 1 };

/** A template with a role for each cluster's nodes, as 0.12.0 created them: without KMS. Each profile has its group's name. */
export function rolesTemplate(stackTag: string): string {
  const app = new App();
  const stack = new Stack(app, 'Roles', { synthesizer: new BootstraplessSynthesizer() });
  const arns = Object.entries(ROLES).map(([group, cluster]) => {
    const nodes = new NodeRole(stack, group, { cluster: { controlPlane: { stackTag }, ...cluster } });
    Object.assign(nodes.node.findChild('Profile'), { instanceProfileName: group });
    return nodes.role.roleArn;
  });
  new CfnOutput(stack, 'RoleArns', { value: Fn.join(',', arns) });
  return JSON.stringify(app.synth().getStackByName('Roles').template, (key, value) =>
    key === 'Statement'
      ? value.filter(({ Action }: { Action: unknown }) => !`${Action}`.startsWith('kms:'))
      : value,
  );
}

/** A swarm, etcd, PostgreSQL and a single server, with only the keys of 0.12.0. The first subnet is for pets only, because EC2 may give a free address to any launch. */
export function statefulDocument({ subnets, image }: Network): string {
  const addresses = (count: number, first: number) =>
    Array.from({ length: count }, (_, at) => `10.0.1.${first + at}`);
  const group = (id: keyof typeof STATEFUL_SIZES, Plugin: string, Properties: object, first?: number) => {
    const RunInstancesInput = {
      ...{ ImageId: image, InstanceType: 't3.small' },
      ...(id in ROLES && { IamInstanceProfile: { Name: id } }),
    };
    const Volumes = { data: { Mount: id === 'etcd' ? '/var/lib/etcd' : '/data', Ebs: { VolumeSize: 8 } } };
    const isPets = first !== undefined;
    const size = STATEFUL_SIZES[id];
    const Instance = {
      Plugin: 'aws/ec2-instance',
      Properties: {
        Subnets: isPets ? subnets.slice(0, 1) : subnets.slice(1),
        RunInstancesInput,
        ...(isPets && { Volumes }),
      },
    };
    const Allocation = isPets ? { LogicalIDs: addresses(size, first) } : { Size: size };
    return [id, { Properties: { Allocation, Instance, Flavor: { Plugin, Properties } } }] as const;
  };
  const groups = [
    group('managers', 'swarm/manager', { Cluster: 'swarm' }),
    group('workers', 'swarm/worker', { Cluster: 'swarm' }),
    group('etcd', 'etcd', {}, 110),
    group(
      'postgres',
      'postgres',
      { Version: 17, Etcd: { Cluster: 'etcd', Addresses: addresses(3, 110) } },
      120,
    ),
    group('server', 'vanilla', {}, 130),
  ];
  return JSON.stringify({ groups: Object.fromEntries(groups) });
}
