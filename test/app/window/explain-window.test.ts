import { expect, it } from 'vitest';
import { explainMaintenanceWindow } from '../../../lib/app/window/explain-window.js';

const window = (cron: string, timeZone: string, hours = 2) => ({
  cron,
  durationSeconds: hours * 3600,
  timeZone,
});
const at = (text: string): number => Date.parse(text);

it.each([
  [
    '2026-07-01T12:00Z',
    'opens next 2026-07-02 02:00 Europe/London (01:00 UTC)',
    window('0 2 * * *', 'Europe/London'),
  ],
  ['2026-12-01T12:00Z', 'opens next 2026-12-02 02:00 UTC', window('0 2 * * *', 'Europe/London')],
  [
    '2026-12-01T12:00Z',
    'opens next 2026-12-02 02:00 Asia/Tokyo (2026-12-01 17:00 UTC)',
    window('0 2 * * *', 'Asia/Tokyo'),
  ],
  [
    '2026-07-01T01:30Z',
    'is open until 2026-07-01 04:00 Europe/London (03:00 UTC)',
    window('0 2 * * *', 'Europe/London'),
  ],
  ['2026-07-01T01:30Z', 'is always open', window('0 2 * * *', 'UTC', 24)],
  ['2026-07-01T01:30Z', 'does not open within a year', window('0 0 30 2 *', 'UTC')],
])('at %s the window %s', (now, says, declared) => {
  expect(explainMaintenanceWindow([declared], at(now))).toBe(`Maintenance window ${says}`);
});

it('names the time zone of the window that opens first', () => {
  const both = [window('0 2 * * *', 'Asia/Tokyo'), window('0 14 * * *', 'Europe/Berlin')];
  expect(explainMaintenanceWindow(both, at('2026-07-01T11:00Z'))).toBe(
    'Maintenance window opens next 2026-07-01 14:00 Europe/Berlin (12:00 UTC)',
  );
});

it('says nothing without windows', () => {
  expect(explainMaintenanceWindow([], 0)).toBeUndefined();
});
