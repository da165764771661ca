import { describe, expect, it } from 'vitest';
import { checkHooks } from '../../../../lib/app/commit/check/check-hooks.js';
import { revisionFromStoredSpec } from '../../../../lib/config/revision-of.js';
import { NotFoundError, RefusedError, ThrottledError } from '../../../../lib/core/base/errors.js';
import { groupId, specHash } from '../../../../lib/core/base/ids.js';
import { flavorRegistry } from '../../../../lib/flavors/index.js';
import { goodProperties } from '../../../config/group-text.js';

const ARN = 'arn:aws:lambda:eu-west-1:123456789012:function:save-logs';

const naming = (arn?: string) =>
  revisionFromStoredSpec(
    {
      id: groupId('web'),
      properties: { ...goodProperties(), Hooks: { BeforeEnd: arn === undefined ? {} : { Function: arn } } },
      pins: { images: {}, subnets: [] },
    },
    { number: 1, specHash: specHash('spec-1') },
    flavorRegistry(),
  );

const answering = (error?: Error) => ({
  hookFunctions: {
    ask: async () => {},
    check: async () => {
      if (error) throw error;
    },
  },
});

describe('a function that a hook names', () => {
  it('is refused, with the line to add, when the control plane may not invoke it', async () => {
    const { issues } = await checkHooks(answering(new RefusedError('denied')), undefined, naming(ARN));
    expect(issues).toEqual([
      {
        path: 'Properties.Hooks.BeforeEnd.Function',
        message: `the control plane may not call this function: add "${ARN}" to its hookFunctions and deploy it`,
        transient: true,
      },
    ]);
  });

  it('is refused when it does not exist, and gets a warning when the check is inconclusive', async () => {
    const missing = await checkHooks(
      answering(new NotFoundError(`no function "${ARN}"`)),
      undefined,
      naming(ARN),
    );
    expect(missing.issues?.[0]?.message).toBe(`there is no function "${ARN}"`);
    expect(await checkHooks(answering(new ThrottledError('busy')), undefined, naming(ARN))).toEqual({
      issues: [],
      warnings: ['busy'],
    });
  });

  it('is checked only when it is new', async () => {
    const denied = answering(new RefusedError('denied'));
    expect((await checkHooks(denied, naming(ARN), naming(ARN))).issues).toEqual([]);
    expect((await checkHooks(denied, undefined, naming())).issues).toEqual([]);
  });
});
