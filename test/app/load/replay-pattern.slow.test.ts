import { describe, expect, it } from 'vitest';
import { batches, clockLoad, market, type Shape } from '../../../bench/scaling/clock-loads.js';
import { playOf } from '../../../bench/scaling/compare-systems.js';
import { generatedLoads, type Load } from '../../../bench/scaling/loads.js';
import { clairvoyant } from '../../../bench/scaling/rivals.js';
import { replayWithShort } from '../../../bench/scaling/systems.js';
import { plannedScaleOuts } from '../../../lib/core/scaling/pattern/next-growths.js';
import { replayAgainstAutoscaler } from '../../../lib/core/scaling/play-load.js';

const DAY = 1_440;
const BOOT_SECONDS = 600;

const loadOf = (shape: Shape, days: number): Load => clockLoad('load', shape, { seed: 77, jitter: 3, days });

/** Replays a load with `Short: 1%`. */
const replayed = (load: Load) => {
  const play = { ...playOf(load, BOOT_SECONDS), scoreFrom: 0 };
  const played = replayWithShort(play);
  const bound = replayAgainstAutoscaler(play, clairvoyant(play)).serving;
  const sum = (values: readonly number[], from: number, until: number): number =>
    values.slice(from * DAY, until * DAY).reduce((all, value) => all + value, 0);
  const missing = play.needs.map((need = 0, minute) => Math.ceil(need) - (played.serving[minute] ?? 0));
  return {
    ...played,
    /** The instances in service on these days, over those of the clairvoyant policy. */
    ratio: (from: number, until: number) => sum(played.serving, from, until) / sum(bound, from, until),
    short: (from: number, until: number) =>
      sum(
        missing.map((count) => Number(count > 0)),
        from,
        until,
      ),
    /** The minutes in which more than ten instances were missing, as after a step that nothing prepared for. */
    surprised: (from: number, until: number) =>
      sum(
        missing.map((count) => Number(count > 10)),
        from,
        until,
      ),
  };
};

describe('Short, with a load that has a pattern', () => {
  it('needs only slightly more instance hours than the clairvoyant policy for a daily pattern, within the allowed share', () => {
    const played = replayed(loadOf(batches, 12));
    expect(played.ratio(0, 1), 'before it knows the pattern').toBeGreaterThan(2);
    expect(played.ratio(5, 12)).toBeLessThan(1.15);
    expect(played.short(5, 12)).toBeLessThan(0.01 * 7 * DAY);
  });

  it('learns the weekend of a weekly pattern', () => {
    const played = replayed(loadOf(market, 21));
    expect(played.ratio(14, 21)).toBeLessThan(1.15);
    expect(played.short(7, 21)).toBeLessThan(0.01 * 14 * DAY);
    expect(played.surprised(14, 15), 'on Monday').toBe(0);
    expect(Math.max(...played.serving.slice(19 * DAY + 60, 21 * DAY)), 'at the weekend').toBeLessThan(20);
  });

  it('never scales in below what the latest load needs, even if a step lasts longer than usual', () => {
    const long: Shape = (moment) =>
      moment.day === 5 && moment.time > 380 && moment.time < 520 ? 4 : batches(moment);
    const { serving, needs } = replayed(loadOf(long, 6));
    const shrinks = serving.flatMap((size, minute) =>
      minute > 3 * DAY && size < (serving[minute - 1] ?? 0) ? minute : [],
    );
    expect(shrinks.length).toBeGreaterThan(100);
    expect(shrinks.filter((minute) => (serving[minute] ?? 0) < (needs[minute - 2] ?? 0))).toEqual([]);
  });

  it('releases the instances of a step that a holiday leaves out, and is ready on the next day', () => {
    const played = replayed(loadOf((moment) => (moment.day === 5 ? 1 : batches(moment)), 7));
    expect(played.ratio(5, 6)).toBeLessThan(1.5);
    expect(played.ratio(6, 7)).toBeLessThan(1.2);
    expect(played.surprised(5, 7)).toBeLessThan(3);
  });

  it('grows on time during a gap in the metric, does not scale in, and keeps the pattern afterwards', () => {
    const { name, minutes } = loadOf(batches, 8);
    const [from, until] = [5 * DAY + 200, 5 * DAY + 1_000];
    const played = replayed({
      name,
      minutes: minutes.map((load, at) => (at >= from && at < until ? undefined : load)),
    });
    const during = played.serving.slice(from + 5, until);
    expect(during[0]).toBeLessThan(30);
    expect(played.serving[5 * DAY + 377], 'at the step').toBeGreaterThan(60);
    expect(during).toEqual(during.toSorted((a, b) => a - b));
    expect(played.ratio(6, 8)).toBeLessThan(1.2);
    expect(played.surprised(6, 8)).toBeLessThan(5);
  });

  it.each([-60, 60])('misses one step when daylight saving time moves the load by %i minutes', (by) => {
    const moved: Shape = (moment) =>
      batches(moment.day < 5 ? moment : { ...moment, time: (moment.time - by + DAY) % DAY });
    const played = replayed(loadOf(moved, 9));
    expect(played.surprised(5, 9)).toBeLessThan(18);
    expect(played.ratio(7, 9)).toBeLessThan(1.2);
  });

  it('stops planning a pattern that has ended', () => {
    const played = replayed(loadOf((moment) => (moment.day >= 8 ? 1 : batches(moment)), 13));
    expect(played.ratio(8, 9)).toBeGreaterThan(1.2);
    expect(Math.max(...played.serving.slice(11 * DAY))).toBeLessThan(30);
    const growths = [...played.profiles.values()].flatMap((profile) => plannedScaleOuts(profile, 7 * DAY));
    expect(growths.filter(({ expected }) => expected > 30)).toEqual([]);
  });

  it('plans the starts of a load that is zero in between', () => {
    const played = replayed(loadOf((moment) => (batches(moment) > 2 ? 1 : 0), 5));
    expect(played.patternMinutes).toBeGreaterThan(2 * DAY);
  });

  it('uses no pattern for bursts at random times', () => {
    const bursts = generatedLoads().filter(({ name }) => name === 'bursts');
    expect(bursts.map((load) => replayed(load).patternMinutes)).toEqual([0]);
  });
});
