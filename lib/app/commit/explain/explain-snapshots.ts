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
