import type { InstanceId } from '../../../core/base/ids.js';
import { type ClusterMember, runsOn } from '../../../core/cluster/cluster.js';
import { losesData, membersWithData } from '../../../core/cluster/without-list.js';
import type { Observation } from '../../../core/group/observation.js';
import { interruptionAt } from '../../../core/member/hooks.js';
import { isPresent, wasHealthy } from '../../../core/member/instance.js';
import { terminatingInstances } from '../../../core/order.js';
import { neighboursOf } from '../../health/neighbours.js';
import type { PassState } from '../pass-state.js';

const outsideVoters = ({ cluster, records }: PassState): readonly ClusterMember[] =>
  cluster?.kind === 'read'
    ? cluster.members.filter((it) => it.votes && !records.some((own) => isPresent(own) && runsOn(own, it)))
    : [];

/** The member has its group's only copy of the data, so its removal relies on voters outside the group. */
export const reliesOnPartners = (state: PassState, instance: InstanceId): boolean => {
  if (state.revision.quorum === undefined || state.group.watch !== 'watched') return false;
  const [only, ...more] = membersWithData(state.records);
  if (only?.id !== instance || more.length > 0 || interruptionAt(only) !== undefined) return false;
  return losesData(state, only) && outsideVoters(state).length > 0;
};

/**
 * Reads the cluster's other groups, if a member relies on them. Orders are read before records, which show a termination once its
 * order is closed (docs/internals/protocol/clusters.md#clusters-of-one).
 */
export const partnerVoters = async (state: PassState): Promise<Observation['partners']> => {
  const { runtime, group, revision, identity } = state;
  const [first] = revision.quorum ? membersWithData(state.records) : [];
  if (first === undefined || !reliesOnPartners(state, first.id)) return undefined;
  const neighbours = await neighboursOf(runtime, group.id, revision);
  const groups = await runtime.store.list();
  // A group that is being destroyed has records but no identity, and an unwatched one has only its identity.
  const ending = groups.flatMap(({ id, watch }) => (watch === 'destroying' ? id : []));
  const hasUnwatched = groups.some(
    ({ watch, status }) => watch !== 'watched' && identity && status.identity?.path === identity.path,
  );
  const voters = new Set(hasUnwatched ? outsideVoters(state).map(({ name }) => name) : []);
  let leaving: InstanceId | undefined;
  for (const id of [...neighbours, ...ending]) {
    const ordered = terminatingInstances((await runtime.store.read(id))?.orders ?? []);
    const records = await runtime.store.instances(id);
    for (const voter of outsideVoters(state)) {
      const known = records.filter((it) => runsOn(it, voter));
      const record = known.find(isPresent) ?? known[0];
      if (record === undefined) continue;
      voters.add(voter.name);
      // An instance that shuts down may still answer.
      if (voter.reachable && (ending.includes(id) || ordered.has(record.id) || !isPresent(record)))
        leaving ??= record.id;
    }
  }
  return { voters: voters.size, ...(leaving && { leaving }) };
};

/** The healthy members of the cluster's other groups are a majority without this group's only one. A leaving member does not count. */
export const hasHealthyPartners = async ({ runtime, group, identity }: PassState): Promise<boolean> => {
  if (identity === undefined) return false;
  let [healthy, voters] = [0, 1];
  for (const { id, status } of await runtime.store.list()) {
    if (id === group.id || status.identity?.path !== identity.path || status.identity.id !== identity.id)
      continue;
    // The list can be out of date.
    const partner = await runtime.store.read(id);
    if (partner?.watch !== 'watched' || partner.status.quorumLost) return false;
    const ordered = terminatingInstances(partner.orders);
    const records = await runtime.store.instances(id);
    const staying = membersWithData(records).filter((it) => !ordered.has(it.id));
    // A member that was lost without a drain may stay in the member list until it is replaced.
    const lost = records.filter((it) => wasHealthy(it) && !isPresent(it) && !it.destroyedByUs);
    healthy += Math.min(partner.status.healthy, staying.filter((it) => it.health === 'healthy').length);
    voters += Math.max(staying.length, Math.min(partner.status.declared, staying.length + lost.length));
  }
  return healthy > voters / 2;
};
