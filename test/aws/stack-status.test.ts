import { describe, expect, it } from 'vitest';
import { isStackRollingBack } from '../../lib/aws/stack-status.js';

/** The last status stays. */
const judge = async (statuses: readonly string[]) => {
  const left = [...statuses];
  let seconds = 0;
  const sleep = async (ms: number) => {
    seconds += ms / 1000;
  };
  const rollsBack = await isStackRollingBack(async () => (left.length > 1 ? left.shift() : left[0]), {
    sleep,
  });
  return { rollsBack, seconds };
};

const ENDED = 'UPDATE_ROLLBACK_COMPLETE';

describe('isStackRollingBack', () => {
  it.each([
    ['a deployment', ['UPDATE_IN_PROGRESS'], false, 2],
    ['a deployment whose first reads show the last rollback', [ENDED, ENDED, 'UPDATE_IN_PROGRESS'], false, 6],
    ['a rollback whose first read is stale', ['UPDATE_IN_PROGRESS', 'UPDATE_ROLLBACK_IN_PROGRESS'], true, 4],
    [
      'a deployment whose second read is stale',
      ['UPDATE_IN_PROGRESS', ENDED, 'UPDATE_IN_PROGRESS'],
      false,
      6,
    ],
    ['a cancelled request that arrives after its rollback', [ENDED], true, 30],
  ])('recognizes %s', async (_, statuses, rollsBack, seconds) => {
    expect(await judge(statuses)).toEqual({ rollsBack, seconds });
  });
});
