import type { AnyMutant, Simulation } from '../simulation.js';
import { RULES, type Rule } from './rules.js';

/** Imported late, because it loads the CDK. */
const player = () => import('./run-story.js');

const MOST_YEARS = 10;

const MUTANTS: readonly (AnyMutant & { readonly rule: Rule })[] = [
  {
    name: 'keep group.cannot-replace from the alarm topic',
    file: 'lib/infra/monitoring/alarms.ts',
    find: "if (event !== 'emergency.declared' || props.hasEmergencies)",
    replace: "if (event !== 'group.cannot-replace')",
    rule: 'silent repair',
    seed: 1,
  },
  {
    name: 'wait for ImagesFrom without a limit',
    file: 'lib/app/commit/refresh-group.ts',
    find: 'waits && isRefreshWaitOverdue(',
    replace: 'false && isRefreshWaitOverdue(',
    rule: 'silent refresh',
    seed: 1,
  },
  {
    name: 'roll a refresh back without a message',
    file: 'lib/app/pass/rollout/roll-back.ts',
    find: "=== 'refresh')",
    replace: "=== 'other')",
    rule: 'silent refresh',
    seed: 1,
  },
  {
    name: 'let no snapshot expire in a year',
    file: 'lib/app/pass/snapshots/expire-snapshots.ts',
    find: 'while (denials < MAX_DENIALS) {',
    replace: 'while (false) {',
    rule: 'snapshots',
    seed: 1,
  },
];

export const years: Simulation = {
  about: 'the production examples run for a year; for more, give a story such as "3 years"',
  rules: RULES,
  random: async (seed) => (await player()).runStory(1, seed),
  defaultSeeds: 1,
  isCostly: true,
  named: {
    names: () => Array.from({ length: MOST_YEARS - 1 }, (_, index) => `${index + 2} years`),
    seeds: [1],
    play: async (name, { seed = 1 }) => (await player()).runStory(Number.parseInt(name, 10), seed),
  },
  mutants: MUTANTS,
};
