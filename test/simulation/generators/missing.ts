import { seededRandom } from '../../../lib/local/seeded-random.js';
import { type Dice, dice } from './dice.js';
import type { Step, Wanted } from './story.js';

/** One story in this many has a group whose tags or health checks are missing for minutes. */
const ONE_IN = 25;
const REST = 12;

const OF = { plane: 'one', group: 'batch' } as const;

/** A separate group with its own random numbers, so that the rest of the story stays as it is. Its breaker never trips. */
export const missingIn = (seed: number, lengthMs: number): readonly Step[] => {
  if (seed % ONE_IN !== REST) return [];
  const luck = dice(seededRandom(seed * 6007 + 43));
  const wanted: Wanted = {
    kind: 'cattle',
    size: luck.from(2, 4),
    version: 0,
    repair: { Grace: '1m', MaxUnhealthy: '100%' },
    updating: { MaxUnavailable: luck.one([1, '100%']) },
  };
  const [first, second] = luck.chance(0.5) ? [lostTag, noAnswers] : [noAnswers, lostTag];
  const at = 270_000 + luck.upTo(lengthMs / 4);
  return [
    { at: luck.upTo(5_000), do: 'commit', ...OF, wanted },
    ...first(luck, at, wanted),
    ...second(luck, at + luck.from(300, 600) * 1000, wanted),
  ];
};

/** A member loses a tag for a long time. Then it fails, is named, is outdated or is surplus. */
const lostTag = (luck: Dice, at: number, wanted: Wanted): readonly Step[] => {
  const member = { ...OF, luck: luck.fraction() };
  const later = () => at + luck.from(130, 300) * 1000;
  const tag = luck.one(['infrakit.group', 'holdfast.stack'] as const);
  return [
    { at, do: 'untag', ...member, tag, ms: 480_000 },
    { at: later(), do: luck.one(['impair', 'replace'] as const), ...member },
    { at: later(), do: 'commit', ...OF, wanted: { ...wanted, ...luck.one([{ version: 1 }, { size: 1 }]) } },
  ];
};

/** EC2 answers no status check, while a new member makes every pass run health checks and a user names a member. */
const noAnswers = (luck: Dice, at: number): readonly Step[] => [
  {
    at,
    do: 'fault',
    rule: { kind: 'throttle', service: 'EC2', operation: 'DescribeInstanceStatus', forMs: 360_000 },
  },
  { at: at + luck.upTo(20_000), do: 'terminate', ...OF, luck: luck.fraction() },
  { at: at + luck.from(200, 300) * 1000, do: 'replace', ...OF, luck: 0 },
];
