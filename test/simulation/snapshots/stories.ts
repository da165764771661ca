import {
  denySecondVolume,
  ID,
  loseAll,
  onEc2,
  type Pets,
  TWO_VOLUMES,
  withBadData,
} from '../../support/scenario/pet-data.js';
import type { Rule } from './rules.js';

/** Reports a violation unless the rule holds. */
type Check = (rule: Rule, holds: boolean, message: string) => void;

const TWO = { volumes: TWO_VOLUMES };
const ROOT_ONLY = { volumes: {}, properties: { Backup: { Snapshots: { Every: '10m', Keep: 1 } } } };

const restore = ({ holdfast }: Pets, words: string) => holdfast(`volume restore ${ID} ${words} --yes`);

/** Repairs the pet, and waits until its sets could have expired. @returns whether its disk still has a snapshot. */
const keepsDiskOfRepaired = async (pets: Pets): Promise<boolean> => {
  const disk = pets.snapshots().at(-1)?.volume;
  pets.world.software().kill(pets.instance());
  await pets.replacementOf(pets.instance());
  await pets.minutes(25);
  return pets.snapshots().some(({ volume }) => volume === disk);
};

const checkWhole = ({ served }: Pets, check: Check) =>
  check('whole', new Set(served()).size <= 1, `the volumes in service have ${served().join(' and ')} data`);

export const STORIES = {
  'a set fails before a repair, and the next is slow': async (pets, check) => {
    await pets.start({ volumes: {} });
    const since = pets.world.now();
    pets.world.before(({ operation }) => {
      const isSaved = pets.snapshots().some(({ at, state }) => at > since && state === 'completed');
      if (operation === 'TerminateInstances') check('last set', isSaved, `the sets are ${pets.taken()}`);
    });
    pets.world.faults.add({ kind: 'snapshot-fails', times: 1 });
    const pet = pets.instance();
    pets.world.software().kill(pet);
    await pets.world.until('the failed set', () => pets.taken().length > 1, 600);
    pets.world.faults.add({ kind: 'slow-snapshot', ms: 600_000, times: 1 });
    await pets.replacementOf(pet);
  },
  'a new pet is repaired': async (pets, check) => {
    await pets.start(ROOT_ONLY);
    check('loop', !(await keepsDiskOfRepaired(pets)), 'the disk of a young instance keeps a snapshot');
  },
  'an adopted pet is repaired': async (pets, check) => {
    await pets.start(ROOT_ONLY);
    await pets.world.loseTable();
    await pets.start(ROOT_ONLY);
    check('the last of its disk', await keepsDiskOfRepaired(pets), 'the adopted disk has no snapshot');
  },
  'a pet is repaired after an hour': async (pets, check) => {
    await pets.start(ROOT_ONLY);
    await pets.minutes(60);
    check('the last of its disk', await keepsDiskOfRepaired(pets), 'the old disk has no snapshot');
  },
  'a restore fails at its second volume, and the table is lost with the first': async (pets, check) => {
    const snapshot = await withBadData(pets, TWO);
    const data = pets.inUse().slice(0, 1);
    denySecondVolume(pets);
    await restore(pets, snapshot);
    await loseAll(pets, data);
    checkWhole(pets, check);
  },
  'EC2 throttles the volumes of a restore': async (pets, check) => {
    const snapshot = await withBadData(pets, TWO);
    const pet = pets.instance();
    pets.world.faults.add(onEc2('throttle', 'CreateVolume'));
    await restore(pets, snapshot);
    check('untouched', pets.running()[0]?.id === pet, `${pet} no longer runs`);
  },
  'the tags of a restore are throttled, and the table is lost': async (pets, check) => {
    const snapshot = await withBadData(pets, TWO);
    pets.world.faults.add(onEc2('throttle', 'CreateTags'));
    await restore(pets, `${snapshot} --timeout 6m`);
    const hasServed = pets.served().includes('good');
    await loseAll(pets, []);
    check('kept', !hasServed || !pets.served().includes('bad'), 'the pet serves the replaced data again');
  },
  'a restored volume is lost with the table': async (pets, check) => {
    await restore(pets, await withBadData(pets, TWO));
    await loseAll(pets, pets.inUse().slice(1));
    checkWhole(pets, check);
  },
  'a volume is lost with the table': async (pets, check) => {
    await withBadData(pets, TWO);
    await loseAll(pets, pets.inUse().slice(1));
    checkWhole(pets, check);
  },
} satisfies Record<string, (pets: Pets, check: Check) => Promise<void>>;

export type StoryName = keyof typeof STORIES;
