import { expect, it } from 'vitest';
import { LIMIT_MS } from '../../support/scenario/scenario.js';
import { runStory } from './run-story.js';
import { STORIES } from './stories.js';

it.each(Object.entries(STORIES))(
  'a rollback keeps its promises: %s',
  async (_, story) => expect((await runStory(story, 0)).violations).toEqual([]),
  LIMIT_MS,
);
