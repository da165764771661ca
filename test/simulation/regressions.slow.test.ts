import { describe, expect, it } from 'vitest';
import { crowdedStoryOf } from './generators/crowded.js';
import { storyOf } from './generators/plain.js';
import { runStory } from './runner/run-story.js';
import { REGRESSIONS } from './runner/stored-stories.js';

describe('the simulation', () => {
  it.each(REGRESSIONS.names())('holds every rule in the story of %s', async (name) => {
    expect((await runStory(REGRESSIONS.read(name))).violations).toEqual([]);
  });

  it('runs a seed identically twice, line by line', async () => {
    const story = storyOf(5);
    const [first, second] = [await runStory(story), await runStory(story)];
    expect(second.lines).toEqual(first.lines);
    expect(second.digest).toBe(first.digest);
  });

  it('holds every rule in the first stories', async () => {
    for (let seed = 1; seed <= FIRST; seed += 1) {
      const { violations } = await runStory(storyOf(seed));
      expect(violations, `seed ${seed}: npm run simulate -- --seed ${seed}`).toEqual([]);
    }
  });

  it('holds every rule in the first crowded stories, each of which has one group', async () => {
    for (let seed = 1; seed <= FIRST; seed += 1) {
      const story = crowdedStoryOf(seed);
      expect(new Set(story.steps.flatMap((step) => ('group' in step ? [step.group] : []))).size).toBe(1);
      expect((await runStory(story)).violations, `npm run simulate -- --crowded --seed ${seed}`).toEqual([]);
    }
  });
});

/** `npm run simulate` plays thousands. */
const FIRST = 5;
