import type { VolumeRecord } from './volume.js';

/** Device letters, last first: users take the first ones for volumes that they attach themselves. */
const LETTERS = 'ponmlkjihgf';

/**
 * The letters that a pet's next volumes get, in order: the unused ones, and then those that only undeclared volumes have. The letter that
 * was assigned longest ago comes first, because a recent name is the most likely to be declared again.
 * @param recorded the pet's volumes on record, declared or not, oldest first.
 */
export const freeDeviceLetters = (
  recorded: readonly Pick<VolumeRecord, 'name' | 'letter'>[],
  declared: readonly { readonly name: string }[],
): readonly string[] => {
  const inUse = recorded.filter(({ name }) => declared.some((it) => it.name === name));
  const lastUse = (letter: string) => recorded.findLastIndex((it) => it.letter === letter);
  return [...LETTERS]
    .filter((letter) => !inUse.some((it) => it.letter === letter))
    .sort((one, other) => lastUse(one) - lastUse(other));
};

/**
 * The device letter of a volume among all volumes of one instance, oldest first. An old name can be declared again beside the volume that
 * has reused its letter. The newer one then gets a letter that the instance does not use.
 */
export const deviceLetterAmong = (volume: VolumeRecord, all: readonly VolumeRecord[]): string => {
  const moved = all.filter(({ letter }, at) => all.findIndex((it) => it.letter === letter) < at);
  const unused = [...LETTERS].filter((letter) => !all.some((it) => it.letter === letter));
  return unused[moved.findIndex(({ id }) => id === volume.id)] ?? volume.letter;
};
