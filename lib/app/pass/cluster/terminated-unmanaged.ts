import { isJsonObject } from '../../../core/base/json.js';
import { unreachableUnmanagedVoters } from '../../../core/cluster/cluster.js';
import { isLiveMember, isLiveState, MAX_READ_LAG_MS } from '../../../core/member/instance.js';
import type { Allocation } from '../../../core/spec/group-spec.js';
import { type PassState, saveGroupRecord } from '../pass-state.js';

/**
 * Finds the cluster's listed members that were terminated while Holdfast did not manage the group, and so have no record. EC2 shows
 * a terminated instance for about an hour; an unreachable one that EC2 omits for longer than a read can lag also counts as
 * terminated. A member listed without an instance ID is looked up by its address.
 * @returns instance IDs and addresses.
 */
export const findUnrecordedTerminatedMembers = async (state: PassState): Promise<ReadonlySet<string>> => {
  const { runtime, revision, group } = state;
  const before = group.strangers ?? [];
  const hasMemberList =
    revision.quorum !== undefined && group.watch === 'watched' && state.cluster?.kind === 'read';
  // While an instance plugin omits a known member, its listing is not trusted to show that any other instance is gone.
  const isBlind = state.records.some((it) => it.provider && isLiveMember(it) && it.absentSince !== undefined);
  if (!hasMemberList || isBlind) return new Set();
  const silent = unreachableUnmanagedVoters(state.cluster, state.records);
  const instances = silent.flatMap(({ instance }) => instance ?? []);
  const addresses = await everDeclared(
    state,
    silent.flatMap(({ instance, address }) => (instance === undefined ? (address ?? []) : [])),
  );
  const shown = instances.length === 0 ? [] : await runtime.instances.byIds(instances);
  const holders = addresses.length === 0 ? [] : await runtime.instances.byAddresses(addresses);
  const seen = new Set<string | undefined>([
    ...shown.map(({ id }) => id),
    ...holders.map(({ privateIp }) => privateIp),
  ]);
  const now = runtime.clock.now();
  const absentMembers = [...instances, ...addresses]
    .filter((name) => !seen.has(name))
    .map((name) => before.find((known) => known.name === name) ?? { name, absentSince: now });
  if (absentMembers.length !== before.length || absentMembers.some((one) => !before.includes(one)))
    await saveGroupRecord(state, { strangers: absentMembers.length > 0 ? absentMembers : undefined }, false);
  return new Set([
    ...shown.filter(({ state: seen }) => !isLiveState(seen)).map(({ id }) => id),
    ...absentMembers
      .filter(({ absentSince }) => now - absentSince >= MAX_READ_LAG_MS)
      .map(({ name }) => name),
  ]);
};

/** The addresses that some revision of the group declares as logical IDs. Other addresses do not belong to this group. */
const everDeclared = async (
  { runtime, revision, group }: PassState,
  addresses: readonly string[],
): Promise<readonly string[]> => {
  const known = new Set(logicalIdsOf(revision.spec.allocation));
  for (const specHash of new Set(group.history.map((entry) => entry.specHash))) {
    if (addresses.every((address) => known.has(address))) break;
    const stored = await runtime.store.spec(group.id, specHash);
    const words = isJsonObject(stored?.properties) ? stored.properties.Allocation : undefined;
    const parsed = runtime.parser.allocation(words);
    if (parsed.ok) for (const id of logicalIdsOf(parsed.value)) known.add(id);
  }
  return addresses.filter((address) => known.has(address));
};

const logicalIdsOf = (allocation: Allocation): readonly string[] =>
  allocation.kind === 'logicalIds' ? allocation.logicalIds : [];
