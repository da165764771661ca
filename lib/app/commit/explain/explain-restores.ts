import { findPartialRestore, type PetRestore } from '../../../core/volumes/pet-restore.js';
import { MAX_LISTED_PER_LINE } from '../check/volume-losses.js';
import type { CommitEffects } from '../commit-effects.js';
import type { CommitFindings } from '../findings.js';

/**
 * Warns of the volume restores that are in progress, and of those that the commit cancels. It also warns of members that cannot
 * launch because of volumes left by an unfinished restore.
 */
export const explainVolumeRestores = ({ record, revision, volumes }: CommitEffects): CommitFindings => {
  const { allocation } = revision.spec;
  const pets = allocation.kind === 'size' ? [] : allocation.logicalIds;
  const blocked = pets.flatMap((slot) => {
    const unfinished = findPartialRestore(record ?? {}, revision, volumes?.ours ?? [], slot);
    return unfinished === undefined ? [] : `${slot} cannot launch: ${unfinished.why}`;
  });
  const droppedFrom = ({ parts }: PetRestore) =>
    parts.find(({ name }) => !revision.volumes?.some((it) => it.name === name))?.name;
  const restores = record?.restores ?? [];
  const ended = restores.flatMap((it) => {
    const name = droppedFrom(it);
    return name === undefined
      ? []
      : `This ends the open ${restoreText(it)}, because the volume "${name}" is no longer declared: its pet keeps its present data`;
  });
  const open = restores
    .filter((it) => droppedFrom(it) === undefined)
    .map((it) =>
      pets.includes(it.slot)
        ? `The ${restoreText(it)} is open, and goes on: this revision can start on the restored data`
        : `The ${restoreText(it)} is open, and goes on, although ${it.slot} is not declared`,
    );
  return {
    risks: [...open, ...ended],
    warnings: [...ended, ...blocked, ...open].slice(0, MAX_LISTED_PER_LINE),
  };
};

const restoreText = ({ slot, parts }: PetRestore): string =>
  `restore of ${slot} from ${parts.map(({ from }) => from).join(', ')}`;
