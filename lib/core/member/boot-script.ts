/** The boot script of a pet that has never been healthy (docs/internals/protocol/health.md#boot-scripts). */

import type { GroupRecord } from '../group/group-record.js';
import { type BootScriptState, type InstanceRecord, isLiveMember, wasEverHealthy } from './instance.js';

/** Returns the last answer about the member's boot script, whether a pass or the member's rollout has asked for it. */
export const bootScriptOf = ({ boot, checks }: InstanceRecord): BootScriptState | undefined =>
  (checks?.boot?.since ?? 0) > (boot?.since ?? 0) ? checks?.boot : boot;

export const hasFailedBootScript = (member: InstanceRecord): boolean =>
  member.boot?.isOnlyCheck
    ? member.health === 'unknown'
    : !wasEverHealthy(member) && bootScriptOf(member)?.script === 'failed';

/**
 * Whether a new pet's software may be recovering its data: its machine lives, and its node has answered that the boot script has
 * not failed.
 */
export const mayBeRecovering = (member: InstanceRecord): boolean => {
  const { everHealthy, disks, lifeless } = member;
  const script = bootScriptOf(member)?.script;
  const hasVolumes = Boolean(disks?.volumes?.length);
  return !everHealthy && hasVolumes && !lifeless && (script === 'running' || script === 'succeeded');
};

/** Returns the instances of a pet's logical ID and config that have used up their grace since the pet last served. */
export const timedOutInstancesOf = (
  { logicalId, configHash }: InstanceRecord,
  members: readonly InstanceRecord[],
): readonly InstanceRecord[] => {
  const own = members.filter((it) => it.logicalId === logicalId);
  const servedAt = Math.max(0, ...own.filter(wasEverHealthy).map(({ launchedAt }) => launchedAt));
  return own.filter(
    (it) => it.failureCounted && it.destroyedByUs && it.configHash === configHash && it.launchedAt > servedAt,
  );
};

const MAX_GRACE_DOUBLINGS = 2;

/**
 * Returns the factor of a new pet's grace. It doubles with each predecessor that ran out of time while it may have been recovering,
 * because each instance begins that work again. A pet that has never served has nothing to recover.
 */
export const recoveryGraceFactor = (
  member: InstanceRecord,
  members: readonly InstanceRecord[],
  { volumes = [], steady }: Pick<GroupRecord, 'volumes' | 'steady'>,
): number => {
  if (!isLiveMember(member) || member.state !== 'running' || !mayBeRecovering(member)) return 1;
  const { id, logicalId } = member;
  // The record of the instance that served expires after two hours, so a formatted volume of a converged group counts too.
  const hasServed =
    members.some((it) => it.logicalId === logicalId && wasEverHealthy(it)) ||
    (steady !== undefined && volumes.some(({ slot, blank }) => slot === logicalId && !blank));
  const cutShort = timedOutInstancesOf(member, members).filter((it) => it.id !== id && mayBeRecovering(it));
  return hasServed ? 2 ** Math.min(MAX_GRACE_DOUBLINGS, cutShort.length) : 1;
};
