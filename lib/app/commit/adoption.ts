import { RefusedError } from '../../core/base/errors.js';
import type { GroupId, InstanceId, LogicalId } from '../../core/base/ids.js';
import type { GroupRecord } from '../../core/group/group-record.js';
import { unlistedFormerMembers } from '../../core/group/unwatch-memory.js';
import {
  type InstanceDescription,
  type InstanceRecord,
  isLiveMember,
  isLiveState,
} from '../../core/member/instance.js';
import { logicalIdOfInstance } from '../../core/member/place-of.js';
import { retainedInstanceIds } from '../../core/member/retained.js';
import {
  BOOTSTRAP_CONFIG_HASH,
  CONFIG_HASH_TAG,
  GROUP_TAG,
  LOGICAL_ID_TAG,
  STACK_TAG,
  WARM_TAG,
} from '../../core/member/tags.js';
import { declaredSize, type GroupSpec } from '../../core/spec/group-spec.js';
import { instanceProviderName } from '../../core/spec/instance-plugin.js';
import { plural } from '../../core/text/plural.js';
import type { Runtime } from '../runtime.js';
import { isOfAnotherControlPlane } from './explain/explain-namesakes.js';

export interface InstanceAdoption {
  /** Instances that the next pass adopts. */
  readonly ids: readonly InstanceId[];
  /**
   * The number of adopted instances that do not count towards the group's size, because they are in the warm pool or were retained
   * after a failed hook.
   */
  readonly warm?: number;
  /** Adopted instances whose config differs from the declared one. They are not replaced. */
  readonly others: readonly InstanceId[];
  /** Some adopted instances already have this control plane's tag. */
  readonly hasOwn?: boolean;
  /** Instances with this group's ID that belong to other control planes. */
  readonly namesakes?: readonly InstanceDescription[];
  /**
   * The number of members after the adoption, not counting the warm pool. Set only if the group has a `Size`, and all adopted
   * members already have this control plane's tag.
   */
  readonly ownCattle?: number;
  /** Some adopted instances outside the warm pool are stopped. */
  readonly hasStopped?: boolean;
  /** The table still has records of members, although the group's own DynamoDB item is gone. */
  readonly hasLeftovers?: boolean;
  /**
   * Former members with a logical ID that are shutting down. They get a record too, so that no replacement launches under their
   * logical ID until they are terminated.
   */
  readonly ending?: readonly InstanceId[];
}

/**
 * Finds the instances that a commit adopts: those with the group's tag that no control plane owns, or that have no record (after an
 * unwatch or a lost table). In an already managed group, an unrecorded instance that has this control plane's tag is adopted only
 * if it has a declared logical ID that no member holds. The commit is refused if an instance has no free logical ID, or if there
 * are more instances than declared, unless the group has a `Size` and all have this control plane's tag.
 */
export const findInstancesToAdopt = async (
  runtime: Runtime,
  group: GroupId,
  spec: GroupSpec,
  before: GroupRecord | undefined,
): Promise<InstanceAdoption> => {
  const { allocation } = spec;
  const places = allocation.kind === 'logicalIds' ? allocation.logicalIds : undefined;
  const tagged = await runtime.instances.candidates([group], 'any');
  const found = tagged.filter((it) => !isOfAnotherControlPlane(it, runtime.stack));
  const unlisted = unlistedFormerMembers(before ?? {}, found, runtime.clock.now());
  const ending = await endingPets(runtime, spec, unlisted);
  // A detached instance is adopted again only when a user names it.
  const detached = new Set(
    (before?.aside ?? []).filter(({ as }) => as === 'detached').map((it) => it.instance),
  );
  const candidates =
    before?.watch === 'watched' ? found.filter((it) => isUnowned(it) || hasPlace(it, places)) : found;
  const stored = candidates.length === 0 ? [] : await runtime.store.instances(group);
  const records = before === undefined ? [] : stored;
  const retained = retainedInstanceIds(before);
  const members = records.filter(
    (record) => isLiveMember(record) && record.warm === undefined && !retained.includes(record.id),
  );
  const adopted = candidates
    .filter(({ id }) => !detached.has(id) && !records.some((record) => record.id === id))
    .filter((it) => before?.watch !== 'watched' || isUnowned(it) || isMissing(it, before, members, places));
  const declared = declaredSize(allocation);
  const serving = adopted.filter(({ id, tags }) => tags[WARM_TAG] === undefined && !retained.includes(id));
  // A pet whose logical ID is no longer declared is terminated anyway.
  const staying = members.filter(({ logicalId }) => places?.some((place) => place === logicalId) ?? true);
  const count = serving.length + staying.length;
  const isOwnCattle = places === undefined && serving.length > 0 && !serving.some(isUnowned);
  if (serving.length > 0 && count > declared && !isOwnCattle)
    throw tooManyToAdoptError(group, serving, staying.length, declared);
  if (places !== undefined) requireFreeLogicalIds(group, adopted, members, places);
  const current: readonly (string | undefined)[] = [spec.configHash, BOOTSTRAP_CONFIG_HASH];
  const others = serving.filter((instance) => !current.includes(instance.tags[CONFIG_HASH_TAG]));
  return {
    ids: adopted.map(({ id }) => id),
    warm: adopted.length - serving.length,
    others: others.map(({ id }) => id),
    hasOwn: !adopted.every(isUnowned),
    ending,
    ...(isOwnCattle && { ownCattle: count }),
    hasStopped: serving.some(({ state }) => state === 'stopping' || state === 'stopped'),
    hasLeftovers: stored.length > records.length,
    namesakes: tagged.filter((it) => isOfAnotherControlPlane(it, runtime.stack)),
  };
};

