import type { InstanceId, Instant } from '../base/ids.js';
import type { GroupRecord } from '../group/group-record.js';
import type { LaunchCheck } from '../group/launch-check.js';
import { refusalBlocksSuccessor } from '../group/refused-place.js';
import type { ClassifiedMember } from '../member/classify.js';
import type { InstanceRecord } from '../member/instance.js';
import { stateReasonText, stopCause } from '../member/instance.js';
import { launchCandidateNote } from '../revision/candidate.js';
import type { Rollout, RolloutFailureCause } from '../rollout.js';
import type { Revision } from '../spec/group-spec.js';

/** Failed instances are remembered up to this many, so that each is counted once. */
const MAX_REMEMBERED_FAILURES = 100;

/** Counts new failures: failed instances, each once, and a launch that EC2 refused. */
export const recordNewRolloutFailures = (
  rollout: Rollout,
  members: readonly ClassifiedMember[],
  { backoff }: Pick<GroupRecord, 'backoff'>,
  isFrozen: boolean,
  revision: Revision | undefined,
): Rollout => {
  const heldUntil = isFrozen ? Number.POSITIVE_INFINITY : (rollout.heldUntil ?? 0);
  const known = new Set(rollout.failed);
  const failed = members
    .filter((entry) => !known.has(entry.member.id) && isFailed(entry, rollout))
    .filter(({ member }) => !waitedForVolumes(member, heldUntil));
  const last = failed.at(-1);
  const ids = failed.map((entry) => entry.member.id);
  const counted =
    last === undefined
      ? rollout
      : { ...recordFailedInstances(rollout, ids), lastFailure: causeOf(last, revision) };
  const { refusedAt } = backoff;
  const isRefused =
    refusedAt !== undefined &&
    refusedAt > Math.max(rollout.refusedAt ?? rollout.startedAt, rollout.resumedAt);
  const lastFailure = { why: `EC2 refused the launch: ${backoff.reason}` };
  return isRefused ? { ...counted, failures: counted.failures + 1, refusedAt, lastFailure } : counted;
};

/**
 * Counts a failed launch dry run as a failure of the rollout, if it is confirmed and blocks replacing an outdated member. It counts
 * once until the rollout is resumed. Call this only right after repeating the dry run, so that a refusal that has ended fails
 * nothing.
 */
export const recordFailedLaunchDryRun = (
  rollout: Rollout,
  check: LaunchCheck | undefined,
  members: readonly ClassifiedMember[],
  revision: Revision,
  now: Instant,
): Rollout => {
  const refusal = check?.inconclusiveSince === undefined ? check?.refusal : undefined;
  if (!refusal?.confirmed) return rollout;
  const isCounted = (rollout.refusedAt ?? 0) >= Math.max(refusal.since, rollout.resumedAt);
  const isKept = ({ outdated, service, member }: ClassifiedMember) =>
    outdated && service === 'yes' && refusalBlocksSuccessor(refusal, revision, member);
  if (isCounted || !members.some(isKept)) return rollout;
  const lastFailure = { why: `EC2 would refuse the launch: ${refusal.why}` };
  return { ...rollout, failures: rollout.failures + 1, refusedAt: now, lastFailure };
};

const causeOf = (
  { member, bucket, failedHook }: ClassifiedMember,
  revision: Revision | undefined,
): RolloutFailureCause => {
  const note = revision === undefined ? '' : launchCandidateNote(revision, member);
  const { id: instance, everHealthy, checks, healthReason, stateReason, state } = member;
  if (failedHook !== undefined) return { instance, why: `${instance}: ${failedHook}` };
  if (bucket !== 'unhealthy' || state !== 'running') {
    const detail = stateReason === undefined ? state : stateReasonText(stateReason);
    return { instance, why: `${instance} did not keep running (${detail})${note}` };
  }
  const detail = member.proving !== undefined && checks !== undefined ? checks.reason : healthReason;
  return {
    instance,
    why: `${instance} ${everHealthy ? 'became unhealthy' : 'was never healthy'} (${detail})${note}`,
  };
};

/** Counts failed drains. The same instance counts again if it fails after a resume. */
export const recordFailedDrains = (
  rollout: Rollout,
  ids: readonly InstanceId[],
  last: RolloutFailureCause,
): Rollout => ({
  ...recordFailedInstances(rollout, ids),
  failures: rollout.failures + ids.length,
  lastFailure: { ...last, drain: true },
});

/** The maximum number of members with a failed drain that a rollout records. It equals the limit on concurrent drains. */
export const MAX_UNDRAINED_MEMBERS = 200;

/** Records the members that stay after a failed drain, and forgets those that are no longer `present`. */
export const recordUndrainedMembers = (
  rollout: Rollout,
  ids: readonly InstanceId[],
  present: ReadonlySet<InstanceId>,
): Rollout => ({
  ...rollout,
  undrained: [...new Set([...(rollout.undrained ?? []), ...ids])]
    .filter((id) => present.has(id))
    .slice(-MAX_UNDRAINED_MEMBERS),
});

/** Counts failed instances, each only once. */
export const recordFailedInstances = (rollout: Rollout, ids: readonly InstanceId[]): Rollout => {
  const fresh = ids.filter((id) => !rollout.failed.includes(id));
  return {
    ...rollout,
    failures: rollout.failures + fresh.length,
    failed: [...rollout.failed, ...fresh].slice(-MAX_REMEMBERED_FAILURES),
  };
};

/**
 * Whether the pet has waited for its volumes while its rollout was blocked. No volume is attached during a freeze or an outage, so
 * a pet that booted without its volumes says nothing about its config.
 */
const waitedForVolumes = ({ disks, everHealthy, launchedAt }: InstanceRecord, heldUntil: Instant): boolean =>
  !everHealthy &&
  (disks?.volumes?.length ?? 0) > 0 &&
  launchedAt < heldUntil &&
  (disks?.since ?? heldUntil) >= heldUntil;

/** Whether a user terminated the instance, or EC2 reclaimed it. Neither says anything about its config. */
const isEndedByOthers = (member: InstanceRecord): boolean =>
  stopCause(member) === 'spot' || stopCause(member) === 'user';

/** Whether the member was not proved in time, ended before it was proved, or was later unhealthy for longer than the grace. */
const isFailed = (entry: ClassifiedMember, rollout: Rollout): boolean => {
  const { member, bucket, outdated, pastGrace } = entry;
  // Failures of the config that a rollback is leaving do not count.
  if (outdated || entry.finished) return false;
  // A test instance under the open circuit breaker does not count, because it fails in any general outage, whatever its config.
  if (member.standIn === 'probe') return false;
  const proving = member.proving === rollout.id;
  if (proving && member.failureCounted) return false;
  if (proving && (bucket === 'gone' || bucket === 'ending'))
    return !member.destroyedByUs && !isEndedByOthers(member);
  return (proving || member.launchedAt >= rollout.startedAt) && bucket === 'unhealthy' && pastGrace;
};
