import { seededRandom } from '../../../lib/local/seeded-random.js';
import { dice } from './dice.js';
import type { Step, Wanted } from './story.js';

/** One story in this many has a group that retains an instance whose hook fails. */
const ONE_IN = 31;
const REST = 18;

const OF = { plane: 'one', group: 'drafts' } as const;

/** A group with its own random numbers, so that the rest of the story stays as it is. */
export const retainedIn = (seed: number, lengthMs: number): readonly Step[] => {
  if (seed % ONE_IN !== REST) return [];
  const luck = dice(seededRandom(seed * 7013 + 43));
  const wanted: Wanted = {
    kind: luck.one(['cattle', 'spread']),
    size: luck.from(2, 4),
    version: 0,
    repair: { Grace: '1m' },
    updating: { MaxUnavailable: luck.from(1, 2), OnFailure: luck.one(['pause', 'rollback', 'continue']) },
    // The handler takes up to 40 seconds, so about half of the hooks time out.
    hooks: { BeforeEnd: { Timeout: '20s', OnFailure: 'retain' } },
  };
  const episodes = Array.from({ length: luck.from(2, 4) }, (_, index): readonly Step[] => {
    const at = 150_000 + luck.upTo(lengthMs);
    const soon = () => at + luck.upTo(60_000);
    const version = luck.chance(0.6) ? index + 1 : 0;
    return [
      { at: soon(), do: 'commit', ...OF, wanted: { ...wanted, version, size: luck.from(1, 4) } },
      { at: soon(), do: luck.one(['terminate', 'impair', 'replace', 'stop']), ...OF, luck: luck.fraction() },
    ];
  });
  return [{ at: luck.upTo(5_000), do: 'commit', ...OF, wanted }, ...episodes.flat()];
};
