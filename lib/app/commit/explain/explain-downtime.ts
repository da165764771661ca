import type { CommitEffects } from '../commit-effects.js';

/** The plan's line for the outage that a rollout causes. */
export const explainDowntime = (commit: CommitEffects): readonly string[] =>
  commit.beginsRollout ? [drainLine(commit)].filter((line) => line !== undefined) : [];

/**
 * Returns the plan's line about the outage of a group whose single pet is behind a load balancer. The replacement is launched only
 * after the drain, and a draining target gets no new requests (ELB User Guide, "Deregistration delay").
 */
const drainLine = ({ before, revision: { spec } }: CommitEffects): string | undefined => {
  const { allocation } = spec;
  if (allocation.kind === 'size' || allocation.logicalIds.length !== 1) return undefined;
  if (before?.targetGroups === undefined || before.spec.allocation.kind === 'size') return undefined;
  return before.spec.allocation.logicalIds.join() === allocation.logicalIds.join()
    ? "The only pet is down for its whole drain, and until its successor is healthy. The drain lasts for the target group's deregistration delay: StatefulGroup sets 10 s, and ELB's own default is 300 s"
    : undefined;
};
