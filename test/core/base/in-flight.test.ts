import { expect, test } from 'vitest';
import { forEachConcurrently, splitIntoChunks } from '../../../lib/core/base/in-flight.js';

test('inFlight never exceeds its concurrency limit, and processes every item once', async () => {
  let now = 0;
  let most = 0;
  const done: number[] = [];
  await forEachConcurrently(3, [1, 2, 3, 4, 5, 6, 7, 8], async (item) => {
    now += 1;
    most = Math.max(most, now);
    await Promise.resolve();
    await Promise.resolve();
    done.push(item);
    now -= 1;
  });
  expect(most).toBe(3);
  expect(done.sort()).toEqual([1, 2, 3, 4, 5, 6, 7, 8]);
});

test('inFlight rejects with the first failure, after all running calls have finished', async () => {
  const ended: number[] = [];
  const all = forEachConcurrently(2, [1, 2, 3, 4], async (item) => {
    if (item === 1) throw new Error('first');
    await Promise.resolve();
    ended.push(item);
  });
  await expect(all).rejects.toThrow('first');
  expect(ended).toEqual([2, 3, 4]);
});

test('chunks keeps order and loses nothing', () => {
  expect(splitIntoChunks([1, 2, 3, 4, 5], 2)).toEqual([[1, 2], [3, 4], [5]]);
  expect(splitIntoChunks([], 2)).toEqual([]);
});
