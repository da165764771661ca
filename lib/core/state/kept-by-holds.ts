import type { Instant } from '../base/ids.js';
import { freezeInForce } from '../group/freeze.js';
import type { GroupRecord } from '../group/group-record.js';
import type { BlockedTerminationTexts, StatusReport } from '../group/group-status.js';
import { awaitsRepair } from '../member/awaits-repair.js';
import { classifyMembers } from '../member/classify.js';
import type { InstanceRecord } from '../member/instance.js';
import type { Plan } from '../plan.js';
import { isRolloutSuspended } from '../rollout.js';
import type { Revision } from '../spec/group-spec.js';
import { truncatedListText } from '../text/first-of.js';
import type { WaitReason } from '../wait.js';
import { memberName } from './member-name.js';

interface Facts {
  readonly group: GroupRecord;
  readonly revision: Revision;
  readonly records: readonly InstanceRecord[];
}

const MAX_NAMED_BLOCKED = 7;
/** The wait reasons that still block a termination after a freeze ends. Any other wait can end once the group may act again. */
const OUTLAST_THAW: readonly WaitReason[] = ['breaker', 'protection', 'repair-off', 'volume-full', 'tags'];

/** Names the pets and quorum members that are terminated when a user ends the freeze, the breaker or the rollout's pause. */
export const blockedTerminationTexts = (
  { group, revision, records }: Facts,
  { waits, breaker, rollout }: Plan,
  now: Instant,
): Pick<StatusReport, 'kept'> => {
  const { quorum } = revision;
  const isFrozen = freezeInForce(group, now) !== undefined;
  const isOpen = breaker.openSince !== undefined && now >= (group.breakerOverrideUntil ?? 0);
  const isPaused = isRolloutSuspended(rollout);
  if (!isFrozen && !isOpen && !isPaused) return {};
  const withData = records.filter(({ logicalId }) => quorum !== undefined || logicalId !== undefined);
  const entries = classifyMembers(withData, group, revision, now);
  // Include failing members that are still within their grace period. The plan has no wait for them yet, but they would be
  // terminated before a breaker override ends.
  const failing = entries
    .filter((entry) => awaitsRepair(revision, entry) && !entry.pastGrace)
    .map(({ member }) => member.id);
  const removals = waits.filter(({ work }) => work.kind === 'terminate' || work.kind === 'replace');
  const names = (ends: (reason: WaitReason) => boolean, more: readonly string[]): string => {
    const ids = new Set([
      ...more,
      ...removals.flatMap(({ reason, work }) => (ends(reason) && work.instances) || []),
    ]);
    return truncatedListText(
      entries.flatMap(({ member }) => (ids.has(member.id) ? memberName(member) : [])),
      MAX_NAMED_BLOCKED,
    );
  };
  const endsWithThaw = (reason: WaitReason) =>
    !OUTLAST_THAW.includes(reason) && !(isPaused && reason === 'rollout');
  const all: Record<keyof BlockedTerminationTexts, string | false> = {
    freeze: isFrozen && names(endsWithThaw, isOpen ? [] : failing),
    breaker: isOpen && names((reason) => reason === 'breaker', failing),
    pause: isPaused && names((reason) => reason === 'rollout', []),
  };
  const blockedTexts = Object.entries(all).filter(([, members]) => members);
  return blockedTexts.length === 0 ? {} : { kept: Object.fromEntries(blockedTexts) };
};
