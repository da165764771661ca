import type { ScheduledUpdateGroupAction } from '@aws-sdk/client-auto-scaling';
import fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import { sizeLimitsInForce } from '../../../lib/app/window/limits-in-force.js';
import { clampToSizeLimits } from '../../../lib/core/scaling/size-limits.js';
import { declaredSize } from '../../../lib/core/spec/group-spec.js';
import { isThorough, thoroughly } from '../../support/thorough.js';
import { cpu, NOW, translate } from './translated.js';

const HOUR = 3_600_000;

describe('schedulesOf', () => {
  const action = (name: string, more: ScheduledUpdateGroupAction): ScheduledUpdateGroupAction => ({
    ScheduledActionName: name,
    ...more,
  });

  it.each<[string, readonly ScheduledUpdateGroupAction[], object, number]>([
    [
      'the limits of the night as the rule, and the day as a window',
      [
        action('day', { Recurrence: '0 7 * * 1-5', MinSize: 6, DesiredCapacity: 6 }),
        action('night', { Recurrence: '30 19 * * 1-5', MinSize: 2, DesiredCapacity: 2 }),
      ],
      { Min: 2, Max: 10, Schedules: [{ Cron: '0 7 * * MON-FRI', Duration: '12h30m', Min: 6 }] },
      2,
    ],
    [
      'a group that is off at night and over the weekend',
      [
        action('on', { Recurrence: '0 6 * * MON-FRI', MinSize: 2, MaxSize: 10, DesiredCapacity: 4 }),
        action('off', { Recurrence: '0 23 * * MON-FRI', MinSize: 0, MaxSize: 0, DesiredCapacity: 0 }),
      ],
      {
        Min: 2,
        Max: 10,
        Schedules: [
          { Cron: '0 23 * * MON-THU', Duration: '7h', Min: 0, Max: 0 },
          { Cron: '0 23 * * FRI', Duration: '55h', Min: 0, Max: 0 },
        ],
      },
      4,
    ],
    [
      'three sizes of a day, each until the next',
      [
        action('a', { Recurrence: '0 8 * * *', DesiredCapacity: 5 }),
        action('b', { Recurrence: '0 12 * * *', DesiredCapacity: 8 }),
        action('c', { Recurrence: '0 14 * * *', DesiredCapacity: 2 }),
      ],
      {
        Min: 2,
        Max: 10,
        Schedules: [
          { Cron: '0 8 * * *', Duration: '4h', Min: 5 },
          { Cron: '0 12 * * *', Duration: '2h', Min: 8 },
        ],
      },
      2,
    ],
  ])('translates %s', (_, schedules, scaling, size) => {
    // At 06:00 on a Wednesday, with the size of that hour.
    const today = { DesiredCapacity: size };
    const { properties, left } = translate(today, { schedules }, NOW - 6 * HOUR);
    expect(properties).toMatchObject({ Allocation: { Size: size } });
    expect(properties.Scaling).toEqual(scaling);
    expect(left).toEqual([]);
  });

  it('applies a scheduled desired capacity briefly, then scales on load within the limits', () => {
    const schedules = [
      action('day', { Recurrence: '0 7 * * *', MinSize: 4, DesiredCapacity: 6 }),
      action('night', { Recurrence: '0 17 * * *', MinSize: 2 }),
    ];
    const { properties, said } = translate(
      { MinSize: 4, DesiredCapacity: 5 },
      { schedules, policies: [cpu(50)] },
    );
    expect(properties).toMatchObject({
      Allocation: { Size: 5 },
      Scaling: {
        Min: 2,
        Schedules: [
          { Cron: '0 7 * * *', Duration: '15m', Min: 6 },
          { Cron: '15 7 * * *', Duration: '9h45m', Min: 4 },
        ],
      },
    });
    expect(said).toMatch(/^DesiredCapacity of day: it is the Min for 15m[^\n]*$/);
  });

  const on = action('on', { Recurrence: '0 7 * * 1-5', MinSize: 1, MaxSize: 6, DesiredCapacity: 6 });
  const off = action('off', { Recurrence: '0 18 * * 1-5', MinSize: 0, MaxSize: 0, DesiredCapacity: 0 });
  const BY_DAY = { MinSize: 1, MaxSize: 6, DesiredCapacity: 6 };
  const NIGHTS = [
    { Cron: '0 18 * * MON-THU', Duration: '13h', Max: 0 },
    { Cron: '0 18 * * FRI', Duration: '61h', Max: 0 },
  ];
  const inDays = (days: number) => new Date(NOW + days * 24 * HOUR);

  it('follows the CPU by day and is off at night', () => {
    const schedules = [{ ...on, DesiredCapacity: 1 }, off];
    const { properties, left } = translate(BY_DAY, { schedules, policies: [cpu(50)] });
    expect(properties.Scaling).toEqual({ Min: 1, Max: 6, Track: [{ CPU: 50 }], Schedules: NIGHTS });
    expect(left).toEqual([]);
  });

  it.each([
    ['Etc/UTC', '0 7 * * 1-5'],
    ['Asia/Tokyo', '0 16 * * 1-5'],
    ['Pacific/Honolulu', '0 21 * * 0-4'],
  ])('combines an action in %s with one in UTC', (TimeZone, Recurrence) => {
    const { properties, left } = translate(BY_DAY, { schedules: [off, { ...on, TimeZone, Recurrence }] });
    expect(properties).toMatchObject({ Allocation: { Size: 6 }, Scaling: { Max: 6, Schedules: NIGHTS } });
    expect(left).toEqual([]);
  });

  it('explains how daylight saving time affects a converted action and an overnight window', () => {
    const berlin = { ...on, TimeZone: 'Europe/Berlin' };
    const { said } = translate(BY_DAY, { schedules: [berlin, off] });
    expect(said).toContain('scheduled action off: its time zone is UTC, that of the schedules Europe/Berlin');
    expect(said).toContain('time zone Europe/Berlin: a Duration is elapsed time');
  });

  it.each<[string, readonly ScheduledUpdateGroupAction[], string]>([
    ['has no counterpart', [off], 'they always set the same sizes'],
    ['begins next summer', [{ ...off, StartTime: inDays(200) }], 'it does not fire before 2027-06-13'],
    [
      'has a counterpart that ends',
      [{ ...on, EndTime: inDays(30) }, off],
      'would shrink the group without on',
    ],
    [
      'has a counterpart that is not weekly',
      [
        { ...on, Recurrence: '0 7 1-28 * *' },
        action('noon', { Recurrence: '0 17 * * *', MaxSize: 2, DesiredCapacity: 2 }),
        off,
      ],
      'would shrink the group without on',
    ],
  ])('keeps the group running when its shutdown %s', (_, schedules, says) => {
    const { properties, said } = translate(BY_DAY, { schedules });
    expect(properties).toMatchObject({ Allocation: { Size: 6 } });
    expect(properties.Scaling).toEqual({ Min: 1, Max: 6 });
    expect(said).toContain(says);
  });

  it('keeps the daytime sizes when the group is imported at night', () => {
    const schedules = [{ ...on, EndTime: inDays(30) }, off];
    const { properties } = translate(
      { MinSize: 0, MaxSize: 0, DesiredCapacity: 0 },
      { schedules },
      NOW + 10 * HOUR,
    );
    expect(properties).toMatchObject({ Allocation: { Size: 6 }, Scaling: { Min: 1, Max: 6 } });
  });

  it('leaves out actions that are suspended', () => {
    const SuspendedProcesses = [{ ProcessName: 'ScheduledActions' }];
    const { properties, said } = translate({ ...BY_DAY, SuspendedProcesses }, { schedules: [on, off] });
    expect(properties.Scaling).toEqual({ Min: 1, Max: 6 });
    expect(said).toContain('scheduled action on, off: it is not in force');
  });

  it('says when the sizes of the coming week differ', () => {
    const sale = action('sale', { StartTime: inDays(1), MaxSize: 9, DesiredCapacity: 9 });
    expect(
      translate({ ...BY_DAY, DesiredCapacity: 4 }, { schedules: [on, off, sale] }).said.split('\n'),
    ).toEqual([
      'scheduled action sale: it happens once, at 2026-11-26T12:00:00.000Z; use `holdfast group scale --for` then',
      'sizes in the coming week: 9 there, 6 here: Thu 26 Nov 12:00 to Thu 26 Nov 18:00 UTC',
      'sizes in the coming week: 4 there, 6 here: Wed 25 Nov 12:00 to Wed 25 Nov 18:00 UTC',
    ]);
  });

  it('omits scheduled actions that do not repeat weekly', () => {
    const schedules = [
      action('first', { Recurrence: '0 7 15 * *', MinSize: 4 }),
      action('sale', { StartTime: new Date(Date.UTC(2027, 0, 2)), MinSize: 9 }),
      action('ends', { Recurrence: '0 7 * * *', EndTime: new Date(Date.UTC(2027, 0, 2)), MinSize: 2 }),
    ];
    const { properties, said } = translate({}, { schedules });
    expect(properties.Scaling).toEqual({ Min: 2, Max: 10 });
    expect(said).toContain('scheduled action first: "0 7 15 * *" does not repeat weekly');
    expect(said).toContain('scheduled action sale: it happens once, at 2027-01-02T00:00:00.000Z');
    expect(said).toContain('scheduled action ends: it ends at 2027-01-02T00:00:00.000Z');
  });

  it.runIf(isThorough)(
    'never schedules fewer instances than the weekly actions, and reports a week that differs',
    () => {
      const anyAction = fc.record({
        hour: fc.integer({ min: 0, max: 23 }),
        days: fc.subarray([0, 1, 2, 3, 4, 5, 6], { minLength: 1 }),
        zone: fc.constantFrom(['UTC', 0] as const, ['Etc/UTC', 0] as const, ['Asia/Tokyo', 9] as const),
        size: fc.constantFrom(0, 2, 3, 7),
        isEnding: fc.constantFrom(false, false, false, true),
      });
      fc.assert(
        fc.property(fc.array(anyAction, { minLength: 1, maxLength: 4 }), (actions) => {
          const schedules = actions.map(({ hour, days, zone, size, isEnding }, index) =>
            action(`a${index}`, {
              ...{ Recurrence: `0 ${hour} * * ${days.join()}`, TimeZone: zone[0] },
              ...{
                MinSize: size,
                MaxSize: size,
                DesiredCapacity: size,
                EndTime: isEnding ? inDays(90) : undefined,
              },
            }),
          );
          const { spec, said } = translate({}, { schedules });
          let [there, differs, isSettled] = [3, false, false];
          for (let at = NOW; at < NOW + 168 * HOUR; at += HOUR) {
            for (const { hour, days, zone, size } of actions) {
              const local = new Date(at + zone[1] * HOUR);
              if (at === NOW || local.getUTCHours() !== hour || !days.includes(local.getUTCDay())) continue;
              [there, isSettled] = [size, true];
            }
            const declared = declaredSize(spec.allocation);
            const here = clampToSizeLimits(
              declared,
              sizeLimitsInForce(spec.scaling, at) ?? { min: 0, max: declared },
            );
            if (isSettled) expect(here, new Date(at).toISOString()).toBeGreaterThanOrEqual(there);
            differs ||= here !== there;
          }
          expect(said.includes('sizes in the coming week')).toBe(differs);
          expect(spec.scaling?.max).not.toBe(0);
        }),
        { seed: 31, numRuns: thoroughly(250, 40) },
      );
    },
  );
});
