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
    const { violations, lines } = await runStory(
      { by: 'stack', pets: true, declinesSnapshots: true, pinned: true, steps },
      97004977,
    );
    expect(violations).toEqual([]);
    expect(lines.join('\n')).toMatch(/rollback to revision 2.*\n.*1 ordered for/);
  },
  LIMIT_MS,
);

it(
  "fills places from the target after a second rollback has restored an interrupted rollback's revision",
  async () => {
    const first = ['release', 'settle', 'revert', 'settle', 'rollback', 'restart'] as const;
    const steps = [...first, 'rollback', 'scale', 'scale', 'broken release'] as const;
    expect((await runStory({ by: 'stack', surges: true, steps }, 0)).violations).toEqual([]);
  },
  LIMIT_MS,
);

it(
  'does not go to a reverted file that has never converged, although a stack has restored it',
  async () => {
    const first = ['release', 'settle', 'release', 'settle', 'plain revert', 'revert', 'rollback'] as const;
    const steps = [...first, 'release', 'settle', 'revert'] as const;
    const { violations, lines } = await runStory({ by: 'stack', pinned: true, steps }, 0);
    expect(violations).toEqual([]);
    expect(lines.join('\n')).toContain('rollback to revision 1: the document returns');
  },
  LIMIT_MS,
);
