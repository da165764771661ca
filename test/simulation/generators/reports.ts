import { seededRandom } from '../../../lib/local/seeded-random.js';
import { type Dice, dice } from './dice.js';
import type { Action, PlaneName, Step, Wanted } from './story.js';

/** Stories of lower seeds have only the three episodes below, because mutants depend on their course. */
const FIRST_WITH_EPISODES = 501;
const NAMED_PETS = { oneIn: 12, rest: 6 };
const IN_BETWEEN = { oneIn: 50, rest: 7 };
const OVERTAKEN = { oneIn: 50, rest: 9 };

/** A group that an episode may happen to. */
export interface Scene {
  readonly plane: PlaneName;
  readonly group: string;
  readonly wanted: Wanted;
}

/** This is far above the versions that the rest of a story uses. */
const VERSION = 100;

type Episode = (luck: Dice, scene: Scene) => readonly (readonly [atMs: number, action: Action])[];

/** Scripted sequences of actions that are harmless alone, but risky in this order. */
const EPISODES: readonly Episode[] = [
  // The group is unwatched, changed by hand, and committed with another document.
  (luck, { plane, group, wanted }) => {
    const of = { plane, group };
    const doing = luck.one(['terminate', 'stop', 'untag', 'impair', 'kill-software'] as const);
    return [
      [0, { do: 'unwatch', ...of }],
      [luck.from(20, 200) * 1000, { do: doing, ...of, luck: luck.fraction() }],
      [luck.from(201, 400) * 1000, { do: 'commit', ...of, wanted: { ...wanted, version: VERSION } }],
    ];
  },
  // The same document is committed repeatedly.
  (luck, { plane, group, wanted }) => {
    const commit = { do: 'commit', plane, group, wanted: { ...wanted, version: VERSION } } as const;
    return [0, luck.upTo(3_000), luck.upTo(90_000)].map((at) => [at, commit] as const);
  },
  // Two users act at once.
  (luck, { plane, group, wanted }) => {
    const of = { plane, group };
    const commit = (version: number) => ({ do: 'commit', ...of, wanted: { ...wanted, version } }) as const;
    const other = luck.one(['rollback', 'restart', 'unwatch', 'freeze', 'stop-update', 'destroy'] as const);
    return [
      [0, commit(VERSION)],
      [luck.upTo(100), luck.chance(0.5) ? commit(VERSION + 1) : { do: other, ...of }],
    ];
  },
  // All members are lost, one after the other.
  (_, { plane, group, wanted }) =>
    Array.from({ length: wanted.size }, () => [0, { do: 'terminate', plane, group, luck: 0 }] as const),
  // The type changes while one has insufficient capacity.
  (luck, { plane, group, wanted }) => [
    [0, { do: 'fault', rule: { kind: 'no-capacity', forMs: luck.from(60, 400) * 1000 } }],
    [1_000, { do: 'terminate', plane, group, luck: luck.fraction() }],
    [luck.from(10, 120) * 1000, { do: 'commit', plane, group, wanted: { ...wanted, version: VERSION + 1 } }],
  ],
];

/** Changes the size by one member. A swarm takes odd numbers only. */
const larger = (wanted: Wanted): Wanted => ({
  ...wanted,
  size: wanted.size + (wanted.kind === 'swarm' ? 2 : 1),
});

/** A user commands something in the instant between a plan and its write. */
const commandInBetween: Episode = (luck, { plane, group, wanted }) => {
  const of = { plane, group };
  const next = luck.one(['freeze', 'unwatch', 'restart', 'destroy'] as const);
  return [
    [0, { do: 'freeze-process', ms: 20_000, before: 'putLaunch' }],
    [0, { do: 'commit', ...of, wanted: { ...larger(wanted), version: VERSION + 3 } }],
    [luck.from(5, 15) * 1000, { do: next, ...of }],
  ];
};

/** The write of an order reaches the table when another pass has long had the lease. */
const overtakenWrite = (luck: Dice, at: number): readonly Step[] => {
  const rule = { kind: 'late-effect', service: 'DynamoDB', operation: 'update', times: 1 } as const;
  return [
    { at, do: 'fault', rule: { ...rule, ms: luck.from(30, 60) * 1000 } },
    { at, do: 'commit', plane: 'one', group: 'late', wanted: { kind: 'cattle', size: 2, version: 0 } },
  ];
};

