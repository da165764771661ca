import { DescribeStacksCommand } from '@aws-sdk/client-cloudformation';
import { GetInstanceProfileCommand, SimulatePrincipalPolicyCommand } from '@aws-sdk/client-iam';
import { GetKeyPolicyCommand } from '@aws-sdk/client-kms';
import { GetFunctionConfigurationCommand } from '@aws-sdk/client-lambda';
import { mockClient } from 'aws-sdk-client-mock';
import { beforeEach, describe, expect, it } from 'vitest';
import { accountClients } from '../../../lib/cli/doctor/account.js';
import { CommandFailure } from '../../../lib/cli/failure.js';
import { ENVIRONMENT_VARIABLES } from '../../../lib/core/deployment.js';
import { cattle } from '../../support/scenario/scenario-specs.js';
import { groupLine } from '../views.js';
import { type Given, run } from '../world.js';

const clients = await accountClients({ region: 'eu-west-1' });
const [iam, kms] = [mockClient(clients.iam), mockClient(clients.kms)];
const [lambda, stacks] = [mockClient(clients.lambda), mockClient(clients.cloudFormation)];

const IAM = 'arn:aws:iam::000000000000';
const DENIED = Object.assign(new Error('not authorized'), { name: 'AccessDeniedException' });

/** A group's instance profile and role have its name. */
const nodes = (ID: string, plugin: string, flavor: Record<string, string>) =>
  cattle(ID, 1, { plugin, flavor, run: { IamInstanceProfile: { Name: ID } } });
const GROUPS = [
  nodes('managers', 'swarm/manager', { Cluster: 'shop' }),
  nodes('workers', 'swarm/worker', { Cluster: 'shop' }),
  nodes('masters', 'kubernetes/manager', { Cluster: 'kube', Endpoint: 'kube.example.com:6443' }),
  nodes('kubelets', 'kubernetes/worker', { Cluster: 'kube' }),
];

const lacksKms = (role: string) =>
  iam.on(SimulatePrincipalPolicyCommand).callsFake(({ PolicySourceArn, ActionNames }) => ({
    EvaluationResults: ActionNames.map((EvalActionName: string) => ({
      EvalActionName,
      EvalDecision: PolicySourceArn === `${IAM}:role/${role}` ? 'implicitDeny' : 'allowed',
    })),
  }));

beforeEach(() => {
  for (const mock of [iam, kms, lambda, stacks]) mock.reset();
  const Outputs = Object.entries({ GroupApiFunction: 'api', StackTag: 'Shop' }).map(
    ([OutputKey, OutputValue]) => ({ OutputKey, OutputValue }),
  );
  stacks.on(DescribeStacksCommand).resolves({
    Stacks: [{ StackName: 'Shop', CreationTime: new Date(0), StackStatus: 'UPDATE_COMPLETE', Outputs }],
  });
  const Variables = { [ENVIRONMENT_VARIABLES.secretsKey]: 'arn:aws:kms:eu-west-1:000000000000:key/0b1c' };
  lambda.on(GetFunctionConfigurationCommand).resolves({ Environment: { Variables } });
  const Statement = [{ Effect: 'Allow', Principal: { AWS: `${IAM}:root` }, Action: 'kms:*' }];
  kms.on(GetKeyPolicyCommand).resolves({ Policy: JSON.stringify({ Statement }) });
  iam.on(GetInstanceProfileCommand).callsFake(({ InstanceProfileName: RoleName }) => ({
    InstanceProfile: { Roles: [{ Arn: `${IAM}:role/${RoleName}`, RoleName }] },
  }));
  lacksKms('workers');
});

const ANSWERS: Given['answers'] = {
  'Group.List': () => ({ Groups: GROUPS.map(({ ID }) => groupLine({ ID })) }),
  'Group.InspectGroups': () => ({ Groups: GROUPS.map((Spec) => ({ ID: Spec.ID, Revision: 1, Spec })) }),
  'Flavor.RotateTokens': ({ ID }) => ({ ID }),
};

async function rotate(words: string, given: Given = {}, stack = 'Shop') {
  const { sent, err, asked, exitCode } = await run(`--stack ${stack} flavor rotate-tokens ${words}`, {
    accountClients: async () => clients,
    answers: ANSWERS,
    ...given,
  });
  const isRotated = sent.some(({ method }) => method === 'Flavor.RotateTokens');
  return { exitCode, isRotated, asked, err: err.replace(/\s+/g, ' ') };
}

const REFUSED = { exitCode: 1, isRotated: false };
const ROTATED = { exitCode: 0, isRotated: true };

describe('holdfast flavor rotate-tokens on a stack', () => {
  it.each([
    ['managers', 'workers', 'shop'],
    ['workers', 'workers', 'shop'],
    ['masters', 'kubelets', 'kube'],
    ['masters', 'masters', 'kube'],
  ])('refuses for %s while role %s lacks the key, and names the statement', async (group, role, cluster) => {
    lacksKms(role);
    const ran = await rotate(group);
    expect(ran).toMatchObject(REFUSED);
    expect(ran.err).toContain(`role ${role} lacks kms:Decrypt`);
    expect(ran.err).toContain(`parameter/holdfast/Shop/${cluster}/worker-token"`);
  });

  it("rotates without a question if only another cluster's role lacks the key", async () => {
    expect(await rotate('masters', { types: [] })).toMatchObject({ ...ROTATED, asked: [] });
  });

  it('checks the stack that has the group, among several', async () => {
    expect(await rotate('Blue/managers', {}, 'Shop,Blue')).toMatchObject(REFUSED);
    expect(stacks.calls().map(({ args }) => args[0].input)).toEqual([{ StackName: 'Blue' }]);
  });

  it.each([
    ['the simulation', () => iam.on(SimulatePrincipalPolicyCommand).rejects(DENIED)],
    ["the function's settings", () => lambda.on(GetFunctionConfigurationCommand).rejects(DENIED)],
  ])('refuses if the caller is denied %s', async (_, deny) => {
    deny();
    const ran = await rotate('masters');
    expect(ran).toMatchObject(REFUSED);
    expect(ran.err).toMatch(/not checked: AccessDeniedException.*iam:SimulatePrincipalPolicy.*--yes/);
  });

  it('asks if the documents cannot be read, and rotates with consent', async () => {
    const throttled = () => {
      throw new CommandFailure('TooManyRequestsException', 'Rate exceeded');
    };
    const given = { answers: { ...ANSWERS, 'Group.InspectGroups': throttled } };
    expect(await rotate('managers', given)).toMatchObject({
      ...REFUSED,
      err: expect.stringMatching(/not checked: Rate exceeded.*--yes/),
    });
    expect(await rotate('managers --yes', given)).toMatchObject(ROTATED);
  });

  it('invalidates a leaked token all the same if the user consents', async () => {
    expect(await rotate('managers', { types: ['n'] })).toMatchObject(REFUSED);
    expect(await rotate('managers', { types: ['y'] })).toMatchObject(ROTATED);
    expect(await rotate('managers --yes')).toMatchObject({
      ...ROTATED,
      err: expect.stringContaining('role workers lacks'),
    });
  });
});
