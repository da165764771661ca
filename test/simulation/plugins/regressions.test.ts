import { expect, it } from 'vitest';
import { PLUGIN_STORIES } from '../runner/stored-stories.js';
import { runStory } from './run-story.js';

it("never destroys another user's instance that gets a member's ID during its drain", async () => {
  const { violations, lines } = await runStory({
    seed: 383,
    capabilities: { Token: true, Ends: true, Run: 'all', Address: true, Node: true, InitBytes: 200_000 },
    pets: false,
    size: 2,
    steps: [
      { at: 176_629, do: 'roll' },
      { at: 177_342, do: 'reuse', luck: 0.77 },
    ],
  });
  expect(violations).toEqual([]);
  expect(lines.join('\n')).toMatch(/176\.6 instance\.draining i-xbb6519ea97863161/);
  // The drained member is vm-003.
  expect(lines.join('\n')).not.toContain('Instance.Destroy vm-003');
});

it("never destroys another user's instance that gets the ID of a member which only one list has shown", async () => {
  const { violations, lines } = await runStory(PLUGIN_STORIES.read('id-reused-after-one-listing'));
  expect(violations).toEqual([]);
  expect(lines.join('\n')).toContain('instance.launched i-xff9fa6c898b335a6');
  // That member was vm-003.
  expect(lines.join('\n')).not.toContain('Instance.Destroy vm-003');
});

it('accepts that a named member is destroyed by its ID when the only pass that listed it has crashed', async () => {
  const { violations, lines } = await runStory(PLUGIN_STORIES.read('only-pass-that-listed-a-member-crashes'));
  expect(violations).toEqual([]);
  expect(lines.join('\n')).toContain('Instance.Destroy vm-008');
});
