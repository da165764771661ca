import type { GroupRecord } from '../../../core/group/group-record.js';
import { earlierAttemptsAtConfig, failedRevisions } from '../../../core/revision/failed-revisions.js';
import type { Revision } from '../../../core/spec/group-spec.js';
import { readRollouts } from '../../read-rollouts.js';
import type { Runtime } from '../../runtime.js';

/** Warns when a rollback or a commit returns to a config whose rollout failed. */
export const failedConfigWarnings = async (
  runtime: Pick<Runtime, 'store'>,
  record: GroupRecord | undefined,
  revision: Revision,
): Promise<readonly string[]> => {
  if (record === undefined) return [];
  const suspects = earlierAttemptsAtConfig(record, revision);
  if (suspects.length === 0) return [];
  const failed = failedRevisions(record, await readRollouts(runtime, record));
  const [failure] = suspects.flatMap(({ number }) => failed.get(number) ?? []);
  return failure === undefined ? [] : [`This config failed as revision ${failure.revision}: ${failure.why}`];
};
