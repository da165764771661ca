import type { FaultRule } from '../../../lib/local/faults/fault-rule.js';
import { seededRandom } from '../../../lib/local/seeded-random.js';
import { type Dice, dice } from './dice.js';
import type { Step, Wanted } from './story.js';

/** One story in this many has a group with a warm pool. */
const ONE_IN = 13;
const REST = 5;

const OF = { plane: 'one', group: 'pool' } as const;
const CALLS = ['StartInstances', 'StartInstances', 'DeleteTags', 'StopInstances'];
const ZONES = ['eu-west-1a', 'eu-west-1b', 'eu-west-1c'];

/** Adds a group with its own random numbers, so that the rest of the story stays as it is. */
export const warmIn = (seed: number, lengthMs: number): readonly Step[] => {
  if (seed % ONE_IN !== REST) return [];
  const luck = dice(seededRandom(seed * 6007 + 71));
  const wanted: Wanted = {
    kind: luck.one(['cattle', 'spread']),
    size: luck.from(1, 4),
    version: 0,
    warm: { Size: luck.from(1, 3), ...(luck.chance(0.4) ? { Ready: '1m' } : {}) },
    repair: { Grace: luck.one(['1m', '3m']) },
    updating: { HealthTimeout: '3m', MaxSurge: luck.from(0, 1) },
  };
  return [
    { at: luck.upTo(5_000), do: 'commit', ...OF, wanted },
    ...Array.from({ length: luck.from(4, 9) }, (_, index) =>
      episodeOf(luck, 120_000 + luck.upTo(lengthMs), wanted, index + 1),
    ).flat(),
  ];
};

/** The group grows or changes its config while the calls that start warm members fail, or just after a user has touched one. */
const episodeOf = (luck: Dice, at: number, wanted: Wanted, version: number): readonly Step[] => {
  const soon = () => at + luck.upTo(4_000);
  const member = () => ({ ...OF, luck: luck.fraction() });
  const need: Step = luck.chance(0.6)
    ? { at, do: 'scale', ...OF, size: luck.from(1, 6) }
    : { at, do: luck.one(['terminate', 'replace']), ...member() };
  const change = { ...wanted, version: luck.chance(0.6) ? version : 0, size: luck.from(1, 5) };
  return [
    ...(luck.chance(0.5) ? [{ at: at - 500, do: 'fault', rule: faultOf(luck) } as const] : []),
    need,
    ...(luck.chance(0.4)
      ? [
          {
            at: soon(),
            do: luck.one(['terminate', 'start', 'replace'] as const),
            ...member(),
            waiting: true,
          } as const,
        ]
      : []),
    ...(luck.chance(0.3) ? [{ at: soon(), do: 'commit', ...OF, wanted: change } as const] : []),
    ...(luck.chance(0.15)
      ? [{ at: soon(), do: 'commit', ...OF, wanted: { ...change, warm: { Size: luck.from(0, 3) } } } as const]
      : []),
  ];
};

const faultOf = (luck: Dice): FaultRule => {
  const operation = luck.one(CALLS);
  const times = luck.from(1, 3);
  switch (luck.from(0, 4)) {
    case 0:
      return { kind: 'answer-lost', service: 'EC2', operation, times };
    case 1:
      return { kind: 'late-effect', service: 'EC2', operation, ms: luck.from(1, 8) * 1000, times };
    case 2:
      return { kind: 'crash', when: luck.one(['before', 'after']), service: 'EC2', operation };
    case 3:
      return { kind: 'no-capacity', zone: luck.one(ZONES), forMs: luck.from(20, 300) * 1000 };
    default:
      return { kind: 'throttle', service: 'EC2', operation, times };
  }
};
