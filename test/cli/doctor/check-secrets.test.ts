import { GetInstanceProfileCommand, SimulatePrincipalPolicyCommand } from '@aws-sdk/client-iam';
import { DescribeKeyCommand, GetKeyPolicyCommand, type KeyState } from '@aws-sdk/client-kms';
import { DescribeParametersCommand, GetParameterHistoryCommand } from '@aws-sdk/client-ssm';
import { mockClient } from 'aws-sdk-client-mock';
import { beforeEach, describe, expect, it } from 'vitest';
import type { SpecDocument } from '../../../lib/app/api-types.js';
import { accountClients, addReadCacheToClients } from '../../../lib/cli/doctor/account.js';
import { checkSecretRoles } from '../../../lib/cli/doctor/check-secret-roles.js';
import { checkSecrets } from '../../../lib/cli/doctor/check-secrets.js';
import { ec2SpecsOf } from '../../../lib/cli/doctor/diagnose.js';
import type { DeployedControlPlane } from '../../../lib/cli/doctor/read-stack.js';
import type { Json } from '../../../lib/core/base/json.js';
import { COMMANDS } from '../../support/cluster-commands.js';
import { nodeStatements } from '../../support/iam/node-policy.js';
import { judge, readStatements, type Statement } from '../../support/iam/policy.js';
import { postgresGroup } from '../../support/postgres-group.js';
import { cattle, PET_ADDRESSES, pets } from '../../support/scenario/scenario-specs.js';

const clients = await accountClients({ region: 'eu-west-1' });
const [iam, kms, ssm] = [mockClient(clients.iam), mockClient(clients.kms), mockClient(clients.ssm)];

type Keys = Record<string, Json>;

const KEY = 'arn:aws:kms:eu-west-1:000000000000:key/0b1c';
const AWS_KEY = 'alias/aws/ssm';
const ROLE = 'arn:aws:iam::000000000000:role/nodes';
const planeWith = (key: string): DeployedControlPlane => ({
  name: 'Shop',
  stackTag: 'Shop',
  usesCdk: true,
  launcher: async () => '',
  topic: async () => '',
  secretsKey: async () => key,
  nodeProfile: async () => 'arn:aws:iam::000000000000:instance-profile/default',
});

/** Stores SecureStrings, each with the keys of its versions. Every page has one item. */
function store(secrets: Readonly<Record<string, readonly string[]>>): void {
  const page = <Item>(items: readonly Item[], token = '0') => ({
    Parameters: items.slice(Number(token), Number(token) + 1),
    NextToken: Number(token) + 1 < items.length ? String(Number(token) + 1) : undefined,
  });
  const all = Object.entries(secrets).map(([Name, keys]) => ({
    Name,
    Type: 'SecureString',
    KeyId: keys.at(-1),
    Version: keys.length,
  }));
  ssm.on(DescribeParametersCommand).callsFake(({ ParameterFilters, NextToken }) =>
    page(
      all.filter(({ Name }) => Name.startsWith(`${ParameterFilters[0].Values[0]}/`)),
      NextToken,
    ),
  );
  ssm
    .on(GetParameterHistoryCommand)
    .callsFake(({ Name, NextToken }) =>
      page(secrets[Name]?.map((KeyId) => ({ Type: 'SecureString', KeyId })) ?? [], NextToken),
    );
}

const keyIs = (KeyState: KeyState) =>
  kms.on(DescribeKeyCommand).resolves({ KeyMetadata: { KeyId: '0b1c', KeyState } });
const keyAdmits = (AWS: string) =>
  kms.on(GetKeyPolicyCommand).resolves({
    Policy: JSON.stringify({ Statement: [{ Effect: 'Allow', Principal: { AWS }, Action: 'kms:*' }] }),
  });

/** IAM's simulator answers by the project's model of IAM. */
const roleHas = (statements: readonly Statement[]) =>
  iam.on(SimulatePrincipalPolicyCommand).callsFake((input: SimulatePrincipalPolicyCommand['input']) => {
    const context = Object.fromEntries(
      input.ContextEntries?.map((it) => [it.ContextKeyName, it.ContextKeyValues?.[0]]) ?? [],
    );
    const resource = input.ResourceArns?.[0] ?? '';
    return {
      EvaluationResults: input.ActionNames?.map((action) => ({
        EvalActionName: action,
        EvalDecision: judge(statements, { action, resource, context }).decision,
      })),
    };
  });

