import type { InstanceId, Instant } from '../../../core/base/ids.js';
import { releaseOf, releaseTime } from '../../../core/cluster/stale-members.js';
import { leastStale } from '../../../core/cluster/survivors.js';
import { type Cause, causeResource } from '../../../core/problem/cause.js';
import type { Problem } from '../../../core/problem/problem.js';
import { type QuorumLossCause, quorumLossCause } from '../../../core/state/cluster-problems.js';
import { newestVolumes, recencyAt, recencyOf, removedCopy } from '../../../core/volumes/newest-data.js';
import { placesWithData } from '../../../core/volumes/returning.js';
import { volumeList } from '../../../core/volumes/stale-loss.js';
import { flavorContext } from '../../health/ask-flavor.js';
import { heldIn, memberDataIn } from '../../health/node-notes.js';
import type { PassState } from '../pass-state.js';

const waitingIn = ({ cluster, quorum, group, revision, probed }: PassState, now: Instant) =>
  releaseOf(cluster, quorum, newestVolumes(group, revision), now) === undefined ? heldIn(probed?.notes) : [];

/** Names the members that may not start yet, and the volumes that they wait for. */
export const memberWaiting = (state: PassState, now: Instant): Problem | undefined => {
  const ids = waitingIn(state, now);
  if (ids.length === 0) return undefined;
  const names = ids.map((id) => `${id} (${state.records.find((it) => it.id === id)?.logicalId})`);
  const newest = volumeList(newestVolumes(state.group, state.revision));
  return {
    name: 'member waiting',
    why: `${names.join(', ')} ${ids.length === 1 ? 'waits' : 'wait'} before Init with stale data; the current data is on ${newest}`,
    cause: staleCause(state, ids[0]),
  };
};

/** The cause of a member's unknown health if it waits with stale data. */
export const staleCause = (state: PassState, id: InstanceId | undefined): Cause | undefined => {
  if (id === undefined || !waitingIn(state, state.runtime.clock.now()).includes(id)) return undefined;
  const retryAt = releaseTime(state.quorum);
  return withOldCopies(state, { kind: 'stale-data', ...(retryAt && { retryAt }) });
};

/** Adds the old copies from which a cluster can be recovered, unless a member has started with a complete one. */
export const withOldCopies = <Given extends QuorumLossCause | Cause<'stale-data' | 'volume-lost'>>(
  state: PassState,
  cause: Given,
): Given => {
  const { group, revision, runtime, records, cluster, probed } = state;
  const data = memberDataIn(probed?.notes ?? new Map());
  if (cluster?.kind === 'read' || [...data.values()].some(({ role }) => role === 'voter')) return cause;
  // Only a flavor whose members wait before they start keeps the data of a removed member usable.
  const { plugin, properties } = revision.spec.flavor;
  if (!runtime.flavors.find(plugin)?.admit?.(properties, flavorContext(runtime, revision))) return cause;
  const { volumes = [] } = group;
  const best = leastStale(data, records, volumes);
  const removed = removedCopy(group, revision);
  const isBetter = removed && (best === undefined || recencyOf(removed) > recencyAt(volumes, best.logicalId));
  return {
    ...cause,
    ...(best && cluster?.kind === 'lost' && { survivor: best.id }),
    ...(isBetter && { removedCopy: removed.slot }),
  };
};

/** The cause of a lost quorum. Waiting cannot help once every member with data has answered that it is old. */
export const lossCause = (state: PassState): Cause => {
  const { group, revision, records, probed } = state;
  const cause = withOldCopies(state, quorumLossCause(state));
  const { survivor } = cause;
  const data = memberDataIn(probed?.notes ?? new Map());
  const stale = records.filter(({ id }) => data.get(id)?.role === 'stale');
  const newest = newestVolumes(group, revision).map(({ slot }) => slot);
  const awaited = (newest.length > 0 ? newest : [...placesWithData(group, revision)]).filter(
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
  // The successor of a waiting member would wait too.
  return resource === undefined || stale.some(({ id }) => id === resource) ? withoutResource(cause) : cause;
};

const withoutResource = (cause: QuorumLossCause): QuorumLossCause => {
  if (cause.kind !== 'no-leader' && cause.kind !== 'all-terminated') return cause;
  const { resource: _, ...rest } = cause;
  return rest;
};
