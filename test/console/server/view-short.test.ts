import { expect, it } from 'vitest';
import { forecastLines } from '../../../lib/cli/render/short.js';
import { toGroupDetail } from '../../../lib/console/view-group.js';
import { groupView } from '../../cli/views.js';

const NEW = { Allowed: 1, Minutes: 0, MinutesShort: 0 };
const At = '2026-11-22T12:00:00.000Z';
const LEARNING = {
  ...NEW,
  Minutes: 600,
  MinutesShort: 5,
  BootSeconds: 95,
  Forecast: { At, Instances: 7.2, Reserve: 1.8, Cautious: true },
} as const;
const group = (Short: typeof NEW) => groupView({ Scaling: { Min: 1, Max: 9, Short } });

it('passes the forecast and the under-provisioned minutes on to the page', () => {
  expect(toGroupDetail(group(LEARNING), []).scaling?.short).toEqual({
    allowedPercent: 1,
    minutes: 600,
    minutesShort: 5,
    bootMs: 95_000,
    forecast: { at: Date.parse(At), instances: 7.2, reserve: 1.8, isCautious: true },
  });
  expect(toGroupDetail(group(NEW), []).scaling?.short).toEqual({
    allowedPercent: 1,
    minutes: 0,
    minutesShort: 0,
  });
});

it('has the same facts in group describe', () => {
  expect(forecastLines(group(LEARNING))).toEqual([
    '  forecast 7.2 instances and 1.8 in reserve at 2026-11-22 12:00:00 UTC, for a boot time of 1m35s',
    '  cautious: less than a day of load is known, so the reserve is larger',
    '  short in 5 of 600 minutes (0.83%); 1% is allowed',
  ]);
  expect(forecastLines(group(NEW))).toEqual([
    '  no forecast: the load is unknown',
    '  may be short in 1% of minutes; none has been counted yet',
  ]);
});
