import { signatureInfoOfRevision } from '../../core/revision/history.js';
import type { ApiParams, GroupCommitResult } from '../api-types.js';
import { unchangedGroupPrecondition } from '../commit/basis.js';
import { commitGroups } from '../commit/commit-groups.js';
import { loadRevision } from '../load-revision.js';
import type { Runtime } from '../runtime.js';
import { firstCommitResult } from './commits.js';
import { parseAllSpecs } from './declared.js';
import { requireWatchedGroup } from './require-group.js';

/** Replaces every member of a group. The spec stays the same, but its image aliases are resolved again. */
export const restartGroup = async (
  runtime: Runtime,
  params: ApiParams<'Group.Restart'>,
): Promise<GroupCommitResult> => {
  const record = await requireWatchedGroup(runtime, params.ID);
  const { properties } = await loadRevision(runtime, record);
  const groups = await commitGroups(runtime, {
    specs: parseAllSpecs(runtime, [{ ID: record.id, Properties: properties }], true),
    pretend: params.Pretend ?? false,
    confirm: params.Confirm ?? false,
    origin: {
      name: 'restart',
      restart: true,
      again: true,
      admission: signatureInfoOfRevision(record, record.revision),
    },
    basis: unchangedGroupPrecondition(record),
    basedOn: params.BasedOn,
    effects: params.Effects,
    ...(params.RequestId === undefined ? {} : { requestId: params.RequestId }),
  });
  return firstCommitResult({ Groups: groups });
};
