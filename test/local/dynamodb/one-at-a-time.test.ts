import { expect, test } from 'vitest';
import { serialRequestQueue } from '../../../lib/local/dynamodb/one-at-a-time.js';
import {
  InvocationKilledError,
  killInvocation,
  type LocalInvocation,
  runInInvocation,
} from '../../../lib/local/lambda/invocation.js';

const turn = () => new Promise((resolve) => setImmediate(resolve));

test('oneAtATime runs tasks in submission order, each after the previous one has finished', async () => {
  const line = serialRequestQueue();
  const trail: string[] = [];
  const task = (name: string, turns: number) => async () => {
    trail.push(`${name} begins`);
    for (let count = 0; count < turns; count++) await turn();
    trail.push(`${name} ends`);
    if (name === 'b') throw new Error('b failed');
    return name;
  };
  const results = await Promise.allSettled([line(task('a', 3)), line(task('b', 2)), line(task('c', 1))]);
  expect(trail).toEqual(['a begins', 'a ends', 'b begins', 'b ends', 'c begins', 'c ends']);
  expect(results.map(({ status }) => status)).toEqual(['fulfilled', 'rejected', 'fulfilled']);
});

test('oneAtATime does not run a task that was killed while it was queued', async () => {
  const line = serialRequestQueue();
  const invocation: LocalInvocation = { functionName: 'f', requestId: 'r', deadline: 0, onKill: () => {} };
  let sent = false;
  const first = line(turn);
  const second = runInInvocation(invocation, () =>
    line(async () => {
      sent = true;
    }),
  );
  killInvocation(invocation, 'crashed');
  expect(await second.catch((error: unknown) => error)).toBeInstanceOf(InvocationKilledError);
  await first;
  expect(sent).toBe(false);
});
