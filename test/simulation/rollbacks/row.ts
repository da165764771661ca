import type { Simulation } from '../simulation.js';
import { ROLLBACK_MUTANTS } from './mutants.js';
import { randomStory, STORIES, type StoryName } from './stories.js';
import type { Rule } from './witness.js';

/** Imported late, because it loads the CDK. */
const player = () => import('./run-story.js');

export const rollbacks: Simulation = {
  about: 'releases, refreshes, reverts and scales around every kind of rollback',
  rules: {
    target: 'a rollback goes to the last release that worked and that no rollback withdrew',
    launches: "empty places get a rollback's target",
    untouched: 'a rollback replaces no member that runs its target',
    max: 'a rollback keeps the Max that the size needs',
  } satisfies Record<Rule, string>,
  random: async (seed) => (await player()).runStory(randomStory(seed), seed),
  named: {
    names: () => Object.keys(STORIES),
    play: async (name, { seed = 0 }) => (await player()).runStory(STORIES[name as StoryName], seed),
  },
  mutants: ROLLBACK_MUTANTS,
};
