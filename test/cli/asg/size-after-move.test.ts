import { describe, expect, it } from 'vitest';
import { type AsgSizesDuringMove, sizeAfterMove } from '../../../lib/cli/asg/size-after-move.js';
import { NOW } from './translated.js';

const open = (limits: object) => ({
  Min: 0,
  Max: 10,
  Schedules: [{ Cron: '0 11 * * *', Duration: '2h', ...limits }],
});
const closed = (limits: object) => ({
  Min: 0,
  Max: 10,
  Schedules: [{ Cron: '0 5 * * *', Duration: '2h', ...limits }],
});

/** For a document with `Size: 2`. */
const sizeOf = (Scaling: object | undefined, instances: number, more: Partial<AsgSizesDuringMove> = {}) =>
  sizeAfterMove(
    JSON.parse(JSON.stringify({ Allocation: { Size: 2 }, Scaling })),
    { instances, desired: instances, isScheduled: false, isResumed: false, ...more },
    NOW,
  );

describe('sizeAfterMove', () => {
  it.each<[string, object | undefined, number, Partial<AsgSizesDuringMove>, number]>([
    ["the document's at night", open({ Max: 0 }), 0, {}, 2],
    ["the document's by day", open({ Min: 4 }), 4, {}, 2],
    ["the document's when fewer run than its schedules say", closed({ Max: 0 }), 1, {}, 2],
    [
      "the document's when only the Auto Scaling group has a schedule",
      undefined,
      0,
      { isScheduled: true },
      2,
    ],
    ["the document's when the window closed during the move", closed({ Min: 4 }), 4, { isResumed: true }, 2],
    ['the number of instances when no open window explains it', closed({ Min: 4 }), 4, {}, 4],
    ['the number of instances when more run than the window says', open({ Min: 4 }), 6, {}, 6],
    ['the number of instances without a schedule', { Min: 0, Max: 10 }, 1, {}, 1],
    ['the desired capacity when an instance ended on the way', undefined, 3, { desired: 4 }, 4],
  ])('is %s', (_, scaling, instances, more, size) => {
    expect(sizeOf(scaling, instances, more)).toBe(size);
  });

  it.each([
    [{ Min: 0, Max: 0 }, 'at most 0 instances, so 4 of 4 would be terminated'],
    [open({ Max: 3 }), 'at most 3 instances until 2026-11-25T13:00:00.000Z, so 1 of 4'],
  ])('refuses the limits %j', (scaling, says) => {
    expect(() => sizeOf(scaling, 4)).toThrow(says);
  });
});
