import { petsIn } from '../../support/scenario/pet-data.js';
import { startWorld } from '../../support/world.js';
import type { Outcome, Simulation } from '../simulation.js';
import { EXPIRY_STORY, expiryViolations } from './expiry.js';
import { SNAPSHOT_MUTANTS } from './mutants.js';
import { RESTORE_REPORT_MUTANTS, RESTORE_REPORT_STORIES } from './restore-reports.js';
import { RULES, type Violation } from './rules.js';
import { STORIES, type StoryName } from './stories.js';

const ALL_STORIES = { ...STORIES, ...RESTORE_REPORT_STORIES };

const runStory = async (name: StoryName): Promise<Outcome> => {
  const violations: Violation[] = [];
  const world = await startWorld({ alone: true, models: true });
  try {
    await ALL_STORIES[name](petsIn(world), (rule, holds, message) => {
      if (!holds) violations.push({ rule, message });
    });
    return { violations, lines: world.logs.map(({ message }) => message) };
  } finally {
    await world.stop();
  }
};

export const snapshots: Simulation = {
  about: 'snapshots expire, precede repairs and are restored',
  rules: RULES,
  named: {
    names: () => [EXPIRY_STORY, ...Object.keys(ALL_STORIES)],
    play: async (name) =>
      name === EXPIRY_STORY ? { violations: expiryViolations(), lines: [] } : runStory(name as StoryName),
  },
  mutants: [...SNAPSHOT_MUTANTS, ...RESTORE_REPORT_MUTANTS],
};
