import { describe, expect, it } from 'vitest';
import { createCallPacer } from '../../../lib/app/health/call-pacer.js';
import { ThrottledError } from '../../../lib/core/base/errors.js';
import { virtualClock } from '../../../lib/local/time/clock.js';

/** Makes `count` calls to a service with a burst of two seconds, and without the SDK's retries. */
const play = async (count: number, perSecond: number, broken?: number) => {
  const clock = virtualClock(0);
  const paced = createCallPacer(clock, { pauseMs: 1_000, retryUntil: 35_000, until: 35_000 });
  const served: number[] = [];
  let [tokens, filledAt, throttled] = [2 * perSecond, 0, 0];
  const call = async (index: number) => {
    if (index === broken) throw new TypeError('broken');
    tokens = Math.min(2 * perSecond, tokens + ((clock.now() - filledAt) * perSecond) / 1000);
    filledAt = clock.now();
    if (tokens < 1) {
      throttled += 1;
      throw new ThrottledError('Rate exceeded');
    }
    tokens -= 1;
    served.push(index);
  };
  const ended = clock.run(async () => {
    const results = await Promise.allSettled(Array.from({ length: count }, (_, n) => paced(() => call(n))));
    const errors = new Set(results.flatMap((it) => (it.status === 'rejected' ? String(it.reason) : [])));
    return { seconds: clock.now() / 1000, errors: [...errors], served, throttled };
  });
  await clock.advance(120_000);
  return ended;
};

describe('createCallPacer', () => {
  it('does not wait while nothing is throttled, and leaves another error to its caller', async () => {
    expect(await play(200, 1_000, 7)).toMatchObject({
      seconds: 0,
      errors: ['TypeError: broken'],
      served: { length: 199 },
    });
  });

  it.each([
    [3, 22],
    [5, 12],
    [20, 2],
  ])('makes 70 calls at %i a second in %i seconds', async (rate, seconds) => {
    expect(await play(70, rate)).toMatchObject({ seconds, errors: [] });
  });

  it("serves the first calls if time runs out, and gives the others AWS's error", async () => {
    const { served, errors, seconds } = await play(200, 1);
    expect([served.length, seconds, errors]).toEqual([37, 35, ['Throttled: Rate exceeded']]);
    expect(served).toEqual(expect.arrayContaining([...Array(30).keys()]));
  });

  it('gives up on an operation that is always throttled', async () => {
    expect(await play(200, 0)).toMatchObject({ seconds: 15, throttled: 14 });
  });
});
