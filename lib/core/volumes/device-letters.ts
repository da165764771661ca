import type { VolumeRecord } from './volume.js';

/** Device letters, last first: users take the first ones for volumes that they attach themselves. */
const LETTERS = 'ponmlkjihgf';

/**
 * The letters that a pet's next volumes get, in order: the unused ones, and then those that only undeclared volumes have. The letter that
 * was assigned longest ago comes first, because a recent name is the most likely to be declared again.
 * @param recorded the pet's volumes on record, declared or not, oldest first.
 */
export const freeLetters = (
  recorded: readonly Pick<VolumeRecord, 'name' | 'letter'>[],
  declared: readonly { readonly name: string }[],
): readonly string[] => {
  const inUse = recorded.filter(({ name }) => declared.some((it) => it.name === name));
  const lastUse = (letter: string) => recorded.findLastIndex((it) => it.letter === letter);
  return [...LETTERS]
    .filter((letter) => !inUse.some((it) => it.letter === letter))
    .sort((one, other) => lastUse(one) - lastUse(other));
};
