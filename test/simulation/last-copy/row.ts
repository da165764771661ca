import { outcomeOf, type Simulation } from '../simulation.js';
import { LAST_COPY_MUTANTS } from './mutants.js';
import { runStory, runVaried } from './run-story.js';
import { STORIES } from './stories.js';
import { RULES } from './witness.js';

export const lastCopy: Simulation = {
  about: 'a whole cluster is stopped, or loses its parameters',
  rules: RULES,
  random: (seed) => runVaried(seed).then(outcomeOf),
  named: { names: () => [...STORIES.keys()], play: (name) => runStory(name).then(outcomeOf) },
  mutants: LAST_COPY_MUTANTS,
};