/** Further sequences with their own random numbers, so that stories without them stay as they are. */
const LATER_EPISODES: readonly Episode[] = [
  // The group is frozen for a long time during a rollout, while new instances boot slowly.
  (luck, { plane, group, wanted }) => {
    const of = { plane, group };
    const rule = { kind: 'slow-boot', ms: luck.from(30, 300) * 1000, forMs: 200_000 } as const;
    return [
      [0, { do: 'fault', rule }],
      [1_000, { do: 'commit', ...of, wanted: { ...wanted, version: VERSION + 2 } }],
      [luck.from(2, 330) * 1000, { do: 'freeze', ...of }],
      [luck.from(400, 1_500) * 1000, { do: 'thaw', ...of }],
    ];
  },
  // The group grows by one and is unwatched. A member is terminated, and the group is committed without the last.
  (luck, { plane, group, wanted }) => {
    const of = { plane, group };
    return [
      [0, { do: 'commit', ...of, wanted: larger(wanted) }],
      [luck.from(100, 400) * 1000, { do: 'unwatch', ...of }],
      [luck.from(401, 500) * 1000, { do: 'terminate', ...of, luck: luck.fraction() }],
      [luck.from(501, 900) * 1000, { do: 'commit', ...of, wanted }],
    ];
  },
  commandInBetween,
];

/** Pets whose logical ID is a name: only Holdfast keeps two of them from holding one slot. */
const namedPets = (luck: Dice): readonly Step[] => {
  const of = { plane: 'one', group: 'disks' } as const;
  const wanted: Wanted = { kind: 'named', size: luck.from(1, 3), version: 0, repair: { Grace: '1m' } };
  const changes = Array.from({ length: luck.from(1, 4) }, (_, index): Step => {
    const at = luck.from(60, 700) * 1000;
    if (luck.chance(0.3)) return { at, do: 'commit', ...of, wanted: { ...wanted, version: index + 1 } };
    return { at, do: luck.one(['terminate', 'impair', 'replace'] as const), ...of, luck: luck.fraction() };
  });
  return [{ at: luck.upTo(20_000), do: 'commit', ...of, wanted }, ...changes];
};

/** An unmanaged instance holds an address of the pets for a while. */
const takenAddress = (luck: Dice, { plane, group }: Scene): readonly Step[] => [
  { at: 0, do: 'hold-address', plane, group, ms: luck.from(60, 600) * 1000 },
];

const playedAt = (from: number, episode: ReturnType<Episode>): readonly Step[] =>
  episode.map(([at, action]) => ({ at: from + at, ...action }));

/** Adds episodes with their own random numbers, so that the rest of the story stays as it is. */
export const episodesOf = (seed: number, scenes: readonly Scene[], lengthMs: number): readonly Step[] => {
  const luck = dice(seededRandom(seed * 6007 + 31));
  if (seed % OVERTAKEN.oneIn === OVERTAKEN.rest) return overtakenWrite(luck, luck.upTo(lengthMs));
  if (seed < FIRST_WITH_EPISODES) {
    if (seed % NAMED_PETS.oneIn === NAMED_PETS.rest) return namedPets(luck);
    const isOne = seed % IN_BETWEEN.oneIn === IN_BETWEEN.rest;
    return isOne ? playedAt(60_000 + luck.upTo(lengthMs), commandInBetween(luck, luck.one(scenes))) : [];
  }
  const steps: Step[] = [];
  if (luck.chance(0.4)) {
    const from = 30_000 + luck.upTo(lengthMs);
    steps.push(...playedAt(from, luck.one(EPISODES)(luck, luck.one(scenes))));
  }
  if (luck.chance(0.15)) steps.push(...namedPets(luck));
  const pets = scenes.find(({ wanted }) => wanted.kind === 'pets');
  if (pets !== undefined && luck.chance(0.2)) steps.push(...takenAddress(luck, pets));
  if (luck.chance(0.15))
    steps.push(...playedAt(luck.upTo(lengthMs), luck.one(LATER_EPISODES)(luck, luck.one(scenes))));
  return steps;
};
