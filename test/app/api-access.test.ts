import { describe, expect, it } from 'vitest';
import { task } from '../../lambdas/group-api.js';
import { systemClock as clock } from '../../lambdas/system.js';
import { invokedAlias, neededAlias } from '../../lib/app/api-access.js';
import type { Runtime } from '../../lib/app/runtime.js';
import { watchSdkClientsForFailures } from '../../lib/aws/calls/sdk-failure-watch.js';

const FUNCTION = 'arn:aws:lambda:eu-west-1:123456789012:function:group-api';

/** What is refused by its alias is refused before anything is asked of the world. */
const refusalBy = async (arn: string, method: string, params: object) => {
  const context = { invokedFunctionArn: arn, awsRequestId: 'r', getRemainingTimeInMillis: () => 1_000 };
  const answer = await task({
    clock,
    failures: watchSdkClientsForFailures([], clock),
    log: { error: () => {} },
  } as unknown as Runtime)({ jsonrpc: '2.0', id: 1, method, params }, context);
  return 'error' in answer ? answer.error : undefined;
};

describe('the aliases of the group API', () => {
  it.each([
    ['', 'destroy'],
    [':$LATEST', 'destroy'],
    [':12', 'destroy'],
    [':read', 'read'],
    [':commit', 'commit'],
    [':destroy', 'destroy'],
    [':hooks', 'hooks'],
    [':prod', undefined],
    [':READ', undefined],
    [':constructor', undefined],
  ])('map the qualifier "%s" to the permissions of %s', (qualifier, alias) => {
    expect(invokedAlias(`${FUNCTION}${qualifier}`)).toBe(alias);
  });

  it('allow no method, not even a read, through an unknown alias', async () => {
    for (const method of ['Group.Destroy', 'Group.Size']) {
      expect(await refusalBy(`${FUNCTION}:prod`, method, { ID: 'web' })).toMatchObject({
        data: { name: 'NotAllowed' },
        message: `"${method}" is not allowed here: this alias allows no method; invoke read, commit, destroy`,
      });
    }
  });

  it('allow only CompleteHook with a token through the alias "hooks"', async () => {
    const refused = { data: { name: 'NotAllowed' } };
    const answer = { ID: 'web', Instance: 'i-1', Hook: 'BeforeEnd', Result: 'done' };
    expect(await refusalBy(`${FUNCTION}:hooks`, 'Group.Size', { ID: 'web' })).toMatchObject(refused);
    expect(await refusalBy(`${FUNCTION}:hooks`, 'Group.CompleteHook', answer)).toMatchObject(refused);
    expect(
      await refusalBy(`${FUNCTION}:hooks`, 'Group.CompleteHook', { ...answer, Token: 't' }),
    ).not.toMatchObject(refused);
  });

  it('refuse methods above their level, and treat a dry-run commit as a read', async () => {
    const refused = { data: { name: 'NotAllowed' } };
    expect(await refusalBy(`${FUNCTION}:commit`, 'Group.Destroy', { ID: 'web' })).toMatchObject(refused);
    expect(await refusalBy(`${FUNCTION}:read`, 'Group.Restart', { ID: 'web' })).toMatchObject(refused);
    expect(neededAlias('Group.CommitGroups', { Specs: [], Pretend: true })).toBe('read');
    expect(neededAlias('Group.CommitGroups', { Specs: [], Pretend: false })).toBe('commit');
    expect(neededAlias('Group.Update', { Pretend: true })).toBe('commit');
  });
});

it.each(['Handshake.Implements', 'Handshake.Hello'])(
  "answers %s by saying that InfraKit's CLI is no client",
  async (method) => {
    expect((await refusalBy(FUNCTION, method, {}))?.message).toContain("InfraKit's CLI is not a client");
  },
);
