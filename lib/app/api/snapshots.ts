import { contentHash } from '../../core/base/content-hash.js';
import { RefusedError } from '../../core/base/errors.js';
import { type GroupId, groupId, type Instant, logicalId } from '../../core/base/ids.js';
import { OBSERVE_ONLY_FREEZE } from '../../core/group/freeze.js';
import type { GroupRecord } from '../../core/group/group-record.js';
import { requireEc2 } from '../../core/spec/ec2-only.js';
import type { Revision } from '../../core/spec/group-spec.js';
import { truncatedListText } from '../../core/text/first-of.js';
import {
  type GroupSnapshotFacts,
  petSnapshotFacts,
  snapshotRequestProgress,
} from '../../core/volumes/snapshot-requests.js';
import { canSnapshot, SNAPSHOT_REQUEST_TTL_MS } from '../../core/volumes/snapshot-schedule.js';
import {
  petOfSnapshot,
  type SnapshotSet,
  snapshotSetName,
  snapshotSets,
} from '../../core/volumes/snapshots.js';
import type { ApiParams, ApiResult } from '../api-types.js';
import { loadRevision } from '../load-revision.js';
import type { Runtime } from '../runtime.js';
import { undefinedIfGroupDamaged } from '../unless-damaged.js';
import { snapshotSetView } from '../views/snapshot-views.js';
import { runGroupCommand } from './command.js';
import { requireWatchedGroup } from './require-group.js';

/** The number of snapshots after which an answer ends. That is about 4 MB, and Lambda returns at most 6. */
const MAX_SNAPSHOTS_PER_PAGE = 12_000;

/**
 * Lists the snapshot sets of one group or of all, newest first. They are found by their tags, so a group need not exist any more.
 * With `Set`, it reports on one request.
 */
export const listSnapshotSets = async (
  runtime: Runtime,
  { ID, Set: name, Pet, After }: ApiParams<'Volume.Snapshots'>,
): Promise<ApiResult<'Volume.Snapshots'>> => {
  const id = ID === undefined ? undefined : groupId(ID);
  const { groups, Refused = [] } =
    id !== undefined && name !== undefined
      ? await readRequestedSet(runtime, id, name)
      : { groups: await runtime.snapshots.ofGroups(id, id && (await recordedSnapshotIds(runtime, id))) };
  const sets = [...groups]
    .flatMap(([group, listed]) => snapshotSets(listed).map((set) => ({ group, set, key: pageKeyOf(set) })))
    .filter(({ set }) => (Pet ?? set.slot) === set.slot && (name ?? set.name) === set.name)
    .filter(({ key }) => After === undefined || key < After)
    .sort((a, b) => (a.key < b.key ? 1 : -1));
  const volumes = new Map<string, GroupRecord['volumes']>();
  const Sets = [];
  let count = 0;
  for (const { group, set } of sets) {
    if (count >= MAX_SNAPSHOTS_PER_PAGE) break;
    if (!volumes.has(group))
      volumes.set(group, (await undefinedIfGroupDamaged(runtime.store.read(groupId(group))))?.volumes);
    Sets.push({
      ...(id === undefined && { Group: group }),
      ...snapshotSetView(set, volumes.get(group) ?? []),
    });
    count += set.snapshots.length;
  }
  const Next = Sets.length < sets.length ? sets[Sets.length - 1]?.key : undefined;
  return {
    ...(ID !== undefined && { ID }),
    Sets,
    ...(Refused.length > 0 && { Refused }),
    ...(Next && { Next }),
  };
};

/** Returns a text that sorts sets by age, so that a page continues at the right set although others have expired. */
const pageKeyOf = ({ at, snapshots }: SnapshotSet): string =>
  `${String(at).padStart(15, '0')}/${snapshots[0]?.id}`;

/** Returns the IDs of the group's newest snapshots, as far as the table has them. */
const recordedSnapshotIds = async ({ store }: Runtime, id: GroupId): Promise<readonly string[]> => [
  ...(await store.instances(id)).flatMap(({ snapshots: { pending = [], good } = {} }) =>
    [...pending, good].flatMap((set) => set?.ids ?? []),
  ),
  ...(await store.detachedSets(id)).flatMap(({ ids }) => ids),
];

