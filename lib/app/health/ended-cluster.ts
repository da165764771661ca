import type { InstanceId } from '../../core/base/ids.js';
import type { ClusterView } from '../../core/cluster/cluster.js';
import { clusterViewWithoutServers } from '../../core/cluster/stopped-leader.js';
import type { GroupRecord } from '../../core/group/group-record.js';
import { type InstanceRecord, isLiveMember, isLiveState } from '../../core/member/instance.js';
import type { GroupSpec, Revision } from '../../core/spec/group-spec.js';
import { petsWithData } from '../../core/volumes/returning.js';
import type { ClusterLocation } from '../../ports/flavor.js';
import type { Runtime } from '../runtime.js';
import { buildFlavorContext } from './ask-flavor.js';
import { type HealthCheckStderrByNode, parseMemberDataReports } from './node-notes.js';

type EndedClusterRuntime = Pick<Runtime, 'clusters' | 'flavors' | 'instances' | 'stack' | 'store'>;

type ClusterPathRuntime = Pick<Runtime, 'flavors' | 'stack'>;

/**
 * Returns the Parameter Store path under which a group's nodes share their cluster's details, with whether the group may create
 * that cluster. Returns `undefined` if they form no cluster.
 */
export const clusterLocationOfRevision = (
  runtime: ClusterPathRuntime,
  revision: Revision,
): ClusterLocation | undefined => {
  const { plugin, properties } = revision.spec.flavor;
  return runtime.flavors.find(plugin)?.cluster?.(properties, buildFlavorContext(runtime, revision));
};

/** The cluster's parameter path if this group may found the cluster; else `undefined`. */
export const clusterPathIfGroupCanFound = (
  runtime: ClusterPathRuntime,
  revision: Revision,
): string | undefined => {
  const place = clusterLocationOfRevision(runtime, revision);
  return place?.founds ? place.path : undefined;
};

/** Returns the addresses in `Join`: the members that the cluster had before the group joined it. */
export const clusterAddressesToJoin = (
  { flavors }: Pick<Runtime, 'flavors'>,
  { flavor }: GroupSpec,
): readonly string[] => flavors.find(flavor.plugin)?.joins?.(flavor.properties) ?? [];

/**
 * Whether any of the instances is alive. For an instance that EC2 does not list, its stored record decides, because EC2's answer
 * may be older than the launch.
 */
export const isAnyInstanceAlive = async (
  { instances, store }: Pick<Runtime, 'instances' | 'store'>,
  ids: readonly InstanceId[],
): Promise<boolean> => {
  const shown = ids.length === 0 ? [] : await instances.byIds(ids);
  if (shown.some(({ state }) => isLiveState(state))) return true;
  for (const id of ids.filter((wanted) => !shown.some((it) => it.id === wanted))) {
    const found = await store.findInstance(id);
    if (found !== undefined && isLiveMember(found.record)) return true;
  }
  return false;
};

/**
 * Returns a predicate for whether a member may have joined the cluster, which holds if it was ever healthy. That is only presumed
 * for an adopted member, so it does not count if its health check reports no data.
 */
const mayHaveJoined = (notes: HealthCheckStderrByNode = new Map()) => {
  const data = parseMemberDataReports(notes);
  const isEmpty = (id: InstanceId) => notes.has(id) && (data.get(id)?.role ?? 'none') === 'none';
  return ({ id, everHealthy, adoptedUnder }: InstanceRecord): boolean =>
    everHealthy && (adoptedUnder === undefined || !isEmpty(id));
};

/**
 * Returns a view that reports the cluster as lost if its founder and all its registered nodes are terminated, and no current member
 * has joined it: those members would wait forever. Otherwise it returns the given view. It also does so if volumes still hold the
 * cluster's data, because the instance that gets them restores the cluster.
 */
export const markClusterLostIfAllTerminated = async (
  runtime: EndedClusterRuntime,
  revision: Revision,
  records: readonly InstanceRecord[],
  {
    cluster: view,
    notes,
  }: { readonly cluster?: ClusterView | undefined; readonly notes?: HealthCheckStderrByNode | undefined },
  group: Pick<GroupRecord, 'watch' | 'volumes'>,
): Promise<ClusterView | undefined> => {
  const present = records.filter(isLiveMember);
  const stopped = revision.quorum?.leader && clusterViewWithoutServers(view, present);
  if (stopped) return stopped;
  const isSilent = view === undefined || (view.kind === 'unreadable' && !view.hasMembers);
  const running = present.some(({ state }) => state === 'running');
  if (revision.quorum === undefined || !isSilent || !running || present.some(mayHaveJoined(notes)))
    return view;
  const path = clusterPathIfGroupCanFound(runtime, revision);
  if (path === undefined || petsWithData(group, revision).size > 0) return view;
  if (clusterAddressesToJoin(runtime, revision.spec).length > 0) return view;
  const { founder, id: founded } = await runtime.clusters.claim(path);
  if (founded === undefined) return view;
  // Parameters that were written again by hand may lack the founder.
  const known = [...new Set([...(founder ? [founder] : []), ...(await runtime.clusters.speakers(path))])];
  if (known.length === 0 || present.some(({ id }) => known.includes(id))) return view;
  if (await isAnyInstanceAlive(runtime, known)) return view;
  return {
    kind: 'lost',
    reason: 'all members that formed the cluster are terminated, and new members wait to join it',
    allEnded: true,
  };
};
