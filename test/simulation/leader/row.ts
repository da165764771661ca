import { outcomeOf, type Simulation } from '../simulation.js';
import { LEADER_MUTANTS } from './mutants.js';
import { type Outcome, recoveryDuringRollout, runStory } from './run-story.js';
import type { Theme } from './under-test.js';
import { RULES } from './witness.js';

const withFacts = (ended: Outcome) => ({ ...outcomeOf(ended), facts: ended.terminations });

export const leader = (theme: Theme, about: string): Simulation<number> => ({
  about,
  rules: RULES,
  random: async (seed) => withFacts(await runStory(seed, theme)),
  ...(theme === 'machines' && {
    named: {
      names: () => ['a recovery during a rollout'],
      play: async () => withFacts(await recoveryDuringRollout()),
    },
  }),
  defaultSeeds: 20,
  mutants: LEADER_MUTANTS.filter((it) => (it.theme ?? 'machines') === theme),
  summarize: (played) => ({
    lines: [`${played.reduce((sum, { facts }) => sum + facts, 0)} terminations judged`],
  }),
});
