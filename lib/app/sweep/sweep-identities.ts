import type { GroupSummary } from '../../ports/group-store.js';
import { SWEEP_PERIOD_MS } from '../../ports/outbox.js';
import { createCallPacer } from '../health/call-pacer.js';
import { clusterPathIfGroupCanFound } from '../health/ended-cluster.js';
import { loadRevision } from '../load-revision.js';
import { runIsolatedStep, type SweepRun, sweepThrottleBackoffOptions } from './sweep-run.js';

/**
 * A cluster's ID is compared once in this many sweeps. Each pass reads the parameter before it acts, so this delays only the
 * report.
 */
const EVERY_SWEEPS = 5;

/**
 * Compares each cluster's parameter `cluster` with the ID on record. Members can stay healthy without their parameters, and an idle
 * group has no passes.
 * @returns the test of whether a group's parameter differs, or no pass has stored an ID yet.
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
