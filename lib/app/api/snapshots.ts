import { contentHash } from '../../core/base/content-hash.js';
import { RefusedError } from '../../core/base/errors.js';
import { groupId, logicalId } from '../../core/base/ids.js';
import { OBSERVE_ONLY_FREEZE } from '../../core/group/freeze.js';
import type { GroupRecord } from '../../core/group/group-record.js';
import { requireEc2 } from '../../core/spec/ec2-only.js';
import { truncatedListText } from '../../core/text/first-of.js';
import { canSnapshot, SNAPSHOT_REQUEST_TTL_MS } from '../../core/volumes/snapshot-schedule.js';
import { snapshotSetName, snapshotSets } from '../../core/volumes/snapshots.js';
import type { ApiParams, ApiResult } from '../api-types.js';
import { loadRevision } from '../load-revision.js';
import type { Runtime } from '../runtime.js';
import { undefinedIfGroupDamaged } from '../unless-damaged.js';
import { snapshotSetView } from '../views/snapshot-views.js';
import { runGroupCommand } from './command.js';
import { requireWatchedGroup } from './require-group.js';

/** Lists a group's snapshot sets, newest first. They are found by their tags, so the group need not exist any more. */
export const listSnapshotSets = async (
  runtime: Runtime,
  { ID, Set: name }: ApiParams<'Volume.Snapshots'>,
): Promise<ApiResult<'Volume.Snapshots'>> => {
  const id = groupId(ID);
  const listed = await (name === undefined
    ? runtime.snapshots.ofGroup(id)
    : runtime.snapshots.ofSets(id, { name }));
  const record = await undefinedIfGroupDamaged(runtime.store.read(id));
  const Refused = record && name !== undefined ? await refusalsOf(runtime, record, name) : [];
  return {
    ID,
    Sets: snapshotSets(listed)
      .map((set) => snapshotSetView(set, record?.volumes ?? []))
      .reverse(),
    ...(Refused.length > 0 && { Refused }),
  };
};

const refusalsOf = async ({ store }: Runtime, { id, setRequests }: GroupRecord, name: string) => {
  const request = setRequests?.find(({ set }) => set === name);
  return (await store.instances(id)).flatMap(({ logicalId: LogicalID = '', snapshots: { manual } = {} }) =>
    manual?.failure !== undefined && manual.at === request?.at ? { LogicalID, Reason: manual.failure } : [],
  );
};

/**
 * The maximum number of snapshot requests that may wait to start. A reconcile pass starts each within seconds, so only a script
 * that loops reaches this limit.
 */
const MAX_REQUESTS = 10;

/** Requests a manual snapshot set of one pet, or of every pet, from the reconciler, which alone may create snapshots. */
export const requestSnapshot = (
  runtime: Runtime,
  { ID, Pet, RequestId }: ApiParams<'Volume.Snapshot'>,
): Promise<ApiResult<'Volume.Snapshot'>> =>
  runGroupCommand(runtime, {
    requestId: RequestId,
    read: () => requireWatchedGroup(runtime, ID),
    decide: async (record) => {
      if (runtime.observes)
        throw new RefusedError(`${OBSERVE_ONLY_FREEZE.reason}: deploy it without observeOnly`);
      const { spec } = await loadRevision(runtime, record);
      requireEc2(spec, 'volume snapshot');
      if (spec.allocation.kind === 'size')
        throw new RefusedError(`group "${ID}" has no pets: snapshots need Allocation.LogicalIDs`);
      const members = (await runtime.store.instances(record.id)).filter(canSnapshot);
      const running = [...new Set(members.map(({ logicalId = '' }) => logicalId))].sort();
      const Pets = running.filter((it) => it === (Pet ?? it));
      if (Pets.length === 0) {
        const others = running.length === 0 ? '' : `; these have one: ${truncatedListText(running, 10)}`;
        const who = Pet === undefined ? `no pet of group "${ID}" has an` : `"${Pet}" of group "${ID}" has no`;
        throw new RefusedError(`${who} instance to take a snapshot of${others}`);
      }
      const now = runtime.clock.now();
      const earlier = record.setRequests ?? [];
      const open = earlier.filter(
        ({ at, slot }) =>
          now < at + SNAPSHOT_REQUEST_TTL_MS &&
          members.some(
            ({ logicalId: own, launchedAt, snapshots }) =>
              own === (slot ?? own) && launchedAt <= at && (snapshots?.manual?.at ?? 0) < at,
          ),
      );
      if (open.length >= MAX_REQUESTS)
        throw new RefusedError(
          `${open.length} snapshots of group "${ID}" have yet to start: try again in a minute`,
        );
      const at = Math.max(now, (earlier.at(-1)?.at ?? 0) + 1);
      const set = snapshotSetName('manual', contentHash([ID, at]).slice(0, 12));
      // The most recent completed requests are kept too, so that the CLI command that made one can still read whether EC2 refused
      // it.
      const retainedRequests = earlier.filter(
        (it, index) => open.includes(it) || index >= earlier.length - MAX_REQUESTS,
      );
      return {
        change: {
          setRequests: [...retainedRequests, { set, at, ...(Pet !== undefined && { slot: logicalId(Pet) }) }],
        },
        answer: { ID, Set: set, Pets: Pets.length },
      };
    },
  });
