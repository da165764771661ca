import type { Instant } from '../../core/base/ids.js';
import type { GroupRecord } from '../../core/group/group-record.js';
import type { InstanceRecord } from '../../core/member/instance.js';
import type { Revision } from '../../core/spec/group-spec.js';
import { isRestoredPetStarting, volumeThatCancelsRestore } from '../../core/state/restore-problems.js';
import { sourcesOfRestore } from '../../core/volumes/pet-restore.js';
import { lastRestoreOutcomes, type RestoreOutcome } from '../../core/volumes/restore-outcomes.js';
import { isoTimestamp } from '../api/iso.js';

/** The step of a restore that is not finished. */
export interface PetRestoreView {
  readonly LogicalID: string;
  readonly Step: 'creating volumes' | 'terminating the instance' | 'tagging volumes';
}

/** One restore, open or ended. */
export interface RestoreRecordView {
  readonly LogicalID: string;
  /** The `RequestId` of the call that began it. */
  readonly RequestId?: string;
  /** The snapshots and volumes that are restored. */
  readonly From: readonly string[];
  /** With snapshots: the time of their data. */
  readonly DataAt?: string;
  /** `done` means that the pet has got the restored volumes. */
  readonly State: 'open' | RestoreOutcome['state'];
  readonly RequestedAt: string;
  readonly EndedAt?: string;
  /** Why it has failed. */
  readonly Reason?: string;
  /** With `done`: the volumes that the pet had before. */
  readonly Replaced?: readonly string[];
  /** With `done`: the pet has not been healthy on the restored volumes yet. */
  readonly Starting?: true;
  /** With `open`: a restore from this volume cancels it. */
  readonly CancelWith?: string;
}

export interface RestoreViews {
  readonly Restores?: readonly PetRestoreView[];
  /** The open restores, and then the last ended ones, newest first. The first entry with a logical ID is that pet's last restore. */
  readonly RestoreHistory?: readonly RestoreRecordView[];
}

const requestView = ({
  slot,
  request,
  at,
  dataAt,
}: Pick<RestoreOutcome, 'slot' | 'request' | 'at' | 'dataAt'>) => ({
  LogicalID: slot,
  ...(request !== undefined && { RequestId: request }),
  ...(dataAt !== undefined && { DataAt: isoTimestamp(dataAt) }),
  RequestedAt: isoTimestamp(at),
});

export const restoreViews = (
  group: GroupRecord,
  revision: Revision,
  records: readonly InstanceRecord[],
  now: Instant,
): RestoreViews => {
  const { restores = [], restoreOutcomes = [], volumes = [] } = group;
  const Restores = [
    ...restores.map(
      ({ slot, isReady }): PetRestoreView => ({
        LogicalID: slot,
        Step: isReady ? 'terminating the instance' : 'creating volumes',
      }),
    ),
    ...[...new Set(volumes.flatMap(({ slot, unranked }) => (unranked ? slot : [])))].map(
      (slot): PetRestoreView => ({ LogicalID: slot, Step: 'tagging volumes' }),
    ),
  ];
  const last = group.watch === 'watched' ? lastRestoreOutcomes(group) : [];
  const RestoreHistory = [
    ...restores.map((restore): RestoreRecordView => {
      const CancelWith = volumeThatCancelsRestore({ group, revision }, restore.slot);
      return {
        ...requestView(restore),
        From: sourcesOfRestore(restore),
        State: 'open',
        ...(CancelWith && { CancelWith }),
      };
    }),
    ...restoreOutcomes.map(
      (outcome): RestoreRecordView => ({
        ...requestView(outcome),
        From: outcome.from,
        State: outcome.state,
        EndedAt: isoTimestamp(outcome.endedAt),
        ...(outcome.why && { Reason: outcome.why }),
        ...(outcome.replaced && { Replaced: outcome.replaced }),
        ...(last.includes(outcome) &&
          isRestoredPetStarting({ revision, records }, outcome, now) && { Starting: true }),
      }),
    ),
  ];
  return { ...(Restores.length > 0 && { Restores }), ...(RestoreHistory.length > 0 && { RestoreHistory }) };
};

/** Returns each pet's last restore, newest first. */
export const lastRestoreViews = ({ RestoreHistory = [] }: RestoreViews): readonly RestoreRecordView[] =>
  RestoreHistory.filter((it) => it === RestoreHistory.find(({ LogicalID }) => LogicalID === it.LogicalID));

/** Returns why a request has not given its pet the restored data, or no longer does; `undefined` while it is open or done. */
export const whyRestoreDidNotSucceed = (
  { RestoreHistory = [] }: RestoreViews,
  pet: string,
  requestId: string,
): string | undefined => {
  const ofPet = RestoreHistory.filter(({ LogicalID }) => LogicalID === pet);
  const own = ofPet.find(({ RequestId }) => RequestId === requestId);
  const later = ofPet
    .slice(0, own && ofPet.indexOf(own))
    .find(({ State }) => State === 'open' || State === 'done' || own?.State === 'superseded');
  if (own?.State === 'failed')
    return `the restore of ${pet} has failed, and its volumes stay as they were: ${own.Reason}`;
  if (own?.State === 'cancelled')
    return `the restore of ${pet} was cancelled, and its volumes stay as they were`;
  if (later !== undefined)
    return `a restore from ${later.From.join(', ')} has replaced this restore of ${pet}`;
  return own === undefined || own.State === 'superseded'
    ? `the outcome of the restore of ${pet} is no longer stored: holdfast volume ls shows which volumes it has`
    : undefined;
};
