import { mkdtempSync, rmSync, utimesSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, beforeEach, describe, expect, it, vi } from 'vitest';
import {
  catchUpWithSystemTime,
  clockStartTimeOf,
  MAX_CLOCK_CATCH_UP_MS,
  persistClock,
} from '../../../lib/local/time/keep-time.js';
import { type AdjustableSpeedClock, adjustableSpeedClock } from '../../../lib/local/time/paced-clock.js';

const START = Date.UTC(2026, 0, 1);

let clock: AdjustableSpeedClock;
beforeEach(() => {
  vi.useFakeTimers({ now: START });
  clock = adjustableSpeedClock({
    onError: (error) => {
      throw error;
    },
  });
});
afterEach(() => {
  clock.stop();
  vi.useRealTimers();
});

const passed = () => clock.now() - START;

describe('a paced clock', () => {
  it('follows the system time by default', async () => {
    await vi.advanceTimersByTimeAsync(1_500);
    expect(passed()).toBe(1_500);
  });

  it('runs existing timers and sleeps at its new speed', async () => {
    const told: string[] = [];
    clock.at(START + 10_000, () => void told.push(`timer at ${passed()}`));
    void clock.sleep(20_000).then(() => told.push(`slept at ${passed()}`));
    clock.setSpeed(10);
    await vi.advanceTimersByTimeAsync(999);
    expect(told).toEqual([]);
    await vi.advanceTimersByTimeAsync(1_001);
    expect(told).toEqual(['timer at 10000', 'slept at 20000']);
  });

  it('skips ahead, and runs the timers that are due by then', async () => {
    const told: number[] = [];
    for (const ms of [5_000, 9_000]) clock.at(START + ms, () => void told.push(passed()));
    clock.skip(8_000);
    await vi.advanceTimersByTimeAsync(1_000);
    expect(told).toEqual([8_000, 9_000]);
  });

  it('pauses, and resumes from the same time', async () => {
    const told: number[] = [];
    clock.at(START + 5_000, () => void told.push(passed()));
    await vi.advanceTimersByTimeAsync(4_000);
    clock.setSpeed(0);
    await vi.advanceTimersByTimeAsync(3_600_000);
    expect([passed(), told]).toEqual([4_000, []]);
    clock.setSpeed(1);
    await vi.advanceTimersByTimeAsync(1_000);
    expect([passed(), told]).toEqual([5_000, [5_000]]);
  });

  it('runs due timers at once, even while paused', async () => {
    const told: number[] = [];
    clock.setSpeed(0);
    clock.at(clock.now(), () => void told.push(passed()));
    await vi.advanceTimersByTimeAsync(1);
    expect(told).toEqual([0]);
  });

  it('never goes backwards when the system time is set back', async () => {
    await vi.advanceTimersByTimeAsync(2_000);
    expect(passed()).toBe(2_000);
    vi.setSystemTime(START - 60_000);
    expect(passed()).toBe(2_000);
  });

  it('never calls a cancelled timer, whatever its speed', async () => {
    const told: number[] = [];
    const timer = clock.at(START + 1_000, () => void told.push(passed()));
    clock.setSpeed(5);
    timer.cancel();
    clock.setSpeed(10);
    await vi.advanceTimersByTimeAsync(5_000);
    expect(told).toEqual([]);
  });
});

describe('the persisted time', () => {
  let directory: string;
  beforeEach(() => {
    directory = mkdtempSync(join(tmpdir(), 'holdfast-time-'));
  });
  afterEach(() => rmSync(directory, { recursive: true, force: true }));

  it('restarts no earlier than any time that the clock showed, even after a kill', async () => {
    const keeper = persistClock(clock, directory);
    keeper.setSpeed(10);
    await vi.advanceTimersByTimeAsync(60_000);
    const shown = clock.now();
    expect(shown).toBe(START + 600_000);
    expect(clockStartTimeOf(directory)).toBeGreaterThanOrEqual(shown);
  });

  it('restarts up to a minute in the past, and after the last write', () => {
    const file = join(directory, 'ec2.json');
    writeFileSync(file, '');
    const behindAfter = (downMs: number) => {
      utimesSync(file, 0, new Date(START - downMs));
      return START - clockStartTimeOf(directory, MAX_CLOCK_CATCH_UP_MS);
    };
    expect([0, 10_000, 3_600_000].map(behindAfter)).toEqual([0, 8_000, 60_000]);
  });

  it('catches up with the system time, and runs the timers that become due', async () => {
    vi.useRealTimers();
    vi.useFakeTimers({ now: START + 5_000, toFake: ['Date'] });
    clock = adjustableSpeedClock({ onError: () => {}, startAt: START });
    let steps = 0;
    clock.at(START, async () => {
      for (; steps < 3; steps += 1) await clock.sleep(1_000);
    });
    await catchUpWithSystemTime(clock);
    expect([passed(), steps]).toEqual([5_000, 3]);
  });

  it('restarts exactly where the clock was stopped', async () => {
    const keeper = persistClock(clock, directory);
    keeper.setSpeed(10);
    await vi.advanceTimersByTimeAsync(60_000);
    keeper.close();
    expect(clockStartTimeOf(directory)).toBe(START + 600_000);
  });

  it('is the system time when the clock was only paused', async () => {
    const keeper = persistClock(clock, directory);
    keeper.setSpeed(0);
    await vi.advanceTimersByTimeAsync(60_000);
    keeper.close();
    expect(clockStartTimeOf(directory)).toBe(START + 60_000);
  });
});
