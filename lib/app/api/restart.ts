import { admissionOf } from '../../core/revision/history.js';
import type { Committed, Params } from '../api-types.js';
import { basedOn } from '../commit/basis.js';
import { commitGroups } from '../commit/commit-groups.js';
import { loadRevision } from '../load-revision.js';
import type { Runtime } from '../runtime.js';
import { only } from './commits.js';
import { parseAll } from './declared.js';
import { watchedGroup } from './require-group.js';

/** Replaces every member. The spec stays the same, but its aliases are resolved again. */
export const restart = async (runtime: Runtime, params: Params<'Group.Restart'>): Promise<Committed> => {
  const record = await watchedGroup(runtime, params.ID);
  const { properties } = await loadRevision(runtime, record);
  const groups = await commitGroups(runtime, {
    specs: parseAll(runtime, [{ ID: record.id, Properties: properties }], true),
    pretend: params.Pretend ?? false,
    confirm: params.Confirm ?? false,
    origin: {
      name: 'restart',
      restart: true,
      again: true,
      admission: admissionOf(record, record.revision),
    },
    basis: basedOn(record),
    basedOn: params.BasedOn,
    ...(params.RequestId === undefined ? {} : { requestId: params.RequestId }),
  });
  return only({ Groups: groups });
};
