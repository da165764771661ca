import { seededRandom } from '../../../lib/local/seeded-random.js';
import { dice } from '../generators/dice.js';

/**
 * A `broken` change never becomes healthy, and `OnFailure` rolls it back. `revert` commits the last good file during an alarm, and
 * `plain revert` without one. `rollback` is the command, or the stack's rollback if a stack has just made the release.
 */
const WEIGHTS = {
  release: 5,
  refresh: 2,
  restart: 1,
  'broken release': 2,
  'broken refresh': 1,
  'broken restart': 1,
  rollback: 5,
  revert: 4,
  'plain revert': 2,
  scale: 4,
  'short failure': 2,
  termination: 1,
  wait: 3,
  settle: 2,
};

export type Step = keyof typeof WEIGHTS;

/** A step that does not apply when its turn comes is skipped. */
export interface Story {
  readonly by: 'file' | 'stack';
  readonly pets?: boolean;
  /** The pets are replaced without waiting for a snapshot. */
  readonly declinesSnapshots?: boolean;
  /** The file names its image by an ID, and not by an alias. */
  readonly pinned?: boolean;
  /** A rollout launches each successor before it terminates a member. */
  readonly surges?: boolean;
  readonly steps: readonly Step[];
}

export const randomStory = (seed: number): Story => {
  const luck = dice(seededRandom(seed));
  const step = (): readonly Step[] => {
    const next = luck.weighted(WEIGHTS);
    const isRelease = ['release', 'refresh', 'restart', 'plain revert'].includes(next);
    return isRelease && luck.chance(0.6) ? [next, 'settle'] : [next];
  };
  return {
    by: luck.one(['file', 'file', 'stack']),
    pets: luck.chance(0.25),
    pinned: luck.chance(0.3),
    steps: ['release', 'settle', ...Array.from({ length: 10 }, step).flat()],
    surges: luck.chance(0.4),
  };
};

export const STORIES = {
  'growth during a rollback': { by: 'file', steps: ['release', 'settle', 'rollback', 'scale'] },
  'a broken fix interrupts a rollback': {
    by: 'file',
    steps: ['release', 'settle', 'rollback', 'broken release'],
  },
  "a broken fix interrupts a rollback's surge canary": {
    by: 'file',
    surges: true,
    steps: ['release', 'settle', 'rollback', 'broken release'],
  },
  "a restart interrupts the surge canary of a stack's rollback": {
    by: 'stack',
    surges: true,
    steps: ['release', 'settle', 'revert', 'settle', 'rollback', 'restart', 'rollback'],
  },
  "a broken fix interrupts the surge canary of a stack's rollback": {
    by: 'stack',
    surges: true,
    steps: ['release', 'settle', 'revert', 'settle', 'rollback', 'broken release'],
  },
  'a fix interrupts the rollback of a refresh': {
    by: 'file',
    steps: ['refresh', 'settle', 'rollback', 'broken release'],
  },
  'a restart follows a rollback': {
    by: 'file',
    steps: ['release', 'rollback', 'settle', 'restart', 'settle', 'rollback'],
  },
  'a stale job passes the alarm': {
    by: 'file',
    pinned: true,
    steps: ['release', 'settle', 'plain revert', 'settle', 'revert', 'settle', 'revert'],
  },
  'a stack rolls back its revert': {
    by: 'stack',
    steps: ['release', 'settle', 'revert', 'settle', 'rollback', 'settle', 'revert'],
  },
  'the refresh of pets fails': {
    by: 'file',
    pets: true,
    steps: ['broken refresh', 'broken restart', 'refresh', 'rollback'],
  },
  'a revert lowers Max': { by: 'file', steps: ['release', 'scale', 'scale', 'settle', 'revert'] },
  'a rollback lowers Max': { by: 'file', steps: ['release', 'scale', 'scale', 'settle', 'rollback'] },
  "a stack's rollback lowers Max": {
    by: 'stack',
    steps: ['release', 'scale', 'scale', 'settle', 'rollback'],
  },
} as const satisfies Record<string, Story>;

export type StoryName = keyof typeof STORIES;
