import { expect, it } from 'vitest';
import { replayAgainstAutoscaler } from '../../../lib/core/scaling/play-load.js';

const STEP = {
  needs: Array.from({ length: 120 }, (_, minute) => (minute < 60 ? 10 : 20)),
  first: 12,
  scoreFrom: 0,
};
const grows = { decide: (minute: number) => (minute < 60 ? 12 : 20) };

it('bills an instance from its launch, and counts the minutes until it is in service as short', () => {
  expect(replayAgainstAutoscaler({ ...STEP, bootSeconds: 120 }, grows)).toMatchObject({
    instanceHours: 32,
    minutesShort: 2,
    launches: 8,
  });
  expect(replayAgainstAutoscaler({ ...STEP, bootSeconds: 90 }, grows).minutesShort).toBe(1.5);
  expect(replayAgainstAutoscaler({ ...STEP, bootSeconds: 0 }, grows).minutesShort).toBe(0);
});

it('counts nothing before scoreFrom', () => {
  expect(replayAgainstAutoscaler({ ...STEP, bootSeconds: 120, scoreFrom: 90 }, grows)).toMatchObject({
    instanceHours: 10,
    minutesShort: 0,
    launches: 0,
  });
});

it('removes booting instances first, and never counts an unknown minute as short', () => {
  const played = replayAgainstAutoscaler(
    { needs: [5, 5, undefined, 5], first: 5, bootSeconds: 180, scoreFrom: 0 },
    { decide: (minute) => [9, 6, 0, 0][minute] ?? 0 },
  );
  expect(played).toMatchObject({ serving: [5, 5, 0, 0], minutesShort: 1 });
});
