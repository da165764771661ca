import type { InstanceId, Instant } from '../../../core/base/ids.js';
import { decideStaleMemberStart, staleMembersStartAt } from '../../../core/cluster/stale-members.js';
import { leastStaleMember } from '../../../core/cluster/survivors.js';
import { type Cause, causeResource } from '../../../core/problem/cause.js';
import type { Problem } from '../../../core/problem/problem.js';
import { type QuorumLossCause, quorumLossCause } from '../../../core/state/cluster-problems.js';
import {
  dataRecencyOf,
  dataRecencyOfPet,
  newestUndeclaredVolume,
  volumesWithNewestData,
} from '../../../core/volumes/newest-data.js';
import { petsWithData } from '../../../core/volumes/returning.js';
import { volumesWithPetsText } from '../../../core/volumes/stale-loss.js';
import { buildFlavorContext } from '../../health/ask-flavor.js';
import { membersHeldForStaleData, parseMemberDataReports } from '../../health/node-notes.js';
import type { PassState } from '../pass-state.js';

const waitingIn = ({ cluster, quorum, group, revision, probed }: PassState, now: Instant) =>
  decideStaleMemberStart(cluster, quorum, volumesWithNewestData(group, revision), now) === undefined
    ? membersHeldForStaleData(probed?.notes)
    : [];

/**
 * Returns a problem that names the members which may not start yet because their data is stale, and the volumes that have the
 * current data.
 */
export const staleDataWaitProblem = (state: PassState, now: Instant): Problem | undefined => {
  const ids = waitingIn(state, now);
  if (ids.length === 0) return undefined;
  const names = ids.map((id) => `${id} (${state.records.find((it) => it.id === id)?.logicalId})`);
  const newest = volumesWithPetsText(volumesWithNewestData(state.group, state.revision));
  return {
    name: 'member waiting',
    why: `${names.join(', ')} ${ids.length === 1 ? 'waits' : 'wait'} before Init with stale data; the current data is on ${newest}`,
    cause: staleDataCause(state, ids[0]),
  };
};

/** The cause of a member's unknown health if it waits with stale data. */
export const staleDataCause = (state: PassState, id: InstanceId | undefined): Cause | undefined => {
  if (id === undefined || !waitingIn(state, state.runtime.clock.now()).includes(id)) return undefined;
  const retryAt = staleMembersStartAt(state.quorum);
  return addRecoverableCopiesToCause(state, { kind: 'stale-data', ...(retryAt && { retryAt }) });
};

/**
 * Adds to a problem's cause the outdated copies of the data from which the cluster could be recovered. Nothing is added if a member
 * has started with a complete copy.
 */
export const addRecoverableCopiesToCause = <
  Given extends QuorumLossCause | Cause<'stale-data' | 'volume-lost'>,
>(
  state: PassState,
  cause: Given,
): Given => {
  const { group, revision, runtime, records, cluster, probed } = state;
  const data = parseMemberDataReports(probed?.notes ?? new Map());
  if (cluster?.kind === 'read' || [...data.values()].some(({ role }) => role === 'voter')) return cause;
  // This applies only to flavors whose members wait for permission to start, because only they keep a removed member's data usable.
  const { plugin, properties } = revision.spec.flavor;
  if (!runtime.flavors.find(plugin)?.admit?.(properties, buildFlavorContext(runtime, revision))) return cause;
  const { volumes = [] } = group;
  const best = leastStaleMember(data, records, volumes);
  const removed = newestUndeclaredVolume(group, revision);
  const isBetter =
    removed && (best === undefined || dataRecencyOf(removed) > dataRecencyOfPet(volumes, best.logicalId));
  return {
    ...cause,
    ...(best && cluster?.kind === 'lost' && { survivor: best.id }),
    ...(isBetter && { removedCopy: removed.slot }),
  };
};

/**
 * Returns the cause of a lost quorum. It is `only-old-data` once every member with data has reported that its data is stale,
 * because waiting cannot help then.
 */
export const lostQuorumCauseOf = (state: PassState): Cause => {
  const { group, revision, records, probed } = state;
  const cause = addRecoverableCopiesToCause(state, quorumLossCause(state));
  const { survivor } = cause;
  const data = parseMemberDataReports(probed?.notes ?? new Map());
  const stale = records.filter(({ id }) => data.get(id)?.role === 'stale');
  const newest = volumesWithNewestData(group, revision).map(({ slot }) => slot);
  const awaited = (newest.length > 0 ? newest : [...petsWithData(group, revision)]).filter(
    (slot) => !stale.some(({ logicalId }) => logicalId === slot),
  );
  if (survivor !== undefined && awaited.length === 0)
    return { ...withoutResource(cause), kind: 'only-old-data', survivor };
  if (cause.kind === 'quorum-lost' && cause.instances !== undefined) {
    const { plugin, properties } = revision.spec.flavor;
    const unit = state.runtime.flavors.find(plugin)?.serverUnit?.(properties);
    return { ...cause, ...(unit && { unit }) };
  }
  const resource = causeResource(cause);
  // The advice does not suggest replacing a member with stale data, because its replacement would get the same volume, and wait
  // too.
  return resource === undefined || stale.some(({ id }) => id === resource) ? withoutResource(cause) : cause;
};

const withoutResource = (cause: QuorumLossCause): QuorumLossCause => {
  if (cause.kind !== 'no-leader' && cause.kind !== 'all-terminated') return cause;
  const { resource: _, ...rest } = cause;
  return rest;
};
