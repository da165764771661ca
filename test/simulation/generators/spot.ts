import { seededRandom } from '../../../lib/local/seeded-random.js';
import { type Dice, dice } from './dice.js';
import type { Step, Wanted } from './story.js';

/** One story in this many has a group that is partly Spot. */
const ONE_IN = 15;
const REST = 8;

const OF = { plane: 'one', group: 'batch' } as const;

/** Adds a group with its own random numbers, so that the rest of the story stays as it is. */
export const spotIn = (seed: number, lengthMs: number): readonly Step[] => {
  if (seed % ONE_IN !== REST) return [];
  const luck = dice(seededRandom(seed * 4007 + 59));
  const wanted = wantedOf(luck);
  return [
    { at: luck.upTo(5_000), do: 'commit', ...OF, wanted },
    ...Array.from({ length: luck.from(2, 4) }, () => reclaims(luck, wanted, lengthMs)).flat(),
    ...(luck.chance(0.5) ? [noSpot(luck, lengthMs)] : []),
    ...(luck.chance(0.4) ? [changed(luck, wanted, lengthMs)] : []),
  ];
};

const wantedOf = (luck: Dice): Wanted => ({
  kind: 'spread',
  size: luck.from(3, 6),
  version: 0,
  spotShare: {
    OnDemandBase: luck.from(0, 2),
    Share: luck.one(['50%', '100%']),
    ...(luck.chance(0.3) ? { OnRebalance: 'replace' } : {}),
  },
});

/** EC2 reclaims several instances at once, some after a rebalance recommendation. */
const reclaims = (luck: Dice, { size }: Wanted, lengthMs: number): readonly Step[] => {
  const at = 180_000 + luck.upTo(lengthMs);
  return Array.from({ length: luck.from(1, 2 * size) }, () => ({
    at: at + luck.upTo(3_000),
    do: luck.chance(0.8) ? ('interrupt' as const) : ('rebalance' as const),
    ...OF,
    luck: luck.fraction(),
  }));
};

const noSpot = (luck: Dice, lengthMs: number): Step => {
  const forMs = luck.from(60, 900) * 1000;
  const rule = luck.chance(0.5)
    ? ({ kind: 'no-capacity', market: 'spot', forMs } as const)
    : ({ kind: 'vcpu-quota', market: 'spot', vcpus: 0, forMs } as const);
  return { at: luck.upTo(lengthMs), do: 'fault', rule };
};

const changed = (luck: Dice, wanted: Wanted, lengthMs: number): Step => ({
  at: 240_000 + luck.upTo(lengthMs),
  do: 'commit',
  ...OF,
  wanted: { ...wanted, size: luck.from(2, 6), spotShare: { OnDemandBase: luck.from(0, 3) } },
});
