import { accountStoryOf } from './account.js';
import { crowdedStoryOf } from './crowded.js';
import { failingStoryOf } from './failing.js';
import { healingStoryOf } from './healing.js';
import { keysStoryOf } from './keys/index.js';
import { longStoryOf } from './long.js';
import { mixedStoryOf } from './mixed.js';
import { storyOf } from './plain.js';
import { pokedStoryOf } from './poked.js';
import { premiseStory } from './premises.js';
import type { Story } from './story.js';

/** Gives every fourth story AWS's timings, unless a grace is too short for the installation of its software. */
const sometimesAtAws =
  (generate: (seed: number) => Story) =>
  (seed: number): Story => {
    const story = generate(seed);
    const isTooShort =
      story.models &&
      story.steps.some(
        (step) => 'wanted' in step && ['30s', '1m', '2m'].includes(`${step.wanted.repair?.Grace}`),
      );
    return seed % 4 === 3 && !isTooShort ? { ...story, awsTimings: true } : story;
  };

/** Each seed has a story in each series. */
export const SERIES = {
  plain: storyOf,
  crowded: crowdedStoryOf,
  mixed: mixedStoryOf,
  account: (seed: number) => premiseStory(seed) ?? accountStoryOf(seed),
  poked: pokedStoryOf,
  keys: sometimesAtAws(keysStoryOf),
  long: longStoryOf,
  failing: failingStoryOf,
  healing: sometimesAtAws(healingStoryOf),
} as const;

export type Series = keyof typeof SERIES;
