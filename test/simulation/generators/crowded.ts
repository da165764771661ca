import type { FaultRule } from '../../../lib/local/faults/fault-rule.js';
import { seededRandom } from '../../../lib/local/seeded-random.js';
import { type Dice, dice } from './dice.js';
import { faultsOf } from './faults.js';
import { lagOf, storyOf, temperOf } from './plain.js';
import type { Step, Story } from './story.js';

/** The groups that most stories have. The others belong to a feature, and are chosen first. */
const COMMON: ReadonlySet<string> = new Set(['web', 'api', 'db', 'disks', 'late']);
/** Groups are created until this time. */
const FOUNDED_MS = 150_000;
const LONGEST_FAULT_MS = 1_000_000;

/** The commands that take only a group. */
export const COMMANDS = [
  'stop-update',
  'resume',
  'rollback',
  'restart',
  'freeze',
  'thaw',
  'unwatch',
  'watch',
] as const;
const ON_ANY = [
  'replace',
  'shrink',
  'terminate',
  'terminate',
  'stop',
  'start',
  'impair',
  'heal',
  'interrupt',
  'untag',
] as const;
const ON_MODELS = [...ON_ANY, 'kill-software', 'kill-software', 'cut-off', 'reconnect'] as const;

/**
 * One group of a seed's story, with its steps closer together. Faults, commands and instance failures come within seconds of them, so
 * races that plain stories have once in thousands are common.
 */
export const crowdedStoryOf = (seed: number): Story => {
  const story = storyOf(seed);
  const luck = dice(seededRandom(seed * 9001 + 17));
  const declarations = story.steps.filter(declares).filter(({ plane }) => plane === 'one');
  // These stories already have a single subject, and depend on their timing.
  if (declarations.some(({ wanted }) => wanted.ages || wanted.joins)) return story;
  const groups = [...new Set(declarations.map(({ group }) => group))];
  const rare = groups.filter((group) => !COMMON.has(group));
  const group = luck.one(rare.length > 0 ? rare : groups);
  const pace = luck.one([1, 0.6, 0.35]);
  const kept = story.steps
    .filter((step) => !('plane' in step) || step.plane === 'one')
    .filter((step) => !('group' in step) || step.group === group)
    .map((step) => ({
      ...step,
      at: Math.min(step.at, Math.round(FOUNDED_MS + (step.at - FOUNDED_MS) * pace)),
    }));
  const temper: readonly FaultRule['kind'][] = [
    ...temperOf(luck),
    'stale-read',
    story.models ? 'command-lost' : 'crash',
  ];
  const times = [luck.from(100, 500) * 1000, ...kept.filter((step) => 'group' in step).map(({ at }) => at)];
  const crowds = Array.from({ length: luck.from(2, 4) }, () => {
    const at = Math.max(FOUNDED_MS / 3, luck.one(times));
    const within = luck.one([5_000, 25_000, 60_000, 120_000]);
    const faults = Array.from({ length: luck.from(1, 3) }, () => faultsOf(luck, temper)).flat();
    return [
      ...faults.map((rule): Step => ({ at: at - luck.upTo(15_000), do: 'fault', rule })),
      ...Array.from({ length: luck.from(0, 4) }, () =>
        deedOf(luck, { ...story, steps: kept }, group, at + luck.upTo(within)),
      ),
    ];
  });
  const steps = [...kept, ...crowds.flat()].filter(
    (step) => step.do !== 'fault' || (step.rule.forMs ?? 0) < LONGEST_FAULT_MS,
  );
  return { ...story, steps, lagMs: lagOf(steps) };
};

const declares = (step: Step): step is Extract<Step, { do: 'commit' | 'upload' }> =>
  step.do === 'commit' || step.do === 'upload';

/** What a user does to the group, or what happens to one of its instances. */
const deedOf = (luck: Dice, { steps, models }: Story, group: string, at: number): Step => {
  const of = { at, plane: 'one', group } as const;
  const last = steps
    .filter(declares)
    .toSorted((a, b) => a.at - b.at)
    .findLast((step) => step.at <= at)?.wanted;
  if (last !== undefined && luck.chance(0.2))
    return { ...of, do: 'commit', wanted: { ...last, version: last.version + luck.from(0, 2) } };
  if (luck.chance(0.3)) return { ...of, do: luck.one(COMMANDS) };
  return { ...of, do: luck.one(models ? ON_MODELS : ON_ANY), luck: luck.fraction() };
};
