import { App, RemovalPolicy, Stack } from 'aws-cdk-lib';
import { Template } from 'aws-cdk-lib/assertions';
import { SecurityGroup } from 'aws-cdk-lib/aws-ec2';
import type { IRole } from 'aws-cdk-lib/aws-iam';
import { Key } from 'aws-cdk-lib/aws-kms';
import { describe, expect, it } from 'vitest';
import { FUNCTION_NAMES } from '../../lib/core/deployment.js';
import { ControlPlane } from '../../lib/infra/control-plane.js';
import type { ClusterRole } from '../../lib/infra/iam/cluster-statements.js';
import { NodeRole } from '../../lib/infra/node-role.js';
import { Software } from '../../lib/infra/stateful/software.js';
import { TemplateValueResolver } from '../../lib/local/account/template-values.js';
import { callsAllowedBy } from '../support/iam/node-policy.js';
import { judge, readStatements } from '../support/iam/policy.js';
import { COMMANDS, membersOf, statefulApp } from '../support/stateful-app.js';
import { fakeBundles, logicalIdOf, PLACE, synthesizedFrom } from '../support/synthesized.js';

const ROLES = ['manager', 'worker', 'member', 'client'] as const satisfies readonly ClusterRole[];
/** A parameter of the swarm, or one below another cluster's path. */
const parameterOf = (name: string) =>
  `arn:aws:ssm:eu-west-1:000000000000:parameter/holdfast/Shop/${name.includes('/') ? name : `swarm/${name}`}`;
const OTHER_KEY = 'arn:aws:kms:eu-west-1:000000000000:key/the-one-before';

function deployed(removalPolicy = RemovalPolicy.RETAIN) {
  const stack = new Stack(new App(), 'Shop');
  const key = new Key(stack, 'Key', { removalPolicy });
  const made = (stackTag: string) =>
    ROLES.map((role) => {
      const cluster = { controlPlane: { stackTag }, name: 'swarm', role };
      return new NodeRole(stack, `${stackTag}-${role}`, { cluster });
    });
  const nodes = [...made('Shop'), ...made('Else')];
  const plane = new ControlPlane(stack, 'Plane', {
    name: 'Shop',
    bundles: fakeBundles(),
    nodeRoles: nodes.map(({ role }) => role),
    secretsEncryptionKey: key,
  });
  const found = synthesizedFrom(stack, plane);
  const values = new TemplateValueResolver(found.template, PLACE);
  const keyArn = values.text({ 'Fn::GetAtt': [logicalIdOf(key), 'Arn'] });
  /** Whether a node may use a key for a parameter of its cluster. */
  const may = (stackTag: string, role: ClusterRole, action: string, name: string, resource = keyArn) => {
    const node = nodes[ROLES.indexOf(role) + (stackTag === 'Shop' ? 0 : ROLES.length)];
    if (node === undefined) throw new Error(`no role for a ${role}`);
    const [inline] = [found.template.Resources[logicalIdOf(node.role)]?.Properties?.Policies].flat();
    const context = {
      'kms:ViaService': 'ssm.eu-west-1.amazonaws.com',
      'kms:EncryptionContext:PARAMETER_ARN': parameterOf(name),
    };
    const statements = readStatements(values.resolve(Object(inline).PolicyDocument));
    return judge(statements, { action: `kms:${action}`, resource, context }).decision === 'allowed';
  };
  return { template: Template.fromStack(stack), found, keyArn, may };
}

describe('a customer key for cluster secrets', () => {
  const { found, keyArn, may } = deployed();

  it('decrypts for a node what its role may read, and nothing else', () => {
    for (const key of [keyArn, OTHER_KEY]) {
      expect(may('Shop', 'manager', 'Decrypt', 'manager-token', key)).toBe(true);
      expect(may('Shop', 'member', 'Decrypt', 'manager-token', key)).toBe(true);
      expect(may('Shop', 'worker', 'Decrypt', 'worker-token', key)).toBe(true);
      expect(may('Shop', 'worker', 'Decrypt', 'manager-token', key)).toBe(false);
      expect(may('Shop', 'member', 'Decrypt', 'swarm/ids/ca.key', key)).toBe(true);
      expect(may('Shop', 'client', 'Decrypt', 'swarm/ids/client.key', key)).toBe(true);
      expect(may('Shop', 'client', 'Decrypt', 'swarm/ids/ca.key', key)).toBe(false);
    }
    expect(may('Shop', 'manager', 'Decrypt', 'swarm-2/manager-token')).toBe(false);
  });

  it('encrypts for a node what its role may write, and nothing else', () => {
    expect(may('Shop', 'manager', 'Encrypt', 'worker-token')).toBe(true);
    expect(may('Shop', 'manager', 'GenerateDataKey', 'worker-token')).toBe(true);
    expect(may('Shop', 'member', 'Encrypt', 'manager-token')).toBe(true);
    expect(may('Shop', 'worker', 'Encrypt', 'worker-token')).toBe(false);
    expect(may('Shop', 'manager', 'Encrypt', 'swarm-2/worker-token')).toBe(false);
  });

  it("cannot be used by another control plane's nodes, or by the functions", () => {
    for (const role of ROLES) expect(may('Else', role, 'Decrypt', 'worker-token')).toBe(false);
    for (const name of FUNCTION_NAMES) {
      const context = {
        'kms:ViaService': 'ssm.eu-west-1.amazonaws.com',
        'kms:EncryptionContext:PARAMETER_ARN': parameterOf('worker-token'),
      };
      const asked = { action: 'kms:Decrypt', resource: keyArn, context };
      expect(judge(found.policiesOf(name), asked).decision, name).not.toBe('allowed');
    }
  });

  it('is passed to the functions, and to the scripts that change nodes', () => {
    for (const name of FUNCTION_NAMES)
      expect(found.environmentOf(name).HOLDFAST_SECRETS_KEY_ARN).toBe(keyArn);
    const linesOf = (id: string) => {
      const [, document] =
        Object.entries(found.template.Resources).find(([it]) => it.startsWith(`PlaneDocuments${id}`)) ?? [];
      const content = Object(found.values.resolve(document?.Properties?.Content));
      return content.mainSteps[0].inputs.runCommand.slice(0, 3);
    };
    expect(linesOf('SwarmRotate')).toEqual(['#!/bin/bash', `SecretsKey='${keyArn}'`, "Path='{{ Path }}'"]);
    expect(linesOf('SwarmLook').slice(0, 2)).toEqual(['#!/bin/bash', "Path='{{ Path }}'"]);
  });

  it('is retained when the stack is deleted, because clusters outlive it', () => {
    const { template } = deployed(RemovalPolicy.DESTROY);
    template.resourceCountIs('AWS::KMS::Key', 1);
    template.hasResource('AWS::KMS::Key', { DeletionPolicy: 'Retain' });
  });
});

