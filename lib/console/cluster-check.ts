import type { ApiResult, GroupView } from '../app/api-types.js';
import type { ControlPlaneClient } from '../cli/target/target.js';

/** The result of a health check that the console has run, and its time. */
export interface ClusterHealthCheck extends ApiResult<'Flavor.Healthy'> {
  readonly at: number;
}

export interface ClusterCheckOptions {
  /** The real time, which paces the health checks of a cluster. */
  readonly now: () => number;
  /** Whether the local cloud's clock is paused, in which case no health check would finish. */
  readonly isStanding: () => boolean;
  /** The interval between two health checks of a cluster. */
  readonly askClusterMs: number;
  /** Called when the cluster has responded. */
  readonly onAnswer: () => void;
}

/** The longest delay before a health check is repeated if its result disagrees with the control plane. */
const DOUBT_MS = 10_000;

const storedQuorum = ({ State }: GroupView) => (State.NoQuorum || State.NoLeader ? 'lost' : 'kept');

/** Whether a health check disagrees with the control plane about the quorum. A check that no member answered contradicts nothing. */
const contradicts = (check: ClusterHealthCheck | undefined, view: GroupView): boolean =>
  ![storedQuorum(view), 'unknown'].includes(check?.Cluster?.Quorum ?? 'unknown');

/** The findings of a check that the control plane does not have yet; empty if there are none. */
const unreportedFindingsOf = (check: ClusterHealthCheck, view: GroupView): string =>
  [
    ...(contradicts(check, view) ? [check.Cluster?.Quorum] : []),
    ...check.Instances.filter(
      ({ ID, Health }) =>
        (Health === 'unhealthy' || (Health === 'unknown' && check.Answered?.includes(ID))) &&
        view.Instances.some((it) => it.ID === ID && it.Health === 'healthy'),
    ).map(({ ID }) => ID),
  ].join(' ');

/**
 * Runs health checks of a group's cluster in the background, because nodes answer slowly. If a check finds something that the
 * control plane does not know yet, this triggers a reconciliation of the group.
 * @returns a function that takes the group's latest description, and returns the last check unless that description has made it
 * stale.
 */
export const createClusterChecker = (
  target: ControlPlaneClient,
  id: string,
  options: ClusterCheckOptions,
) => {
  let check: ClusterHealthCheck | undefined;
  let latest: GroupView | undefined;
  /** The revision for which a check has found that the group's members form no cluster. */
  let without: number | undefined;
  let isAsking = false;
  let askedAt: number | undefined;
  let reported = '';

  const ask = async (before: GroupView, at: number): Promise<void> => {
    const answer = { ...(await target.call('Flavor.Healthy', { ID: id })), at };
    const view = latest ?? before;
    if (answer.Cluster === undefined) without = before.Revision;
    const isOvertaken = storedQuorum(view) !== storedQuorum(before) && contradicts(answer, view);
    const hasFailed = answer.Cluster?.Quorum === 'unknown' && contradicts(check, view);
    if (isOvertaken || hasFailed) return;
    check = answer.Cluster && answer;
    options.onAnswer();
    const news = unreportedFindingsOf(answer, view);
    if (news !== '' && news !== reported) await target.call('Group.DescribeGroup', { ID: id, Fresh: true });
    reported = news;
  };

  return (view: GroupView, now: number): ClusterHealthCheck | undefined => {
    if (latest !== undefined && storedQuorum(latest) !== storedQuorum(view)) {
      if (contradicts(check, view)) check = undefined;
      askedAt = undefined;
    }
    latest = view;
    if (view.Watch !== 'watched') check = undefined;
    const everyMs = Math.min(options.askClusterMs, contradicts(check, view) ? DOUBT_MS : Number.MAX_VALUE);
    const isDue = askedAt === undefined || options.now() - askedAt >= everyMs;
    if (isAsking || !isDue || without === view.Revision || options.isStanding() || view.Watch !== 'watched')
      return check;
    isAsking = true;
    askedAt = options.now();
    ask(view, now)
      // A failed check changes nothing, and is repeated later.
      .catch(() => undefined)
      .finally(() => {
        isAsking = false;
      });
    return check;
  };
};
