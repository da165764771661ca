/**
 * The cluster that a group's members belong to, as stored in DynamoDB. It is kept there because a node that finds the SSM parameter
 * `cluster` missing assumes that no cluster was ever formed (docs/internals/protocol/clusters.md#the-clusters-id).
 */

import type { GroupId, InstanceId, Instant } from '../base/ids.js';
import { type InstanceRecord, isLiveMember, wasEverHealthy } from '../member/instance.js';
import { type ClusterView, isWaitingToJoin, memberRunsOnInstance } from './cluster.js';

export interface ClusterIdentity {
  /** The path of the cluster's parameters. */
  readonly path: string;
  /** The cluster's ID; absent if its SSM parameter was deleted before the control plane had read it. */
  readonly id?: string | undefined;
  /** The members that have this cluster's data. The identity ends with the last of them. */
  readonly members: readonly InstanceId[];
  /**
   * How the cluster's ID parameter conflicts with the members' data. `rival`: the parameter is right, but some members have formed
   * another cluster.
   */
  readonly conflict?: 'missing' | 'different' | 'rival' | undefined;
  /** A member may have founded a second cluster during a conflict, and has not been replaced yet. */
  readonly mayHaveRival?: true | undefined;
  /** A user may have recovered the cluster by hand while the group was unwatched. */
  readonly wasUnwatched?: true | undefined;
  /** The time of the last recovery or restore that this identity already reflects. */
  readonly refoundedAt?: Instant | undefined;
}

/** The cluster IDs that nodes create. A user may have written anything into the parameter. */
export const CLUSTER_ID_PATTERN = /^[A-Za-z0-9-]{1,64}$/;

/** A recovery or restore. It is stored before its command is sent, and again when that has finished. */
export interface ClusterRecoveryOrRestore {
  readonly at: Instant;
  /** No member with data was left, so the waiting members create a new, empty cluster. */
  readonly isEmpty?: true;
  /** With a recovery: the member whose data the new cluster has. */
  readonly survivor?: InstanceId;
  /** The cluster's ID after the recovery or restore. */
  readonly id?: string | undefined;
  /** The ID of a rival cluster that the SSM parameter held before the command. That ID must not be taken for the command's result. */
  readonly except?: string | undefined;
  /** The ID that the SSM parameter held before the command. */
  readonly from?: string | undefined;
  /** The group's other members when a recovery began, until every member works again. */
  readonly leftOut?: readonly InstanceId[] | undefined;
  /** The members in `leftOut` whose servers have been stopped, or have no data of the old cluster. */
  readonly fenced?: readonly InstanceId[] | undefined;
  /** Why a recovery has failed, until every member works again. */
  readonly failure?: string | undefined;
  /** Set until the node's outcome is known. */
  readonly open?: RunningRecoveryOrRestore;
}

/** A recovery or restore that may still be running. */
export interface RunningRecoveryOrRestore {
  readonly kind: 'recovery' | 'restore';
  /** The group of the instance, which may be another group of the cluster. */
  readonly group: GroupId;
  readonly instance: InstanceId;
  /** The reason for the event that is published if the command succeeds. */
  readonly does: string;
  /** The ID of the SSM command, set if the command was still running when the API call that sent it returned. */
  readonly command?: string;
}

interface IdentityFacts {
  readonly path: string;
  /** The cluster ID that the cluster's SSM parameter holds now. */
  readonly named: string | undefined;
  readonly view: ClusterView | undefined;
  readonly records: readonly InstanceRecord[];
  readonly configHash: string;
  readonly refounding: ClusterRecoveryOrRestore | undefined;
  readonly now: Instant;
}

/** How long after a recovery or restore began a new cluster ID is attributed to it. Their SSM documents run for at most an hour. */
const REFOUNDING_MS = 2 * 3_600_000;
const MAX_IDENTITY_MEMBERS = 15;

/** The stored identity with its remaining members; `undefined` if none is left, or the document names another cluster. */
export const liveClusterIdentity = (
  stored: ClusterIdentity | undefined,
  path: string,
  records: readonly InstanceRecord[],
): ClusterIdentity | undefined => {
  if (stored?.path !== path) return undefined;
  const members = stored.members.filter((id) => records.some((it) => it.id === id && isLiveMember(it)));
  return members.length === 0 ? undefined : { ...stored, members };
};

