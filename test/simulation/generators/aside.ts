import type { SetAsideKind } from '../../../lib/core/member/set-aside.js';
import { seededRandom } from '../../../lib/local/seeded-random.js';
import { type Dice, dice } from './dice.js';
import type { Step, Wanted } from './story.js';

/** One story in this many has a group whose users set members aside. */
const ONE_IN = 12;
const REST = 2;

const OF = { plane: 'one', group: 'jobs' } as const;

/** Adds a group with its own random numbers, so that the rest of the story stays as it is. */
export const asideIn = (seed: number, lengthMs: number): readonly Step[] => {
  if (seed % ONE_IN !== REST) return [];
  const luck = dice(seededRandom(seed * 3001 + 71));
  const wanted: Wanted = {
    kind: luck.one(['cattle', 'spread', 'pets']),
    size: luck.from(3, 5),
    version: 0,
    repair: { Grace: '1m' },
  };
  // Every third of these stories detaches members.
  const out = Math.floor(seed / ONE_IN) % 3 === 1 ? 'detached' : 'standby';
  return [
    { at: luck.upTo(5_000), do: 'commit', ...OF, wanted },
    ...Array.from({ length: luck.from(2, 4) }, (_, index) =>
      episodeOf(luck, 150_000 + luck.upTo(lengthMs), { ...wanted, version: index + 1 }, out),
    ).flat(),
    ...(out === 'detached' ? secondThoughts(luck, 150_000 + luck.upTo(lengthMs)) : []),
  ];
};

/** A member is detached and taken back, twice, while reads may show the tags that it had before. */
const secondThoughts = (luck: Dice, from: number): readonly Step[] => {
  const of = { ...OF, luck: luck.fraction(), as: 'detached' } as const;
  const rule = {
    kind: 'stale-read',
    ms: luck.from(30, 150) * 1000,
    chance: luck.fraction(),
    forMs: 240_000,
  } as const;
  const at = (minutes: number) => from + minutes * 60_000 + luck.upTo(50_000);
  return [
    { at: from, do: 'fault', rule },
    { at: at(0), do: 'set-aside', ...of, for: '2m' },
    { at: at(1), do: 'take-back', ...of },
    { at: at(2), do: 'set-aside', ...of, for: '2m' },
    { at: at(3), do: 'take-back', ...of },
  ];
};

/** Members are set aside just before a change that would remove them. Some then fail, or are taken back. */
const episodeOf = (luck: Dice, at: number, wanted: Wanted, out: SetAsideKind): readonly Step[] => {
  const as = luck.one(['protected', out] as const);
  const of = () => ({ ...OF, luck: luck.fraction(), as }) as const;
  const length = luck.one(['2m', '6m', '15m']);
  const wish = luck.chance(0.5) ? wanted : { ...wanted, size: 1, version: wanted.version - 1 };
  const later = () => at + luck.from(60, 500) * 1000;
  const harm = luck.one(['replace', 'terminate', 'impair', 'stop'] as const);
  return [
    ...Array.from(
      { length: luck.from(1, 4) },
      () => ({ at, do: 'set-aside', ...of(), for: length }) as const,
    ),
    { at: at + luck.from(1, 20) * 1000, do: 'commit', ...OF, wanted: wish },
    ...(luck.chance(0.3) ? [{ at: later(), do: 'take-back', ...of() } as const] : []),
    ...(luck.chance(0.3) ? [{ at: later(), do: harm, ...OF, luck: luck.fraction() } as const] : []),
  ];
};