describe("the control plane's own key", () => {
  const { stack, vpc, controlPlane, group } = statefulApp({ removalPolicy: RemovalPolicy.DESTROY });
  const etcd = group('etcd');
  const software = Software.postgres({ version: 17, etcd, database: 'shop' });
  const postgres = group('postgres', { software, members: membersOf(3, 20) });
  const own = group('own', {
    software: Software.cluster({
      quorum: 'leader',
      port: 1,
      memberPorts: [],
      commands: COMMANDS,
      memberParameters: ['/own/*'],
    }),
    members: membersOf(3, 30),
  });
  const { connections } = new SecurityGroup(stack, 'Clients', { vpc });
  const [client, admin] = [new NodeRole(stack, 'Client'), new NodeRole(stack, 'Admin')];
  const wide = new NodeRole(stack, 'Wide', { readsParameters: ['/*'] });
  postgres.allowClient({ connections, grantPrincipal: client.role });
  postgres.allowAdmin({ connections, grantPrincipal: admin.role });
  const { template, values } = synthesizedFrom(stack, controlPlane);
  const keyId = logicalIdOf(controlPlane.secretsKey);
  const KeyId = values.text({ 'Fn::GetAtt': [keyId, 'Arn'] });
  const SECRETS = [
    ...['ca.key', 'client.key'].map((it) => `/holdfast/Prod/etcd/ids/${it}`),
    ...['password', 'ca.pem', 'app-password', 'admin-password'].map((it) => `/postgres/Prod/postgres/${it}`),
    '/own/secret',
  ];
  /** The secrets that a role may use, although it also has every right in Parameter Store. */
  const usedBy = (role: IRole, operation: string) => {
    const id = logicalIdOf(role);
    const attached = Object.values(template.Resources)
      .filter(
        (it) => it.Type === 'AWS::IAM::Policy' && JSON.stringify(it.Properties?.Roles).includes(`"${id}"`),
      )
      .map((it) => it.Properties);
    const statements = [
      ...[template.Resources[id]?.Properties?.Policies, attached]
        .flat()
        .map((it) => values.resolve(Object(it).PolicyDocument)),
      { Statement: { Effect: 'Allow', Action: 'ssm:*', Resource: '*' } },
    ].flatMap(readStatements);
    const may = callsAllowedBy(statements, {
      secureStrings: () => new Map(SECRETS.map((it) => [it, KeyId])),
    });
    return SECRETS.filter((Name) =>
      may(operation, { Name, WithDecryption: true, Type: 'SecureString', KeyId }),
    ).map((it) => it.replace(/^.*\//, ''));
  };

  it('rotates, has no alias, is an output, and outlives even a stack that deletes everything else', () => {
    expect(template.Resources[keyId]).toMatchObject({
      DeletionPolicy: 'Retain',
      UpdateReplacePolicy: 'Retain',
      Properties: { EnableKeyRotation: true },
    });
    expect(JSON.stringify(template)).not.toContain('AWS::KMS::Alias');
    expect(template.Outputs).toMatchObject({
      HoldfastSecretsKey: { Value: { 'Fn::GetAtt': [keyId, 'Arn'] } },
    });
  });

  it('opens to each member and client only its own secrets', () => {
    const ofPostgres = ['password', 'ca.pem', 'app-password', 'admin-password'];
    expect(usedBy(etcd.role, 'GetParameter')).toEqual(['ca.key', 'client.key']);
    expect(usedBy(postgres.role, 'GetParameter')).toEqual(['client.key', ...ofPostgres]);
    expect(usedBy(postgres.role, 'PutParameter')).toEqual(ofPostgres);
    expect(usedBy(own.role, 'PutParameter')).toEqual(['secret']);
    expect(usedBy(client.role, 'GetParameter')).toEqual(['app-password']);
    expect(usedBy(client.role, 'PutParameter')).toEqual([]);
    expect(usedBy(admin.role, 'GetParameter')).toEqual(['admin-password']);
    expect(usedBy(wide.role, 'GetParameter')).toEqual([]);
    expect(usedBy(controlPlane.nodeRole.role, 'GetParameter')).toEqual([]);
  });
});
