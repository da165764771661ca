import type { Json } from '../../../lib/core/base/json.js';
import { seededRandom } from '../../../lib/local/seeded-random.js';
import { queueUrl } from '../../../lib/local/sqs/local-sqs.js';
import { SCHEDULE, WINDOW } from './cron.js';
import { type Dice, dice } from './dice.js';
import { faultsOf } from './faults.js';
import { FEATURES, type Feature, isRefused, isRollout, POSSIBLE } from './features.js';
import { incidentStory } from './incidents.js';
import { lagOf, temperOf } from './plain.js';
import { queueOf } from './spec-of.js';
import type { Step, Story, Wanted } from './story.js';

const OF = { plane: 'one', group: 'mixed' } as const;
const SECOND_MS = 1_000;
const MINUTE_MS = 60_000;
const DAY_MS = 86_400_000;
/** The group is founded when the schedule has closed. Its features meet when it opens again, a minute after the window has closed. */
const FOUNDED_MS = 245_000;
const MEETING_MS = 10 * MINUTE_MS;
const PER_INSTANCE = 10;
const ZONES = ['eu-west-1a', 'eu-west-1b', 'eu-west-1c'];

/**
 * One group with several features, which are all made to act within a few minutes. The seed names one pair, and chance adds others. A
 * third of the stories have faults, and some have a revision that cannot work, which stays in force to the end.
 */
export const mixedStoryOf = (seed: number): Story => {
  const luck = dice(seededRandom(seed * 7001 + 83));
  return incidentStory(seed, luck) ?? meetingStory(seed, luck);
};

const meetingStory = (seed: number, luck: Dice): Story => {
  const features = featuresOf(seed, luck);
  const wanted = wantedWith(features, luck);
  // Members reach their `Lifetime` while the sweeps are off.
  const meeting = MEETING_MS + (features.has('Lifetime') ? DAY_MS : 0);
  const scene: Scene = {
    luck,
    features,
    wanted,
    flaw: luck.weighted({ none: 7, bad: 3, scarce: 1 }),
    between: (from, to) => meeting + luck.from(from * SECOND_MS, to * SECOND_MS),
    member: () => ({ ...OF, luck: luck.fraction() }),
  };
  const steps: Step[] = [
    { at: 0, do: 'fill-queue', ...OF, messages: (wanted.size - 1) * PER_INSTANCE + 5 },
    { at: FOUNDED_MS, do: 'commit', ...OF, wanted },
    ...[...features].flatMap((feature) => EPISODES[feature]?.(scene) ?? []),
    ...([...features].some(isRollout) ? [change(scene)] : []),
    { at: scene.between(-60, 60), do: 'replace', ...scene.member() },
    ...(luck.chance(1 / 3) ? troubles(scene) : []),
    { at: scene.between(200, 300), do: 'thaw', ...OF },
  ];
  return { seed, skewMs: 0, lagMs: lagOf(steps), models: false, keepsBadRevisions: true, steps };
};

const featuresOf = (seed: number, luck: Dice): ReadonlySet<Feature> => {
  const features = new Set<Feature>(POSSIBLE[seed % POSSIBLE.length]);
  const share = luck.one([0.1, 0.3, 0.6]);
  const shuffled = FEATURES.map((feature) => ({ feature, rank: luck.fraction() })).sort(
    (a, b) => a.rank - b.rank,
  );
  const excludes = (one: Feature, other: Feature) =>
    isRefused(one, other) || (isRollout(one) && isRollout(other) && [one, other].includes('opportunistic'));
  for (const { feature } of shuffled)
    if (luck.chance(share) && ![...features].some((it) => excludes(it, feature))) features.add(feature);
  return features;
};

/** A document with these features. Those that are commands leave no trace in it. */
export const wantedWith = (features: ReadonlySet<Feature>, luck: Dice): Wanted => {
  const has = (feature: Feature) => features.has(feature);
  const isPets = has('volumes') || has('interfaces');
  const surge = isPets ? 0 : luck.from(0, 1);
  const scales = has('load') || has('schedule');
  return {
    kind: isPets ? 'named' : 'spread',
    size: isPets ? 3 : luck.one([1, 2, 3, 3, 4]),
    version: 0,
    repair: { Grace: '1m' },
    updating: {
      HealthTimeout: '2m',
      DrainTimeout: '1m',
      MaxSurge: surge,
      MaxUnavailable: luck.from(surge === 0 ? 1 : 0, 2),
      OnFailure: luck.one(['pause', 'rollback', 'continue']),
      ...(has('opportunistic') ? { Strategy: 'opportunistic' } : {}),
      ...(has('canary') ? { Canary: { Size: 1, Bake: '2m' } } : {}),
      ...(has('window') ? { MaintenanceWindows: [WINDOW] } : {}),
    },
    ...(scales ? { scaling: scalingWith(features, luck) } : {}),
    ...(has('Spot')
      ? {
          spotShare: {
            OnDemandBase: isPets ? 2 : luck.from(0, 1),
            OnRebalance: luck.one(['ignore', 'replace']),
          },
        }
      : {}),
    ...(has('Warm') ? { warm: { Size: luck.from(1, 2) } } : {}),
    ...(has('Hooks') ? { hooks: { BeforeService: { Timeout: '3m' }, BeforeEnd: { Timeout: '1m' } } } : {}),
    ...(has('Ephemeral') ? { ephemeral: luck.chance(0.5) ? { ScaleInTimeout: '3m' } : {} } : {}),
    ...(has('Lifetime') ? { ages: true } : {}),
    ...(has('Refresh') ? { refreshes: true } : {}),
    ...(has('volumes') ? { disk: { sizeGib: 8 } } : {}),
    ...(has('interfaces') ? { interfaces: [0, 1, 2] } : {}),
    ...(has('target groups') ? { balanced: true } : {}),
  };
};

