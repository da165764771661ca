import { expect, it } from 'vitest';
import { LIMIT_MS } from '../../support/scenario/scenario.js';
import { runStory } from './run-story.js';
import { STORIES } from './stories.js';

it.each(Object.entries(STORIES))(
  'a rollback keeps its promises: %s',
  async (_, story) => expect((await runStory(story, 0)).violations).toEqual([]),
  LIMIT_MS,
);

it(
  "terminates the instance of an order that waited for a pet's address when the rollback began",
  async () => {
    // The seed decides the length of the wait.
    const steps = ['release', 'settle', 'release', 'wait', 'revert'] as const;
    const { violations, lines } = await runStory({ by: 'stack', pets: true, pinned: true, steps }, 97004977);
    expect(violations).toEqual([]);
    expect(lines.join('\n')).toMatch(/rollback to revision 2.*\n.*1 ordered for/);
  },
  LIMIT_MS,
);
