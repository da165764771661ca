import { Cron } from 'croner';
import fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import { maintenanceWindowState } from '../../../lib/app/window/maintenance.js';

const stateAt = (cron: string, until: string, now: number, timeZone = 'Europe/Berlin') =>
  maintenanceWindowState([{ cron, until, durationSeconds: 0, timeZone }], now);

const said = (cron: string, until: string, now: string): string => {
  const { open, changesAt } = stateAt(cron, until, Date.parse(`${now}Z`)) ?? {};
  return `${open ? 'open' : 'closed'} ${changesAt === undefined ? 'for good' : new Date(changesAt).toISOString().slice(0, 16)}`;
};

// Berlin's clocks go forward on 2026-03-29 at 01:00 UTC, and back on 2026-10-25 at 01:00 UTC.
describe('a window with Until', () => {
  it.each([
    [
      'ends a weekend at 07:00 after the spring change',
      '0 19 * * FRI',
      '0 7 * * MON',
      '2026-03-28T12:00',
      'open 2026-03-30T05:00',
    ],
    [
      'is closed from its end on',
      '0 19 * * FRI',
      '0 7 * * MON',
      '2026-03-30T05:00',
      'closed 2026-04-03T17:00',
    ],
    [
      'joins whole days, also one of 25 hours',
      '0 0 19-27 * *',
      '0 0 * * *',
      '2026-10-20T12:00',
      'open 2026-10-27T23:00',
    ],
    [
      'finds a start that is months ago',
      '0 0 1 3 *',
      '0 0 1 11 *',
      '2026-10-01T00:00',
      'open 2026-10-31T23:00',
    ],
    ['finds a start that is years ago', '0 0 29 2 *', '0 0 29 2 *', '2027-10-01T00:00', 'open for good'],
    [
      'ends after the gap if its end is skipped',
      '0 1 * * *',
      '*/30 2 * * *',
      '2026-03-29T00:30',
      'open 2026-03-29T01:00',
    ],
    [
      'stays closed if it lies within the gap',
      '0 2 * * *',
      '30 2 * * *',
      '2026-03-29T01:00',
      'closed 2026-03-30T00:00',
    ],
    [
      'stays closed if it starts in the gap and ends with it',
      '30 2 * * *',
      '0 3 * * *',
      '2026-03-29T01:00',
      'closed 2026-03-30T00:30',
    ],
    [
      'opens if it ends and starts again within the gap',
      '30 2 * * *',
      '15 2 * * *',
      '2026-03-29T01:00',
      'open 2026-03-30T00:15',
    ],
    [
      'ignores a repeated end after a start that comes once',
      '30 2 * * *',
      '15 2 * * *',
      '2026-10-25T00:45',
      'open 2026-10-26T01:15',
    ],
    [
      'ends twice if it starts twice',
      '*/40 2 * * *',
      '55 2 * * *',
      '2026-10-25T01:05',
      'open 2026-10-25T01:55',
    ],
    [
      'is always open if it starts each minute',
      '* * * * *',
      '0 3 * * *',
      '2026-05-01T00:00',
      'open for good',
    ],
  ])('%s', (_, cron, until, now, state) => {
    expect(said(cron, until, now)).toBe(state);
  });

  it('is open exactly if no end has come since the last start, as croner computes them', () => {
    const cron = fc
      .tuple(
        fc.constantFrom('0', '15', '*/20'),
        fc.constantFrom('0', '7', '19', '*/6'),
        fc.constantFrom('* * *', '* * MON', '* * MON-FRI', '1-10 * *'),
      )
      .map((fields) => fields.join(' '));
    const lastOf = (pattern: string, now: number): number =>
      new Cron(pattern, { utcOffset: 0 }).previousRuns(1, new Date(now + 1_000))[0]?.getTime() ?? 0;
    fc.assert(
      fc.property(cron, cron, fc.nat(60 * 24 * 12), (start, end, step) => {
        const now = Date.UTC(2026, 4, 1) + step * 300_000;
        expect(stateAt(start, end, now, 'UTC')?.open).toBe(lastOf(start, now) >= lastOf(end, now));
      }),
      { seed: 1, numRuns: 100 },
    );
  });
});