const scalingWith = (features: ReadonlySet<Feature>, luck: Dice): Record<string, Json> => {
  const limit = features.has('size 0') ? { Max: 0 } : luck.one([{ Min: 5 }, { Max: 1 }]);
  const track = [{ Queue: queueUrl(queueOf(OF.plane, OF.group)), PerInstance: PER_INSTANCE }];
  return {
    Min: features.has('size 0') ? 0 : 1,
    Max: 5,
    ...(features.has('load') ? { Track: track, ScaleIn: { After: '1m' } } : {}),
    ...(features.has('schedule') ? { Schedules: [{ ...SCHEDULE, ...limit }] } : {}),
  };
};

interface Scene {
  readonly luck: Dice;
  readonly features: ReadonlySet<Feature>;
  readonly wanted: Wanted;
  /** What is wrong with the next revision. */
  readonly flaw: 'none' | 'bad' | 'scarce';
  /** A random time in this range of seconds from the moment at which the features meet. */
  readonly between: (from: number, to: number) => number;
  readonly member: () => typeof OF & { readonly luck: number };
}

const times = (count: number, step: () => Step): readonly Step[] => Array.from({ length: count }, step);

/** What makes each feature act. The schedule acts by itself, and the others at the change or the replacement that every story has. */
const EPISODES: Partial<Record<Feature, (scene: Scene) => readonly Step[]>> = {
  load: ({ luck, features, between }) => [
    {
      at: features.has('size 0') ? between(-180, -60) : between(-60, 30),
      do: 'fill-queue',
      ...OF,
      messages: features.has('size 0') ? 0 : luck.one([0, 45]),
    },
    { at: between(90, 420), do: 'fill-queue', ...OF, messages: luck.one([5, 25, 45]) },
  ],
  'size 0': ({ luck, wanted, between }) =>
    wanted.scaling !== undefined
      ? []
      : [
          { at: between(-90, 30), do: 'scale', ...OF, size: 0 },
          { at: between(90, 240), do: 'scale', ...OF, size: luck.from(1, 4) },
        ],
  Spot: ({ luck, between, member }) =>
    times(3, () => ({ at: between(-90, 90), do: luck.one(['interrupt', 'rebalance']), ...member() })),
  Warm: ({ between, member }) => [{ at: between(-30, 90), do: 'replace', ...member(), waiting: true }],
  Ephemeral: ({ between, member }) =>
    times(3, () => ({ at: between(-60, 90), do: 'finish-job', ...member() })),
  Lifetime: ({ between }) => [
    { at: MEETING_MS - MINUTE_MS, do: 'pause-sweeps', ms: between(-60, -50) - MEETING_MS },
  ],
  Refresh: ({ flaw, between }) => [
    { at: between(-120, 0), do: 'publish-image', ...OF, ...(flaw === 'bad' ? { bad: true } : {}) },
  ],
  protect: ({ between, member }) =>
    times(2, () => ({ at: between(-120, -30), do: 'set-aside', ...member(), as: 'protected', for: '6m' })),
  standby: ({ luck, between, member }) => [
    { at: between(-120, 0), do: 'set-aside', ...member(), as: 'standby', for: luck.one(['3m', '6m']) },
  ],
  evacuation: ({ luck, between }) => [
    { at: between(-60, 30), do: 'evacuate', plane: OF.plane, zone: luck.one(ZONES), for: '6m' },
  ],
  freeze: ({ between }) => [
    { at: between(-45, 45), do: 'freeze', ...OF },
    { at: between(60, 180), do: 'thaw', ...OF },
  ],
};

/** A group with `Refresh` gets its bad image from the alias. */
const change = ({ wanted, flaw, between }: Scene): Step => ({
  at: between(-150, 30),
  do: 'commit',
  ...OF,
  wanted: {
    ...wanted,
    version: 1,
    ...(flaw === 'bad' && !wanted.refreshes ? { bad: true } : {}),
    ...(flaw === 'scarce' ? { scarce: true } : {}),
  },
});

const troubles = ({ luck, between, member }: Scene): readonly Step[] => {
  const temper = temperOf(luck);
  const rules = Array.from({ length: luck.from(1, 3) }, () => faultsOf(luck, temper)).flat();
  return [
    ...rules.map((rule): Step => ({ at: between(-90, 120), do: 'fault', rule })),
    { at: between(-60, 180), do: luck.one(['terminate', 'impair', 'stop']), ...member() },
  ];
};