beforeEach(() => {
  for (const mock of [iam, kms, ssm]) mock.reset();
  store({});
  keyIs('Enabled');
  keyAdmits('arn:aws:iam::000000000000:root');
  roleHas([]);
  iam
    .on(GetInstanceProfileCommand)
    .callsFake(() => ({ InstanceProfile: { Roles: [{ Arn: ROLE, RoleName: 'nodes' }] } }));
});

describe("the check of a control plane's secrets", () => {
  const check = (plane = planeWith(KEY)) => checkSecrets(addReadCacheToClients(clients), plane, 'Shop');

  it('fails for any version under the AWS managed key, and names the step', async () => {
    const open = [
      '/holdfast/Shop/kv/ids/ca.key',
      '/holdfast/Shop/swarm/worker-token',
      '/postgres/Shop/db/password',
    ] as const;
    store({
      [open[0]]: [AWS_KEY],
      [open[1]]: [KEY, AWS_KEY, KEY],
      [open[2]]: [AWS_KEY, KEY],
      '/holdfast/Shop/swarm/manager-token': [KEY, KEY],
    });
    expect(await check()).toMatchObject({
      status: 'failed',
      message: expect.stringMatching(
        /ca\.key.*worker-token.*password.*examples\/encrypt-again\.sh Shop --region eu-west-1$/,
      ),
      key: KEY,
      open,
    });
    expect(JSON.stringify(ssm.calls().map(({ args }) => args[0].input))).not.toContain('WithDecryption');
  });

  it("passes over a manager's address, a nested control plane and an earlier customer key", async () => {
    store({
      '/holdfast/Shop/swarm/managers/i-0abc': [AWS_KEY],
      '/holdfast/Shop/Blue/swarm/worker-token': [AWS_KEY],
      '/holdfast/Shop/Blue/kv/ids/ca.key': [AWS_KEY],
      '/postgres/Shop/Blue/db/password': [AWS_KEY],
      '/holdfast/Shop/vault/ids/vault-keys': ['alias/earlier', KEY],
    });
    expect(await check()).toMatchObject({
      status: 'ok',
      message: expect.stringMatching(/^1 stored/),
      open: [],
    });
  });

  it('fails if the key is about to be deleted', async () => {
    keyIs('PendingDeletion');
    expect(await check()).toMatchObject({
      status: 'failed',
      message: expect.stringContaining('is PendingDeletion'),
    });
  });

  it("fails if a secret has an earlier deployment's key, and that is about to be deleted, or gone", async () => {
    const earlier = 'arn:aws:kms:eu-west-1:000000000000:key/earlier';
    store({ '/postgres/Shop/db/password': [earlier], '/holdfast/Shop/kv/ids/ca.key': [earlier, KEY] });
    expect(await check()).toMatchObject({ status: 'ok' });
    const describing = kms.on(DescribeKeyCommand, { KeyId: earlier });
    describing.resolves({ KeyMetadata: { KeyId: 'earlier', KeyState: 'PendingDeletion' } });
    expect(await check()).toMatchObject({
      status: 'failed',
      message: `no node can read /postgres/Shop/db/password, because their key ${earlier} is PendingDeletion; cancel its deletion, and enable it`,
    });
    describing.rejects(Object.assign(new Error('no'), { name: 'NotFoundException' }));
    expect(await check()).toMatchObject({
      status: 'failed',
      message: expect.stringMatching(/password, because their key \S+ is deleted; write them again/),
    });
  });

  it('is not ok if a history cannot be read', async () => {
    store({ '/holdfast/Shop/kv/ids/ca.key': [KEY, KEY] });
    ssm
      .on(GetParameterHistoryCommand)
      .rejects(Object.assign(new Error('no'), { name: 'AccessDeniedException' }));
    const finding = await check();
    expect([finding.status, finding.open]).toEqual(['not checked', undefined]);
  });
});

