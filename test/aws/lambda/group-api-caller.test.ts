import {
  InvokeCommand,
  LambdaClient,
  ResourceNotFoundException,
  TooManyRequestsException,
} from '@aws-sdk/client-lambda';
import { Uint8ArrayBlobAdapter } from '@smithy/core/serde';
import { mockClient } from 'aws-sdk-client-mock';
import { beforeEach, describe, expect, it } from 'vitest';
import { groupApiCaller, invokeAsynchronously } from '../../../lib/aws/lambda/group-api-caller.js';

const client = new LambdaClient({ region: 'eu-west-1' });
const lambda = mockClient(client);
beforeEach(() => void lambda.reset());

const caller = groupApiCaller({ client, functionName: 'group-api' });
const call = () => caller.call('commit', 'Group.Unwatch', { ID: 'web' });
const answers = (value: unknown, more: object = {}) =>
  lambda
    .on(InvokeCommand)
    .resolves({ Payload: Uint8ArrayBlobAdapter.fromString(JSON.stringify(value)), ...more });
const $metadata = {};

describe('groupApiCaller', () => {
  it('invokes the given alias, and returns the result', async () => {
    answers({ jsonrpc: '2.0', id: 1, result: { ID: 'web' } });
    expect(await call()).toEqual({ ID: 'web' });
    const { Payload, ...input } = lambda.commandCalls(InvokeCommand)[0]?.args[0].input ?? {};
    expect(input).toMatchObject({ FunctionName: 'group-api', Qualifier: 'commit' });
    expect(JSON.parse(String(Payload))).toMatchObject({
      jsonrpc: '2.0',
      method: 'Group.Unwatch',
      params: { ID: 'web' },
      caller: { Stated: 'CloudFormation', Proof: { Signature: expect.stringMatching(/^[0-9a-f]{64}$/) } },
    });
  });

  it("keeps the API's error name, with every issue in its message", async () => {
    const issues = [
      { path: 'groups.web', message: 'is wrong' },
      { path: '', message: 'so is that' },
    ];
    answers({ error: { code: -32001, message: 'is wrong', data: { name: 'InvalidInput', issues } } });
    await expect(call()).rejects.toMatchObject({
      name: 'InvalidInput',
      message: 'groups.web: is wrong; so is that',
    });
  });

  it.each([
    ['Throttled', new TooManyRequestsException({ message: 'slow down', $metadata })],
    ['Unanswered', new Error('connect ETIMEDOUT')],
    ['ResourceNotFoundException', new ResourceNotFoundException({ message: 'no function', $metadata })],
  ] as const)('throws %s when Lambda returns the matching error', async (name, error) => {
    lambda.on(InvokeCommand).rejects(error);
    await expect(call()).rejects.toMatchObject({ name });
  });

  it('treats a crashed function as no response, since the request may have taken effect', async () => {
    answers({ errorMessage: 'Task timed out' }, { FunctionError: 'Unhandled' });
    await expect(call()).rejects.toMatchObject({ name: 'Unanswered' });
  });
});

it('invokes a function asynchronously', async () => {
  answers('');
  await invokeAsynchronously(client, 'arn', { left: 1 });
  expect(lambda.commandCalls(InvokeCommand)[0]?.args[0].input).toEqual({
    FunctionName: 'arn',
    InvocationType: 'Event',
    Payload: '{"left":1}',
  });
});
