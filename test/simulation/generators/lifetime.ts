import { seededRandom } from '../../../lib/local/seeded-random.js';
import { dice } from './dice.js';
import type { Step, Story, Wanted } from './story.js';

/** One story in this many lasts a day, which takes as long as ten others. */
const ONE_IN = 199;
const REST = 40;

const OF = { plane: 'one', group: 'aging' } as const;
const MINUTE_MS = 60_000;
/** The age at which members of a group with the shortest `Lifetime` begin to be replaced. */
export const EARLIEST_END_MS = 0.9 * 24 * 60 * MINUTE_MS;

/** A cluster is frozen while its members reach their `Lifetime`. At the thaw all are due at once, and one may fail as well. */
export const lifetimeStory = (seed: number): Story | undefined => {
  if (seed % ONE_IN !== REST) return undefined;
  const luck = dice(seededRandom(seed * 4001 + 19));
  const wanted: Wanted = {
    kind: luck.one(['swarm', 'etcd', 'zookeeper']),
    size: luck.one([3, 5]),
    version: 0,
    ages: true,
    repair: { Grace: '2m' },
    updating: { MaxUnavailable: 3 },
  };
  const after = (minutes: number) => EARLIEST_END_MS + minutes * MINUTE_MS;
  const harm = luck.one(['terminate', 'kill-software', 'replace'] as const);
  const steps: readonly Step[] = [
    { at: luck.upTo(5_000), do: 'commit', ...OF, wanted },
    ...Array.from({ length: 10 }, (_, index): Step => ({ at: after(15 * index), do: 'freeze', ...OF })),
    { at: after(146), do: 'thaw', ...OF },
    { at: after(luck.from(140, 150)), do: harm, ...OF, luck: luck.fraction() },
    { at: after(165), do: 'commit', ...OF, wanted },
  ];
  return { seed, skewMs: 0, lagMs: 0, models: true, steps };
};
