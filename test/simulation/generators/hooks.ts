import { seededRandom } from '../../../lib/local/seeded-random.js';
import { type Dice, dice } from './dice.js';
import type { Step, Wanted } from './story.js';

/** One story in this many has a group with hooks. */
const ONE_IN = 14;
const REST = 5;

const OF = { plane: 'one', group: 'films' } as const;

/** Adds a group with its own random numbers, so that the rest of the story stays as it is. */
export const hooksIn = (seed: number, lengthMs: number): readonly Step[] => {
  if (seed % ONE_IN !== REST) return [];
  const luck = dice(seededRandom(seed * 5003 + 37));
  const wanted: Wanted = {
    kind: luck.one(['cattle', 'spread']),
    size: luck.from(2, 4),
    version: 0,
    repair: { Grace: '1m' },
    updating: { MaxUnavailable: luck.from(1, 2), OnFailure: luck.one(['pause', 'rollback', 'continue']) },
    hooks: {
      BeforeService: { Timeout: '3m' },
      BeforeEnd: { Timeout: luck.one(['1m', '4m']) },
    },
  };
  return [
    { at: luck.upTo(5_000), do: 'commit', ...OF, wanted },
    ...Array.from({ length: luck.from(2, 4) }, (_, index) =>
      episodeOf(luck, wanted, index + 1, lengthMs),
    ).flat(),
  ];
};

/** The hooks get no answer for a while, during which members are launched and terminated. */
const episodeOf = (luck: Dice, wanted: Wanted, version: number, lengthMs: number): readonly Step[] => {
  const at = 150_000 + luck.upTo(lengthMs);
  const soon = () => at + luck.upTo(60_000);
  const harm = luck.one(['terminate', 'impair', 'replace', 'stop'] as const);
  return [
    ...(luck.chance(0.6)
      ? ([
          { at, do: 'answer-hooks', alive: false },
          { at: at + luck.from(60, 600) * 1000, do: 'answer-hooks', alive: true },
        ] as const)
      : []),
    ...(luck.chance(0.7)
      ? [{ at: soon(), do: 'commit', ...OF, wanted: { ...wanted, version, size: luck.from(2, 4) } } as const]
      : []),
    { at: soon(), do: harm, ...OF, luck: luck.fraction() },
  ];
};
