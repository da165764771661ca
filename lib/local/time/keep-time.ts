import { existsSync, mkdirSync, readdirSync, statSync } from 'node:fs';
import { join } from 'node:path';
import { setTimeout as pause } from 'node:timers/promises';
import type { Instant } from '../../core/base/ids.js';
import { readStateFile, writeAtomically } from '../disk/whole-file.js';
import type { AdjustableSpeedClock } from './paced-clock.js';

/** Persists a clock that is ahead of the system's, so that a restart never precedes stored timestamps. */
export interface ClockPersister {
  setSpeed(speed: number): void;
  /** Persists the clock's current time. */
  close(): void;
}

/** How far ahead of the current time the persisted clock value is set, in real time, and how often it is written again. */
const AHEAD_MS = 10_000;
const EVERY_MS = 4_000;

const fileIn = (directory: string): string => join(directory, 'clock.json');

/** The most downtime that a restart simulates. Modelled boots and commands finish within it. */
export const MAX_CLOCK_CATCH_UP_MS = 60_000;
const CATCH_UP_STEP_MS = 250;
/** The coarsest resolution of a file's time, which is FAT's. */
const FILE_TIME_MS = 2_000;

/** Returns the start time of a folder's clock: up to `behindMs` ago, and never before a time that the folder records. */
export function clockStartTimeOf(directory: string, behindMs = 0): Instant {
  const file = fileIn(directory);
  const { until } = Object(existsSync(file) ? readStateFile(file) : undefined);
  const written = (behindMs === 0 ? [] : readdirSync(directory)).map(
    (name) =>
      Math.ceil(statSync(join(directory, name), { throwIfNoEntry: false })?.mtimeMs ?? 0) + FILE_TIME_MS,
  );
  const now = Date.now();
  return Math.max(Math.min(now, Math.max(now - behindMs, ...written)), typeof until === 'number' ? until : 0);
}

/**
 * Fast-forwards a clock to the machine's time. On AWS, instances finish their boots and commands while the control plane is down. Without
 * this, the first pass after a restart would find them unfinished and past their deadlines.
 */
export async function catchUpWithSystemTime(clock: AdjustableSpeedClock): Promise<void> {
  for (let behind = Date.now() - clock.now(); behind > 0; behind = Date.now() - clock.now()) {
    clock.skip(Math.min(behind, CATCH_UP_STEP_MS));
    await pause(1);
  }
}

/**
 * Keeps writing a time slightly ahead of the local cloud's clock to disk, so that the clock never goes backwards after a kill and
 * restart. It writes nothing unless the clock is ahead of the system's.
 */
export function persistClock(clock: AdjustableSpeedClock, directory: string): ClockPersister {
  const write = (until: Instant) => {
    mkdirSync(directory, { recursive: true });
    writeAtomically(fileIn(directory), JSON.stringify({ until }));
  };
  const reserve = (speed: number) => {
    const until = clock.now() + AHEAD_MS * speed;
    if (until > Date.now() + AHEAD_MS) write(until);
  };
  const timer = setInterval(() => reserve(clock.speed), EVERY_MS);
  timer.unref();
  reserve(clock.speed);
  return {
    setSpeed: (speed) => {
      reserve(speed);
      clock.setSpeed(speed);
    },
    close: () => {
      clearInterval(timer);
      if (clock.now() > Date.now()) write(clock.now());
    },
  };
}
