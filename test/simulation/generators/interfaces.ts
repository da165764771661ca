import { seededRandom } from '../../../lib/local/seeded-random.js';
import { type Dice, dice } from './dice.js';
import type { Step, Wanted } from './story.js';

/** One story in this many has pets on network interfaces that outlive them. */
const ONE_IN = 10;
const REST = 6;

const OF = { plane: 'one', group: 'relay' } as const;

/** The interface of each pet. No pet is ever assigned one that another has. */
const WAYS: readonly (readonly number[])[] = [[0], [2], [0, 1], [2, 1]];

/** Adds a group with its own random numbers, so that the rest of the story stays as it is. */
export const interfacesIn = (seed: number, lengthMs: number): readonly Step[] => {
  if (seed % ONE_IN !== REST) return [];
  const luck = dice(seededRandom(seed * 6007 + 37));
  const wanted = (): Wanted => {
    const interfaces = luck.one(WAYS);
    return {
      kind: 'named',
      size: interfaces.length,
      version: luck.from(0, 1),
      interfaces,
      repair: { Grace: '1m' },
    };
  };
  return [
    { at: luck.upTo(5_000), do: 'commit', ...OF, wanted: wanted() },
    ...Array.from({ length: luck.from(1, 4) }, () => trouble(luck, lengthMs)),
    ...Array.from({ length: luck.from(1, 4) }, () => mishap(luck, lengthMs)),
    ...Array.from(
      { length: luck.from(1, 4) },
      (): Step => ({ at: 120_000 + luck.upTo(lengthMs), do: 'commit', ...OF, wanted: wanted() }),
    ),
  ];
};

const trouble = (luck: Dice, lengthMs: number): Step => {
  const call = {
    service: 'EC2',
    operation: luck.one(['RunInstances', 'DescribeNetworkInterfaces']),
  } as const;
  return {
    at: luck.upTo(lengthMs),
    do: 'fault',
    rule: luck.one([
      { kind: 'answer-lost', ...call, times: 1 },
      { kind: 'throttle', ...call, times: 2 },
      { kind: 'crash', when: 'after', ...call },
    ]),
  };
};

const mishap = (luck: Dice, lengthMs: number): Step => ({
  at: 120_000 + luck.upTo(lengthMs),
  do: luck.weighted({ terminate: 5, stop: 1, impair: 2, replace: 2 }),
  ...OF,
  luck: luck.fraction(),
});
