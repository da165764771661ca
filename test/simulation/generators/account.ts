import type { FaultRule } from '../../../lib/local/faults/fault-rule.js';
import { seededRandom } from '../../../lib/local/seeded-random.js';
import { WINDOW } from './cron.js';
import { type Dice, dice } from './dice.js';
import { faultsOf } from './faults.js';
import { lagOf, temperOf } from './plain.js';
import { TARGET_GROUP } from './spec-of.js';
import type { Resources, Step, Story, Wanted } from './story.js';

const OF = { plane: 'one', group: 'shop' } as const;
const SECOND_MS = 1_000;
const DAY_MS = 86_400_000;
/** The group has converged by this time. */
const CHANGE_S = 240;
/** The story goes on for longer than the `heal` rule allows a group to stay down. */
const AFTERMATH_MS = 26 * 60_000;
/** The four neighbours of every story. */
const OTHER_VCPUS = 8;

type Document = Wanted & { readonly resources: Resources };

/** A change of the account, and the commit with which a user answers it. */
interface Change {
  readonly rule: FaultRule;
  readonly fix: (wanted: Document) => Document;
}

const using =
  (more: Partial<Resources>) =>
  (wanted: Document): Document => ({ ...wanted, resources: { ...wanted.resources, ...more } });
const deleted = (id: string, fix: Change['fix']): Change => ({ rule: { kind: 'deleted', id }, fix });

const changeOf = (luck: Dice, { size, resources: { subnets, types } }: Document): Change => {
  switch (luck.weighted({ image: 3, key: 1, profile: 1, kms: 2, subnet: 3, targets: 1, type: 3, quota: 4 })) {
    case 'image':
      return deleted('ami-0abc', using({ image: 'ami-0def' }));
    case 'key':
      return deleted('holdfast', using({ keyPair: undefined }));
    case 'profile':
      return deleted('app-1', using({ profile: 'app-2' }));
    case 'kms':
      return deleted('key-1', using({ kmsKey: 'key-2' }));
    case 'targets':
      return deleted(TARGET_GROUP, ({ balanced: _, ...wanted }) => wanted);
    case 'subnet': {
      const id = luck.one(subnets);
      return deleted(id, using(luck.chance(0.5) ? { subnets: subnets.filter((it) => it !== id) } : {}));
    }
    case 'type':
      return {
        rule: { kind: 'type-refuses-image', instanceType: types[0] ?? '' },
        fix: using({ types: [...types, 'r5.large'] }),
      };
    case 'quota':
      return {
        rule: { kind: 'vcpu-quota', vcpus: OTHER_VCPUS + 2 * (size + luck.from(0, 2)) },
        // Some users make it worse.
        fix: using({ types: [luck.one(['t3.medium', 'm5.4xlarge'])] }),
      };
  }
};

const documentOf = (luck: Dice): Document => {
  const isPets = luck.chance(0.25);
  const surge = isPets ? 0 : luck.from(0, 1);
  const extra = isPets ? 'none' : luck.weighted({ none: 5, spot: 2, warm: 1 });
  const types = luck.one([
    ['t3.small'],
    ['t3.small', 'c5.large'],
    ['m5.xlarge', 'c5.large'],
    ['c5.large', 'c6g.large'],
  ]);
  return {
    kind: isPets ? 'named' : 'spread',
    size: luck.from(1, 4),
    version: 0,
    resources: {
      image: 'ami-0abc',
      keyPair: 'holdfast',
      profile: 'app-1',
      kmsKey: 'key-1',
      subnets: ['subnet-1', 'subnet-2', 'subnet-3'],
      types,
    },
    repair: { Grace: '2m' },
    updating: {
      HealthTimeout: '3m',
      DrainTimeout: '1m',
      MaxSurge: surge,
      MaxUnavailable: luck.from(1 - surge, 2),
      OnFailure: luck.one(['pause', 'rollback', 'continue']),
    },
    ...(extra === 'spot' ? { spotShare: { OnDemandBase: luck.from(0, 1) } } : {}),
    ...(extra === 'warm' ? { warm: { Size: 1 } } : {}),
    ...(luck.chance(0.3) ? { balanced: true } : {}),
  };
};

/** The members reach their `Lifetime` while no successor can be launched. The day passes without sweeps. */
const agingSteps = (luck: Dice, wanted: Document): readonly Step[] => [
  { at: 0, do: 'commit', ...OF, wanted: { ...wanted, ages: true } },
  {
    at: CHANGE_S * SECOND_MS,
    do: 'fault',
    rule: { kind: 'deleted', id: luck.one(['ami-0abc', 'holdfast', 'app-1']) },
  },
  { at: CHANGE_S * SECOND_MS, do: 'pause-sweeps', ms: DAY_MS },
  { at: DAY_MS + AFTERMATH_MS, do: 'thaw', ...OF },
];

