import { describe, expect, it } from 'vitest';
import { sizeLimitsInForce } from '../../../lib/app/window/limits-in-force.js';

const HOUR = 3600;
const workday = { cron: '0 7 * * MON-FRI', durationSeconds: 12 * HOUR, timeZone: 'Europe/Berlin', min: 6 };
const night = { cron: '0 22 * * *', durationSeconds: 8 * HOUR, timeZone: 'Europe/Berlin', max: 0 };
const scaling = { min: 2, max: 20, schedules: [workday, night] };

const at = (text: string) => {
  const { min, max, changesAt } = sizeLimitsInForce(scaling, Date.parse(text)) ?? { min: -1, max: -1 };
  return `${min} to ${max} until ${changesAt === undefined ? 'ever' : new Date(changesAt).toISOString().slice(0, 16)}`;
};

describe('sizeLimitsInForce', () => {
  it('is undefined for a group without Scaling', () => {
    expect(sizeLimitsInForce(undefined, 0)).toBeUndefined();
    expect(sizeLimitsInForce({ min: 1, max: 2, schedules: [] }, 0)).toEqual({ min: 1, max: 2 });
  });

  it('follows the schedules, and says when they change next', () => {
    expect(at('2026-06-01T04:59:00Z')).toBe('2 to 20 until 2026-06-01T05:00');
    expect(at('2026-06-01T05:00:00Z')).toBe('6 to 20 until 2026-06-01T17:00');
    expect(at('2026-06-01T17:00:00Z')).toBe('2 to 20 until 2026-06-01T20:00');
    expect(at('2026-06-01T20:00:00Z')).toBe('0 to 0 until 2026-06-02T04:00');
  });

  it('opens at the same wall-clock hour before and after a clock change', () => {
    expect(at('2026-03-27T05:59:00Z')).toBe('2 to 20 until 2026-03-27T06:00');
    expect(at('2026-03-30T04:59:00Z')).toBe('2 to 20 until 2026-03-30T05:00');
    expect(at('2026-10-23T04:59:00Z')).toBe('2 to 20 until 2026-10-23T05:00');
    expect(at('2026-10-26T05:59:00Z')).toBe('2 to 20 until 2026-10-26T06:00');
  });
});
