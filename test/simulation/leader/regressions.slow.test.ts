import { expect, it } from 'vitest';
import { recoveryDuringRollout, runStory } from './run-story.js';

it.each([
  ['keeps a recovered leader until the replica that was left out is gone', 20_401_223],
  ['returns from the volumes of removed logical IDs when its leader is lost during a move', 50_004_761],
  ['keeps repairing three members after it has refused to replace all their logical IDs', 150_001_715],
  ['keeps repairing two members after it has refused to replace both logical IDs', 150_001_791],
])('%s', async (_, seed) => {
  expect((await runStory(seed)).violation).toBeUndefined();
});

it('keeps a recovered leader while a rollout still checks the replica that was left out', async () => {
  expect((await recoveryDuringRollout()).violation).toBeUndefined();
});
