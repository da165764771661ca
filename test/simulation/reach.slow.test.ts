import { describe, expect, it } from 'vitest';
import { CELLS, nameOf } from './clusters/cells.js';
import { playCell } from './clusters/play-cell.js';
import type { SENT_WHILE_PLAYED } from './generators/unreached.js';
import { runStory as runLeaderStory } from './leader/run-story.js';
import { runStory } from './runner/run-story.js';
import { STORIES } from './runner/stored-stories.js';

type Played = Promise<{ readonly lines: readonly string[]; readonly violations?: readonly unknown[] }>;

const cell = (name: string): Played => {
  const found = CELLS.find((it) => nameOf(it) === name);
  if (found === undefined) throw new Error(`no cell "${name}"`);
  return playCell(found);
};

/** For each, a story and the line of its trace that shows the accepted request. */
const PROOFS: Readonly<Record<(typeof SENT_WHILE_PLAYED)[number], readonly [() => Played, RegExp]>> = {
  'Group.CompleteHook': [
    () => runStory(STORIES.read('function-completes-a-hook')),
    /< BeforeService of .*"Accepted":true/,
  ],
  'Volume.Forget': [() => runStory(STORIES.read('user-forgets-a-lost-volume')), /< Volume\.Forget: ok$/],
  'Flavor.Recover': [() => runLeaderStory(432), /> Flavor\.Recover .*: ok$/],
  'flavor:cluster.Keep': [() => runLeaderStory(420), /> Group\.CommitGroup .*"Keep":\d.*: ok$/],
  'Flavor.Restore': [() => cell('etcd/root/restore/follower-lost/during'), /> Flavor\.Restore: ok$/],
};

describe('a story that decides its requests while it runs', () => {
  it.each(Object.entries(PROOFS))('sends %s, which is accepted', async (_, [play, line]) => {
    const { lines, violations = [] } = await play();
    expect(violations).toEqual([]);
    expect(lines).toContainEqual(expect.stringMatching(line));
  });
});
