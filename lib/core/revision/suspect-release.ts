import type { Instant } from '../base/ids.js';
import type { GroupRecord } from '../group/group-record.js';
import { revisionChangesImages } from './origin.js';
import { rollbackTarget } from './rollback-target.js';

/**
 * How long after its rollout a release is still suspected of causing failures. A release can converge although its instances fail
 * some time after their boot.
 */
export const RELEASE_SUSPECT_MS = 6 * 3_600_000;

/** Whether failures began soon after a new config or image that can be rolled back. A plain restart is no release. */
export const failuresFollowRelease = (group: GroupRecord, since: Instant): boolean => {
  const { history, rollout, rollsSince } = group;
  const release = history.find(
    (entry, at) => revisionChangesImages(entry) || entry.configHash !== history[at + 1]?.configHash,
  );
  if (release === undefined || 'why' in rollbackTarget(group)) return false;
  const isOwn = rollout !== undefined && rollsSince === release.number;
  const rolledOutAt = Math.max(release.at, isOwn ? (rollout.endedAt ?? rollout.progressedAt) : 0);
  return since >= release.at && since < rolledOutAt + RELEASE_SUSPECT_MS;
};
