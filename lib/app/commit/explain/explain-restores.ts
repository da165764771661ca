import { unfinishedRestore } from '../../../core/volumes/pet-restore.js';
import { MAX_LISTED } from '../check/volume-losses.js';
import type { CommitEffects } from '../commit-effects.js';
import type { Findings } from '../findings.js';

/** Names the pets that the remains of a restore keep from launching. */
export const explainRestores = ({ record, revision, volumes }: CommitEffects): Findings => {
  const { allocation } = revision.spec;
  const pets = allocation.kind === 'size' ? [] : allocation.logicalIds;
  const blocked = pets.flatMap((slot) => {
    const unfinished = unfinishedRestore(record ?? {}, revision, volumes?.ours ?? [], slot);
    return unfinished === undefined ? [] : `${slot} cannot launch: ${unfinished.why}`;
  });
  return { warnings: blocked.slice(0, MAX_LISTED) };
};
