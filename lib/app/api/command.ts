import { ConflictError, NotFoundError, RefusedError } from '../../core/base/errors.js';
import { groupId, type InstanceId } from '../../core/base/ids.js';
import { mapConcurrently } from '../../core/base/in-flight.js';
import { sharedFieldsWriteCondition } from '../../core/group/fields.js';
import type { GroupChange } from '../../core/group/group-change.js';
import { type EventName, groupEvent } from '../../core/group/group-event.js';
import type { GroupRecord } from '../../core/group/group-record.js';
import { reservedGroupItemBytes } from '../../core/group/item-size.js';
import { changeToStoreResponse } from '../commit/commit-change.js';
import { storedResponseToRequest } from '../commit/commit-groups.js';
import { whyItemTooLarge } from '../commit/item-room.js';
import { loadRevision } from '../load-revision.js';
import { publishEvents } from '../publish-events.js';
import type { Runtime } from '../runtime.js';
import { undefinedIfGroupDamaged } from '../unless-damaged.js';
import { requestReconcilePass } from '../wake-group.js';

const MAX_ATTEMPTS = 5;

export interface GroupCommand<Answer> {
  readonly requestId?: string | undefined;
  /** Decides and answers as usual, but writes nothing. */
  readonly pretend?: boolean | undefined;
  /** Reads the group again on each attempt. @throws when the command is refused. */
  readonly read: () => Promise<GroupRecord>;
  /** Returns the change and the response. `change` is absent when the group is already in the requested state. */
  readonly decide: (record: GroupRecord) => Promise<{
    readonly change?: GroupChange;
    readonly answer: Answer;
    readonly event?: [EventName, string, InstanceId?];
  }>;
}

/**
 * Runs a user command on one group: reads the record, decides on a change, and stores it in one conditional write that counts the
 * command (`intent`). It then requests a reconcile pass.
 */
export const runGroupCommand = async <Answer>(
  runtime: Runtime,
  { requestId, pretend, read, decide }: GroupCommand<Answer>,
): Promise<Answer> => {
  for (let tries = 1; ; tries += 1) {
    const record = await read();
    const before = pretend ? undefined : storedResponseToRequest(record, requestId);
    if (before !== undefined) {
      await requestReconcilePass(runtime, record.id);
      return before as unknown as Answer;
    }
    const { change, answer, event } = await decide(record);
    if (change === undefined) return answer;
    await requireItemSpace(runtime, record, change);
    if (pretend) return answer;
    try {
      await runtime.store.command(
        record.id,
        { ...change, ...changeToStoreResponse(record, requestId, answer) },
        { intent: record.intent, ...sharedFieldsWriteCondition(record, change) },
      );
    } catch (error) {
      if (!(error instanceof ConflictError) || tries >= MAX_ATTEMPTS) throw error;
      continue;
    }
    if (event) await publishCommandEvent(runtime, record, event);
    await requestReconcilePass(runtime, record.id);
    return answer;
  }
};

/**
 * Wraps the group read of a command that makes the group disappear, such as a destroy. The wrapper still returns the record to a
 * retry of the same request, so that the retry gets the stored response.
 */
export const groupReaderForRetries =
  (
    { store }: Runtime,
    { ID, RequestId }: { readonly ID: string; readonly RequestId: string | undefined },
    read: () => Promise<GroupRecord>,
  ) =>
  (): Promise<GroupRecord> =>
    read().catch(async (error: unknown) => {
      const record = error instanceof NotFoundError ? await store.read(groupId(ID)) : undefined;
      if (record === undefined || storedResponseToRequest(record, RequestId) === undefined) throw error;
      return record;
    });

/** Runs one group's part of a command on the whole fleet. A group that was destroyed since the fleet was listed must not stop the rest. */
export const runFleetCommandOnGroup = async <Answer>(
  runtime: Runtime,
  part: GroupCommand<Answer>,
): Promise<void> => {
  try {
    await runGroupCommand(runtime, part);
  } catch (error) {
    if (!(error instanceof NotFoundError)) throw error;
  }
};

const publishCommandEvent = async (
  runtime: Runtime,
  record: GroupRecord,
  [name, reason, instance]: [EventName, string, InstanceId?],
): Promise<void> => {
  const event = groupEvent(runtime.clock.now(), name, record.id, reason, {
    what: `command-${record.intent + 1}`,
    ...(instance === undefined ? {} : { instance }),
  });
  await publishEvents(runtime, [event]);
};

const READS_AT_ONCE = 25;

/**
 * Whether a command for all groups, such as a fleet freeze, was already received with this request ID. The first attempt wrote the
 * fleet's DynamoDB item before any group's. A repetition must not write that item again, because a later command may have changed
 * it.
 */
export const isRepeatedFleetCommand = async (
  { store }: Runtime,
  requestId: string | undefined,
): Promise<boolean> => {
  if (requestId === undefined) return false;
  const answers = await mapConcurrently(READS_AT_ONCE, await store.list(), async ({ id }) =>
    storedResponseToRequest(await undefinedIfGroupDamaged(store.read(id)), requestId),
  );
  return answers.some((answer) => answer !== undefined);
};

/**
 * Checks that the group's DynamoDB item has space for the change.
 * @throws {RefusedError} if it does not.
 */
const requireItemSpace = async (
  runtime: Runtime,
  record: GroupRecord,
  change: GroupChange,
): Promise<void> => {
  const changed: Partial<GroupRecord> = { ...record, ...change };
  if (reservedGroupItemBytes(changed, undefined) <= reservedGroupItemBytes(record, undefined)) return;
  // The spec is loaded only for a group that stays managed (watched). An unwatched group gets no more volumes, and unwatching must
  // work even if the spec cannot be read.
  const revision = changed.watch === 'watched' ? await loadRevision(runtime, record) : undefined;
  const lack = whyItemTooLarge(record.id, { group: record, revision }, { group: changed, revision });
  if (lack !== undefined) throw new RefusedError(lack);
};
