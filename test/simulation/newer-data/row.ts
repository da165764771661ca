import type { AnyMutant, Simulation } from '../simulation.js';
import { NAMED, storyOf } from './stories.js';

/** Imported late, because it loads the CDK. */
const player = () => import('./run-story.js');

const MUTANTS: readonly AnyMutant[] = [
  {
    name: "fill a pet's place from the steady revision although its data is newer",
    file: 'lib/core/plan/launch/launch-revision.ts',
    find: 'fallback === undefined || !hasNewerData(group, revision, slot)',
    replace: 'true',
    rule: 'older',
    story: 'an upgraded pet is lost in a stopped rollout',
  },
  {
    name: 'take a silent node for one that has not written',
    file: 'lib/core/rollout/newer-data.ts',
    find: 'hasWritten === false || hasNeverBooted',
    replace: 'hasWritten !== true',
    rule: 'older',
    story: 'a host fails in a migration',
  },
  {
    name: 'forget what an earlier release has written',
    file: 'lib/core/rollout/newer-data.ts',
    find: 'const unchanged = earlier ? { written: earlier } : {};',
    replace: 'const unchanged = {};',
    rule: 'older',
    story: 'a broken image follows a migration',
  },
];

export const newerData: Simulation<number> = {
  about: 'releases of pets migrate, fail and lose their hosts',
  rules: { older: 'no older revision starts on a volume that a later one has written' },
  random: async (seed) => (await player()).runStory(storyOf(seed)),
  named: {
    names: () => Object.keys(NAMED),
    play: async (name) => {
      const story = NAMED[name];
      if (story === undefined) throw new Error(`no story "${name}"`);
      return (await player()).runStory(story);
    },
  },
  defaultSeeds: 20,
  mutants: MUTANTS,
  summarize: (played) => ({
    lines: [`${played.reduce((sum, { facts }) => sum + facts, 0)} attachments judged`],
  }),
};
