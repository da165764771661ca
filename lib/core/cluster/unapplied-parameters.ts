import type { StatusReport } from '../group/group-status.js';
import { findingByName } from '../problem/lasting-problems.js';
import type { Problem } from '../problem/problem.js';
import type { RolloutStatus } from '../rollout.js';
import { truncatedListText } from '../text/first-of.js';
import type { ClusterView, UnappliedParameters } from './cluster.js';

const MAX_NAMED = 10;

/**
 * The statuses of an unfinished rollout. Members may then run different revisions, and a changed `max_connections` is pending on
 * each until it is replaced.
 */
const UNFINISHED: readonly (RolloutStatus | undefined)[] = [
  'running',
  'rolling-back',
  'paused',
  'stopped',
  'failed',
];

const noticeOf = ({ ignored, pending, pendingOn }: UnappliedParameters): Problem | undefined => {
  const named = ignored.map(
    ({ name, declared, actual }) => `${name}: ${declared}${actual === undefined ? '' : ` (it is ${actual})`}`,
  );
  const why = [
    named.length > 0 && `these Parameters are not in effect: ${truncatedListText(named, MAX_NAMED)}`,
    pending.length > 0 && `PostgreSQL needs a restart to apply ${truncatedListText(pending, MAX_NAMED)}`,
  ].filter(Boolean);
  if (why.length === 0) return undefined;
  return {
    name: 'parameters not applied',
    why: why.join('; '),
    cause: {
      kind: 'parameters-not-applied',
      ...(named.length > 0 && { key: 'Flavor.Properties.Parameters' }),
      ...(pending.length > 0 && { instances: pendingOn.join(' ') }),
    },
  };
};

/** Returns the notice of a PostgreSQL group's parameters, outside rollouts. A check without the primary's report keeps the last notice. */
export const unappliedParametersNotice = (
  view: ClusterView | undefined,
  status: Pick<StatusReport, 'rollout'>,
  before: StatusReport,
): Problem | undefined => {
  if (UNFINISHED.includes(status.rollout?.status)) return undefined;
  return view?.parameters ? noticeOf(view.parameters) : findingByName(before, 'parameters not applied');
};