/**
 * Returns the cluster's identity, updated from a health check. `known` is the stored identity without its terminated members, as
 * `liveClusterIdentity` returns it.
 */
export const clusterIdentityAfterCheck = (
  known: ClusterIdentity | undefined,
  facts: IdentityFacts,
): ClusterIdentity | undefined => {
  const { path, named, view, refounding } = facts;
  const present = facts.records.filter(isLiveMember);
  const list = view?.kind === 'read' ? view.members.filter(({ reachable }) => reachable) : [];
  const listed = present.filter(
    (record) => !isWaitingToJoin(view, record) && list.some((it) => memberRunsOnInstance(record, it)),
  );
  if (known === undefined) {
    const members = idsOf(
      named === undefined ? membersProvingFounding(present, facts) : listed.filter(wasEverHealthy),
    );
    if (members.length === 0) return undefined;
    return named === undefined ? { path, members, conflict: 'missing' } : { path, id: named, members };
  }
  if (named === undefined) return { ...known, conflict: 'missing' };
  if (isRefounded(known, facts))
    return { path, id: named, members: known.members, refoundedAt: refounding?.at };
  const isKnown = ({ id }: InstanceRecord) => known.members.includes(id);
  const isOwnList = listed.some(isKnown);
  const mayChange = known.id === undefined || known.wasUnwatched;
  if (named !== known.id && !(mayChange && isOwnList)) return { ...known, conflict: 'different' };
  const isInDoubt = known.conflict !== undefined || known.mayHaveRival;
  const leaders = (view?.kind === 'unreadable' && view.leaders) || [];
  // Finds a healthy new member that is missing from the list. It may belong to a second cluster: if two clusters answer, the flavor
  // reports only one of their lists.
  const isElsewhere = (it: InstanceRecord) => it.health === 'healthy' && !isKnown(it) && !listed.includes(it);
  const hasRival =
    view?.kind === 'read'
      ? !isOwnList || present.some(isElsewhere)
      : leaders.some((id) => !known.members.includes(id));
  if (isInDoubt && hasRival) return { ...known, conflict: 'rival' };
  const members = present.filter((it) => isKnown(it) || (listed.includes(it) && wasEverHealthy(it)));
  return {
    path,
    id: named,
    members: idsOf(members),
    ...(isInDoubt && members.length < present.length && { mayHaveRival: true }),
    ...(known.refoundedAt !== undefined && { refoundedAt: known.refoundedAt }),
  };
};

const idsOf = (records: readonly InstanceRecord[]): readonly InstanceId[] =>
  records
    .map(({ id }) => id)
    .sort()
    .slice(0, MAX_IDENTITY_MEMBERS);

/**
 * Returns the members whose past health proves that the declared cluster was formed. An adopted member is only assumed healthy, so
 * it counts only if a member list was read.
 */
const membersProvingFounding = (present: readonly InstanceRecord[], { view, configHash }: IdentityFacts) =>
  present.filter(
    (it) =>
      wasEverHealthy(it) &&
      it.configHash === configHash &&
      (it.adoptedUnder === undefined || view?.kind === 'read'),
  );

/** Whether a user's recovery or restore explains the ID in the parameter. Each command explains one change. */
const isRefounded = (known: ClusterIdentity, { refounding, named, now }: IdentityFacts): boolean => {
  if (refounding === undefined || refounding.isEmpty) return false;
  // A failed recovery of the flavor `cluster` withdraws the ID that it has published.
  if (refounding.at === known.refoundedAt)
    return (
      (refounding.id === undefined || refounding.failure !== undefined) &&
      named === refounding.from &&
      named !== known.id
    );
  if (refounding.id !== undefined) return named === refounding.id && named !== known.id;
  return named !== known.id && named !== refounding.except && now < refounding.at + REFOUNDING_MS;
};

export const identityConflictText = ({ path, id, conflict }: ClusterIdentity): string => {
  if (conflict === 'rival') return 'new members have founded a second cluster';
  const cluster = id === undefined ? 'the cluster' : `cluster ${id}`;
  const fault = conflict === 'missing' ? 'is missing' : 'names another cluster';
  return `members have the data of ${cluster}, but the parameter ${path}/cluster ${fault}`;
};
