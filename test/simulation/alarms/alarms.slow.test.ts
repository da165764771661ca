import { expect, it } from 'vitest';
import { LIMIT_MS } from '../../support/scenario/scenario.js';
import { judge, runStory } from './run-story.js';

it.each([
  "a pet's successors fail",
  'a failing scale-out is undone',
  'a termination is denied',
  'a member keeps failing',
  'Step Functions has an outage',
] as const)(
  'an alarm begins and ends with its cause: %s',
  async (name) => expect((await runStory(name, 0)).violations).toEqual([]),
  LIMIT_MS,
);

it(
  'stays raised while the successor of the last failed member boots',
  async () => {
    const { violations } = await judge('members fail one after another', {
      seed: 79004267,
      delayMs: 40460,
      faults: [{ kind: 'events', how: 'never', ms: 27136 }],
      grace: 11,
      checksMs: 135589,
    });
    expect(violations).toEqual([]);
  },
  LIMIT_MS,
);
