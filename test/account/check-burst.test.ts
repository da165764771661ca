import { expect, it } from 'vitest';
import { ThrottledError } from '../../lib/core/base/errors.js';
import { scriptedShell } from '../support/a-cluster.js';
import { checkBurst } from './check-burst.js';

const failingAfter = (count: number, error: Error) => {
  const shell = scriptedShell();
  let calls = 0;
  const start: typeof shell.start = (...given) => {
    calls += 1;
    return calls > count ? Promise.reject(error) : shell.start(...given);
  };
  return checkBurst({ ...shell, start }, 'i-1');
};

it('counts the throttled calls of a burst, and fails for any other error', async () => {
  const throttle = new ThrottledError('Rate exceeded');
  expect(await failingAfter(20, throttle)).toBe('not throttled');
  expect(await failingAfter(6, throttle)).toBe('throttled: 14 of 20 commands, 0 of 6 reads');
  await expect(failingAfter(6, new Error('denied'))).rejects.toThrow('denied');
});
