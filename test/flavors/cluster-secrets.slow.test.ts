import { spawnSync } from 'node:child_process';
import { PutParameterCommand } from '@aws-sdk/client-ssm';
import { afterEach, describe, expect, it } from 'vitest';
import type { SpecDocument } from '../../lib/app/api-types.js';
import { ENVIRONMENT_VARIABLES } from '../../lib/core/deployment.js';
import { flavorRegistry } from '../../lib/flavors/index.js';
import { shellFile } from '../../lib/flavors/shell-file.js';
import type { ClusterRole } from '../../lib/infra/iam/cluster-statements.js';
import { parseBootScriptSettings } from '../../lib/local/models/software.js';
import { completed } from '../support/completed.js';
import { callsAllowedBy, nodeStatements } from '../support/iam/node-policy.js';
import { readStatements } from '../support/iam/policy.js';
import { POSTGRES_KEYS } from '../support/postgres-group.js';
import { releasedCode } from '../support/released.js';
import { cattle, pets } from '../support/scenario/scenario-specs.js';
import { startWorld, type World } from '../support/world.js';

let world: World;
afterEach(() => world.stop());

const STACK = 'holdfast-a';
const MYSQL_KEYS = { Cluster: 'mysql' };
const secureStrings = () => world.cloud.ssm.secureStrings();
const secrets = () => [...secureStrings().keys()].filter((it) => !it.includes('/managers/')).sort();

/** Each node's profile is `CLUSTER.ROLE`. */
const profile = (cluster: string, role: ClusterRole) => ({
  IamInstanceProfile: { Name: `${cluster}.${role}` },
});

const byRole = (software: string, role: 'manager' | 'worker', size: number, run = {}) =>
  cattle(`${software}-${role}s`, size, {
    plugin: `${software}/${role}`,
    flavor: {
      Cluster: software,
      ...(`${software}/${role}` === 'kubernetes/manager' && { Endpoint: 'kube.example.com:6443' }),
    },
    run: { ...profile(software, role), ...run },
  });

const members = (plugin: string, first: number, size: number, flavor = {}) =>
  pets(
    plugin,
    Array.from({ length: size }, (_, index) => `10.0.1.${first + index}`),
    {
      plugin,
      flavor,
      run: profile(plugin, 'member'),
      ...(plugin === 'postgres' && {
        instance: { Volumes: { data: { Mount: '/data', Ebs: { VolumeSize: 20 } } } },
      }),
    },
  );

