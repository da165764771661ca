import type { GroupSummary } from '../../ports/group-store.js';
import { SWEEP_PERIOD_MS } from '../../ports/outbox.js';
import { callPacer } from '../health/call-pacer.js';
import { foundedClusterPath } from '../health/ended-cluster.js';
import { loadRevision } from '../load-revision.js';
import { runIsolatedStep, type SweepRun, sweepCallPace } from './sweep-run.js';

/** Each pass reads the parameter before it acts, so this delays only the report. */
const EVERY_SWEEPS = 5;

/**
 * Members can stay healthy without their parameters, and an idle group has no passes.
 * @returns whether a group's parameter `cluster` differs from the ID on record, or no pass has stored an ID yet.
 */
export const sweepClusterIdentities = (
  run: SweepRun,
  groups: readonly GroupSummary[],
): ((group: GroupSummary) => Promise<boolean>) => {
  const { runtime, now } = run;
  const paced = callPacer(runtime.clock, sweepCallPace(run));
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
    return declared.quorum !== undefined && foundedClusterPath(runtime, declared) !== undefined;
  };
  return async (group) =>
    due.has(group.id) &&
    (await runIsolatedStep(run, 'read cluster IDs', () => differs(group), group.id)).value === true;
};
