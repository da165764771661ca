import { expect, it } from 'vitest';
import { LIMIT_MS } from '../../support/scenario/scenario.js';
import { runStory } from './run-story.js';
import { NAMED } from './stories.js';

it.each(Object.entries(NAMED))(
  'starts older software on newer data only in 0.13.0: %s',
  async (_, story) => {
    expect((await runStory(story)).violations).toEqual([]);
    expect((await runStory(story, '0.13.0')).violations[0]).toMatchObject({ rule: 'older' });
  },
  LIMIT_MS,
);