/** A rollout waits for its window, and meanwhile something that all its launches need is deleted. */
const delayedSteps = (luck: Dice, document: Document): readonly Step[] => {
  const wanted = { ...document, updating: { ...document.updating, MaintenanceWindows: [WINDOW] } };
  const rule = { kind: 'deleted', id: luck.one(['ami-0abc', 'holdfast', 'app-1']) } as const;
  return [
    { at: 0, do: 'commit', ...OF, wanted },
    { at: 545 * SECOND_MS, do: 'commit', ...OF, wanted: { ...wanted, version: 1 } },
    { at: luck.from(560, 880) * SECOND_MS, do: 'fault', rule },
    { at: 900 * SECOND_MS + AFTERMATH_MS, do: 'thaw', ...OF },
  ];
};

/** A team takes over an empty group whose steady revision has a profile that the team may not use. Then the group grows. */
const takeoverSteps = (luck: Dice, { warm: _, ...document }: Document): readonly Step[] => {
  const wanted: Document = { ...document, kind: 'spread' };
  const own = using({ profile: 'app-2' })({ ...wanted, size: luck.one([0, 3]), version: 1 });
  return [
    { at: 0, do: 'commit', ...OF, wanted },
    { at: CHANGE_S * SECOND_MS, do: 'scale', ...OF, size: 0 },
    { at: 900 * SECOND_MS, do: 'commit', ...OF, wanted: own, asTeam: true },
    { at: luck.from(910, 960) * SECOND_MS, do: 'scale', ...OF, size: 4 },
    { at: 900 * SECOND_MS + AFTERMATH_MS, do: 'thaw', ...OF },
  ];
};

/** The x86 image never becomes healthy. It is first needed when EC2 refuses the preferred Arm type, and another Arm type comes last. */
const spareImageSteps = (luck: Dice, { spotShare: _, ...document }: Document): readonly Step[] => [
  {
    at: 0,
    do: 'commit',
    ...OF,
    wanted: using({ image: 'ami-0bad', types: ['c6g.large', 'c5.large', 'm6g.large'] })(document),
  },
  { at: CHANGE_S * SECOND_MS, do: 'fault', rule: { kind: 'type-refuses-image', instanceType: 'c6g.large' } },
  ...Array.from(
    { length: 3 },
    (): Step => ({
      at: (CHANGE_S + luck.from(1, 180)) * SECOND_MS,
      do: 'terminate',
      ...OF,
      luck: luck.fraction(),
    }),
  ),
  { at: 2 * CHANGE_S * SECOND_MS + AFTERMATH_MS, do: 'thaw', ...OF },
];

/** Resources of one group vanish and may return, the group loses instances, and its user may commit a fix during the outage. */
export const accountStoryOf = (seed: number): Story => {
  const luck = dice(seededRandom(seed * 9001 + 41));
  const between = (from: number, to: number) => (CHANGE_S + luck.from(from, to)) * SECOND_MS;
  const first = documentOf(luck);
  const story = { seed, skewMs: 0, lagMs: 0, models: false, changesAccount: true } as const;
  if (seed % 20 === 5) return { ...story, steps: agingSteps(luck, first) };
  if (seed % 20 === 0) return { ...story, steps: delayedSteps(luck, first) };
  if (seed % 20 === 10) return { ...story, steps: spareImageSteps(luck, first) };
  if (seed % 20 === 15) return { ...story, steps: takeoverSteps(luck, first) };
  const changes = Array.from({ length: luck.one([1, 1, 2, 3]) }, () => changeOf(luck, first));
  const steps: Step[] = [{ at: 0, do: 'commit', ...OF, wanted: first }];
  // The changes may strike in the middle of a rollout.
  if (luck.chance(0.25))
    steps.push({ at: between(-30, 30), do: 'commit', ...OF, wanted: { ...first, version: 1 } });
  for (const { rule } of changes) {
    const returns = luck.chance(0.3) ? { forMs: luck.from(60, 900) * SECOND_MS } : {};
    steps.push({ at: between(0, 60), do: 'fault', rule: { ...rule, ...returns } });
  }
  for (let lost = luck.from(0, first.size + 1); lost > 0; lost -= 1)
    steps.push({ at: between(30, 180), do: 'terminate', ...OF, luck: luck.fraction() });
  if (first.kind === 'spread' && luck.chance(0.3))
    steps.push({ at: between(60, 300), do: 'scale', ...OF, size: first.size + luck.from(1, 2) });
  if (luck.chance(0.7)) {
    const fixed = changes.reduce((wanted, { fix }) => fix(wanted), first);
    steps.push({ at: between(90, 720), do: 'commit', ...OF, wanted: { ...fixed, version: 2 } });
  }
  if (luck.chance(0.2))
    for (const rule of faultsOf(luck, temperOf(luck))) steps.push({ at: between(0, 600), do: 'fault', rule });
  steps.push({ at: Math.max(...steps.map(({ at }) => at)) + AFTERMATH_MS, do: 'thaw', ...OF });
  return { ...story, lagMs: lagOf(steps), steps };
};
