import type { GroupId, InstanceId, Instant, RolloutId } from '../../core/base/ids.js';
import { isWaitingToJoin } from '../../core/cluster/cluster.js';
import { hasFailedBootScript } from '../../core/member/boot-script.js';
import { graceEndAfterCopy } from '../../core/member/copy.js';
import { type InstanceRecord, isLiveMember } from '../../core/member/instance.js';
import { overrideHealthWithUserReports } from '../../core/member/reported.js';
import { bootDeadline } from '../../core/member/standing.js';
import { terminatingInstances } from '../../core/order.js';
import { expectedBootTime, secondsUntilNextCheck } from '../../core/rollout/check-pace.js';
import { hasEnoughHealthyChecks, nextRolloutHealthChecks } from '../../core/rollout/prove.js';
import { isRolloutRunning } from '../../core/rollout.js';
import { runtimeForGroup } from '../instance-plugins/runtime-for.js';
import { loadRevision } from '../load-revision.js';
import type { Runtime } from '../runtime.js';
import { checkMembersHealth } from './ask-health.js';
import { UNFINISHED_CHECK_RETRY_SECONDS } from './late-answers.js';
import { membersHeldForStaleData } from './node-notes.js';

export interface RolloutCheckRequest {
  readonly group: GroupId;
  readonly rollout: RolloutId;
  readonly execution: number;
  /** When the execution of the health-check state machine began. */
  readonly startedAt: Instant;
}

export interface RolloutCheckResult {
  /** The health-check loop should end, because the planner has a decision to make, or the rollout's periodic reconcile pass is due. */
  readonly settled: boolean;
  /** The wait until the next check. */
  readonly seconds: number;
}

/**
 * The longest time for which the health-check state machine loops. A rollout therefore gets a reconcile pass at least this often,
 * which soon notices an execution that has died.
 */
export const MAX_CHECK_LOOP_MS = 110_000;

/**
 * Checks the health of all new instances of a rollout in one batch, and stores the results in their records. The planner acts on
 * those records later, and gives up on an instance at `HealthTimeout`. No lease is needed, because this is the only writer of the
 * field `checks`.
 */
export const checkRolloutHealth = async (
  runtime: Runtime,
  check: RolloutCheckRequest,
): Promise<RolloutCheckResult> => {
  const settled: RolloutCheckResult = { settled: true, seconds: 0 };
  const group = await runtime.store.read(check.group);
  const rollout = group?.rollout;
  if (group === undefined || !isRolloutRunning(rollout)) return settled;
  if (rollout.id !== check.rollout || rollout.execution !== check.execution) return settled;
  const revision = await loadRevision(runtime, group);
  const ending = terminatingInstances(group.orders);
  const records = await runtime.store.instances(group.id);
  const proving = records.filter((record) => isProving(record, rollout.id) && !ending.has(record.id));
  if (proving.length === 0) return settled;
  const others = records.filter((record) => !proving.includes(record));
  const {
    reports: said,
    cluster,
    notes,
  } = await checkMembersHealth(
    runtimeForGroup(runtime, revision.spec),
    revision,
    proving.map(asRunning),
    others,
    runtime.clock.now(),
    group,
  );
  const reports = overrideHealthWithUserReports(said, group.reported);
  const now = runtime.clock.now();
  const { updating } = revision.spec;
  const next = await Promise.all(
    proving.map(async (record) => {
      const report = reports.get(record.id);
      if (report === undefined || report.running) return record;
      const checks = nextRolloutHealthChecks(record.checks, report, now);
      if (checks !== record.checks) await runtime.store.putChecks(group.id, record.id, checks, record.checks);
      return { ...record, checks };
    }),
  );
  const patience = {
    ...revision.pins.capabilities,
    graceSeconds: updating.healthTimeoutSeconds,
    proving: true,
  };
  const isDue = next.some(
    (record) =>
      (record.checks !== undefined && hasEnoughHealthyChecks(record.checks, updating)) ||
      now >=
        Math.max(
          bootDeadline(record, patience),
          graceEndAfterCopy(record, patience.graceSeconds * 1000, now),
        ),
  );
  // The loop ends if a member waits for permission to join the cluster, or to start with stale data, because only a reconcile pass
  // can give it.
  const heldForStaleData = cluster?.kind === 'read' ? membersHeldForStaleData(notes) : [];
  const isWaiting = proving.some(
    (record) => isWaitingToJoin(cluster, record) || heldForStaleData.includes(record.id),
  );
  // It also ends when a boot script has just failed, so that a pass reports that.
  const hasNewFailure = next.filter(hasFailedBootScript).length > proving.filter(hasFailedBootScript).length;
  if (isDue || isWaiting || hasNewFailure || now - check.startedAt >= MAX_CHECK_LOOP_MS) return settled;
  const isRunning = [...reports.values()].some(({ running }) => running);
  const boot = rollout.boot ?? expectedBootTime(records, updating);
  const seconds = secondsUntilNextCheck(next, updating, boot, now);
  return { settled: false, seconds: isRunning ? Math.min(seconds, UNFINISHED_CHECK_RETRY_SECONDS) : seconds };
};

/** Treats a pending instance as running: no pass has observed it since its launch, and the check will show whether it runs. */
const asRunning = (record: InstanceRecord): InstanceRecord =>
  record.state === 'pending' ? { ...record, state: 'running' } : record;

const isProving = (record: InstanceRecord, rollout: RolloutId): boolean =>
  record.proving === rollout && record.absentSince === undefined && isLiveMember(record);

/** Returns the instances whose health the current rollout checks itself. Reconcile passes skip them in their own health checks. */
export const instancesCheckedByRollout = (
  records: readonly InstanceRecord[],
  rollout: { readonly id: RolloutId } | undefined,
): ReadonlySet<InstanceId> =>
  new Set(
    rollout === undefined
      ? []
      : records.filter((record) => record.proving === rollout.id).map((record) => record.id),
  );
