import { seededRandom } from '../../../lib/local/seeded-random.js';
import { ID, onEc2, type Pets, withBadData } from '../../support/scenario/pet-data.js';
import type { AnyMutant } from '../simulation.js';
import type { Rule } from './rules.js';

type Check = (rule: Rule, holds: boolean, message: string) => void;

const OBSTACLES = [
  { kind: 'deleted', id: 'ami-0abc' },
  onEc2('deny', 'CreateVolume'),
  onEc2('throttle', 'CreateVolume'),
  onEc2('deny', 'TerminateInstances'),
] as const;
const STEPS = 10;
/** The ten minutes of the protocol, and the time that a termination and a sweep take. */
const MAX_DISPLACED_MINUTES = 13;

/**
 * Restores a pet beside random obstacles and freezes, and reads `status` every minute. The witness reads only the open restores and
 * the events, which every release has.
 */
const restoresBesideObstacles = (seed: number) => async (pets: Pets, check: Check) => {
  const { world } = pets;
  const random = seededRandom(seed);
  const pick = <Item>(items: readonly Item[]) => items[Math.floor(random.fraction() * items.length)] as Item;
  const snapshot = await withBadData(pets);
  await pets.minutes(10);
  let [isFrozen, servedMinutes] = [false, 0];
  const restore = async () => {
    const isAccepted = await world.api('Volume.Restore', { ID, From: [snapshot] }).then(Boolean, () => false);
    if (isAccepted) servedMinutes = 0;
  };
  const obstruct = () => void world.faults.add(pick(OBSTACLES));
  const toggleFreeze = async () => {
    await (isFrozen ? world.api('Group.Thaw', { ID }) : world.api('Group.Freeze', { ID, Reason: 'a story' }));
    isFrozen = !isFrozen;
  };
  const clear = () => world.faults.clear();
  // Each story begins with a long obstacle, and the seeds cover every kind.
  world.faults.add(OBSTACLES[seed % OBSTACLES.length] ?? OBSTACLES[0]);
  const drawn = Array.from({ length: STEPS }, () => pick([restore, obstruct, toggleFreeze, clear, clear]));
  for (const [index, step] of [restore, clear, ...drawn].entries()) {
    await step();
    for (let minutes = step === obstruct ? 0 : index < 2 ? 16 : pick([1, 2, 16]); minutes > 0; minutes -= 1) {
      const [volume, wasServing] = [(await world.record(ID)).volumes?.[0]?.id, pets.served().length > 0];
      await pets.minutes(1);
      const { restores, volumes } = await world.record(ID);
      if (restores && !isFrozen && wasServing) servedMinutes += 1;
      if (volumes?.[0]?.id !== volume)
        check(
          'held',
          servedMinutes <= MAX_DISPLACED_MINUTES,
          `a restore displaces ${servedMinutes} minutes of writes`,
        );
      const last = (await world.events(ID)).findLast(({ event }) => /^volume\.(not-)?restor/.test(event));
      const { text } = await pets.holdfast('status');
      if (restores || last?.event === 'volume.not-restored')
        check('reported', !text.includes('All is well'), `${last?.reason}, and status says: ${text}`);
    }
  }
};

const nameOf = (seed: number) => `restores meet obstacles and freezes (${seed})`;

export const RESTORE_REPORT_STORIES = Object.fromEntries(
  [1, 2, 3, 4, 5, 6].map((seed) => [nameOf(seed), restoresBesideObstacles(seed)]),
);

const PROBLEMS = 'lib/core/state/restore-problems.ts';

export const RESTORE_REPORT_MUTANTS: readonly AnyMutant[] = [
  {
    name: 'hide an open restore',
    file: PROBLEMS,
    find: 'openRestoreNotice(facts, now) ?? ',
    replace: '',
    rule: 'reported',
    story: nameOf(4),
  },
  {
    name: 'hide a failed restore',
    file: PROBLEMS,
    find: '  failedRestoreProblem(facts, now),',
    replace: '',
    rule: 'reported',
    story: nameOf(1),
  },
  {
    name: 'let a held restore wait for ever',
    file: 'lib/core/volumes/restore-outcomes.ts',
    find: 'MAX_SERVED_MS = 10 * 60_000',
    replace: 'MAX_SERVED_MS = 10 * 3_600_000',
    rule: 'held',
    story: nameOf(4),
  },
];
