import {
  EC2Client,
  EC2ServiceException,
  ModifyInstanceAttributeCommand,
  TerminateInstancesCommand,
} from '@aws-sdk/client-ec2';
import { mockClient } from 'aws-sdk-client-mock';
import { expect, it } from 'vitest';
import { deployAllowed, isDeployed } from './deploy-allowed.js';
import { ask } from './questions.js';
import { isAsBelieved } from './report.js';
import { terminateProtected } from './stop-protection.js';
import { newTrail } from './trail.js';

const DENIED = 'is not authorized to perform this with an explicit deny in a service control policy';

it.each([
  [DENIED, 1],
  [
    'assumed-role/HoldfastTry-Reconcile is not authorized to perform this because no identity-based policy allows it',
    0,
  ],
  ['This AWS account currently does not support creating load balancers.', 1],
  ['OperationNotPermitted: The instance may not be terminated', 0],
  ['InternalError', 0],
])('skips a question only if the account denies it: %s', async (message, skipped) => {
  const trail = newTrail();
  await ask({ trail }, 'it', () => Promise.reject(new Error(message)));
  expect([trail.skipped.length, isAsBelieved([], trail)]).toEqual([skipped, skipped === 1]);
});

it('deploys again without a denied part, but only once', async () => {
  const trail = newTrail();
  const events = async () => [{ resource: 'Interruption', status: 'CREATE_FAILED', reason: DENIED }];
  const fail = () => Promise.reject(new Error('rolled back'));
  await deployAllowed(
    trail,
    async (without) => (without.includes('interruption') ? undefined : fail()),
    events,
  );
  expect([isDeployed(trail, 'balancer'), isDeployed(trail, 'interruption')]).toEqual([true, false]);
  await expect(deployAllowed(newTrail(), fail, events)).rejects.toThrow('rolled back');
});

it('lifts stop protection after its question, and sets none that it could not lift', async () => {
  const client = new EC2Client();
  const ec2 = mockClient(client);
  const values = () =>
    ec2.commandCalls(ModifyInstanceAttributeCommand).map(({ args }) => args[0].input.DisableApiStop?.Value);
  const refusal = {
    name: 'OperationNotPermitted',
    message: "Modify its 'disableApiStop' instance attribute",
  };
  ec2.on(ModifyInstanceAttributeCommand).resolves({});
  ec2
    .on(TerminateInstancesCommand)
    .rejects(new EC2ServiceException({ ...refusal, $fault: 'client', $metadata: {} }));
  expect(await terminateProtected(client, 'i-1')).toBe('refused for disableApiStop');
  expect(values()).toEqual([false, true, false]);
  ec2.reset().rejects(new Error(DENIED));
  await expect(terminateProtected(client, 'i-1')).rejects.toThrow(DENIED);
  expect(values()).toEqual([false]);
});