/** Starts a world whose nodes have the rights of their `NodeRole`. @returns the denied calls of nodes. */
async function start(lacksKms: (role: string) => boolean = () => false): Promise<readonly string[]> {
  const denied: string[] = [];
  const policies = new Map<string, ReturnType<typeof callsAllowedBy>>();
  const policyOf = (principal: string) => {
    const [name = '', role = ''] = principal.replace(/^.*\//, '').split('.');
    const cluster = { controlPlane: { stackTag: STACK }, name, role: role as ClusterRole };
    const statements = nodeStatements(() => ({ cluster })).filter(
      ({ actions }) => !(lacksKms(role) && actions.some((it) => it.startsWith('kms:'))),
    );
    return callsAllowedBy(statements, { secureStrings });
  };
  world = await startWorld({
    models: true,
    alone: true,
    allows: ({ operation }) => operation === 'RunInstances',
    authoriseNode: ({ principal, operation, input }) => {
      const may = policies.get(principal) ?? policyOf(principal);
      policies.set(principal, may);
      if (may(operation, Object(input))) return 'allow';
      denied.push(`${operation} ${Object(input).Name ?? Object(input).Path}`);
      return { denied: 'its role does not allow it' };
    },
  });
  return denied;
}

async function form(groups: readonly SpecDocument[]): Promise<void> {
  for (const group of groups) await world.commit(group);
  for (const { ID } of groups) await world.settle(ID, 3600);
}

/** The model of PostgreSQL has no secrets, so this runs the lines of the real script that create them, with the member's own key. */
async function writePostgresSecrets(): Promise<void> {
  const key = parseBootScriptSettings(world.members('postgres')[0]?.userData).find(
    (it) => it.flavor === 'cluster',
  )?.settings.SecretsKey;
  const script = shellFile(import.meta.url, '../../lib/flavors/postgres/secrets.sh');
  const input = [
    `Secrets=/postgres/${STACK}/postgres HOLDFAST_SECRETS_KEY_ARN=${key ?? ''}`,
    'value() { false; }; tee() { cat; }; call() { jq -c .; }; cd "$(mktemp -d)" || exit',
    /^secret\(\) \{$.*?^\}$/ms.exec(script)?.[0],
    ...(script.match(/\bsecret [\w.-]+ (?:Secure)?String\b/g) ?? []).map((it) => `${it} echo value`),
    'rm -r "$PWD"',
  ].join('\n');
  const { ssm } = world.cloud.clients('user');
  for (const request of spawnSync('bash', ['-s'], { input, encoding: 'utf8' }).stdout.trim().split('\n'))
    await completed(world.clock, () => ssm.send(new PutParameterCommand(JSON.parse(request))));
}

/** The statements of AWS's managed policies that concern Parameter Store and KMS (AWS Managed Policy Reference). */
const MANAGED_POLICIES = {
  AmazonSSMManagedInstanceCore: ['ssm:GetParameter', 'ssm:GetParameters'],
  ReadOnlyAccess: ['ssm:Describe*', 'ssm:Get*', 'ssm:List*', 'kms:Describe*', 'kms:Get*', 'kms:List*'],
};

/** The secrets that each managed policy can read. */
const readByOthers = () =>
  Object.values(MANAGED_POLICIES).map((Action) => {
    const may = callsAllowedBy(readStatements({ Statement: { Effect: 'Allow', Action, Resource: '*' } }), {
      secureStrings,
    });
    return secrets().filter((Name) => may('GetParameter', { Name, WithDecryption: true }));
  });

it('keeps every secret of every flavor from unrelated roles, also after a rotation', async () => {
  const denied = await start();
  const groups = [
    ...['swarm', 'kubernetes'].flatMap((it) => [byRole(it, 'manager', 1), byRole(it, 'worker', 1)]),
    members('etcd', 20, 1),
    members('zookeeper', 21, 1),
    members('mysql', 22, 3, MYSQL_KEYS),
    members('postgres', 30, 1, POSTGRES_KEYS),
  ];
  await form(groups);
  await writePostgresSecrets();
  for (const ID of ['swarm-managers', 'kubernetes-managers']) await world.api('Flavor.RotateTokens', { ID });

  // The flavor `cluster` has only the secrets that its user's `Init` writes.
  const others = flavorRegistry().known.filter(
    (name) => !JSON.stringify(groups).includes(`"Plugin":"${name}"`),
  );
  expect(others).toEqual(['cluster', 'combo', 'containerd', 'vanilla']);
  expect(secrets().map((it) => it.split('/').slice(3).join('/'))).toEqual([
    ...['etcd/ids/ca.key', 'etcd/ids/client.key', 'kubernetes/manager-token', 'kubernetes/worker-token'],
    ...['mysql/ids/ca.key', 'mysql/ids/client.key', 'swarm/manager-token', 'swarm/worker-token'],
    ...['zookeeper/ids/ca.key', 'zookeeper/ids/client.key', 'zookeeper/manager-token'],
    ...['postgres/admin-password', 'postgres/app-password', 'postgres/ca.pem', 'postgres/password'],
  ]);
  expect(readByOthers()).toEqual([[], []]);
  expect(denied).toEqual([]);
});

describe('the clusters of 0.12.0, after the upgrade', () => {
  async function upgrade(groups: readonly SpecDocument[]): Promise<void> {
    world.plane.deploy(await releasedCode('0.12.0'));
    world.plane.redeploy({ [ENVIRONMENT_VARIABLES.secretsKey]: '' });
    await form(groups);
    const launched = world.books.all().length;
    world.plane.deploy();
    world.plane.redeploy({ [ENVIRONMENT_VARIABLES.secretsKey]: world.plane.secretsKey });
    await world.advance(180);
    expect(world.books.all()).toHaveLength(launched);
  }
  const idsOf = (id: string) => world.members(id).map((it) => it.id);
  /** Runs a step, and waits until the group has converged with that many new members. */
  async function replaces(id: string, count: number, step: (before: readonly string[]) => unknown) {
    const before = idsOf(id);
    await step(before);
    await world.until(
      `${id} has new members`,
      () => idsOf(id).filter((it) => !before.includes(it)).length >= count,
      7200,
    );
    await world.settle(id, 7200);
  }
  const repair = (id: string) => replaces(id, 1, ([victim = '']) => world.others.terminate(victim));

  it.each([
    ['swarm-managers', () => [byRole('swarm', 'manager', 3), byRole('swarm', 'worker', 1)]],
    ['etcd', () => [members('etcd', 20, 3)]],
    ['zookeeper', () => [members('zookeeper', 20, 3)]],
    ['mysql', () => [members('mysql', 20, 3, MYSQL_KEYS)]],
  ])('repair, restart and roll back %s with roles that lack KMS', async (ID, groupsOf) => {
    const denied = await start(() => true);
    const [first, ...others] = groupsOf() as [SpecDocument, ...SpecDocument[]];
    const larger = JSON.parse(
      JSON.stringify(first).replace(/"InstanceType":"[^"]+"/, '"InstanceType":"t3.large"'),
    );
    world.plane.deploy(await releasedCode('0.12.0'));
    world.plane.redeploy({ [ENVIRONMENT_VARIABLES.secretsKey]: '' });
    await form([larger]);
    await upgrade([first, ...others]);
    await repair(ID);
    await replaces(ID, 3, () => world.api('Group.Restart', { ID, Confirm: true }));
    await replaces(ID, 3, () => world.api('Group.Rollback', { ID, Revision: 1, Confirm: true }));
    for (const other of others) await repair(other.ID);
    expect(denied).toEqual([]);
    // Only encrypt-again.sh closes them.
    expect(readByOthers()).toEqual([secrets(), secrets()]);
  });

  it("keep a swarm's tokens valid when its managers may not publish new ones", async () => {
    await start(() => true);
    await upgrade([byRole('swarm', 'manager', 1), byRole('swarm', 'worker', 1)]);
    await expect(world.api('Flavor.RotateTokens', { ID: 'swarm-managers' })).rejects.toThrow();
    await repair('swarm-workers');
  });

  it('admit workers that lack KMS after a restart and a recovery of managers that have it', async () => {
    const denied = await start((role) => role === 'worker');
    const ID = 'swarm-managers';
    await upgrade([byRole('swarm', 'manager', 3), byRole('swarm', 'worker', 1)]);
    await replaces(ID, 3, () => world.api('Group.Restart', { ID, Confirm: true }));
    const [Instance = '', ...lost] = idsOf(ID);
    for (const it of lost) world.others.terminate(it);
    await world.advance(300);
    await world.api('Flavor.Recover', { ID, Instance, Confirm: ID });
    await world.settle(ID, 3600);
    await repair('swarm-workers');
    expect(denied).toEqual([]);
  });
});
