import { outcomeOf, type Simulation } from '../simulation.js';
import { LEADER_MUTANTS } from './mutants.js';
import { runStory } from './run-story.js';
import type { Theme } from './under-test.js';
import { RULES } from './witness.js';

export const leader = (theme: Theme, about: string): Simulation<number> => ({
  about,
  rules: RULES,
  random: async (seed) => {
    const ended = await runStory(seed, theme);
    return { ...outcomeOf(ended), facts: ended.terminations };
  },
  defaultSeeds: 20,
  mutants: LEADER_MUTANTS.filter((it) => (it.theme ?? 'machines') === theme),
  summarize: (played) => ({
    lines: [`${played.reduce((sum, { facts }) => sum + facts, 0)} terminations judged`],
  }),
});
