import type { GroupId, InstanceId, Instant, RolloutId } from '../../core/base/ids.js';
import { isWaitingIn } from '../../core/cluster/cluster.js';
import { graceAfterCopy } from '../../core/member/copy.js';
import { type InstanceRecord, isPresent } from '../../core/member/instance.js';
import { withReported } from '../../core/member/reported.js';
import { bootDeadline } from '../../core/member/standing.js';
import { terminatingInstances } from '../../core/order.js';
import { expectedBoot, secondsToCheck } from '../../core/rollout/check-pace.js';
import { afterCheck, hasEnoughHealthyChecks } from '../../core/rollout/prove.js';
import { isRolling } from '../../core/rollout.js';
import { runtimeFor } from '../instance-plugins/runtime-for.js';
import { loadRevision } from '../load-revision.js';
import type { Runtime } from '../runtime.js';
import { askMembers } from './ask-health.js';
import { READ_AGAIN_SECONDS } from './late-answers.js';
import { heldIn } from './node-notes.js';

export interface HealthCheck {
  readonly group: GroupId;
  readonly rollout: RolloutId;
  readonly execution: number;
  /** When the execution of the health-check machine began. */
  readonly startedAt: Instant;
}

export interface CheckAnswer {
  /** The planner has something to decide, or its periodic pass is due. */
  readonly settled: boolean;
  /** The wait until the next check. */
  readonly seconds: number;
}

/** A rollout gets a pass at least this often, so that a dead execution is noticed soon. */
export const CHECKS_LAST_MS = 110_000;

/**
 * Checks the health of all new instances of a rollout in one batch and records the results. It decides nothing: the planner judges
 * the records, and gives up at `HealthTimeout`. It needs no lease, since it is the only writer of `checks`.
 */
export const checkHealth = async (runtime: Runtime, check: HealthCheck): Promise<CheckAnswer> => {
  const settled: CheckAnswer = { settled: true, seconds: 0 };
  const group = await runtime.store.read(check.group);
  const rollout = group?.rollout;
  if (group === undefined || !isRolling(rollout)) return settled;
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
  } = await askMembers(
    runtimeFor(runtime, revision.spec),
    revision,
    proving.map(asRunning),
    others,
    runtime.clock.now(),
    group,
  );
  const reports = withReported(said, group.reported);
  const now = runtime.clock.now();
  const { updating } = revision.spec;
  const next = await Promise.all(
    proving.map(async (record) => {
      const report = reports.get(record.id);
      if (report === undefined || report.running) return record;
      const checks = afterCheck(record.checks, report, now);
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
        Math.max(bootDeadline(record, patience), graceAfterCopy(record, patience.graceSeconds * 1000, now)),
  );
  // Only a pass can admit or release a member.
  const held = cluster?.kind === 'read' ? heldIn(notes) : [];
  const isWaiting = proving.some((record) => isWaitingIn(cluster, record) || held.includes(record.id));
  if (isDue || isWaiting || now - check.startedAt >= CHECKS_LAST_MS) return settled;
  const isRunning = [...reports.values()].some(({ running }) => running);
  const boot = rollout.boot ?? expectedBoot(records, updating);
  const seconds = secondsToCheck(next, updating, boot, now);
  return { settled: false, seconds: isRunning ? Math.min(seconds, READ_AGAIN_SECONDS) : seconds };
};

/** Treats a pending instance as running: no pass has observed it since its launch, and the check will show whether it runs. */
const asRunning = (record: InstanceRecord): InstanceRecord =>
  record.state === 'pending' ? { ...record, state: 'running' } : record;

const isProving = (record: InstanceRecord, rollout: RolloutId): boolean =>
  record.proving === rollout && record.absentSince === undefined && isPresent(record);

/** The instances that the current rollout's health checks cover. Passes do not check them. */
export const provedByChecks = (
  records: readonly InstanceRecord[],
  rollout: { readonly id: RolloutId } | undefined,
): ReadonlySet<InstanceId> =>
  new Set(
    rollout === undefined
      ? []
      : records.filter((record) => record.proving === rollout.id).map((record) => record.id),
  );
