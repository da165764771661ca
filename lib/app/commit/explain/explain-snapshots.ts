import type { Revision } from '../../../core/spec/group-spec.js';
import { truncatedListText } from '../../../core/text/first-of.js';
import { MAX_LISTED_PER_LINE } from '../check/volume-losses.js';
import type { CommitEffects } from '../commit-effects.js';

/** Dollars for a GiB and month in us-east-1. Source: Amazon EBS pricing, standard tier. */
const SNAPSHOT_GIB_PRICE = 0.05;

const INTERVAL_UNITS = [
  ['d', 86_400],
  ['h', 3_600],
  ['m', 60],
] as const;

const intervalText = (seconds: number): string => {
  const [letter, size] = INTERVAL_UNITS.find(([, unit]) => seconds % unit === 0) ?? ['s', 1];
  return `${seconds / size}${letter}`;
};

const petsOf = ({ spec: { allocation } }: Revision): readonly string[] =>
  allocation.kind === 'size' ? [] : allocation.logicalIds;

/** Returns a plan line about the snapshots of removed pets. They never expire, because only a pet's next set deletes its older ones. */
export const explainRemovedPetSnapshots = ({ before, revision }: CommitEffects): readonly string[] => {
  if (before?.spec.snapshots === undefined) return [];
  const removed = petsOf(before).filter((slot) => !petsOf(revision).includes(slot));
  if (removed.length === 0) return [];
  return [
    `The snapshots of ${truncatedListText(removed, MAX_LISTED_PER_LINE)} no longer expire, and cost about $${SNAPSHOT_GIB_PRICE} a month for each written GiB until you delete them: holdfast volume snapshots ${revision.spec.id}`,
  ];
};

/**
 * Returns a plan line with the snapshot schedule and its price when the schedule begins or changes, because a default schedule
 * appears nowhere in the user's document.
 */
export const explainSnapshots = ({ before, revision }: CommitEffects): readonly string[] => {
  const [was, policy] = [before?.spec.snapshots, revision.spec.snapshots];
  if (policy === undefined)
    return was === undefined
      ? []
      : ['Snapshots end. The existing ones stay, and are billed until you delete them'];
  if (was?.everySeconds === policy.everySeconds && was.keep === policy.keep) return [];
  return [
    `Each pet gets a snapshot every ${intervalText(policy.everySeconds)} and before its termination, and keeps ${policy.keep}: about $${SNAPSHOT_GIB_PRICE} a month for each written GiB (Backup.Snapshots)`,
  ];
};
