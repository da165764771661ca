/** A rollout waits for boot scripts if nothing else shows that they work (docs/internals/protocol/health.md#boot-scripts). */

import type { Instant } from '../base/ids.js';
import type { GroupRecord } from '../group/group-record.js';
import { type HealthReport, type InstanceRecord, isLiveMember } from '../member/instance.js';
import { isRolloutRunning, isRolloutSuspended, type Rollout } from '../rollout.js';
import type { UpdatePolicy } from '../spec/group-spec.js';

type Watching = Pick<GroupRecord, 'rollout' | 'steady'>;

/** How an instance's user data has run at its first boot. */
export interface FirstBootResult {
  readonly script: 'succeeded' | 'failed' | 'running';
  /** For a script that has succeeded: the time from cloud-init's start until its end. */
  readonly seconds: number;
  readonly hasRebooted: boolean;
}

const ANSWER = /^boot (succeeded|failed|running) (\d{1,9}) ([01])\nend 1\n?$/;

/** Parses the output of `first-boot.sh`. Returns `undefined` if the node does not know. */
export const parseFirstBoot = (stdout: string): FirstBootResult | undefined => {
  const [, script, seconds, rebooted] = ANSWER.exec(stdout) ?? [];
  if (script !== 'succeeded' && script !== 'failed' && script !== 'running') return undefined;
  return { script, seconds: Number(seconds), hasRebooted: rebooted === '1' };
};

/** Whether an old member's script would pass the check that its successor gets. */
export const bootSucceededInTime = (
  { script, seconds }: FirstBootResult,
  { healthTimeoutSeconds }: UpdatePolicy,
): boolean => script === 'succeeded' && seconds <= healthTimeoutSeconds;

/**
 * Whether the next rollout takes over the wait for boot scripts. Its outdated members may all have the broken script, so it must
 * not check them.
 */
export const nextRolloutAwaitsBootScripts = ({ rollout, steady }: Watching): boolean =>
  rollout?.watchesBoot === true &&
  steady !== undefined &&
  rollout.status !== 'succeeded' &&
  rollout.status !== 'rolled-back';

/**
 * Whether a member is healthy only once its boot script has succeeded. A member of an earlier, failed release stays subject to that, or a
 * later rollout would count it as serving. Repairs with the last converged config and a rollback's members are exempt.
 */
export const awaitsBootScript = ({ rollout, steady }: Watching, member: InstanceRecord): boolean => {
  if (!rollout?.watchesBoot || !(isRolloutRunning(rollout) || isRolloutSuspended(rollout))) return false;
  if (member.everHealthy || member.adoptedUnder !== undefined) return false;
  if (rollout.isRollback && member.configHash === rollout.configHash) return false;
  return member.proving !== undefined || member.configHash !== steady?.configHash;
};

/** A node that gives no answer for this long has no agent or no readable log. */
const SILENCE_MS = 600_000;

const REMEDY =
  'If that is intended, end the script with exit 0, raise Updating.HealthTimeout, or set a HealthCheck';

/** Returns the report for a member that passes its status checks. Silence is no failure, and a script may reboot its instance. */
export const bootScriptHealthReport = (
  status: HealthReport,
  boot: FirstBootResult | undefined,
  member: InstanceRecord,
  {
    rollout,
    updating,
    now,
  }: { readonly rollout?: Rollout; readonly updating: UpdatePolicy; readonly now: Instant },
): HealthReport => {
  if (boot?.hasRebooted || boot?.script === 'succeeded') return status;
  if (boot?.script === 'failed')
    return {
      health: 'unhealthy',
      reason: `its boot script failed; see /var/log/cloud-init-output.log. ${REMEDY}`,
    };
  const isChecked = isRolloutRunning(rollout) && member.proving === rollout.id;
  const age = now - member.launchedAt;
  if (boot === undefined) {
    // A rollout's own member is admitted when `hasSilentSuccessor` ends the watch.
    if (!isChecked && member.health !== 'unhealthy' && age >= SILENCE_MS) return status;
    return { health: 'unknown', reason: 'the result of its boot script is not known yet', unanswered: true };
  }
  const reason = `its boot script is still running. ${REMEDY}`;
  if (age >= updating.healthTimeoutSeconds * 1000) return { health: 'unhealthy', reason };
  // `Repair.Grace`, which judges the other members, may be shorter than the script.
  return { health: 'unknown', reason, ...(!isChecked && { unanswered: true }) };
};

/** Whether a new member has given no answer to ten minutes of checks. The watch then ends, or every further member would wait as long. */
export const hasSilentSuccessor = (rollout: Rollout, members: readonly InstanceRecord[]): boolean =>
  members.some((member) => {
    const { proving, checks, launchedAt } = member;
    if (proving !== rollout.id || !isLiveMember(member) || checks?.healthy !== 0) return false;
    return checks.at - Math.max(launchedAt, rollout.resumedAt, checks.notHealthyAt ?? 0) >= SILENCE_MS;
  });
