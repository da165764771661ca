import type { GroupChange } from '../../core/group/group-change.js';
import type { CommittedRevision, GroupRecord } from '../../core/group/group-record.js';
import { isFromDocument } from '../../core/revision/history.js';
import { INSTANCE_CONFIG_KEYS } from '../../core/revision/stack-updates.js';
import { lastAppliedFile } from './last-applied.js';
import type { CommitOrigin } from './origin.js';
import type { CommitProposal } from './propose-commit.js';

/**
 * Returns the change to the group's record that clears the reported problems which this commit resolves, such as a failed rollout.
 * It applies even if the commit leaves the spec unchanged.
 */
export const changeToClearResolvedProblems = (proposal: CommitProposal): GroupChange => ({
  ...(takesBackFailure(proposal) && { acknowledged: proposal.record?.rollout?.number }),
  ...((proposal.origin.name === 'api' || proposal.origin.upload) &&
    changeToClearStackNotices(proposal.record)),
  ...(proposal.origin.name === 'rollback' && changeAfterReturnToTemplate(proposal)),
});

/** A rollback that restores the config of the stack's template ends that part of `differs from stack`. */
const changeAfterReturnToTemplate = ({ record, parsed: { spec } }: CommitProposal): GroupChange => {
  const updates = record?.stackUpdates ?? [];
  const [{ unrestored, ...newest } = { version: '' }, ...older] = updates;
  const template = updates.find(({ committed }) => committed !== undefined)?.committed;
  const { configHash } =
    record?.history.find(({ specHash }) => specHash === template) ?? record?.steady ?? {};
  if (unrestored === undefined || configHash !== spec.configHash) return {};
  const left = unrestored.filter((key) => !INSTANCE_CONFIG_KEYS.includes(key));
  return { stackUpdates: [{ ...newest, ...(left.length > 0 && { unrestored: left }) }, ...older] };
};

/**
 * Returns the change that clears two CloudFormation notices from a group's record: that a Delete was skipped, and that a stack's
 * rollback left the group different from its template. A commit clears them because it shows that the group is still wanted. A
 * scale or an image `Refresh` clears neither, because it may be automatic.
 */
export const changeToClearStackNotices = (record: GroupRecord | undefined): GroupChange => {
  const [{ unrestored, ...newest } = { version: '' }, ...older] = record?.stackUpdates ?? [];
  return {
    ...(record?.skippedDelete !== undefined && { skippedDelete: undefined }),
    ...(unrestored && { stackUpdates: [newest, ...older] }),
  };
};

/**
 * Whether the user's document changes from the config whose rollout failed to the config that an automatic rollback has restored.
 * An unchanged document does not count: after a failed `Refresh`, restart or edit it already has the restored config, and
 * committing it again must not hide the failure.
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

/**
 * Returns the revision that the group's previous document created. If the commit comes from a tracked file, that is the revision of
 * the file's last version, even if others have committed since.
 */
const previousDocument = (record: GroupRecord, { mark }: CommitOrigin): CommittedRevision | undefined => {
  const file = mark && lastAppliedFile(record);
  return record.history.find((it) => (file ? it.number === file.revision : isFromDocument(it)));
};
