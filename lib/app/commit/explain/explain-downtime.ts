import { CHECK_INTERVAL_MS } from '../../../core/rollout/prove.js';
import type { CommitEffects } from '../commit-effects.js';
import { rollsBack } from '../origin.js';

/** The time that the examples give a cluster's new member. */
const SOAK_MS = 180_000;

/** Plan lines for the outage that a rollout causes, or can cause. */
export const explainDowntime = (commit: CommitEffects): readonly string[] =>
  commit.begins ? [drainLine(commit), soakLine(commit)].filter((line) => line !== undefined) : [];

/** A pet's successor is launched after its drain, and a draining target gets no new request (ELB User Guide, "Deregistration delay"). */
const drainLine = ({ before, revision: { spec } }: CommitEffects): string | undefined => {
  const { allocation } = spec;
  if (allocation.kind === 'size' || allocation.logicalIds.length !== 1) return undefined;
  if (before?.targetGroups === undefined || before.spec.allocation.kind === 'size') return undefined;
  return before.spec.allocation.logicalIds.join() === allocation.logicalIds.join()
    ? "The only pet is down for its whole drain, and until its successor is healthy. The drain lasts for the target group's deregistration delay: StatefulGroup sets 10 s, and ELB's own default is 300 s"
    : undefined;
};

/** One passed check proves a member, so a release that crashes a little later would reach a majority. A rollback should not wait. */
const soakLine = ({ revision: { quorum, spec }, origin }: CommitEffects): string | undefined => {
  const { durationSeconds = 0, count = 1, canary } = spec.updating;
  const hasTime =
    durationSeconds > 0 || (canary?.bakeSeconds ?? 0) > 0 || (count - 1) * CHECK_INTERVAL_MS >= SOAK_MS;
  if (quorum === undefined || quorum.majorityOf < 2 || hasTime || rollsBack(origin)) return undefined;
  const instead = spec.updating.count === undefined ? '' : ' instead of Count';
  return `Each member is replaced as soon as the last one is healthy: set Updating.Duration to 3m${instead}, so that a release that crashes later stops after one member`;
};
