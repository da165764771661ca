import { seededRandom } from '../../../lib/local/seeded-random.js';
import { dice } from '../generators/dice.js';

const RELEASES = {
  'a release works': 2,
  'a release migrates': 4,
  'a script fails': 2,
  'an image is broken': 2,
};
const INCIDENTS = {
  'an instance is terminated': 3,
  'a host fails': 3,
  'software dies': 1,
  'a node is cut off': 1,
  'commands are lost': 2,
  'a function dies': 1,
  'a user replaces an instance': 1,
  'a user resumes': 2,
  'a user stops the rollout': 1,
  'a user freezes': 1,
};

export type Release = keyof typeof RELEASES;
export type Incident = keyof typeof INCIDENTS;

/** Pets get releases, among incidents. No step is an exception of the rule, such as a rollback. */
export interface NewerDataStory {
  readonly seed: number;
  readonly pets: readonly string[];
  /** Each step follows the one before it after so many seconds. An incident concerns the pet that was launched last. */
  readonly steps: readonly (readonly [seconds: number, step: Release | Incident])[];
}

export const storyOf = (seed: number): NewerDataStory => {
  const luck = dice(seededRandom(seed));
  const later = () =>
    [luck.from(5, 240), luck.chance(0.25) ? luck.weighted(RELEASES) : luck.weighted(INCIDENTS)] as const;
  return {
    seed,
    pets: ['a', 'b'].slice(0, luck.from(1, 2)),
    steps: [[0, luck.weighted(RELEASES)], ...Array.from({ length: luck.from(1, 5) }, later)],
  };
};

const MIGRATION = [0, 'a release migrates'] as const;

export const NAMED: Readonly<Record<string, NewerDataStory>> = {
  'a migration outlasts HealthTimeout': { seed: 1, pets: ['a'], steps: [MIGRATION] },
  'a host fails in a migration': { seed: 1, pets: ['a'], steps: [MIGRATION, [70, 'a host fails']] },
  'a broken image follows a migration': {
    seed: 1,
    pets: ['a'],
    steps: [MIGRATION, [70, 'an image is broken']],
  },
  'an upgraded pet is lost in a stopped rollout': {
    seed: 1,
    pets: ['a', 'b'],
    steps: [
      [0, 'a release works'],
      [60, 'a user stops the rollout'],
      [180, 'an instance is terminated'],
    ],
  },
};
