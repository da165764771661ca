import {
  quorumOutageReason,
  STARTS_WHEN_QUORUM_RETURNS_TEXT,
  updateAwaitsQuorumText,
} from '../../../core/cluster/quorum-outage.js';
import {
  confirmFixText,
  mountsSameVolumes,
  NEW_DATA_FORMAT_WARNING,
  terminateDeadMembersText,
} from '../../../core/cluster/way-back.js';
import { freezeInForce } from '../../../core/group/freeze.js';
import type { GroupRecord } from '../../../core/group/group-record.js';
import { isLiveMember } from '../../../core/member/instance.js';
import { declaredSize } from '../../../core/spec/group-spec.js';
import { petsWithData } from '../../../core/volumes/returning.js';
import type { Runtime } from '../../runtime.js';
import type { CommitEffects } from '../commit-effects.js';
import { isRollbackOrigin } from '../origin.js';

/**
 * Returns the plan's lines for a commit to a cluster that has lost its quorum. The commit is accepted, and takes effect without a
 * further command once the quorum is back.
 */
export const explainLostQuorum = (commit: CommitEffects): readonly string[] => {
  const { record, changed, rollsAnew } = commit;
  if (commitSkipsCanary(commit))
    return [
      `No member has an instance, so revision ${commit.revision.number} starts on all volumes without a canary`,
    ];
  const outage = quorumOutageReason(record);
  if (record === undefined || outage === undefined) return [];
  if (rollsAnew)
    return [
      updateAwaitsQuorumText(record.id, outage),
      ...explainWayBack(record, commit),
      ...explainFix(record, commit),
    ];
  return [
    changed
      ? `Its ${outage}: a change of its members ${STARTS_WHEN_QUORUM_RETURNS_TEXT}. To stop it, commit the previous document again`
      : `Its ${outage}: holdfast status ${record.id} shows the way back`,
  ];
};

/**
 * Whether the new revision starts on all of a cluster's volumes at once, because no member has an instance. There is no outdated
 * member to roll, and a single canary could not become healthy without its peers.
 */
export const commitSkipsCanary = ({ record, revision, records, rollsAnew, origin }: CommitEffects): boolean =>
  record !== undefined &&
  rollsAnew &&
  !isRollbackOrigin(origin) &&
  !records.some(isLiveMember) &&
  petsWithData(record, revision).size > 0;

const explainFix = (
  { id, steady }: GroupRecord,
  { before, revision, origin, beginsRollout }: CommitEffects,
): readonly string[] => {
  if (
    !beginsRollout ||
    isRollbackOrigin(origin) ||
    before === undefined ||
    !mountsSameVolumes(revision, before)
  )
    return [];
  const isKnown = steady?.configHash === revision.spec.configHash && !origin.restart;
  return isKnown || declaredSize(revision.spec.allocation) === 1
    ? [
        `If this revision is the fix of the outage, terminate the dead members that holdfast status ${id} names`,
      ]
    : [confirmFixText(id)];
};

const explainWayBack = (
  { status: { wayBack } }: GroupRecord,
  { origin }: CommitEffects,
): readonly string[] =>
  wayBack?.instances !== undefined && origin.name === 'rollback' && origin.restores === wayBack.revision
    ? [
        `To get the quorum back after this rollback, ${terminateDeadMembersText(wayBack)}. ${NEW_DATA_FORMAT_WARNING}`,
      ]
    : [];

/** Notes that a freeze delays the plan. */
export const explainFreeze = async (
  { store, clock }: Runtime,
  record: GroupRecord | undefined,
): Promise<readonly string[]> => {
  const { freeze: fleetFreeze } = await store.fleet();
  const freeze = freezeInForce({ ...record, fleetFreeze }, clock.now());
  return freeze ? [`Frozen (${freeze.reason}): nothing is launched or terminated before the thaw`] : [];
};
