import { seededRandom } from '../../../lib/local/seeded-random.js';
import { dice } from './dice.js';
import type { Step, Wanted } from './story.js';

/** One story in this many evacuates a zone. */
const ONE_IN = 12;
const REST = 7;

const OF = { plane: 'one', group: 'jobs' } as const;

/** Adds a group over three zones, and evacuates a zone during the faults. It has its own random numbers. */
export const evacuationsIn = (seed: number, lengthMs: number): readonly Step[] => {
  if (seed % ONE_IN !== REST) return [];
  const luck = dice(seededRandom(seed * 4507 + 29));
  const wanted: Wanted = { kind: 'spread', size: luck.from(3, 6), version: 0, repair: { Grace: '1m' } };
  const episodes = Array.from({ length: luck.from(1, 3) }, (_, index): readonly Step[] => {
    const at = 150_000 + luck.upTo(lengthMs);
    const zone = luck.one(['eu-west-1a', 'eu-west-1b', 'eu-west-1c']);
    const later = () => at + luck.from(5, 400) * 1000;
    const harm = luck.one(['replace', 'terminate', 'impair'] as const);
    return [
      { at, do: 'evacuate', plane: 'one', zone, for: luck.one(['3m', '8m', '20m']) },
      { at: later(), do: harm, ...OF, luck: luck.fraction() },
      ...(luck.chance(0.4)
        ? [{ at: later(), do: 'commit', ...OF, wanted: { ...wanted, version: index + 1 } } as const]
        : []),
      ...(luck.chance(0.3) ? [{ at: later(), do: 'reopen', plane: 'one', zone } as const] : []),
    ];
  });
  return [{ at: luck.upTo(5_000), do: 'commit', ...OF, wanted }, ...episodes.flat()];
};
