import { seededRandom } from '../../../lib/local/seeded-random.js';
import { dice } from './dice.js';
import type { Step, Wanted } from './story.js';

/** One story in this many has a group that follows new images. */
const ONE_IN = 23;
const REST = 20;

const OF = { plane: 'one', group: 'fresh' } as const;

/** Adds a group. Around each new image, its user acts or an instance fails. */
export const refreshIn = (seed: number, lengthMs: number): readonly Step[] => {
  if (seed % ONE_IN !== REST) return [];
  const luck = dice(seededRandom(seed * 3011 + 29));
  const wanted: Wanted = { kind: 'spread', size: luck.from(2, 4), version: 0, refreshes: true };
  const episode = (version: number): readonly Step[] => {
    const published = 60_000 + luck.upTo(lengthMs);
    const at = published - 20_000 + luck.upTo(120_000);
    const meanwhile = luck.one<Step>([
      { at, do: luck.one(['freeze', 'rollback', 'stop-update', 'restart', 'unwatch']), ...OF },
      { at, do: luck.one(['terminate', 'impair']), ...OF, luck: luck.fraction() },
      { at, do: 'commit', ...OF, wanted: { ...wanted, version } },
    ]);
    return [{ at: published, do: 'publish-image', ...OF }, meanwhile];
  };
  return [{ at: luck.upTo(5_000), do: 'commit', ...OF, wanted }, ...episode(1), ...episode(2)];
};