/**
 * Looks up the former members that the list of live instances omits, and returns those with a logical ID that are shutting down.
 * @throws {RefusedError} while a former member may be running. EC2 is eventually consistent: the list may lack a member that was
 * launched just before the group was unwatched, and the lookup by ID may not show yet that an instance is shutting down.
 */
const endingPets = async (
  { instances, stack }: Runtime,
  spec: GroupSpec,
  { recent, pets }: ReturnType<typeof unlistedFormerMembers>,
): Promise<readonly InstanceId[]> => {
  const unlisted = [...new Set([...recent, ...pets])];
  const shown = unlisted.length === 0 ? [] : await instances.byIds(unlisted);
  const isOursAndLive = ({ state, tags }: InstanceDescription) =>
    isLiveState(state) && tags[GROUP_TAG] === spec.id && (tags[STACK_TAG] ?? stack) === stack;
  const shownIds = new Set(shown.map(({ id }) => id));
  const doubtful = shown.find(isOursAndLive)?.id ?? recent.find((id) => !shownIds.has(id));
  if (doubtful !== undefined)
    throw new RefusedError(
      `${instanceProviderName(spec)} does not list ${doubtful} yet as running or as terminated, and it was a member when group "${spec.id}" was unwatched: try again in a minute`,
    );
  const wasPet = new Set(pets);
  return shown.filter(({ id, state }) => state === 'shutting-down' && wasPet.has(id)).map(({ id }) => id);
};

const isUnowned = ({ tags }: InstanceDescription): boolean => tags[STACK_TAG] === undefined;

const hasPlace = (instance: InstanceDescription, places: readonly LogicalId[] = []): boolean => {
  const place = logicalIdOfInstance(instance, places);
  return place !== undefined && places.includes(place);
};

/**
 * Whether this instance has a logical ID that no member holds, and was overlooked at adoption because it had lost a tag. No
 * replacement can launch while it holds the IP address. An instance from one of the group's own launch requests does not count,
 * because it is about to be recorded.
 */
const isMissing = (
  instance: InstanceDescription,
  { orders, closedTokens }: GroupRecord,
  members: readonly InstanceRecord[],
  places: readonly LogicalId[] = [],
): boolean => {
  const place = logicalIdOfInstance(instance, places);
  const isOrdered =
    orders.some(({ id }) => id === instance.token) ||
    closedTokens.some(({ token }) => token === instance.token);
  return !isOrdered && members.every(({ logicalId }) => logicalId !== place);
};

const tooManyToAdoptError = (
  group: GroupId,
  adopted: readonly InstanceDescription[],
  members: number,
  declared: number,
): RefusedError => {
  const ids = adopted
    .map((instance) => instance.id)
    .slice(0, 5)
    .join(', ');
  const carry = plural(adopted.length, 'instance carries', 'instances carry');
  const beside = members === 0 ? '' : `, beside ${plural(members, 'member')},`;
  return new RefusedError(
    `${carry} the tag infrakit.group=${group} (${ids}${adopted.length > 5 ? '…' : ''})${beside} but the declared size is ${declared}: ` +
      `declare at least ${adopted.length + members} to adopt them, or remove the tag from those that are not yours`,
  );
};

/**
 * Refuses to adopt an instance whose logical ID is missing, undeclared or already taken. Such an instance would be terminated as
 * surplus, or would block every rollout.
 */
const requireFreeLogicalIds = (
  group: GroupId,
  adopted: readonly InstanceDescription[],
  members: readonly InstanceRecord[],
  declared: readonly LogicalId[],
): void => {
  const holders = new Map(members.map(({ id, logicalId }) => [logicalId, id]));
  for (const instance of adopted) {
    const place = logicalIdOfInstance(instance, declared);
    const holder = place && holders.get(place);
    if (place !== undefined && declared.includes(place) && holder === undefined)
      holders.set(place, instance.id);
    else throw noFreeLogicalIdError(group, instance.id, place, holder);
  }
};

const noFreeLogicalIdError = (
  group: GroupId,
  id: InstanceId,
  place: LogicalId | undefined,
  holder: InstanceId | undefined,
): RefusedError => {
  const what = `${id} carries the tag infrakit.group=${group}`;
  const remedy = `${LOGICAL_ID_TAG} to a declared logical ID that is free, or take ${GROUP_TAG} off it if it is not yours`;
  if (place === undefined)
    return new RefusedError(`${what} and has no logical ID: to adopt it, set its tag ${remedy}`);
  return holder === undefined
    ? new RefusedError(
        `${what} and the logical ID ${place}, which is not declared: declare it, or set its tag ${remedy}`,
      )
    : new RefusedError(`${what} and the logical ID ${place}, which ${holder} has: set its tag ${remedy}`);
};