/** Reads the snapshots of one request, by their IDs if the records still have them, and names the pets that it has skipped. */
const readRequestedSet = async (runtime: Runtime, id: GroupId, name: string) => {
  const { store, snapshots } = runtime;
  const group = await undefinedIfGroupDamaged(store.read(id));
  const request = group?.setRequests?.find(({ set }) => set === name);
  if (group === undefined || request === undefined)
    return { groups: new Map([[id, await snapshots.ofSets(id, { name })]]) };
  const revision = await loadRevision(runtime, group);
  const facts = { group, revision, members: await store.instances(id), sets: await store.detachedSets(id) };
  const pets = petsOf(facts)
    .filter((slot) => slot === (request.slot ?? slot))
    .map((slot) => ({ slot, ...snapshotRequestProgress(request, petSnapshotFacts(slot, facts)) }));
  const taken = pets.filter((it) => it.kind === 'taken');
  const listed = taken.every(({ ids }) => ids !== undefined)
    ? await snapshots.byIds(
        id,
        taken.flatMap(({ ids }) => ids ?? []),
      )
    : await snapshots.ofSets(id, { name });
  // A stale read may show only a part of a set, which would look complete.
  const shown = new Set(listed.map((it) => it.id));
  const partial = new Set(taken.flatMap(({ slot, ids }) => (ids?.some((it) => !shown.has(it)) ? slot : [])));
  return {
    groups: new Map([[id, listed.filter((it) => !partial.has(petOfSnapshot(it)))]]),
    Refused: pets.flatMap((it) => (it.kind === 'failed' ? { LogicalID: it.slot, Reason: it.reason } : [])),
  };
};

/** Returns the declared logical IDs, and those of removed pets that still have an instance. */
const petsOf = ({
  revision,
  members,
}: Pick<GroupSnapshotFacts, 'members'> & { readonly revision: Revision }): readonly string[] => {
  const { allocation } = revision.spec;
  const running = members.filter(canSnapshot).map(({ logicalId = '' }) => logicalId);
  return [...new Set([...(allocation.kind === 'size' ? [] : allocation.logicalIds), ...running])].sort();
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
      const revision = await loadRevision(runtime, record);
      const { spec } = revision;
      requireEc2(spec, 'volume snapshot');
      if (spec.allocation.kind === 'size')
        throw new RefusedError(`group "${ID}" has no pets: snapshots need Allocation.LogicalIDs`);
      const members = await runtime.store.instances(record.id);
      const facts = { group: record, revision, members, sets: await runtime.store.detachedSets(record.id) };
      const now = runtime.clock.now();
      const earlier = record.setRequests ?? [];
      const at = Math.max(now, (earlier.at(-1)?.at ?? 0) + 1);
      const all = petsOf(facts).map((slot) => ({ slot, pet: petSnapshotFacts(slot, facts) }));
      const petsOpenFor = (request: { readonly at: Instant; readonly slot?: string | undefined }) =>
        all
          .filter(({ slot }) => slot === (request.slot ?? slot))
          .filter(({ pet }) => snapshotRequestProgress(request, pet).kind === 'open')
          .map(({ slot }) => slot);
      if (petsOpenFor({ at, slot: Pet }).length === 0) {
        const able = petsOpenFor({ at });
        const others = able.length === 0 ? '' : `; these have one: ${truncatedListText(able, 10)}`;
        const who = Pet === undefined ? `no pet of group "${ID}" has an` : `"${Pet}" of group "${ID}" has no`;
        throw new RefusedError(`${who} instance or volume to take a snapshot of${others}`);
      }
      const open = earlier.filter(
        (it) => now < it.at + SNAPSHOT_REQUEST_TTL_MS && petsOpenFor(it).length > 0,
      );
      if (open.length >= MAX_REQUESTS)
        throw new RefusedError(
          `${open.length} snapshots of group "${ID}" have yet to start: try again in a minute`,
        );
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
        answer: { ID, Set: set, Pets: Pet === undefined ? all.length : 1 },
      };
    },
  });
