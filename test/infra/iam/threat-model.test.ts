import { expect, it } from 'vitest';
import { FUNCTION_NAMES, type FunctionName } from '../../../lib/core/deployment.js';
import { nodePolicy, nodeStatements } from '../../support/iam/node-policy.js';
import { synthesized } from '../../support/synthesized.js';

const holdersOf = (action: string): readonly FunctionName[] =>
  FUNCTION_NAMES.filter((name) =>
    synthesized()
      .policiesOf(name)
      .some(({ effect, actions }) => effect === 'Allow' && actions.includes(action)),
  ).sort();

it('lets only reconcile launch, tag and terminate', () => {
  for (const action of ['ec2:RunInstances', 'ec2:CreateTags', 'ec2:TerminateInstances', 'iam:PassRole'])
    expect(holdersOf(action), action).toEqual(['reconcile']);
});

it('lets the functions of the threat model write to the table, and no others', () => {
  expect(
    [
      ...new Set(
        ['PutItem', 'UpdateItem', 'BatchWriteItem'].flatMap((write) => holdersOf(`dynamodb:${write}`)),
      ),
    ].sort(),
  ).toEqual([
    'check-health',
    'config-uploaded',
    'group-api',
    'instance-changed',
    'reconcile',
    'start-rollout',
    'sweep',
  ]);
});

it.each([
  ['FAILURES', true],
  ['GROUP#web', false],
  ['FLEET', false],
])('lets start-rollout use the partition %s: %s', (pk, isAllowed) => {
  const input = { TableName: synthesized().environmentOf('sweep').HOLDFAST_TABLE, Key: { pk } };
  for (const operation of ['GetItem', 'UpdateItem']) {
    const verdict = synthesized()
      .evaluator()
      .authorise(
        { principal: 'start-rollout', service: 'DynamoDB', operation, input },
        { tagsOf: () => undefined },
      );
    expect(verdict === 'allow').toBe(isAllowed);
  }
});

const cluster = { controlPlane: { stackTag: 'prod' }, name: 'shop' };

it('gives a node no permission in Lambda, DynamoDB, SQS or EC2', () => {
  for (const role of ['manager', 'worker', 'member', 'client'] as const) {
    const actions = nodeStatements(() => ({ cluster: { ...cluster, role } })).flatMap((one) => one.actions);
    expect(actions).toContain('ssm:UpdateInstanceInformation');
    expect(actions.filter((action) => /^(\*|(lambda|dynamodb|sqs|ec2):)/.test(action))).toEqual([]);
  }
});

it("gives a client of a cluster its certificate, and neither the CA's key nor a token", () => {
  const may = nodePolicy({ ...cluster, role: 'client' });
  const names = [
    'ids/ca.crt',
    'ids/client.crt',
    'ids/client.key',
    'ids/ca.key',
    'manager-token',
    'worker-token',
  ];
  const allowed = (operation: string) =>
    names.filter((name) => may(operation, { Name: `/holdfast/prod/shop/${name}` }));
  expect([allowed('GetParameter'), allowed('PutParameter')]).toEqual([names.slice(0, 3), []]);
});
