import { InvalidInputError, NotFoundError, RefusedError } from '../../core/base/errors.js';
import { type GroupId, groupId } from '../../core/base/ids.js';
import type { GroupRecord } from '../../core/group/group-record.js';
import { quotedValue } from '../../core/text/schema-issues.js';
import type { Runtime } from '../runtime.js';

/**
 * Reads a group's record, whether or not Holdfast still manages (watches) the group.
 * @throws {NotFoundError} with InfraKit's message, if the group is unknown or destroyed.
 */
export const requireKnownGroup = async (runtime: Runtime, id: string): Promise<GroupRecord> => {
  const record = await runtime.store.read(groupId(id));
  if (record === undefined || record.watch === 'destroyed') throw notWatched(id);
  return record;
};

/**
 * Reads the record of a group that Holdfast manages (watches).
 * @throws {NotFoundError} with InfraKit's message, if the group is unknown or not managed.
 */
export const requireWatchedGroup = async (runtime: Runtime, id: string): Promise<GroupRecord> =>
  requireGroupIsWatched(await requireKnownGroup(runtime, id));

export const requireGroupIsWatched = (record: GroupRecord): GroupRecord => {
  const { id } = record;
  if (record.watch === 'destroying') throw new RefusedError(`group "${id}" is being destroyed`);
  if (record.watch !== 'watched') throw notWatched(id);
  return record;
};

const notWatched = (id: GroupId | string): NotFoundError =>
  new NotFoundError(`Group '${id}' is not being watched`);

/**
 * Checks that `Confirm` repeats the group's ID.
 * @param that what the user confirms by typing the ID again.
 */
export const requireGroupIdConfirmation = (
  { ID, Confirm }: { readonly ID: string; readonly Confirm: string },
  that: string,
): void => {
  if (Confirm === ID) return;
  const message = `${quotedValue(Confirm)} is not the group: give "${ID}" to confirm that ${that}`;
  throw new InvalidInputError([{ path: 'Confirm', message }]);
};
