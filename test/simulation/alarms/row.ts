import type { Simulation } from '../simulation.js';
import { ALARM_MUTANTS } from './mutants.js';
import type { StoryName } from './stories.js';

/** Imported late, because it loads the CDK. */
const player = () => import('./run-story.js');

export const alarms: Simulation = {
  about: "incidents under the template's alarms",
  random: async (seed) => (await player()).runVaried(seed),
  named: {
    names: async () => Object.keys((await import('./stories.js')).STORIES),
    // One for each value of `Grace`.
    seeds: [0, 1, 2, 3],
    play: async (name, { seed = 0 }) => (await player()).runStory(name as StoryName, seed),
  },
  mutants: ALARM_MUTANTS,
};
