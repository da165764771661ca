import { describe, expect, it } from 'vitest';
import { nextScaleInAt, resetScaleInTimers } from '../../../lib/core/scaling/scaled.js';

const sized = (size: number) => ({ size, since: 0, because: '' });
const counting = { ...sized(4), below: { since: 0, need: 1 }, less: { since: 0, need: 1 } };
const alarms = [{ name: 'busy', adds: true, overAt: 0 }];

describe('a size whose load was not read for a while', () => {
  it.each([
    ['its load was low', counting],
    ['the alarm that lifted it was over', { ...sized(6), alarms, lifted: { to: sized(6), load: sized(4) } }],
    ['the load under an alarm was low', { ...sized(4), lifted: { to: sized(4), load: counting } }],
  ])('stays, and no scale-in is due just because %s before', (_, scaled) => {
    expect(nextScaleInAt(scaled, 60)).toBe(60_000);
    expect(nextScaleInAt(resetScaleInTimers(scaled), 60)).toBeUndefined();
    expect(resetScaleInTimers(scaled).size).toBe(scaled.size);
  });
});