describe("the check of a cluster's role", () => {
  const check = (document: SpecDocument, { isCommitted = true, plane = planeWith(KEY) } = {}) => {
    const specs = ec2SpecsOf([document]);
    return checkSecretRoles(addReadCacheToClients(clients), specs, isCommitted ? specs : [], plane, 'Shop');
  };
  const members = (plugin: string, flavor: Keys = {}, properties: Keys = { Encryption: 'required' }) =>
    pets('c', PET_ADDRESSES, { plugin, flavor, properties });
  const nodes = (plugin: string) => cattle('g', 1, { plugin, flavor: { Cluster: 'c' } });
  const inCombo = cattle('g', 1, {
    plugin: 'combo',
    flavor: {
      Flavors: [
        { Plugin: 'vanilla', Properties: {} },
        { Plugin: 'swarm/worker', Properties: { Cluster: 'c' } },
      ],
    },
  });
  const TOKENS = ['c/manager-token', 'c/worker-token'];
  const KEYS = ['c/ids/ca.key', 'c/ids/client.key'];

  it.each([
    ['swarm/manager', nodes('swarm/manager'), 'manager', TOKENS],
    ['kubernetes/manager', nodes('kubernetes/manager'), 'manager', TOKENS],
    ['kubernetes/worker', nodes('kubernetes/worker'), 'worker', ['c/worker-token']],
    ['combo', inCombo, 'worker', ['c/worker-token']],
    ['etcd', members('etcd'), 'member', KEYS],
    ['mysql', members('mysql', { Cluster: 'c' }), 'member', KEYS],
    ['zookeeper', members('zookeeper'), 'member', ['c/manager-token', ...KEYS]],
    ['cluster', members('cluster', COMMANDS, {}), 'member', ['c/ids/own-key']],
    [
      'postgres',
      postgresGroup('c'),
      'member',
      ['c/password', 'c/ca.pem', 'c/app-password', 'c/admin-password', 'etcd/ids/client.key'],
    ],
  ] as const)(
    'fails for %s without KMS, and passes with its advice or a NodeRole',
    async (flavor, document, role, secrets) => {
      store({ '/holdfast/Shop/c/ids/own-key': [AWS_KEY], '/postgres/Shop/c/app-password': [AWS_KEY] });
      const [{ status = '', message = '' } = {}] = await check(document);
      expect([status, message.match(/(?<=\/Shop\/)[^"]+/g)]).toEqual(['failed', secrets]);
      roleHas(readStatements({ Statement: JSON.parse(message.slice(message.indexOf('{'))) }));
      expect(await check(document)).toMatchObject([{ status: 'ok' }]);

      const own = ['/postgres/Shop/c/*'];
      const more = flavor === 'postgres' && {
        readsParameters: [...own, '/holdfast/Shop/etcd/ids/client.*'],
        writesParameters: own,
      };
      roleHas(
        nodeStatements(() => ({ cluster: { controlPlane: { stackTag: 'Shop' }, name: 'c', role }, ...more })),
      );
      expect(await check(document)).toMatchObject([{ status: 'ok' }]);
    },
  );

  it('checks that an Init which names the key may write with it, before its first secret exists', async () => {
    const found = await check(
      members('cluster', { ...COMMANDS, Init: 'echo "$HOLDFAST_SECRETS_KEY_ARN"' }, {}),
    );
    expect(found).toMatchObject([
      { status: 'failed', message: expect.stringMatching(/kms:Encrypt.*\/c\/ids\/\*"/) },
    ]);
  });

  it('advises a worker only to decrypt', async () => {
    const found = await check(nodes('swarm/worker'));
    expect(found).toMatchObject([
      {
        subject: 'default (g)',
        status: 'failed',
        message: expect.stringContaining('"Action":["kms:Decrypt"]'),
      },
    ]);
  });

  it('needs nothing of a group without secrets, but a new cluster is encrypted', async () => {
    const plain = members('etcd', {}, {});
    for (const it of [cattle('web', 1), plain, members('cluster', COMMANDS, {})])
      expect(await check(it)).toEqual([]);
    expect(await check(plain, { isCommitted: false })).toMatchObject([{ status: 'failed' }]);
  });

  it("reads the policy of the user's own key", async () => {
    keyAdmits(ROLE);
    expect(await check(nodes('swarm/manager'))).toMatchObject([{ status: 'ok' }]);
    keyAdmits('arn:aws:iam::000000000000:role/admin');
    roleHas(readStatements({ Statement: { Effect: 'Allow', Action: 'kms:*', Resource: '*' } }));
    expect(await check(nodes('swarm/manager'))).toMatchObject([
      { status: 'failed', message: expect.stringContaining('admits neither') },
    ]);
  });
});
