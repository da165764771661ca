import { expect, it } from 'vitest';
import { scaledEventText, sizesInEvents } from '../../../lib/core/scaling/size-changes.js';
import { MINUTE, NOON } from '../../support/planner/planner-samples.js';

const scaled = (minute: number, before: number, size: number) => ({
  event: 'group.scaled' as const,
  time: NOON + minute * MINUTE,
  reason: scaledEventText(before, { size, because: '410 messages in jobs, 100 an instance' }),
  facts: { sizes: { from: before, to: size } },
});

it('derives the sizes from scaling events, including the size before the first one', () => {
  const events = [
    scaled(-5, 9, 2),
    { event: 'group.converged' as const, time: NOON, reason: 'from 7 to 8: no' },
    scaled(3, 2, 5),
  ];
  expect(sizesInEvents(events, NOON, 5)).toEqual([
    { at: NOON, size: 2 },
    { at: NOON + 3 * MINUTE, size: 5 },
  ]);
  expect(sizesInEvents(events, NOON + 4 * MINUTE, 5)).toEqual([{ at: NOON + 4 * MINUTE, size: 5 }]);
});
