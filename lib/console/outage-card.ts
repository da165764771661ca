import type { GroupView } from '../app/api-types.js';
import type { ProblemName } from '../core/problem/problem.js';
import { truncatedListText } from '../core/text/first-of.js';
import type { InstanceCell, InstanceCellStatus, ProblemCard } from './protocol.js';

const OUTAGES: readonly ProblemName[] = ['quorum lost', 'cluster down', 'cluster stopped'];

/** The cell statuses of members that are not a cause of a cluster's outage. */
const UNAFFECTED: readonly InstanceCellStatus[] = [
  'healthy',
  'outdated',
  'surplus',
  'no-quorum',
  'warm',
  'later',
];

/** Returns a provisional problem card for a cluster without a quorum. It is shown until the control plane itself reports the outage. */
export const outageCard = (view: GroupView, cells: readonly InstanceCell[]): readonly ProblemCard[] => {
  const { NoQuorum, Problems } = view.State;
  if (!NoQuorum || Problems.some(({ Name }) => OUTAGES.some((it) => it === Name))) return [];
  const failed = cells
    .filter(({ bucket }) => !UNAFFECTED.includes(bucket))
    .flatMap(({ instance, logicalId, reason }) => {
      const name = instance ?? logicalId;
      const isRepeated = !instance && cells.some((it) => it.instance && it.logicalId === logicalId);
      return name === undefined || isRepeated ? [] : `${name} (${reason})`;
    });
  return [
    {
      level: 'blocked',
      name: 'cluster down',
      cause:
        failed.length === 0
          ? 'its members have no quorum'
          : `no quorum without ${truncatedListText(failed, 5)}`,
      next: [
        {
          wait: {},
          does: 'an election or a returning member may restore the quorum. If the outage lasts, this card shows the steps',
        },
      ],
    },
  ];
};
