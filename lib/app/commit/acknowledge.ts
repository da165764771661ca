import type { GroupChange } from '../../core/group/group-change.js';
import type { CommittedRevision, GroupRecord } from '../../core/group/group-record.js';
import { isFromDocument } from '../../core/revision/history.js';
import { lastAppliedFile } from './last-applied.js';
import type { CommitOrigin } from './origin.js';
import type { CommitProposal } from './propose-commit.js';

/** Returns the change that clears the problems which a commit resolves, even if it changes no spec. */
export const changeToClearResolvedProblems = (proposal: CommitProposal): GroupChange => ({
  ...(takesBackFailure(proposal) && { acknowledged: proposal.record?.rollout?.number }),
  ...((proposal.origin.name === 'api' || proposal.origin.upload) &&
    changeToClearStackNotices(proposal.record)),
});

/**
 * Returns the change that clears two notices of a stack: a skipped Delete, since a commit shows that the group is still wanted, and
 * a rollback that left the group different from its template. A scale or a `Refresh` may be automatic, and clears neither.
 */
export const changeToClearStackNotices = (record: GroupRecord | undefined): GroupChange => {
  const [{ unrestored, ...newest } = { version: '' }, ...older] = record?.stackUpdates ?? [];
  return {
    ...(record?.skippedDelete !== undefined && { skippedDelete: undefined }),
    ...(unrestored && { stackUpdates: [newest, ...older] }),
  };
};

/**
 * Whether a document changes from the config that failed to the one that an automatic rollback has restored. After a failed `Refresh`, restart or edit, the
 * previous document has that config too, and a mere sync must not hide the failure.
 */
const takesBackFailure = ({ record, origin, parsed: { spec } }: CommitProposal): boolean => {
  if (record?.rollout?.failedRevision === undefined || record.acknowledged === record.rollout.number)
    return false;
  if (origin.again || origin.edited || spec.configHash !== record.rollout.configHash) return false;
  const previous = previousDocument(record, origin);
  if (previous === undefined || previous.configHash === spec.configHash) return false;
  const failed = record.history.find(({ number }) => number === record.rollout?.failedRevision);
  return previous.configHash === (failed ?? previous).configHash;
};

/** Returns the revision of the previous document. For a file, that is its own last version, whatever others have committed since. */
const previousDocument = (record: GroupRecord, { mark }: CommitOrigin): CommittedRevision | undefined => {
  const file = mark && lastAppliedFile(record);
  return record.history.find((it) => (file ? it.number === file.revision : isFromDocument(it)));
};
