import type { GroupSummary } from '../../ports/group-store.js';
import { SWEEP_PERIOD_MS } from '../../ports/outbox.js';
import { createCallPacer } from '../health/call-pacer.js';
import { clusterPathIfGroupCanFound } from '../health/ended-cluster.js';
import { loadRevision } from '../load-revision.js';
import { runIsolatedStep, type SweepRun, sweepThrottleBackoffOptions } from './sweep-run.js';

/**
 * Each cluster's ID is checked once in this many sweeps. That delays only the report of a mismatch, because every reconcile pass
 * checks the ID before it acts.
 */
const EVERY_SWEEPS = 5;

/**
 * Compares each cluster's ID in Parameter Store with the one in its group's status. The sweep must do that, because members stay
 * healthy if the parameter is lost, and an idle group is not reconciled.
 * @returns a function that tells whether a group's ID differs, or has not been stored yet.
 */
export const startClusterIdChecks = (
  run: SweepRun,
  groups: readonly GroupSummary[],
): ((group: GroupSummary) => Promise<boolean>) => {
  const { runtime, now } = run;
  const paced = createCallPacer(runtime.clock, sweepThrottleBackoffOptions(run));
  const due = new Set(
    groups
      .flatMap(({ id, watch, status }) => (watch === 'watched' && status.asksNodes ? id : []))
      .sort()
      .filter((_, index) => (index + Math.floor(now / SWEEP_PERIOD_MS)) % EVERY_SWEEPS === 0),
  );
  const differs = async ({ id, revision, status: { identity, asksNodes, healthy } }: GroupSummary) => {
    if (identity !== undefined)
      return (await paced(() => runtime.clusters.claim(identity.path))).id !== identity.id;
    if (asksNodes === undefined || healthy === 0) return false;
    const declared = await loadRevision(runtime, { id, specHash: asksNodes, revision });
    return declared.quorum !== undefined && clusterPathIfGroupCanFound(runtime, declared) !== undefined;
  };
  return async (group) =>
    due.has(group.id) &&
    (await runIsolatedStep(run, 'read cluster IDs', () => differs(group), group.id)).value === true;
};
