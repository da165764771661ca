/**
 * Gives a group without a quorum one state. The control plane stores the loss, each member's health and the problem at different
 * times, and the console's own health check can be newer than all three. Every part of the page is drawn from these results.
 */

import type {
  GroupStateView,
  GroupSummaryView,
  GroupView,
  InstanceView,
  MemberCountsView,
} from '../app/api-types.js';
import type { ProblemName } from '../core/problem/problem.js';
import { truncatedListText } from '../core/text/first-of.js';
import { instanceCellsOf } from './cells.js';
import type { ClusterHealthCheck } from './cluster-check.js';
import { parseIsoInstant } from './instant-of.js';
import { ELECTION_STATE, type InstanceCell, type InstanceCellStatus } from './protocol.js';

const OUTAGES: readonly ProblemName[] = ['quorum lost', 'cluster down', 'cluster stopped'];

/** The time after which the control plane, too, no longer takes a missing quorum for an election. */
const ELECTION_MS = 30_000;

/** The cell statuses of members that are not a cause of a cluster's outage. */
const UNAFFECTED: readonly InstanceCellStatus[] = ['no-quorum', 'warm', 'later'];

const lacksQuorum = ({ NoQuorum, NoLeader }: GroupStateView): boolean => (NoQuorum ?? NoLeader) === true;

/** Returns a health check, unless it found the quorum before the group lost its service. */
export const checkUnlessOutdated = (
  { State }: GroupView,
  check: ClusterHealthCheck | undefined,
): ClusterHealthCheck | undefined =>
  check?.Cluster?.Quorum === 'kept' && (lacksQuorum(State) || State.Down) ? undefined : check;

/** Returns a group's description in which, without a quorum, no member is healthy or leads, and the state names the outage. */
export const viewWithOutage = (view: GroupView, now: number, check?: ClusterHealthCheck): GroupView => {
  const State = { ...view.State, ...lossFoundByCheck(view, check) };
  if (!lacksQuorum(State)) return view;
  const down: GroupView = {
    ...view,
    State,
    Converged: false,
    Counts: countsWithoutQuorum(view.Counts),
    Instances: view.Instances.map((instance) => memberWithoutQuorum(instance, check)),
  };
  const cells = instanceCellsOf(down, check);
  const voters = cells.filter(({ bucket }) => bucket === 'no-quorum').length;
  // Only a health check shows that servers run. Until one has answered, they are assumed to for as long as an election takes.
  const isYoung = State.Since !== undefined && now < parseIsoInstant(State.Since) + ELECTION_MS;
  const isElection = voters > view.Declared / 2 && (check !== undefined || isYoung);
  return { ...down, State: outageState(State, { isElection, failed: failedMembersOf(cells) }) };
};

/** Does for a line of the list what `viewWithOutage` does for a description. A line does not say which members have failed. */
export const lineWithOutage = (line: GroupSummaryView): GroupSummaryView => {
  const { State, Counts } = line;
  if (!lacksQuorum(State)) return line;
  return {
    ...line,
    State: outageState(State, { isElection: false, failed: [] }),
    Converged: false,
    Counts: countsWithoutQuorum(Counts),
  };
};

const lossFoundByCheck = (
  { State, Steady, Counts }: GroupView,
  check: ClusterHealthCheck | undefined,
): Pick<GroupStateView, 'NoQuorum' | 'NoLeader'> => {
  const hasServed = Steady !== undefined || Counts.Healthy > 0;
  if (check?.Cluster?.Quorum !== 'lost' || lacksQuorum(State) || !hasServed) return {};
  return check.Cluster.ByLeader ? { NoLeader: true } : { NoQuorum: true };
};

/** No member serves without a quorum, so none counts as healthy or as possibly healthy. */
const countsWithoutQuorum = (counts: MemberCountsView): MemberCountsView => ({
  ...counts,
  Healthy: 0,
  Unknown: 0,
});

const memberWithoutQuorum = (
  { Leader: _, ...instance }: InstanceView,
  check: ClusterHealthCheck | undefined,
): InstanceView => {
  if (instance.Status !== 'healthy') return instance;
  const found = check?.Instances.find(({ ID, Health }) => ID === instance.ID && Health !== 'healthy');
  const Health = found?.Health === 'unhealthy' ? 'unhealthy' : 'unknown';
  return { ...instance, Health, Status: Health, Reason: found?.Reason ?? 'its cluster has no quorum' };
};

const failedMembersOf = (cells: readonly InstanceCell[]): readonly string[] =>
  cells
    .filter(({ bucket }) => !UNAFFECTED.includes(bucket))
    .flatMap(({ instance, logicalId, reason }) => {
      const name = instance ?? logicalId;
      const isRepeated = !instance && cells.some((it) => it.instance && it.logicalId === logicalId);
      return name === undefined || isRepeated ? [] : `${name} (${reason})`;
    });

/**
 * Returns the state of a cluster without a quorum. Until the control plane reports the outage, it is an election if a majority may
 * still vote, and otherwise gets a provisional problem.
 */
const outageState = (
  State: GroupStateView,
  { isElection, failed }: { readonly isElection: boolean; readonly failed: readonly string[] },
): GroupStateView => {
  const { NoQuorum: _, Down: __, NoLeader, Problems, ...rest } = State;
  if (Problems.some(({ Name }) => OUTAGES.some((it) => it === Name))) return State;
  const Condition = State.Condition === 'blocked' ? 'blocked' : 'progressing';
  if (NoLeader) return { ...State, Condition, ...(State.Name === 'converged' && { Name: 'no primary' }) };
  if (isElection)
    return { ...rest, Name: ELECTION_STATE, Condition, Cause: 'its members have no leader yet', Problems };
  const Name = 'cluster down';
  const Cause =
    failed.length === 0 ? 'its members have no quorum' : `no quorum without ${truncatedListText(failed, 5)}`;
  const Does = 'a returning member may restore the quorum. If the outage lasts, this card shows the steps';
  return {
    ...State,
    Name,
    Condition: 'blocked',
    Cause,
    Problems: [{ Name, Cause, Next: [], Steps: [{ Kind: 'wait', Does }] }, ...Problems],
  };
};
