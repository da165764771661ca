/** The four forms of a rollout are one feature: each is paired with all others, but not with another form. */
const ROLLOUTS = ['rolling', 'opportunistic', 'canary', 'window'] as const;

export const FEATURES = [
  ...ROLLOUTS,
  'schedule',
  'load',
  'size 0',
  'Spot',
  'Warm',
  'Hooks',
  'Ephemeral',
  'Lifetime',
  'Refresh',
  'volumes',
  'interfaces',
  'protect',
  'standby',
  'evacuation',
  'freeze',
  'target groups',
] as const;

export type Feature = (typeof FEATURES)[number];

/** In the order of `FEATURES`. */
export type Pair = readonly [Feature, Feature];

export const isRollout = (feature: Feature): boolean => ROLLOUTS.some((it) => it === feature);

export const pairsOf = (features: ReadonlySet<Feature>): readonly Pair[] =>
  FEATURES.filter((it) => features.has(it)).flatMap((one, index, all) =>
    all
      .slice(index + 1)
      .filter((other) => !isRollout(other))
      .map((other): Pair => [one, other]),
  );

export const pairName = (pair: Pair): string => pair.join(' + ');

export const PAIRS = pairsOf(new Set(FEATURES));

const OF_PETS = ['volumes', 'interfaces'] as const;
const OF_CATTLE = ['schedule', 'load', 'size 0', 'Warm', 'Ephemeral'] as const;

/** No document can have both. pairs.slow.test.ts shows the refusal of each, by the last release and by today's code. */
export const REFUSED: readonly Pair[] = [
  ['Spot', 'Warm'],
  ['Warm', 'Ephemeral'],
  ...OF_CATTLE.flatMap((one) => OF_PETS.map((other): Pair => [one, other])),
];

export const isRefused = (one: Feature, other: Feature): boolean =>
  REFUSED.some((pair) => one !== other && pair.includes(one) && pair.includes(other));

/** The pairs that a story has to show. */
export const POSSIBLE = PAIRS.filter((pair) => !isRefused(...pair));

/** The number of stories for each pair, as text. `-` is a refusal, and `.` an empty cell. */
export const pairsTable = (stories: ReadonlyMap<string, number>): readonly string[] => {
  const columns = FEATURES.filter((it) => !isRollout(it));
  const row = (name: string, cells: readonly (string | number)[]) =>
    `${name.padEnd(14)}${cells.map((cell) => String(cell).padStart(6)).join('')}`;
  const cell = (one: Feature, other: Feature) => {
    if (FEATURES.indexOf(one) >= FEATURES.indexOf(other)) return '';
    return isRefused(one, other) ? '-' : (stories.get(pairName([one, other])) ?? '.');
  };
  return [
    row(
      '',
      columns.map((it) => it.slice(0, 5)),
    ),
    ...FEATURES.slice(0, -1).map((one) =>
      row(
        one,
        columns.map((other) => cell(one, other)),
      ),
    ),
  ];
};

/** How many of these stories show each pair. */
export const storiesByPair = (stories: readonly (readonly string[])[]): ReadonlyMap<string, number> => {
  const counts = new Map<string, number>();
  for (const pair of stories.flat()) counts.set(pair, (counts.get(pair) ?? 0) + 1);
  return counts;
};

/** A few of these seeds that show each pair twice, so that a story that takes another course leaves no cell empty. */
export const coveringSeeds = (shown: ReadonlyMap<number, readonly string[]>): readonly number[] => {
  const left = new Map([...shown].sort(([a], [b]) => a - b));
  const chosen: number[] = [];
  for (;;) {
    const counts = storiesByPair(chosen.map((seed) => shown.get(seed) ?? []));
    const gains = [...left].map(([seed, pairs]) => ({
      seed,
      gain: pairs.filter((pair) => (counts.get(pair) ?? 0) < 2).length,
    }));
    const [best] = gains.sort((a, b) => b.gain - a.gain);
    if (best === undefined || best.gain === 0) return chosen.sort((a, b) => a - b);
    chosen.push(best.seed);
    left.delete(best.seed);
  }
};
