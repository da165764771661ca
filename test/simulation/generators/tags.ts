import { seededRandom } from '../../../lib/local/seeded-random.js';
import { dice } from './dice.js';
import type { Step, Wanted } from './story.js';

/** One story in this many has a group whose `Tags` change. */
const ONE_IN = 29;
const REST = 21;

const OF = { plane: 'one', group: 'billed' } as const;

/** `Version` is a tag under `Instance` too, so it gets its value back. */
export const TAG_KEYS = ['team', 'cost', 'Version'] as const;

/** A group with its own random numbers, so that the rest of the story stays as it is. */
export const tagsIn = (seed: number, lengthMs: number): readonly Step[] => {
  if (seed % ONE_IN !== REST) return [];
  const luck = dice(seededRandom(seed * 6007 + 41));
  const base = luck.one<Wanted>([
    { kind: 'spread', size: 3, version: 0 },
    { kind: 'cattle', size: 2, version: 0, warm: { Size: 1, Ready: '1m' } },
    { kind: 'named', size: 2, version: 0, disk: { sizeGib: 10 } },
  ]);
  const commit = (at: number, version: number): Step => {
    const keys = TAG_KEYS.filter(() => luck.chance(0.5));
    const tags = Object.fromEntries(keys.map((key) => [key, luck.one(['a', 'b'])]));
    return { at, do: 'commit', ...OF, wanted: { ...base, version, tags } };
  };
  const episodes = Array.from({ length: luck.from(2, 5) }, (_, index): readonly Step[] => {
    const at = 60_000 + luck.upTo(lengthMs);
    const soon = () => at + luck.upTo(20_000);
    return [
      { at: soon(), do: 'terminate', ...OF, luck: luck.fraction() },
      commit(soon(), 0),
      commit(soon(), luck.chance(0.3) ? index : 0),
      { at: soon(), do: luck.one(['freeze', 'thaw', 'thaw', 'rollback']), ...OF },
    ];
  });
  return [commit(luck.upTo(5_000), 0), ...episodes.flat()];
};
