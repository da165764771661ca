import { expect, it } from 'vitest';
import { unvaried } from '../generators/variation.js';
import { runStory } from './run-story.js';

it('reports a second ensemble when the flavor shows the list of the first', async () => {
  // The seed decides the instance IDs, and so which leader's list is read.
  const { violation } = await runStory('zookeeper/1/root/deleted-during-a-launch', unvaried(79004820));
  expect(violation).toBeUndefined();
}, 120_000);

it('delivers a rebalance recommendation in a variation that would lose all events', async () => {
  const { violation } = await runStory('kubernetes/1/size/due-for-a-rebalance', {
    ...unvaried(1),
    faults: [{ kind: 'events', how: 'never', ms: 6_000 }],
  });
  expect(violation).toBeUndefined();
}, 120_000);
