import { afterEach, describe, expect, it } from 'vitest';
import { awsLinks } from '../../../lib/console/page/format/aws-links.js';
import {
  dateAndTimeText,
  displayTimeZoneName,
  timeAgoText,
  timeOrDateText,
  timeUntilText,
  twoUnitDurationText,
} from '../../../lib/console/page/format/time.js';
import { defaultHistorySpan, positionMarks } from '../../../lib/console/page/format/time-span.js';
import { showsUtc, toggleUtcDisplay } from '../../../lib/console/page/state/zone.js';
import type { HistoryMark } from '../../../lib/console/protocol.js';

describe('times', () => {
  it.each([
    [999, '0 s'],
    [59_999, '59 s'],
    [60_000, '1 m'],
    [200_000, '3 m 20 s'],
    [3_600_000, '1 h'],
    [90_000_000, '1 d 1 h'],
  ])('formats %i ms as %s', (ms, text) => expect(twoUnitDurationText(ms)).toBe(text));

  it('formats past and future times in a single unit', () => {
    expect([timeAgoText(0, 1_999), timeAgoText(0, 61_000), timeAgoText(5_000, 0)]).toEqual([
      'now',
      '1 m ago',
      'now',
    ]);
    expect([timeUntilText(1_500, 0), timeUntilText(61_000, 0), timeUntilText(0, 1)]).toEqual([
      'in 2 s',
      'in 2 m',
      'due',
    ]);
    expect([62, 120, 3 * 1_440 + 41].map((minutes) => timeUntilText(minutes * 60_000, 0))).toEqual([
      'in 1 h 2 m',
      'in 2 h',
      'in 3 d 1 h',
    ]);
  });
});

describe('the display time zone', () => {
  const zone = process.env.TZ;
  afterEach(() => {
    if (zone === undefined) delete process.env.TZ;
    else process.env.TZ = zone;
    showsUtc.value = false;
  });

  it("is the reader's, or UTC when that is asked for", () => {
    process.env.TZ = 'Asia/Kolkata';
    const time = Date.UTC(2026, 2, 1, 20, 3, 22);
    expect([dateAndTimeText(time), displayTimeZoneName(time)]).toEqual(['2026-03-02 01:33:22', 'GMT+5:30']);
    toggleUtcDisplay();
    expect([dateAndTimeText(time), displayTimeZoneName(time)]).toEqual(['2026-03-01 20:03:22', 'UTC']);
    expect([timeOrDateText(time, time), timeOrDateText(time, time + 86_400_000)]).toEqual([
      '20:03:22',
      '2026-03-01 20:03:22',
    ]);
  });
});

describe("the links to AWS's console", () => {
  it.each([
    ['eu-west-1a', 'https://eu-west-1.console.aws.amazon.com/'],
    ['us-west-2-lax-1a', 'https://us-west-2.console.aws.amazon.com/'],
    ['cn-north-1b', 'https://cn-north-1.console.amazonaws.cn/'],
    ['us-gov-west-1a', 'https://us-gov-west-1.console.amazonaws-us-gov.com/'],
  ])('lead from an instance in %s to %s', (zone, begin) => {
    const links = awsLinks({ bucket: 'healthy', reason: '', instance: 'i-1', zone });
    expect(links?.instance.startsWith(`${begin}ec2/home?region=`)).toBe(true);
    expect(links?.instance.endsWith('#InstanceDetails:instanceId=i-1')).toBe(true);
    expect(links?.shell.startsWith(`${begin}systems-manager/session-manager/i-1?region=`)).toBe(true);
  });

  it('are omitted when the ID is not an instance or the region is unknown', () => {
    expect(awsLinks({ bucket: 'missing', reason: '', zone: 'eu-west-1a' })).toBeUndefined();
    expect(awsLinks({ bucket: 'unknown', reason: '', instance: 'i-1' })).toBeUndefined();
  });
});

describe('the timeline', () => {
  const mark = (kind: HistoryMark['kind'], time: number, more: Partial<HistoryMark> = {}): HistoryMark => ({
    kind,
    time,
    text: '',
    ...more,
  });

  it('positions the marks that overlap its range, and ends a running rollout at the present', () => {
    const marks = [
      mark('commit', 0),
      mark('rollout', 0, { until: 600 }),
      mark('rollout', 750),
      mark('failure', 900),
    ];
    expect(positionMarks(marks, 1_000, 500).map(({ left, width }) => [left, width])).toEqual([
      [0, 0.2],
      [0.5, 0.5],
      [0.8, 0],
    ]);
  });

  it('extends its range to include the last commit', () => {
    const hour = 3_600_000;
    expect(defaultHistorySpan([mark('commit', 99 * hour), mark('failure', 99.9 * hour)], 99.5 * hour)).toBe(
      hour,
    );
    expect(defaultHistorySpan([mark('commit', 95 * hour)], 99 * hour)).toBe(24 * hour);
    expect(defaultHistorySpan([], 99 * hour)).toBe(30 * 24 * hour);
  });
});
